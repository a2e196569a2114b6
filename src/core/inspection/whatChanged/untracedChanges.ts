/** Infers changes that neither the history nor `managedFields` have: a deletion, a restore, the removal of a field. */
import { bytesFromText, equalBytes } from '../../base/bytes';
import { textAt } from '../../kubernetes/json';
import type { ObjectReader } from './objectReader';
import { placeOf, type Sample, type StoryFacts } from './storyFacts';

/** An API server gives the role of each controller a binding of the same name (rbac/bootstrappolicy/controller_policy.go). */
export async function addMissingBindings(facts: StoryFacts, objects: ObjectReader, registry: string): Promise<void> {
  const list = (resource: string) => objects.list(`${registry}/${resource}/system:controller:`, facts.until);
  const bound = new Set((await list('clusterrolebindings')).map(each => textAt(each, 'roleRef', 'name')));
  for (const role of bound.size > 0 && !facts.options.lacksKeys ? await list('clusterroles') : []) {
    const name = textAt(role, 'metadata', 'name');
    const sample = { key: bytesFromText(`${registry}/clusterrolebindings/${name}`), revision: facts.until };
    const isUnbound = !bound.has(name) && textAt(role, 'metadata', 'labels', 'kubernetes.io/bootstrapping');
    if (isUnbound && (await objects.read(sample)) === null) {
      addUnlessKnown(facts, sample, 'missing');
    }
  }
}

/** Adds the last write of a ConfigMap or a Secret if it came after the creation of a Pod. Revisions keep that order after a compaction. */
export async function addRewritten(facts: StoryFacts, objects: ObjectReader, pod: Sample, key: Uint8Array) {
  const [user, used] = await Promise.all([objects.keyValue(pod), objects.keyValue({ ...pod, key })]);
  if (user && used && used.version > 1n && used.modRevision > user.createRevision) {
    addUnlessKnown(facts, { ...pod, key }, 'rewritten');
  }
}

function addUnlessKnown(facts: StoryFacts, sample: Sample, action: 'missing' | 'rewritten'): void {
  const known = action === 'missing' ? 'deleted' : 'changed';
  if (!facts.changes.some(({ cause }) => [action, known].includes(cause.action) && equalBytes(cause.key, sample.key))) {
    facts.record(placeOf(sample.key, facts.source.etcdPrefixes), sample, { action, isRecorded: true });
  }
}
