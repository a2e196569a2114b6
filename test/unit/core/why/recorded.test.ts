import assert from 'node:assert/strict';
import { join } from 'node:path';
import { differenceHistory } from '#core/inspection/differenceHistory';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { whatChanged } from '#core/why/whatChanged';
import { objectProblemText } from '#report/whatChangedTexts';
import { jsonText } from '#report/writers/dataFormats';
import { withIncident } from '#test/support/recordedIncidents';
import { firstOf, textsOf } from './inventedIncident';

describe('the timeline of a recorded incident', () => {
  /** The first line, and that of the difference from the quiet cluster. */
  const incidents = {
    'bad-rollout': [
      /^Deployment shop\/web: .*web:1\.8\.2 → \S+web:1\.9\.0-rc1 \(by argocd-controller\)\. Likely cause of: Deployment shop\/web: 2 Pods not ready \(ImagePullBackOff\)/,
      /^Deployment shop\/web: .*\(managed by argocd-controller\)\. Likely cause of: .*2 Pods not ready/,
    ],
    'namespace-deleted': [
      /^Namespace payments was deleted\. Then: 6 Secrets deleted/,
      /^Namespace payments .*6 Secrets/,
    ],
    'hot-key': [
      /^ConfigMap monitoring\/settings-2 is a hot key, with 7\d\d writes.*\(by quota-operator\)$/,
      /settings-2: data/,
    ],
    'definition-removed': [
      /routes\.gateway\.example\.com was deleted\. Then: 12 Routes deleted$/,
      /Then: 12 Routes deleted$/,
    ],
    'node-lost': [
      /^Node worker-3 stopped being ready, 8 seconds after .* Lease\. Likely cause of: .*Then: 5 Pods deleted/,
      /^Node worker-3 .*5 Pods deleted/,
    ],
  } as const;

  for (const [name, [first, ofDifference]] of Object.entries(incidents)) {
    it(`names the cause of ${name} first, and nothing else after the quiet time`, () =>
      withIncident(name, async log => {
        assert.match(firstOf(await whatChanged(log)), first);
        const timeline = await whatChanged(log, { since: 470n });
        assert.match(firstOf(timeline), first);
        assert.equal(timeline.lines.length, 1, textsOf(timeline).join('\n'));
        assert.equal(timeline.writes, timeline.routine + (timeline.lines[0]?.writes ?? 0));
        assert.match(firstOf(await whatChanged(differenceHistory(log, log), { since: 470n })), ofDifference);
      }));
  }

  it('is the same from the database, and ends where it is asked to', () =>
    withIncident('bad-rollout', async (log, folder) => {
      const snapshot = await openSnapshot(join(folder, 'member/snap/db'));
      const span = { since: 470n, until: 600n };
      assert.equal(
        jsonText(await whatChanged(snapshot, span).finally(() => snapshot.close())),
        jsonText(await whatChanged(log, span)),
      );
      assert.deepEqual((await whatChanged(log, { ...span, until: 503n })).lines, []);
    }));

  it('calls a node unhealthy that is not ready', () =>
    withIncident('node-lost', async log => {
      const { problems } = await whatChanged(log, { focus: Buffer.from('/registry/minions/worker-3') });
      assert.match(problems.map(objectProblemText).join(), /^Node worker-3: not ready/);
    }));

  it('keeps the lines that a filter matches, with a cause outside of it', () =>
    withIncident('node-lost', async log => {
      const count = async (filter: object) => (await whatChanged(log, { since: 470n, ...filter })).lines.length;
      const filters = [
        { namespace: 'shop' },
        { namespace: 'default' },
        { resource: 'pods' },
        { resource: 'secrets' },
        { writer: 'argocd' },
      ];
      assert.deepEqual(await Promise.all(filters.map(count)), [1, 0, 1, 0, 0]);
    }));
});
