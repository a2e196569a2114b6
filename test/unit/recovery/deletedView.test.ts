import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Concealer } from '#capabilities/concealer';
import { groupText, readLinks } from '#capabilities/recovery/deleted/deletionGroups';
import { locateDeleted, type SearchedSource } from '#capabilities/recovery/deleted/locateDeleted';
import { deletedRows } from '#capabilities/recovery/deleted/selectDeleted';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { HeldStates } from '#core/keyspace/heldStates';
import { openFileSource } from '#sources/openFileSource';
import { deletedKey, searchedSource, viewOfDeleted } from '#test/support/deletedKeys';
import { WrittenHistory } from '#test/support/recordedIncidents';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('the report Deleted', () => {
  const rowsOf = (...sources: readonly SearchedSource[]) =>
    viewOfDeleted(sources).sections[0]?.table?.rows.map(row => row.join(' | '));
  const inIncident = async (name: string) => {
    const log = await openFileSource(join(repositoryRoot, 'test/fixtures/incidents', `${name}.tar.gz`));
    const source = await locateDeleted(log, log, { prefix: emptyBytes }).finally(() => log.close());
    assert.ok(source.keys.length > 0);
    return deletedRows([source], () => true, undefined)
      .flatMap(row => (row.isRoutine ? [] : groupText(row, undefined)))
      .join('\n');
  };

  it('has one row for each cause in real incidents, and none for the Pods of a rollout @slow', async function () {
    this.timeout(60_000);
    assert.equal(await inIncident('bad-rollout'), '');
    assert.match(await inIncident('namespace-deleted'), /^Namespace payments, \d+ objects$/);
    assert.match(await inIncident('definition-removed'), /^CustomResourceDefinition \S+, \d+ objects$/);
  });

  it('lists a key once, with its latest value, and marks a larger group that has an older one', () => {
    const namespace = '/registry/namespaces/a';
    const inside = '/registry/configmaps/a/b';
    assert.deepEqual(
      rowsOf(
        searchedSource('cluster'),
        searchedSource('snapshot', deletedKey('/a', 3)),
        searchedSource('wal', deletedKey('/a', 9)),
      ),
      ['/a | revision 9 | From: wal'],
    );
    assert.deepEqual(
      rowsOf(
        searchedSource('cluster', deletedKey(inside, 9)),
        searchedSource('snapshot', deletedKey(namespace, 4), deletedKey(inside, 3)),
      ),
      [
        'ConfigMap a/b | revision 9 | ',
        'Namespace a, 2 objects | revision 4 | From: snapshot · a different row has later values',
      ],
    );
  });

  it('keeps the deletions in a file apart from a namespace that was deleted after it was saved', () => {
    const later = (key: string) => deletedKey(key, 9, { intactAt: 8n, isAfterEnd: true });
    const keys = [
      deletedKey('/registry/secrets/a/revoked', 3),
      later('/registry/secrets/a/b'),
      later('/registry/namespaces/a'),
    ];
    assert.deepEqual(
      rowsOf(searchedSource('wal', ...keys))?.map(row => row.split(' | ')[0]),
      ['Namespace a, 2 objects', 'Secret a/revoked'],
    );
  });

  it('does not restore with a namespace what was deleted before it', () => {
    const keys = [
      deletedKey('/registry/secrets/a/revoked', 3),
      deletedKey('/registry/secrets/a/b', 7),
      deletedKey('/registry/namespaces/a', 9, { intactAt: 5n }),
    ];
    assert.deepEqual(rowsOf(searchedSource('cluster', ...keys)), [
      'Namespace a, 2 objects | revision 9',
      'Secret a/revoked | revision 3',
    ]);
  });

  it('neither counts nor prefers a file that may be from a different cluster', () => {
    const sources = [
      searchedSource('cluster', deletedKey('/a', 3)),
      { ...searchedSource('snapshot', deletedKey('/a', 9), deletedKey('/b', 9)), relation: 'unknown' as const },
    ];
    assert.deepEqual(rowsOf(...sources), [
      '/a | revision 3 | ',
      '2 keys with the prefix / | revision 9 | From: snapshot · may never have been in this cluster',
    ]);
    assert.equal(viewOfDeleted(sources).verdict.sentence, '1 deleted key was found');
  });

  it('names an object by its key if that has a token, so that agents do not see it', () => {
    const token = 'q7Zk2LmP9xWv4RtY8bNc3HsJ6dFg';
    const report = viewOfDeleted([searchedSource('cluster', deletedKey(`/registry/secrets/a/${token}`, 3))]);
    assert.ok(JSON.stringify(report).includes(token));
    assert.ok(!JSON.stringify(new Concealer(undefined).answer(report, {})).includes(token));
  });

  it('does not promise values that have not fitted into memory', async () => {
    const held = new HeldStates(1500);
    const history = new WrittenHistory(['/a', '/b'].map(key => [key, new Uint8Array(1000)]));
    await readLinks(held.over(history), [deletedKey('/a', 3), deletedKey('/b', 4)], { holdsValues: true });
    assert.deepEqual([!!held.find(bytesFromText('/a'), 2n), !!held.find(bytesFromText('/b'), 3n)], [false, true]);
    assert.ok(held.isFull);
    const sources = [searchedSource('cluster', deletedKey('/a', 3))];
    assert.equal(viewOfDeleted(sources, { heldValues: 'all' }).notice, undefined);
    assert.match(String(viewOfDeleted(sources, { heldValues: 'some' }).notice), /Make a backup now/);
  });

  it('reads no values of an application unless they are held', async () => {
    const held = new HeldStates(10_000);
    const keys = ['/app/a', '/registry/configmaps/shop/a'];
    const history = new WrittenHistory(keys.map(key => [key, bytesFromText('{}')]));
    const deleted = keys.map((key, index) => deletedKey(key, index + 3));
    const findRead = () => deleted.map(({ key, leftRevision }) => held.find(key, leftRevision) !== undefined);
    const listed = await readLinks(held.over(history), deleted, {});
    assert.deepEqual(findRead(), [false, true]);
    assert.deepEqual(await readLinks(held.over(history), deleted, { holdsValues: true }), listed);
    assert.deepEqual(findRead(), [true, true]);
  });

  it('counts a Job as routine if Kubernetes has cleaned it up, but not if somebody has deleted it before', async () => {
    const job = (name: string, ttlSecondsAfterFinished: number | undefined, type: string) => {
      const conditions = [{ type, status: 'True', lastTransitionTime: new Date(Date.now() - 3_600_000).toISOString() }];
      const object = {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name },
        spec: { ttlSecondsAfterFinished },
        status: { conditions },
      };
      return [`/registry/jobs/a/${name}`, bytesFromText(JSON.stringify(object))] as const;
    };
    const jobs = [
      job('complete', 60, 'Complete'),
      job('failed', 0, 'Failed'),
      job('early', 86_400, 'Complete'),
      job('kept', undefined, 'Complete'),
      job('suspended', 60, 'Suspended'),
    ];
    const keys = await readLinks(
      new WrittenHistory(jobs),
      jobs.map(([key], index) => deletedKey(key, index + 3)),
      {},
    );
    const routine = deletedRows([searchedSource('cluster', ...keys)], () => true, undefined).filter(
      row => row.isRoutine,
    );
    assert.deepEqual(
      routine.map(row => groupText(row, undefined)),
      ['Job a/failed', 'Job a/complete'],
    );
  });
});
