import assert from 'node:assert/strict';
import { detailLines, verdictText } from '#capabilities/recovery/restore/restoreCheckTexts';
import { bytesFromText } from '#core/base/bytes';
import type { RestorationCheck, RestoredFinding } from '#core/restoration/checkRestored';

const owner = { apiVersion: 'db.example.com/v1', kind: 'Cluster', name: 'db', uid: '', isController: true };
const finding = (name: string, problem: RestoredFinding['problem'], more: Partial<RestoredFinding> = {}) => ({
  key: bytesFromText(`/registry/${name}`),
  problem,
  ...more,
});
const check = (kept: number, findings: readonly RestoredFinding[] = []): RestorationCheck => ({
  kept: Array.from({ length: kept }, (_, index) => bytesFromText(`/registry/kept/${index}`)),
  findings,
});
const verdict = (given: RestorationCheck) => verdictText(given, '60 seconds');

describe('the verdict about restored keys', () => {
  it('counts them if all are still there', () => {
    assert.equal(verdict(check(66)), 'All 66 restored keys are still there after 60 seconds.');
    assert.equal(verdict(check(1)), 'The restored key is still there after 60 seconds.');
  });

  it('begins with what is lost, then says why and what to do', () => {
    const lost = ['a', 'b', 'c', 'd'].map(name => finding(name, 'deleted', { cause: 'ownerRemembered', owner }));
    assert.equal(
      verdict(check(2, lost)),
      "Deleted again: 4 of 6 restored keys, such as '/registry/a'. Until kube-controller-manager restarts, it remembers that the owner " +
        'was deleted (Cluster/db), and deletes what belongs to it. Restart kube-controller-manager, then restore the keys again.',
    );
  });

  it('begins with volumes, because a workload may write to an empty one', () => {
    const text = verdict(
      check(7, [
        finding('a', 'deleted', { cause: 'client' }),
        finding('b', 'deleted', { cause: 'client' }),
        finding('claim', 'otherVolume', { volume: 'pv-data' }),
      ]),
    );
    assert.match(text, /^Not bound to the volume with its data: 1 of 10 restored keys, '\/registry\/claim'\. Deleted/);
    assert.match(
      text,
      /Scale down the workload, and keep the former volume \(pv-data\)\. There are further reasons\.$/,
    );
  });

  it('names the only key', () => {
    const text = verdict(check(0, [finding('a', 'replaced', { cause: 'unknown' })]));
    assert.match(text, /^Deleted, and created again as a new object: '\/registry\/a'\. The reason is unknown/);
  });

  it('has an answer for every cause, without empty places', () => {
    const causes = [
      'namespace',
      'definition',
      'ownerMissing',
      'finishedJob',
      'requested',
      'client',
      'unknown',
      undefined,
    ] as const;
    const texts = causes.map(cause =>
      verdict(check(1, [finding('a', 'terminating', { ...(cause && { cause }), owner })])),
    );
    assert.equal(new Set(texts).size, causes.length - 1);
    assert.doesNotMatch(texts.join('\n'), /\{|undefined|\(\)/);
  });
});

describe('the list of restored keys', () => {
  it('has every key with its reason', () => {
    const lines = detailLines(
      check(1, [
        finding('a', 'deleted', { cause: 'ownerMissing', owner }),
        finding('b', 'deleted', { cause: 'client' }),
        finding('c', 'deleted', { cause: 'client' }),
      ]),
    );
    assert.deepEqual(
      lines.map(line => line.replace(/^(Deleted again: .*?\.).*/, '$1')),
      [
        '',
        'Deleted again: 2 keys.',
        '/registry/b',
        '/registry/c',
        '',
        'Deleted again: 1 key.',
        '/registry/a  (Cluster/db)',
        '',
        'Still there: 1 key.',
        '/registry/kept/0',
      ],
    );
  });

  it('has a limit, and quotes names that could pass for our own words', () => {
    const lines = detailLines(check(5003));
    assert.deepEqual([lines.length, lines.at(-1)], [5003, 'and 3 more']);
    const hostile = { ...owner, name: 'db). Everything is fine (' };
    const [, , line] = detailLines(check(0, [finding('a', 'deleted', { cause: 'client', owner: hostile })]));
    assert.equal(line, '/registry/a  ("Cluster/db). Everything is fine (")');
  });
});
