// These rules are those of common/cluster/node_names.hpp, so a name here can be typed there.

/** Returns the name of a place: "eu-b" for "region=eu,zone=b", and for "region=eu,zone=eu-b". */
export function placeName(locality: string): string {
  const values = locality.split(',').map((tier) => tier.slice(tier.indexOf('=') + 1).trim());
  const repeats = (value: string, next = '') => next.startsWith(value) && next.includes('-');
  return values.filter((value, at) => value && !repeats(value, values[at + 1])).join('-');
}

/**
 * Returns the names of a node's region and zone, by the keys of its locality. If no key says so,
 * the first tier is the region, and the tier after the region is the zone.
 */
export function placeOf(locality: string): { region: string; zone: string } {
  const tiers = locality.split(',');
  const tierOf = (keys: string) =>
    tiers.findIndex((tier) => new RegExp(`^([^=]*/|\\s*)(${keys})\\s*=`, 'i').test(tier));
  const region = Math.max(0, tierOf('region'));
  const named = [tierOf('zone|az|availability[-_]zone'), tierOf('datacenter|dc')];
  const zone = named.find((at) => at > region) ?? region + 1;
  return {
    region: placeName(tiers[region] ?? ''),
    zone: zone < tiers.length ? placeName(tiers.slice(0, zone + 1).join()) : '',
  };
}
