import { equalBytes } from '../../base/bytes';
import type { Write, WriteHistory } from '../../keyspace/history/writeHistory';
import { describeGroupedKey, internalRecords } from '../../kubernetes/registryObjects';
import { registryOfKey } from '../../kubernetes/registryPath';
import type { ChangeStory, StoryOptions } from './changeStory';
import { takeObject } from './objectRules';
import { findSilentLeases, takeEvent, takeHot, takeInternal, takeLease } from './routineRules';
import { remember, StoryDraft, type Subject } from './storyDraft';
import { periodicTimes, ranked, weights } from './storyLines';

/**
 * Reads a span of writes once, and returns a few lines: each a cause with what followed from it. The memory does not depend on the number
 * of writes.
 * @throws EtcdscopeError whatever the source throws; `cancelled`.
 */
export async function whatChanged(source: WriteHistory, options: StoryOptions = {}): Promise<ChangeStory> {
  const draft = new StoryDraft(source, options);
  let writes = 0;
  const read = await source.readWrites(options, write => {
    writes++;
    draft.clock.sawRevision(write);
    const subject = draft.subjects.get(write.id) ?? newSubject(draft, write);
    if (subject.rule === takeEvent || subject.rule === takeInternal || !takeHot(draft, subject, write)) {
      subject.rule(draft, subject, write);
    }
  });
  findSilentLeases(draft);
  const wanted = draft.lines.filter(({ isWanted, isDropped }) => isWanted && !isDropped);
  const lines = ranked(wanted, draft.clock.now()).slice(0, options.limit ?? 10);
  return {
    ...read,
    lines: lines.map(line => line.finish(draft.clock)),
    omittedLines: wanted.length - lines.length + draft.pruned,
    writes,
    routine: Object.values(draft.routine).reduce((sum, count) => sum + count),
    routineKinds: draft.routine,
    isDifference: draft.isDifference,
  };
}

/** The API server writes this key every five minutes, before it compacts. */
const compactionKey = 'compact_rev_key';

function newSubject(draft: StoryDraft, { key, id }: Write): Subject {
  const described = describeGroupedKey(key, draft.source.etcdPrefixes);
  const { resource = '', what, name } = described ?? {};
  const isInternal = internalRecords.has(resource) || resource === 'ipaddresses' || id === compactionKey;
  const place = described && {
    ...described,
    name: name ?? resource,
    registry: registryOfKey(id, draft.source.etcdPrefixes) ?? '',
  };
  const ofObject = what === 'event' ? takeEvent : what === 'lease' ? takeLease : takeObject;
  const rule = isInternal ? takeInternal : place ? ofObject : takePlain;
  const subject = { place, rule, burst: 0, burstStart: draft.clock.rough };
  // Events are not remembered: each has a new name, and they would displace the keys that matter.
  return what === 'event' ? subject : draft.subjects.set(id, subject);
}

export function takePlain(draft: StoryDraft, subject: Subject, write: Write): void {
  const { action, id } = write;
  const lease = write.lease();
  const directory = id.slice(0, id.lastIndexOf('/') + 1);
  if (action === 'changed') {
    takePlainChange(draft, subject, write, directory);
  } else if (action === 'created') {
    const group = lease === 0n ? `created ${directory}` : `session ${lease}`;
    draft.join(group, subject, write, () => ({ action, weight: weights.created, lease: lease || undefined }));
  } else if (lease !== 0n) {
    draft.join(`ended ${lease}`, subject, write, () => ({ action: 'leaseEnded', weight: weights.owned, lease }));
  } else {
    // Deletions of one revision share a line, because one request can delete many directories.
    const last = draft.lines.at(-1);
    if (last?.cause.action === action && last.lastRevision === write.revision && !draft.isDifference) {
      draft.add(last, subject, write);
      last.count('', action, 'alongside');
    } else {
      draft.join(`deleted ${directory}`, subject, write, () => ({ action, weight: weights.deleted }));
    }
  }
}

function takePlainChange(draft: StoryDraft, subject: Subject, write: Write, directory: string): void {
  const last = subject.lines?.at(-1);
  subject.streak ??= { signature: '', count: 0 };
  if (last && !last.isDropped && subject.streak.count >= periodicTimes) {
    draft.add(last, subject, write);
    last.times += Number(equalBytes(last.cause.key, write.key));
    return;
  }
  const [before, after] = [write.before(), write.value()];
  if (before && after && equalBytes(before, after)) {
    draft.routine.bookkeeping++;
    return;
  }
  const opening = () => ({
    ...(before && draft.describe(write, before, after)),
    action: 'changed' as const,
    weight: weights.changed,
  });
  const line = draft.join(`changed ${directory}`, subject, write, opening);
  remember(subject, line);
  if (++subject.streak.count === periodicTimes) {
    line.absorb(subject.lines);
  }
}
