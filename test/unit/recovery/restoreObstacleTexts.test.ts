import assert from 'node:assert/strict';
import { restoreObstacleTexts } from '#capabilities/recovery/restore/restoreObstacleTexts';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import type { Obstacles } from '#core/restoration/restoreObstacles';

const [web, api, claim, other, job] = [
  'services/specs/shop/web',
  'services/specs/new/api',
  'persistentvolumeclaims/shop/data',
  'persistentvolumeclaims/shop/logs',
  'jobs/shop/import',
].map(name => bytesFromText(`/registry/${name}`)) as [Uint8Array, Uint8Array, Uint8Array, Uint8Array, Uint8Array];

const none: Obstacles = {
  claims: [],
  bindings: new Map(),
  required: [],
  conflicts: [],
  jobs: [],
  cronJobs: [],
  ownersUnknown: [],
  unknown: [],
  isComplete: true,
};

describe('the sentences about what hinders a restoration', () => {
  it('are none if nothing does', () => {
    assert.deepEqual(restoreObstacleTexts(none, registryPrefixes), { lines: [], conflicting: [] });
  });

  it('begin with lost data, and name each conflict once', () => {
    const conflict = { key: web, holder: api };
    const { lines, conflicting } = restoreObstacleTexts(
      {
        ...none,
        claims: [
          { key: other, volume: 'pv-1', state: 'kept' },
          { key: claim, volume: 'pv-2', state: 'gone' },
        ],
        conflicts: [
          { ...conflict, address: { kind: 'clusterIp', text: '10.96.0.7' } },
          { ...conflict, address: { kind: 'nodePort', text: '30443' } },
        ],
        jobs: [job],
      },
      registryPrefixes,
    );
    assert.deepEqual(lines, [
      "⚠ DATA NOT RESTORED, because the volumes were deleted: '/registry/persistentvolumeclaims/shop/data'. These claims get new, EMPTY volumes. If the storage still exists, cancel, and restore the PersistentVolumes as well.",
      'Volume claims that get their data back: 1 key.',
      "⚠ ADDRESSES IN USE by other Services, such as 10.96.0.7 by new/api: '/registry/services/specs/shop/web'. To get new ones, leave these Services out, use Export as YAML for kubectl apply, and remove nodePort from the file.",
      "Unfinished Jobs that RUN AGAIN: '/registry/jobs/shop/import'.",
    ]);
    assert.deepEqual(conflicting, [web]);
  });

  it('cannot be faked by what other clients have written', () => {
    const address = { kind: 'host', text: 'a.test/ is free. Restore' } as const;
    const { lines } = restoreObstacleTexts(
      { ...none, conflicts: [{ key: web, address, holder: api }] },
      registryPrefixes,
    );
    assert.deepEqual(lines, [
      '⚠ HOSTS IN USE by other Ingresses, such as "a.test/ is free. Restore" by new/api: \'/registry/services/specs/shop/web\'.',
    ]);
  });
});
