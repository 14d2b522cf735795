import type { MaintenanceNode } from '../stream/types';
import { nodeNames } from './format';
import { wholeMaintenance, type Scene } from './scene';
import type { Span } from './span';

/** A bar on the time axis for nodes that are down until `back`, and then catch up. */
export interface RestartBar extends Span {
  name: string;
  back: number;
  row: number;
}

/** The rows available for bars. A batch with more nodes than this shares one bar. */
const kRowsMax = 3;

export function restartBarsOf(scene: Scene, span: Span, firstRow: number): RestartBar[] {
  const end = scene.past ? (scene.history.to ?? scene.now) : scene.now;
  const batches = new Map<number | null, MaintenanceNode[]>();
  for (const node of wholeMaintenance(scene)?.nodes ?? [])
    if (node.down_at_ms !== null || node.back_at_ms !== null)
      batches.set(node.began_at_ms, [...(batches.get(node.began_at_ms) ?? []), node]);
  const rowEnds = new Array<number>(kRowsMax).fill(-Infinity);
  return [...batches.values()]
    .flatMap((batch) => (batch.length > kRowsMax ? [batch] : batch.map((node) => [node])))
    .map((nodes) => ({
      name: nodeNames(nodes.map((node) => node.node_id)),
      from: Math.min(...nodes.map((node) => node.down_at_ms ?? node.back_at_ms ?? end)),
      back: Math.max(...nodes.map((node) => node.back_at_ms ?? end)),
      to: Math.max(...nodes.map((node) => node.caught_up_at_ms ?? end)),
    }))
    .filter(({ from, to }) => to >= span.from && from <= span.to)
    .sort((a, b) => a.from - b.from)
    .map((bar) => {
      const row = rowEnds.findIndex((one) => one <= Math.max(bar.from, Math.min(...rowEnds)));
      rowEnds[row] = bar.to;
      return { ...bar, row: firstRow + row };
    });
}
