import contract from 'virtual:stream-schema';
import { Conformance, isObject } from './conform';
import type { Frame } from './types';

export const conformance = new Conformance(contract);

const kDefinitions: Record<string, string> = {
  hello: 'HelloFrame',
  snapshot: 'SnapshotFrame',
  delta: 'DeltaFrame',
  event: 'EventFrame',
  ranges: 'RangesFrame',
  heartbeat: 'HeartbeatFrame',
};

/**
 * All frames pass through here, so that their shape is always that of types.ts. `unknown` is a
 * frame type that only newer versions of this page support.
 */
export function decodeFrame(data: unknown): Frame | 'unknown' | 'refused' {
  if (typeof data !== 'string') return 'refused';
  let value: unknown;
  try {
    value = JSON.parse(data);
  } catch {
    return 'refused';
  }
  if (!isObject(value) || typeof value['type'] !== 'string' || value['v'] !== 1) return 'refused';
  const definition = kDefinitions[value['type']];
  if (typeof definition !== 'string') return 'unknown';
  return conformance.accepts(definition, value) ? (value as unknown as Frame) : 'refused';
}
