// An animated WebP from screenshots. Chromium encodes the frames; this puts them into one file
// (https://developers.google.com/speed/webp/docs/riff_container).

/** Encodes a PNG in a tab of the browser. Each block that is as in `before` becomes transparent. */
async function encode(tab, png, before) {
  const base64 = await tab.evaluate(
    async (pictures) => {
      const [now, earlier] = await Promise.all(
        pictures.map(async (data) => {
          const bytes = Uint8Array.from(atob(data), (one) => one.charCodeAt(0));
          const image = await createImageBitmap(new Blob([bytes]));
          const context = new OffscreenCanvas(image.width, image.height).getContext("2d", { willReadFrequently: true });
          context.drawImage(image, 0, 0);
          return context;
        }),
      );
      const kBlock = 16; // WebP compresses blocks of this size.
      for (let y = 0; earlier && y < now.canvas.height; y += kBlock)
        for (let x = 0; x < now.canvas.width; x += kBlock) {
          const [own, old] = [now, earlier].map((one) => one.getImageData(x, y, kBlock, kBlock).data);
          if (own.every((value, at) => value === old[at])) now.clearRect(x, y, kBlock, kBlock);
        }
      const blob = await now.canvas.convertToBlob({ type: "image/webp", quality: 0.85 });
      let text = "";
      for (const one of new Uint8Array(await blob.arrayBuffer())) text += String.fromCharCode(one);
      return btoa(text);
    },
    [png, before].flatMap((one) => one?.toString("base64") ?? []),
  );
  return Buffer.from(base64, "base64");
}

function chunk(name, data) {
  const head = Buffer.alloc(8);
  head.write(name, 0, "latin1");
  head.writeUInt32LE(data.length, 4);
  return Buffer.concat([head, data, Buffer.alloc(data.length % 2)]);
}

function uint24(...values) {
  const bytes = Buffer.alloc(3 * values.length);
  values.forEach((value, index) => bytes.writeUIntLE(value, 3 * index, 3));
  return bytes;
}

/** The size and the image data of a still WebP. */
function partsOf(webp) {
  const chunks = [];
  for (let at = 12; at < webp.length;) {
    const length = webp.readUInt32LE(at + 4);
    const name = webp.toString("latin1", at, at + 4);
    if (name !== "VP8X")
      chunks.push({ name, data: webp.subarray(at + 8, at + 8 + length) });
    at += 8 + length + (length % 2);
  }
  const frame = chunks.find(({ name }) => name === "VP8 ");
  if (!frame) throw new Error("Chromium did not write a lossy WebP");
  const alpha = chunks.filter(({ name }) => name === "ALPH");
  return {
    width: frame.data.readUInt16LE(6) & 0x3fff,
    height: frame.data.readUInt16LE(8) & 0x3fff,
    image: Buffer.concat([...alpha, frame].map(({ name, data }) => chunk(name, data))),
  };
}

/** frames: { png, ms }, all of one size. It is shown again and again. */
export async function movingPicture(tab, frames) {
  const parts = [];
  for (const [at, { png, ms }] of frames.entries())
    parts.push({ ...partsOf(await encode(tab, png, frames[at - 1]?.png)), ms });
  const [{ width: w, height: h }] = parts;
  const kAnimatedWithAlpha = 0x12;
  const kBlendOverTheLast = 0x00;
  const canvas = Buffer.concat([
    Buffer.from([kAnimatedWithAlpha, 0, 0, 0]),
    uint24(w - 1, h - 1),
  ]);
  const body = Buffer.concat([
    Buffer.from("WEBP"),
    chunk("VP8X", canvas),
    chunk("ANIM", Buffer.alloc(6)),
    ...parts.map(({ image, ms }) =>
      chunk(
        "ANMF",
        Buffer.concat([
          uint24(0, 0, w - 1, h - 1, ms),
          Buffer.from([kBlendOverTheLast]),
          image,
        ]),
      ),
    ),
  ]);
  return chunk("RIFF", body);
}
