/**
 * The rules for Leases, Events and keys that are written all the time. They are only counted, unless they stop, come in bursts or are
 * warnings.
 */
import { equalBytes, indexOfBytes } from '../../base/bytes';
import type { Write } from '../../keyspace/history/writeHistory';
import { textAt } from '../../kubernetes/json';
import { systemWriter } from './objectRules';
import { renewalTime } from './storyClock';
import { idOf, remember, type StoryDraft, type Subject } from './storyDraft';
import { type Line, weights } from './storyLines';
import { objectIn, reasonIn, without } from './writtenObject';

/** The length of a burst, in milliseconds. The next line has the numbers of writes and of Events that make one. */
const burstSpan = 30_000;
const [hotWrites, floodEvents] = [40, 100];

/** Counts a write. Returns true if there were `max` writes within `burstSpan`, or in total if no time is known. */
function isBurst({ clock }: StoryDraft, subject: Subject, max: number): boolean {
  const now = subject.burst + 1 === max ? clock.now() : clock.rough;
  if (now !== undefined && Math.abs(now - (subject.burstStart ?? 0)) > burstSpan) {
    subject.burstStart = clock.rough;
    subject.burst = 0;
  }
  return ++subject.burst >= max;
}

/** Returns true if the write belongs to the line of a hot key, and needs no other rule. */
export function takeHot(draft: StoryDraft, subject: Subject, write: Write): boolean {
  if (write.action !== 'changed') {
    return false;
  }
  const wasHot = subject.burst >= hotWrites;
  const { burstStart, place } = subject;
  const isHot = isBurst(draft, subject, hotWrites);
  if (!isHot && !wasHot && subject.burst === 1) {
    subject.hot = undefined;
  }
  if (subject.hot && !subject.hot.isDropped) {
    subject.hot.times++;
    subject.hot.add(write, draft.clock.rough);
  } else if (isHot && !/^(workload|job)$/.test(place?.what ?? '')) {
    const isOfBurst = ({ cause, lastTime = 0 }: Line) =>
      cause.action === 'changed' && lastTime >= (burstStart ?? 0) && equalBytes(cause.key, write.key);
    const earlier = draft.lines.filter(isOfBurst);
    const described = draft.describe(write);
    const writer =
      described.writer ?? earlier.find(({ cause }) => cause.writer === described.lastManager)?.cause.writer;
    const weight = burstStart === undefined ? weights.minor : weights.overload;
    const opening = { ...described, writer, action: 'hot', weight, time: undefined, earliest: burstStart } as const;
    const group = `hot ${place?.resource ?? write.id.slice(0, write.id.lastIndexOf('/') + 1)} ${writer ?? described.lastManager}`;
    subject.hot = draft.join(group, subject, write, () => opening, described.kind);
    subject.hot.absorb(earlier);
    remember(subject, subject.hot);
  }
  // Writes of a Pod, a node or a Lease still go through their own rules, however frequent they are.
  return subject.hot !== undefined && !/^(pod|node|lease)$/.test(place?.what ?? '');
}

export function takeInternal(draft: StoryDraft, { place }: Subject): void {
  draft.routine[place?.what === 'lease' ? 'leases' : 'bookkeeping']++;
}

/** The maximum number of tracked Leases. Kubernetes supports at most 5,000 nodes. */
const maxLeases = 6000;
/** The first 200 renewals of a Lease are checked for a new holder, and then every 16th. */
const [allChecked, checkStride] = [200, 16];

function holderIn(value: Uint8Array | undefined): string | undefined {
  return textAt(objectIn(value, without.metadata), 'spec', 'holderIdentity');
}

export function takeLease(draft: StoryDraft, subject: Subject, write: Write): void {
  const namespace = subject.place?.namespace;
  if (write.action === 'deleted') {
    draft.leases.delete(write.id);
    subject.renewals = undefined;
    draft.routine.leases++;
    return;
  }
  // Only these namespaces set the clock. In others, any user could write a wrong time.
  if (namespace === 'kube-node-lease' || namespace === 'kube-system') {
    draft.clock.sawRenewal(write);
  }
  // Tracking begins with the first renewal, because a new Lease can lack `renewTime`.
  if (!subject.renewals && write.action === 'changed' && draft.leases.size < maxLeases) {
    subject.renewals = { first: write, last: write, count: 0 };
    draft.leases.set(write.id, subject);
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
    const [earlier, holder] = [renewals.holder ?? holderIn(write.before()), holderIn(write.value())];
    renewals.holder = holder || earlier;
    if (earlier && holder && earlier !== holder) {
      const opening = { action: 'takenOver', weight: weights.takenOver } as const;
      remember(
        subject,
        draft.join(`takenOver ${write.id}`, subject, write, () => opening),
      );
      return;
    }
  }
  draft.routine.leases++;
}

