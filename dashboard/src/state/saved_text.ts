// Reads the text of a recording, packed or not.

const kGzipStart = [0x1f, 0x8b];
/** The size of the gzip header that the recorder writes, which has no file name. */
const kGzipHeaderBytes = 10;
/** The last bytes of a file that the recorder has flushed but not closed. */
const kFlushMark = [0, 0, 0xff, 0xff];
const kLastBlock = new Uint8Array([3, 0]);

const has = (bytes: Uint8Array, mark: number[], from: number): boolean =>
  mark.every((byte, index) => bytes.at(from + index) === byte);

async function unpacked(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  if (!has(bytes, kGzipStart, 0)) return bytes;
  // Browsers refuse a compressed stream without an end, so append a last block.
  const isOpen = has(bytes, kFlushMark, -kFlushMark.length);
  const whole = new Blob(isOpen ? [bytes.subarray(kGzipHeaderBytes), kLastBlock] : [bytes]);
  const plain = whole
    .stream()
    .pipeThrough(new DecompressionStream(isOpen ? 'deflate-raw' : 'gzip'));
  return new Uint8Array(await new Response(plain).arrayBuffer());
}

/** Returns a file's text, which is UTF-8 and may be gzipped (--recorder.dir). */
export async function textOf(file: Blob): Promise<string> {
  return new TextDecoder().decode(await unpacked(new Uint8Array(await file.arrayBuffer())));
}
