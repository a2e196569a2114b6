/** The changes of keys outside of Kubernetes. */

import { equalBytes, textFromBytes } from '../../base/bytes';
import { getOrCreate } from '../../base/collections';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import type { TimelineOptions } from '../changeTimeline';
import { periodicTimes, spanning } from './change';
import { remember, type Subject, type TimelineFacts } from './timelineFacts';

export function takePlain(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  const { action, id, key, revision } = write;
  const lease = write.lease();
  const directory = id.slice(0, id.lastIndexOf('/') + 1);
  if (lease !== 0n) {
    const known = getOrCreate(facts.etcdLeases, `${lease}`, () => ({ revision, keys: 0 }));
    known.revision = revision;
    known.keys += Number(action !== 'deleted') - Number(subject.lease === lease);
  }
  const formerLease = subject.lease;
  subject.lease = action === 'deleted' ? undefined : lease;
  if (action === 'changed') {
    takeChange(facts, subject, write, directory, formerLease !== undefined && (formerLease === 0n) !== (lease === 0n));
  } else if (action === 'created') {
    const group = lease === 0n ? `created ${directory}` : `session ${lease}`;
    facts.open(subject, write, group, () => ({
      ...facts.describe(key, undefined, write.value()),
      action,
      lease: lease || undefined,
    }));
  } else if (lease === 0n) {
    // Deletions of one revision share a line, because one request can delete many directories.
    const last = facts.changes.at(-1);
    const isTogether = last?.cause.action === action && last.last.revision === revision && !facts.isDifference;
    facts.open(subject, write, isTogether ? last.group.replace(/^\w+ /, '') : `deleted ${directory}`, () => ({
      action,
    }));
  } else {
    // A client can delete one key of a lease, and the others can go with the lease later.
    const recorded = facts.source.findRecordedEnd?.(key, revision) ?? '';
    facts.open(subject, write, `ended ${lease} ${recorded}`, () => ({ action: 'deletedOrLeaseEnded', lease }));
  }
}

/**
 * Decides for each deletion of keys with a lease what has caused it, as far as that is known.
 * @throws what `findKeyEnds` throws.
 */
export async function explainLeasedDeletions(
  { changes, etcdLeases, isDifference }: TimelineFacts,
  findKeyEnds: TimelineOptions['findKeyEnds'],
): Promise<void> {
  const open = changes.filter(({ cause }) => cause.action === 'deletedOrLeaseEnded');
  const deletions = open.map(({ cause: { key, lease = 0n }, moment }) => ({
    key,
    lease,
    revision: moment.revision ?? 0n,
  }));
  // A difference does not show which lease a key had last.
  const ends = isDifference ? [] : await findKeyEnds?.(deletions);
  for (const [index, change] of open.entries()) {
    const { revision = 0n, keys = 0 } = etcdLeases.get(`${change.cause.lease}`) ?? {};
    // If a key of the lease was there afterwards, a client has deleted this one.
    const hasSurvived = keys > 0 || (!isDifference && revision > (change.moment.revision ?? revision));
    const found = ends?.[index] ?? 'unknown';
    const end = found === 'unknown' && hasSurvived ? 'deleted' : found;
    if (end !== 'unknown') {
      change.cause = { ...change.cause, action: end === 'leaseEnded' ? end : 'deleted', end };
    }
  }
}

/**
 * The number of writes of one key whose values are parsed and compared, and the maximum size of a parsed value in
 * bytes.
 */
const maxChecked = 100;
const maxParsed = 64 * 1024;

function takeChange(
  facts: TimelineFacts,
  subject: Subject,
  write: HistoryWrite,
  directory: string,
  hasNewLease: boolean,
): void {
  subject.streak ??= { signature: '', count: 0 };
  const { streak } = subject;
  const last = subject.changes?.at(-1);
  const isHabit = last !== undefined && !last.isDropped && streak.count >= periodicTimes;
  const before = isHabit && streak.count > maxChecked ? undefined : write.before();
  const after = isHabit && streak.count > maxChecked ? undefined : write.value();
  const described = () => (before ? facts.describe(write.key, before, after) : { action: 'changed' as const });
  if (hasNewLease) {
    const action = write.lease() === 0n ? 'leaseRemoved' : 'leaseAdded';
    facts.open(subject, write, '', () => ({ ...described(), action }));
  } else if (before && after && equalBytes(before, after)) {
    facts.routine.bookkeeping++;
  } else if (before && after && isJson(after) === false && isJson(before)) {
    facts.open(subject, write, '', () => ({ ...described(), action: 'malformed' }));
  } else if (isHabit) {
    streak.count++;
    facts.add(last, subject, write);
    last.times += Number(equalBytes(last.cause.key, write.key));
    last.cause = { ...last.cause, fields: spanning(last.cause, { fields: described().fields ?? [] }) };
  } else {
    const change = facts.open(subject, write, `changed ${directory}`, described);
    remember(subject, change);
    // A counter changes the same field each time. Anything else that is written often is counted only after a while.
    const signature = change.cause.fields[0]?.path ?? '';
    subject.streak = {
      signature,
      count: streak.count + (signature === streak.signature || streak.count === 0 ? 1 : 0.25),
    };
    if (subject.streak.count >= periodicTimes && equalBytes(change.cause.key, write.key)) {
      change.absorb(subject.changes?.filter(({ cause }) => (cause.fields[0]?.path ?? '') === signature));
    }
  }
}

/** Returns true for an object or an array in JSON; undefined if the value is too large to check. */
function isJson(value: Uint8Array): boolean | undefined {
  if (value.length > maxParsed) {
    return undefined;
  }
  const text = textFromBytes(value) ?? '';
  try {
    return /^\s*[[{]/.test(text) && JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}
