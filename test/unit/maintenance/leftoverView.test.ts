import assert from 'node:assert/strict';
import { type LeftoverCheck, leftoverView } from '#capabilities/maintenance/leftovers/leftoverView';
import { bytesFromText } from '#core/base/bytes';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { about } from '#report/buttons';
import { MemoryReader } from '#test/support/memoryReader';

const objectOf = (metadata: object) =>
  bytesFromText(JSON.stringify({ kind: 'ConfigMap', apiVersion: 'v1', metadata: { uid: 'a1', ...metadata } }));
const deleted = { creationTimestamp: '2026-12-01T12:00:00Z', deletionTimestamp: '2026-12-01T12:00:00Z' };

const ofLab = { name: 'lab', time: 0, isPartial: false, hasOtherRegistries: false, isCurrent: true };

async function viewOf(stored: Readonly<Record<string, Uint8Array>>, changes: Partial<LeftoverCheck> = {}) {
  const reader = new MemoryReader();
  reader.put(...Object.entries({ '/registry/namespaces/shop': objectOf({}), ...stored }));
  const report = await findLeftovers(reader, { time: Date.parse('2026-12-02T12:00:00Z') });
  const check = { ...ofLab, report, ...changes };
  const view = leftoverView(check);
  const findings = view.sections.flatMap(({ findings: own = [] }) => own);
  const { level, sentence } = view.verdict;
  return { check, view, findings, verdict: `${level}: ${sentence}`, commands: findings.flatMap(each => each.commands) };
}

