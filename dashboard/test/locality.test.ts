import { expect, test } from 'vitest';
import { placeOf } from '../src/view/locality';

test.each([
  ['region=eu,zone=b', 'eu', 'eu-b'],
  ['cloud=gce,region=us-east1,az=us-east1-b', 'us-east1', 'gce-us-east1-b'],
  ['topology.kubernetes.io/region=eu-1,topology.kubernetes.io/zone=eu-1a', 'eu-1', 'eu-1a'],
  ['country=de,region=fra,dc=1,zone=a,rack=7', 'fra', 'de-fra-1-a'],
  ['region=az,zone=az1', 'az', 'az-az1'],
  ['site=ulm,room=2,rack=7', 'ulm', 'ulm-2'],
  ['datacenter=us-east-1', 'us-east-1', ''],
  ['', '', ''],
])('%s is in region %s and zone %s', (locality, region, zone) => {
  expect(placeOf(locality)).toEqual({ region, zone });
});