/** A Lease counts as silent after 4 missed renewals, but not before 15 seconds. */
const [missedRenewals, minSilence] = [4, 15_000];

/** Adds a line for each Lease that was no longer renewed at the end of the span, while others were. */
export function findSilentLeases(draft: StoryDraft): void {
  const now = draft.clock.now();
  for (const subject of draft.leases.values()) {
    const { first, last, count = 0 } = subject.renewals ?? {};
    const [from, to] = first && last && count >= 3 ? [renewalTime(first), renewalTime(last)] : [];
    if (last && now !== undefined && from !== undefined && to !== undefined) {
      const silence = now - to;
      if (silence > Math.max(minSilence, (missedRenewals * (to - from)) / (count - 1))) {
        const { writer, lastManager } = draft.describe(last);
        draft.open(subject, last, { action: 'silent', weight: weights.silent, time: to, silence, writer, lastManager });
        draft.routine.leases--;
      }
    }
  }
}

const warning = Buffer.from('Warning');
/** Every Event is read until 2,000 warnings are found, and then every 32nd. */
const [allWarnings, warningStride] = [2000, 32];
/** The number of recent lines that the message of a Warning event is matched against. */
const maxNamed = 50;

export function takeEvent(draft: StoryDraft, subject: Subject, write: Write): void {
  if (write.action === 'deleted' || !(takeFlood(draft, subject, write) || takeWarning(draft, subject, write))) {
    draft.routine.events++;
  }
}

function takeFlood(draft: StoryDraft, subject: Subject, write: Write): boolean {
  const { events } = draft;
  const wasFlood = events.burst >= floodEvents;
  const isFlood = !draft.isDifference && isBurst(draft, events, floodEvents);
  if (!isFlood && !wasFlood && events.burst === 1) {
    events.hot = undefined;
  }
  if (events.hot && !events.hot.isDropped) {
    events.hot.times++;
    events.hot.add(write, draft.clock.rough);
    return true;
  }
  const event = isFlood ? objectIn(write.value()) : undefined;
  const source = textAt(event, 'source', 'component') || textAt(event, 'reportingComponent') || '';
  const { writer } = isFlood ? draft.describe(write, undefined) : {};
  // In a large cluster, this many Normal events from Kubernetes itself are ordinary.
  if (isFlood && textAt(event, 'type') === 'Normal' && systemWriter.test(writer ?? source)) {
    events.burst = 1;
  } else if (isFlood) {
    const facts = { writer, reason: reasonIn(textAt(event, 'reason')), earliest: events.burstStart };
    events.hot = draft.open(subject, write, { action: 'flood', weight: weights.overload, ...facts });
    events.hot.times = floodEvents;
    return true;
  }
  return false;
}

/** Adds a Warning event to the line that it is about. Its message is searched for names, but never stored, because it can quote secrets. */
function takeWarning(draft: StoryDraft, subject: Subject, write: Write): boolean {
  const value = draft.warnings < allWarnings || draft.routine.events % warningStride === 0 ? write.value() : undefined;
  const event = value && indexOfBytes(value, warning) >= 0 ? objectIn(value) : undefined;
  const reason = reasonIn(textAt(event, 'reason'));
  if (textAt(event, 'type') !== 'Warning' || reason === undefined) {
    return false;
  }
  draft.warnings++;
  const [kind = '', name = '', namespace = ''] = ['kind', 'name', 'namespace'].map(each =>
    textAt(event, 'involvedObject', each),
  );
  const id = idOf(subject, kind, name, namespace);
  const pod = kind === 'Pod' ? draft.subjects.get(`${subject.place?.registry}/pods/${namespace}/${name}`) : undefined;
  const about = draft.latest(write, [draft.causes.get(id)?.line, draft.touched.get(id), pod?.pending?.line]);
  const words = new Set(
    textAt(event, 'message')
      ?.slice(0, 1024)
      .split(/[^\w.-]+/),
  );
  const mentioned = draft.lines
    .slice(-maxNamed)
    .filter(
      ({ names, cause }) => (cause.object?.namespace ?? namespace) === namespace && names.some(each => words.has(each)),
    );
  const named = draft.latest(
    write,
    mentioned.filter(line => line !== about),
  );
  about?.count('Event', 'warned', 'follows', reason);
  named?.count('Event', 'warned', 'possible', reason);
  const line = named ?? about;
  if (line) {
    draft.add(line, subject, write);
  }
  return line !== undefined;
}
