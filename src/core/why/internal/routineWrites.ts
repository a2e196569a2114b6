/**
 * Handles Leases, Events and keys that are written all the time. They are only counted, unless they stop, come in
 * bursts or are warnings.
 */

import { equalBytes, indexOfBytes } from '../../base/bytes';
import { childOf, textAt, timeAt } from '../../formats/json';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import { systemWriter } from '../alarmingChanges';
import type { Change } from './change';
import { canPrecede } from './moment';
import { readTraits } from './objectTraits';
import { renewalTime } from './timelineClock';
import {
  idOf,
  kindOfReference,
  maxName,
  type Place,
  remember,
  type Subject,
  type TimelineFacts,
} from './timelineFacts';
import { fieldsFor, objectIn, reasonIn } from './writtenObject';

/** The length of a burst, in milliseconds. The next line has the numbers of writes and of Events that make one. */
const burstSpan = 30_000;
const hotWrites = 40;
const floodEvents = 100;

/** Counts a write. Returns true if there were `max` writes within `burstSpan`, or in total if no time is known. */
function isBurst({ clock }: TimelineFacts, subject: Subject, max: number): boolean {
  const now = subject.burst + 1 === max ? clock.now() : clock.rough;
  if (now !== undefined && Math.abs(now - (subject.burstStart ?? 0)) > burstSpan) {
    subject.burstStart = clock.rough;
    subject.burst = 0;
  }
  return ++subject.burst >= max;
}

/** Returns true if the write belongs to the line of a hot key, and needs no other rule. */
export function takeHot(facts: TimelineFacts, subject: Subject, write: HistoryWrite): boolean {
  if (write.action !== 'changed') {
    return false;
  }
  const wasHot = subject.burst >= hotWrites;
  const { burstStart, place } = subject;
  const isHot = isBurst(facts, subject, hotWrites);
  if (!isHot && !wasHot && subject.burst === 1) {
    subject.hot = undefined;
  }
  if (subject.hot && !subject.hot.isDropped) {
    subject.hot.times++;
    subject.hot.add(write, facts.clock.rough);
  } else if (isHot && place?.what !== 'workload' && place?.what !== 'job') {
    const isOfBurst = ({ cause, last }: Change) =>
      cause.action === 'changed' && (last.time ?? 0) >= (burstStart ?? 0) && equalBytes(cause.key, write.key);
    const earlier = facts.changes.filter(isOfBurst);
    const described = facts.describe(write.key, write.before(), write.value());
    const writer =
      described.writer ?? earlier.find(({ cause }) => cause.writer === described.lastManager)?.cause.writer;
    const traits = readTraits(described.kind ?? '', undefined, place && objectIn(write.value()));
    const opening = { ...described, traits, writer, action: 'hot', time: undefined, earliest: burstStart } as const;
    const group = `hot ${place?.resource ?? write.id.slice(0, write.id.lastIndexOf('/') + 1)} ${writer ?? described.lastManager}`;
    subject.hot = facts.open(subject, write, group, () => opening, described.kind);
    subject.hot.absorb(earlier);
    remember(subject, subject.hot);
  }
  // Writes of a Pod, a node or a Lease still go through their own rules, however frequent they are.
  return subject.hot !== undefined && place?.what !== 'pod' && place?.what !== 'node' && place?.what !== 'lease';
}

export function takeInternal(facts: TimelineFacts, { place }: Subject): void {
  facts.routine[place?.what === 'lease' ? 'leases' : 'bookkeeping']++;
}

/** The maximum number of tracked Leases. Kubernetes supports at most 5,000 nodes. */
const maxLeases = 6000;
/** The first 200 renewals of a Lease are checked for a new holder, and then every 16th. */
const allChecked = 200;
const checkStride = 16;

function holderIn(value: Uint8Array | undefined): string | undefined {
  return textAt(objectIn(value, fieldsFor.lease), 'spec', 'holderIdentity');
}

export function takeLease(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  const namespace = subject.place?.namespace;
  if (write.action === 'deleted') {
    facts.leases.delete(write.id);
    subject.renewals = undefined;
    facts.routine.leases++;
    return;
  }
  // Only these namespaces set the clock. In others, any user could write a wrong time.
  if (namespace === 'kube-node-lease' || namespace === 'kube-system') {
    facts.clock.sawRenewal(write);
  }
  // Tracking begins with the first renewal, because a new Lease can lack `renewTime`.
  if (!subject.renewals && write.action === 'changed' && facts.leases.size < maxLeases) {
    subject.renewals = { first: write, last: write, count: 0 };
    facts.leases.set(write.id, subject);
  }
  const { renewals } = subject;
  if (renewals) {
    renewals.last = write;
    renewals.count++;
  }
  if (
    renewals &&
    namespace !== 'kube-node-lease' &&
    (renewals.count < allChecked || renewals.count % checkStride === 0)
  ) {
    const earlier = renewals.holder ?? holderIn(write.before());
    const holder = holderIn(write.value());
    renewals.holder = holder || earlier;
    if (earlier && holder && earlier !== holder) {
      const last = subject.changes?.at(-1);
      if (last && facts.active(last, write)) {
        last.times++;
        facts.add(last, subject, write);
      } else {
        remember(
          subject,
          facts.open(subject, write, '', () => ({ action: 'takenOver' })),
        );
      }
      return;
    }
  }
  facts.routine.leases++;
}

