import assert from 'node:assert/strict';
import { findsLackedKeys } from '../../../../src/capabilities/compare/lackedKeys';
import { bytesFromText, textFromBytes } from '../../../../src/core/base/bytes';
import { compareKeyspaces } from '../../../../src/core/keyspace/compare/compareKeyspaces';
import { MemoryReader } from '../../../support/memoryReader';

const kubeSystem = '/registry/namespaces/kube-system';
const namespaceWith = (uid: string) =>
  bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid } }));

describe('a comparison with a log that lacks its beginning', () => {
  const differences = async (uid: string, isIncomplete: boolean) => {
    const log = Object.assign(new MemoryReader(), { isIncomplete });
    const cluster = new MemoryReader();
    log.put(['/other', bytesFromText('x')]);
    cluster.put(['/older', bytesFromText('x')]);
    log.put([kubeSystem, namespaceWith('a')]);
    cluster.put([kubeSystem, namespaceWith(uid)]);
    cluster.put(['/new', bytesFromText('x')]);
    const isLacked = await findsLackedKeys({ reader: log, revision: 3n }, { reader: cluster, revision: 4n });
    const found: string[] = [];
    for await (const difference of compareKeyspaces(log, cluster, { keysOnly: true })) {
      if (!isLacked(difference)) {
        found.push(`${difference.kind} ${textFromBytes(difference.key)}`);
      }
    }
    return found;
  };

  it('does not take the keys that the log lacks for new ones', async () => {
    assert.deepEqual(await differences('a', true), ['created /new', 'deleted /other']);
  });

  it('leaves out nothing if both are of different clusters, or if the log is complete', async () => {
    const all = ['created /new', 'created /older', 'deleted /other'];
    assert.deepEqual(await differences('b', true), all);
    assert.deepEqual(await differences('a', false), all);
  });
});
