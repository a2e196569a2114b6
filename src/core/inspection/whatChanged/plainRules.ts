/** The rules for keys outside of Kubernetes. These have no owners, so their writes are grouped by transaction, lease and directory. */
import { equalBytes } from '../../base/bytes';
import type { Write } from '../../keyspace/history/writeHistory';
import { remember, type StoryDraft, type Subject } from './storyDraft';
import { periodicTimes, weights } from './storyLines';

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