/** A Lease counts as silent after 4 missed renewals, but not before 15 seconds. */
const missedRenewals = 4;
const minSilence = 15_000;

/** Adds a line for each Lease that was no longer renewed at the end of the span, while others were. */
export function findSilentLeases(facts: TimelineFacts): void {
  const now = facts.clock.now();
  for (const subject of facts.leases.values()) {
    const { first, last, count = 0 } = subject.renewals ?? {};
    const from = first && last && count >= 3 ? renewalTime(first) : undefined;
    const to = first && last && count >= 3 ? renewalTime(last) : undefined;
    if (last && now !== undefined && from !== undefined && to !== undefined) {
      const silence = now - to;
      if (silence > Math.max(minSilence, (missedRenewals * (to - from)) / (count - 1))) {
        const { writer } = facts.describe(last.key, last.before(), last.value());
        facts.open(subject, last, '', () => ({ action: 'silent', time: to, silence, writer }));
        facts.routine.leases--;
      }
    }
  }
}

const marks = [Buffer.from('Warning'), Buffer.from('Preempted')];
/** Every Event is read until 2,000 warnings are found, and then every 32nd. */
const maxWarnings = 2000;
const warningStride = 32;

export function takeEvent(facts: TimelineFacts, subject: Subject, write: HistoryWrite): void {
  const isFlood = write.action !== 'deleted' && takeFlood(facts, subject, write);
  // A real outage can be a flood, too.
  if (subject.place && write.action !== 'deleted' && (!isFlood || (facts.events.hot?.times ?? 0) < maxWarnings)) {
    takeWarning(facts, subject.place, write);
  }
  facts.routine.events += Number(!isFlood);
}

function takeFlood(facts: TimelineFacts, subject: Subject, write: HistoryWrite): boolean {
  const { events } = facts;
  const wasFlood = events.burst >= floodEvents;
  const isFlood = !facts.isDifference && isBurst(facts, events, floodEvents);
  if (!isFlood && !wasFlood && events.burst === 1) {
    events.hot = undefined;
  }
  if (events.hot && !events.hot.isDropped) {
    events.hot.times++;
    events.hot.add(write, facts.clock.rough);
    return true;
  }
  const event = isFlood ? objectIn(write.value()) : undefined;
  const source = textAt(event, 'source', 'component') || textAt(event, 'reportingComponent') || '';
  const { writer } = isFlood ? facts.describe(write.key, undefined, write.value()) : {};
  // In a large cluster, this many Normal events from Kubernetes itself are ordinary.
  if (isFlood && textAt(event, 'type') === 'Normal' && systemWriter.test(writer ?? source)) {
    events.burst = 1;
  } else if (isFlood) {
    const flood = { writer, reason: reasonIn(textAt(event, 'reason')), earliest: events.burstStart };
    events.hot = facts.open(subject, write, '', () => ({ action: 'flood', ...flood }));
    events.hot.times = floodEvents;
    return true;
  }
  return false;
}

/**
 * Notes a Warning event, or one about a preemption, which is of the type Normal.
 * @param isState True if it is not read from a write, so that only its own times count.
 */
export function takeWarning(facts: TimelineFacts, { registry }: Place, write: HistoryWrite, isState = false): void {
  const { warnings, routine } = facts;
  const value = warnings.size < maxWarnings || routine.events % warningStride === 0 ? write.value() : undefined;
  facts.hasUnchecked ||= warnings.size >= maxWarnings;
  const event = value && marks.some(mark => indexOfBytes(value, mark) >= 0) ? objectIn(value) : undefined;
  const reason = reasonIn(textAt(event, 'reason'));
  const objectAt = (field: string) => {
    const kind = kindOfReference(childOf(event, field));
    const [name, namespace] = ['name', 'namespace'].map(each => textAt(event, field, each)?.slice(0, maxName));
    return kind && name ? { kind, name, namespace: namespace || undefined } : undefined;
  };
  const about = objectAt('involvedObject');
  if (!about || reason === undefined || (textAt(event, 'type') !== 'Warning' && reason !== 'Preempted')) {
    return;
  }
  const firstTime = timeAt(event, 'firstTimestamp') ?? timeAt(event, 'eventTime');
  const lastTime = timeAt(event, 'series', 'lastObservedTime') ?? timeAt(event, 'lastTimestamp') ?? firstTime;
  const last = isState ? { time: lastTime } : facts.momentOf(write, lastTime);
  const first = write.action === 'created' ? facts.momentOf(write, firstTime) : { time: firstTime };
  const id = `${idOf(registry, about)} ${reason}`;
  const known = warnings.get(id);
  if (known) {
    known.first = canPrecede(known.first, first) ? known.first : first;
    known.last = canPrecede(known.last, last) ? last : known.last;
  } else if (warnings.size < 2 * maxWarnings) {
    const message = textAt(event, 'message')?.slice(0, 1024) ?? '';
    warnings.set(id, {
      registry,
      about,
      reason,
      message,
      related: objectAt('related'),
      revision: write.revision,
      first,
      last,
    });
  }
}