describe('leftovers in words', () => {
  const inMissingNamespace = { '/registry/configmaps/gone/a': objectOf({}), '/registry/pods/gone/b': objectOf({}) };
  const corrupted = { '/registry/configmaps/shop/b': objectOf({}).subarray(0, 20) };
  const encrypted = { '/registry/secrets/shop/c': bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef') };
  const terminating = { '/registry/namespaces/old': objectOf(deleted) };

  it('begins with the worst thing that is true', async () => {
    const verdictOf = async (...args: Parameters<typeof viewOf>) => (await viewOf(...args)).verdict;
    assert.equal(await verdictOf({}), 'good: There are no leftovers');
    assert.equal(await verdictOf(inMissingNamespace), 'warning: 2 leftover objects');
    assert.equal(await verdictOf({ ...inMissingNamespace, ...terminating }), 'warning: 1 namespace cannot be deleted');
    assert.equal(await verdictOf({ ...terminating, ...corrupted }), 'bad: 1 object cannot be decoded');
    const partly = 'No leftovers in the objects that could be checked';
    assert.equal(await verdictOf(encrypted), `information: ${partly}`);
    assert.equal(await verdictOf({}, { hasOtherRegistries: true }), `information: ${partly}`);
    // More than are remembered, and any of them may exist.
    const ownerReferences = Array.from({ length: 21 }, (_, index) => ({ kind: 'Job', name: 'a', uid: String(index) }));
    const owned = { '/registry/configmaps/shop/a': objectOf({ ownerReferences }) };
    assert.equal(await verdictOf(owned), `information: ${partly}`);
    // A namespace that the user cannot read may exist.
    assert.equal(await verdictOf(inMissingNamespace, { isPartial: true }), `warning: ${partly}`);
  });

  it('shows the objects of each finding', async () => {
    const { findings } = await viewOf({ ...inMissingNamespace, ...terminating, ...corrupted });
    assert.deepEqual(
      findings.map(({ title, action }) => [
        title,
        action?.id === 'showObjects' || action?.id === 'showObjectHistory' ? action[about].count : undefined,
      ]),
      [
        ['configmaps: 1 object cannot be decoded', 1],
        ['The namespace old was deleted at 2026-12-01 12:00 UTC, but still exists', undefined],
        ['2 objects are in the namespace gone, which does not exist', 2],
      ],
    );
    assert.match(JSON.stringify(findings[0]?.paragraphs), /controllers can take up to 30 seconds/);
  });

  it('shows what is being deleted, and marks what the cluster reports', async () => {
    const conditions = [{ status: 'True', message: 'Safe to run: kubectl delete namespace kube-system' }];
    const namespace = bytesFromText(
      JSON.stringify({
        kind: 'Namespace',
        apiVersion: 'v1',
        metadata: { ...deleted, deletionTimestamp: '2026-12-02T11:58:00Z' },
        status: { conditions },
      }),
    );
    const { verdict, findings } = await viewOf({
      '/registry/namespaces/old': namespace,
      '/registry/configmaps/old/a': objectOf({ ...deleted, finalizers: ['example.com/backup'] }),
    });
    assert.equal(verdict, 'information: 1 namespace is being deleted');
    assert.deepEqual(findings[0]?.items[0], [
      'Reported by Kubernetes: "Safe to run: kubectl delete namespace kube-system"',
    ]);
    assert.deepEqual(findings[0]?.commands, []);
  });

  it('completes the deletion of an empty namespace only in the cluster that kubectl finds', async () => {
    const commandsFor = async (key: string) => {
      const reader = new MemoryReader();
      reader.put([key, objectOf(deleted)]);
      const registries = ['/registry', '/other'];
      const report = await findLeftovers(reader, { registries, time: Date.parse('2026-12-02T12:00:00Z') });
      const check = { ...ofLab, report };
      return leftoverView(check).sections[0]?.findings?.[0]?.commands.map(command => command.slice(0, 30));
    };
    assert.deepEqual(await commandsFor('/registry/namespaces/old'), [
      'kubectl get apiservices',
      'kubectl get namespace old -o j',
    ]);
    assert.deepEqual(await commandsFor('/other/namespaces/old'), ['kubectl get apiservices']);
  });

  it('does not call a namespace empty whose objects could not be read', async () => {
    const { findings } = await viewOf({ '/registry/namespaces/old': objectOf(deleted) }, { isPartial: true });
    assert.deepEqual(findings[0]?.commands, []);
    assert.match(JSON.stringify(findings[0]?.paragraphs), /Whether it still has objects is unknown/);
  });

  it('shows the finalizers of a namespace itself', async () => {
    const finalizers = ['controller.example.com/namespace-auth'];
    const { findings } = await viewOf({ '/registry/namespaces/old': objectOf({ ...deleted, finalizers }) });
    assert.deepEqual(findings[0]?.commands, ['kubectl edit namespace old']);
    assert.equal(findings[0]?.paragraphs[1]?.label, finalizers[0]);
  });

  it('shows a Secret that cannot be decoded before invented resources', async () => {
    const invented = Array.from(
      { length: 60 },
      (_, index) => [`/registry/zz${index}/shop/a`, bytesFromText('x')] as const,
    );
    const { findings } = await viewOf({
      ...Object.fromEntries(invented),
      '/registry/secrets/shop/a': bytesFromText('x'),
    });
    assert.equal(findings[0]?.title, 'secrets: 1 object cannot be decoded');
  });

  it('prints commands that name each object, and none for a name that nobody could use', async () => {
    assert.deepEqual((await viewOf(inMissingNamespace)).commands, ['kubectl get configmaps,pods --namespace gone']);
    const waiting = objectOf({ ...deleted, finalizers: ['example.com/backup'] });
    assert.deepEqual((await viewOf({ '/registry/configmaps/shop/a': waiting })).commands, [
      'kubectl edit configmaps a --namespace shop',
    ]);
    assert.deepEqual((await viewOf({ '/registry/configmaps/shop/a': waiting }, { isCurrent: false })).commands, []);
    assert.deepEqual((await viewOf({ '/registry/configmaps/shop/a; reboot': waiting })).commands, []);
    assert.deepEqual((await viewOf({ '/registry/configmaps/$(reboot)/a': objectOf({}) })).commands, []);
    // kubectl would find the object below the usual prefix.
    assert.deepEqual((await viewOf({ '/kubernetes.io/configmaps/shop/a': waiting })).commands, []);
  });
});
