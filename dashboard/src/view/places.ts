import type { Fault, Node } from '../stream/types';
import { entryOf } from './catalogue';
import { list, nodeNames } from './format';
import { placeOf } from './locality';
import { membersOf } from './node_state';
import { faultName } from './words';

/** More nodes are shown by zone and region. */
const kNodesMax = 4;

/** A node, zone or region that can be chosen. */
export interface Place {
  name: string;
  nodes: number[];
}

export interface Places {
  nodes: Place[];
  zones: Place[];
  regions: Place[];
}

export function placesOf(nodes: Node[]): Places {
  const known = membersOf(nodes);
  const by = (level: 'region' | 'zone') => {
    const places = new Map<string, number[]>();
    for (const node of known) {
      const name = placeOf(node.locality)[level];
      if (name) places.set(name, [...(places.get(name) ?? []), node.node_id]);
    }
    return [...places].map(([name, ids]) => ({ name, nodes: ids }));
  };
  const regions = by('region');
  const zones = by('zone');
  return {
    nodes: known.map((node) => ({ name: `n${node.node_id}`, nodes: [node.node_id] })),
    // One region is the whole cluster; a zone with one node is that node.
    regions: regions.length > 1 ? regions : [],
    zones: zones.some((zone) => zone.nodes.length > 1) ? zones : [],
  };
}

/** Adds the place to what is chosen, or takes it away. */
export function toggled(chosen: number[], place: Place): number[] {
  const all = place.nodes.every((id) => chosen.includes(id));
  const others = chosen.filter((id) => !place.nodes.includes(id));
  return all ? others : [...others, ...place.nodes].sort((a, b) => a - b);
}

/** "n3, n12" or "3 12": for clusters with too many nodes for buttons. */
export function parseNodes(text: string, nodes: Node[]): number[] {
  const ids = [...text.matchAll(/\d+/g)].map(([digits]) => Number(digits));
  return [...new Set(ids)].filter((id) => nodes.some((node) => node.node_id === id));
}

/** "n2 and n3"; of more than four nodes, whole regions and zones by their names. */
export function placeNames(nodes: Node[], ids: number[]): string {
  if (ids.length <= kNodesMax) return nodeNames(ids);
  const left = new Set(ids);
  const names: string[] = [];
  const { regions, zones } = placesOf(nodes);
  for (const [kind, places] of Object.entries({ region: regions, zone: zones }))
    for (const place of places)
      if (place.nodes.length > 1 && place.nodes.every((id) => left.has(id))) {
        names.push(`${kind} ${place.name}`);
        for (const id of place.nodes) left.delete(id);
      }
  return list([...names, ...[...left].sort((a, b) => a - b).map((id) => `n${id}`)]);
}

/** "Kill n2 and n3"; or "Kill zone eu-b", if the faults have all of its nodes. */
export function faultNameIn(nodes: Node[], faults: Fault[]): string {
  const ids = new Set(faults.map((fault) => fault.node_id));
  const isAll = (place: Place) =>
    place.nodes.length === ids.size && place.nodes.every((id) => ids.has(id));
  const { regions, zones } = ids.size > 1 ? placesOf(nodes) : { regions: [], zones: [] };
  const [region, zone] = [regions.find(isAll), zones.find(isAll)];
  const place = region ? `region ${region.name}` : zone ? `zone ${zone.name}` : null;
  return place && faults[0] ? `${entryOf(faults[0].kind).word} ${place}` : faultName(...faults);
}
