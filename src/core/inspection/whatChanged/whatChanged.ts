import type { Write, WriteHistory } from '../../keyspace/history/writeHistory';
import { describeGroupedKey, internalRecords } from '../../kubernetes/registryObjects';
import { registryOfKey } from '../../kubernetes/registryPath';
import type { ChangeStory, StoryOptions } from './changeStory';
import { takeObject } from './objectRules';
import { takePlain } from './plainRules';
import { findSilentLeases, takeEvent, takeHot, takeInternal, takeLease } from './routineRules';
import { StoryDraft, type Subject } from './storyDraft';
import { ranked } from './storyLines';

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
