/** Finds out why Pods, nodes and other objects are not ready, and why a Service has no endpoints. */
import type { Write } from '../../keyspace/history/writeHistory';
import { fieldAt, type JsonObject, type JsonValue, listAt, textAt, timeAt } from '../../kubernetes/json';
import { referencesOf } from '../../kubernetes/references/referencesOf';
import { renewalTime } from './storyClock';
import { idOf, kindOf, type StoryDraft, type Subject, settle } from './storyDraft';
import { type Line, weights } from './storyLines';
import { objectIn, readinessOf, readyEndpoints } from './writtenObject';

/** A write of a Kubernetes object, with its decoded values. */
export interface ObjectWrite {
  readonly draft: StoryDraft;
  readonly subject: Subject;
  readonly place: NonNullable<Subject['place']>;
  readonly write: Write;
  readonly kind: string;
  /** The id of the object: see `idOf`. */
  readonly id: string;
  readonly before: JsonObject | undefined;
  readonly after: JsonObject | undefined;
  /** `after`, or `before` for a deletion. */
  readonly object: JsonObject | undefined;
}

export function ownerOf(object: JsonObject | undefined): JsonValue | undefined {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  return owners.find(each => fieldAt(each, ['controller']) === true) ?? owners[0];
}

/** Handles a write that changes whether an object is ready. Returns false if it does not. */
export function takeReadiness(
  draft: StoryDraft,
  subject: Subject,
  write: Write,
  old: Uint8Array | undefined,
  value: Uint8Array,
): boolean {
  const { pending, place } = subject;
  const { isReady, isFinished, reason } = readinessOf(value);
  if (isReady || isFinished) {
    if (pending) {
      draft.add(pending.line, subject, write);
      settle(subject);
      if (pending.line.cause.action === 'failed' && (place?.what === 'node' || pending.tallies.length === 0)) {
        pending.line.count(place ? kindOf(place) : '', 'recovered');
        draft.causes.set(idOf(subject, 'Node'), { line: pending.line, removals: 0 });
      }
    }
    return pending !== undefined;
  }
  const before = old && readinessOf(old);
  const isNews = before?.isReady || (place?.what === 'pod' && reason !== undefined && reason !== before?.reason);
  if (!place || !isNews || (pending && reason === pending.reason)) {
    return false;
  }
  const object = objectIn(value);
  if (place.what === 'node') {
    takeFailedNode(draft, subject, write, object);
    return true;
  }
  const kind = kindOf(place, textAt(object, 'kind'));
  const changesOf = (ids: readonly string[]) =>
    draft.latest(
      write,
      ids.map(id => draft.causes.get(id)?.line).filter(line => line?.cause.action !== 'created'),
    );
  const node = changesOf([idOf(subject, 'Node', textAt(object, 'spec', 'nodeName') ?? '', '')]);
  const cause =
    pending?.line ?? (node?.cause.action === 'changed' ? undefined : node) ?? changesOf([idOf(subject, kind)]);
  const references = object ? referencesOf(object, draft.source.etcdPrefixes, { key: write.key }) : [];
  const used = changesOf(references.map(each => idOf(subject, each.kind, each.name, each.namespace ?? '')));
  const opening = () => ({ action: 'failed', kind, reason, weight: weights.failed, time: failedAt(object) }) as const;
  settle(subject);
  const line = cause ?? used ?? draft.join(`failed ${kind} ${place.namespace}`, subject, write, opening, kind);
  if (cause ?? used) {
    draft.add(line, subject, write);
  }
  const isOwnLine = line.cause.action === 'failed' && line.cause.object?.kind === kind;
  const isGuess = cause ? pending?.tallies[0]?.link === 'possible' : used !== undefined;
  const tallies = [
    ...(isOwnLine ? [] : [line.count(kind, 'notReady', isGuess ? 'possible' : 'follows', reason)]),
    ...(used && used !== line ? [used.count(kind, 'notReady', 'possible', reason)] : []),
  ];
  subject.pending = { line, tallies, reason };
  if (!isGuess) {
    draft.touched.set(idOf(subject, kind), line);
  }
  return true;
}

function failedAt(object: JsonObject | undefined): number | undefined {
  const ready = listAt(object, 'status', 'conditions').find(each => textAt(each, 'type') === 'Ready');
  return timeAt(ready, 'lastTransitionTime');
}

/** The minimum pause of a node's Lease that is reported, in milliseconds. By default, a kubelet renews its Lease every ten seconds. */
const minSilence = 5000;

function takeFailedNode(draft: StoryDraft, subject: Subject, write: Write, node: JsonObject | undefined): void {
  const leaseId = `${subject.place?.registry}/leases/kube-node-lease/${subject.place?.name}`;
  const renewed = draft.leases.get(leaseId)?.renewals?.last;
  const [time, last] = [failedAt(node), renewed && renewalTime(renewed)];
  const now = time ?? draft.clock.now();
  // `Unknown` means that the kubelet is silent. A kubelet that reports a problem itself sets `False`.
  const isUnknown = listAt(node, 'status', 'conditions').some(each => textAt(each, 'status') === 'Unknown');
  const silence =
    isUnknown && now !== undefined && last !== undefined && now - last >= minSilence ? now - last : undefined;
  const opening = () => ({ action: 'failed', kind: 'Node', weight: weights.nodeFailed, time, silence }) as const;
  const line = draft.join('failed Node', subject, write, opening, 'Node');
  draft.leases.delete(leaseId);
  draft.causes.set(idOf(subject, 'Node'), { line, removals: Number.POSITIVE_INFINITY });
  subject.pending = { line, tallies: [] };
}

/** Handles a write of an EndpointSlice, which is reported only if it loses its last ready endpoint. */
export function takeEndpoints(
  { draft, subject, write, kind, before, after }: ObjectWrite,
  owners: readonly string[],
): void {
  const isEmpty = readyEndpoints(after).length === 0;
  const lines: (Line | undefined)[] = isEmpty
    ? readyEndpoints(before).flatMap(pod => [
        draft.touched.get(idOf(subject, 'Pod', pod)),
        ...owners.map(id => draft.causes.get(id)?.line).filter(line => line?.cause.action !== 'created'),
      ])
    : [];
  const line = draft.latest(write, lines);
  if (!isEmpty || line) {
    settle(subject);
  }
  if (line) {
    draft.add(line, subject, write);
    subject.pending = { line, tallies: [line.count(kind, 'emptied')] };
  } else {
    draft.routine.status++;
  }
}
