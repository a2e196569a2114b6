/** Gives points to the changes that can explain one harm: those of a rule, and those of the course of events. */

import { closesNode, creationOf, rules } from './causeRules';
import { type Change, canBeEarlier, canPrecede, elapsed, inOrder, type Moment } from './change';
import type { Link } from './changeStory';
import { isOnlyMetadata, riskOf, workloadKinds } from './concern';
import type { Dependent } from './dependencies';
import { type Harm, idOf, type StoryFacts } from './storyFacts';

export interface Candidate {
  readonly change: Change;
  readonly link: Link;
  readonly points: number;
  /** The points of its rule alone, without the course of events. */
  readonly fit: number;
  /** True if it came after the start of the harm, and keeps it from ending. */
  readonly isObstacle?: boolean;
  /** Set if it explains a different harm, from which this one follows. */
  readonly through?: Dependent | undefined;
}

/** The least points of the rules that rest on a message, and of those that rest on a direct dependency. */
export const [quotedPoints, suspectPoints] = [80, 60];
const maxCandidates = 12;
/** How long before a harm without a cause a change is listed with it, in milliseconds. */
const maxNearby = 15 * 60_000;

/** Returns each change with its best rule, the best change first. */
export function best(candidates: readonly Candidate[]): readonly Candidate[] {
  const sorted = candidates.toSorted((a, b) => b.points - a.points || a.change.number - b.change.number);
  const seen = new Set<Change>();
  return sorted.filter(({ change }) => seen.size < seen.add(change).size).slice(0, maxCandidates);
}

/** Returns the changes that a rule links to a harm, the best first. */
export function candidatesOf(
  facts: StoryFacts,
  harm: Dependent,
  byKind: ReadonlyMap<string | undefined, readonly Change[]>,
  byRoot: ReadonlyMap<string, readonly Change[]>,
): readonly Candidate[] {
  const found: Candidate[] = [];
  const prefix = `${harm.registry} `;
  for (const [kind, changes] of byKind) {
    const fitting = rules
      .filter(({ kinds, symptoms }) => kind && kinds.test(kind) && symptoms.test(harm.symptom))
      .filter(({ link }) => !harm.isUnnoticed || link === 'controller' || link === 'stopped')
      .sort((a, b) => b.points - a.points);
    // Only these rules apply to a workload in a different namespace, and a busy cluster has thousands of them.
    const isLocal = workloadKinds.test(kind ?? '') && !/^(preempted|evicted|unschedulable)$/.test(harm.symptom);
    for (const change of fitting.length > 0 ? changes : []) {
      const { namespace } = change.cause.object ?? {};
      const isFar = isLocal && namespace !== harm.object.namespace && !/system$|^openshift-/.test(namespace ?? '');
      // A write before the first Lease of the history has no time, but is not much older than that.
      const { revision, time = revision && facts.clock.first ? facts.clock.first - 15_000 : undefined } = change.moment;
      const isEarlier = canPrecede({ revision, time }, harm.start) || isNoticedLate(change, harm);
      const ofRoot = byRoot.get(change.root) ?? [];
      // The scheduler keeps trying, so a node that was closed later also keeps the Pod waiting.
      const isObstacle =
        !isEarlier &&
        kind === 'Node' &&
        harm.symptom === 'unschedulable' &&
        !harm.end &&
        closesNode(change) &&
        !ofRoot.slice(-50).some(other => inOrder(other, change) > 0 && undoes(other, change));
      const rule =
        !isFar &&
        change.id.startsWith(prefix) &&
        (isEarlier || isObstacle || canBeEarlier(change.cause)) &&
        fitting.find(each => each.applies(change, harm));
      // An audit log has the earlier request itself.
      if (
        rule &&
        (isEarlier ||
          (isObstacle && rule.points >= suspectPoints) ||
          (rule.link === 'named' && !facts.options.auditLog))
      ) {
        found.push({
          change,
          link: rule.link,
          fit: rule.points,
          points: rule.points + evidenceOf(facts, change, harm, rule.link, ofRoot.slice(-50)) - (isObstacle ? 20 : 0),
          isObstacle,
        });
      }
    }
  }
  // An owner or an autoscaler has changed these objects, so its own fields say nothing about the symptom.
  const services =
    /^(crash|notReady)$/.test(harm.symptom) || /failed calling webhook/.test(harm.text) ? [...harm.hosts] : [];
  const called = services.map(host => {
    const [name = '', namespace = harm.object.namespace] = host.split('.');
    return idOf(harm.registry, { kind: 'Service', name, namespace });
  });
  for (const id of harm.isUnnoticed ? [] : [harm.root, ...harm.selected, ...harm.uses.keys(), ...called]) {
    for (const change of facts.reached.get(id) ?? []) {
      if (
        !change.isDropped &&
        canPrecede(change.moment, harm.start) &&
        (id === harm.root || change.cause.action !== 'created')
      ) {
        const fit = id === harm.root || harm.selected.includes(id) ? 66 : 58;
        found.push({ change, link: 'owner', fit, points: fit + evidenceOf(facts, change, harm, 'own', []) });
      }
    }
  }
  return best(found);
}

/** Returns true if a change can be earlier than a harm, although its time is later. */
function isNoticedLate({ cause, moment, id }: Change, { start, symptom, root }: Harm): boolean {
  const isSelector = symptom === 'noEndpoints' && id === root && canBeEarlier(cause);
  // Kubernetes calls a node not ready 50 seconds after its last sign of life, and schedules Pods to it until then.
  return isSelector || (cause.action === 'failed' && (elapsed(start, moment) ?? 0) <= 90_000);
}

/** Returns true if a Pod of a workload has started since a change, and was ready before a moment. */
export function hasStarted(
  { starts }: StoryFacts,
  { moment, root, traits }: Change,
  of = root,
  before?: Moment,
): boolean {
  // Times have whole seconds, so those of a Pod and of its own rollout can be equal.
  const isSince = (created: Moment) => (of === root ? canPrecede(moment, created) : !canPrecede(created, moment));
  return (
    !traits.isStuck &&
    (starts.get(of) ?? []).some(({ created, ready }) => isSince(created) && !(before && canPrecede(before, ready)))
  );
}

/** Returns the points that the course of events adds to a rule, or takes from it. */
function evidenceOf(facts: StoryFacts, change: Change, harm: Dependent, link: Link, ofRoot: readonly Change[]): number {
  const closeness = Math.exp(-Math.max(0, elapsed(change.moment, harm.start) ?? 60_000) / 60_000);
  if (link === 'nearby') {
    return (elapsed(change.moment, harm.start) ?? 0) > maxNearby ? -100 : 10 * riskOf(change) + 5 * closeness;
  }
  const isBetween = (moment: Moment, from: Moment, to: Moment) => !canPrecede(moment, from) && canPrecede(moment, to);
  // A Pod that has started since, and has become ready, shows that the change works. Without a probe, it is ready until it crashes.
  const isEarlyCrash = harm.symptom === 'crash' && (elapsed(creationOf(harm), harm.start) ?? Number.NaN) <= 30_000;
  const provenBy = isEarlyCrash ? (harm.created ?? { time: (harm.start.time ?? 0) - 30_000 }) : harm.start;
  const isProven =
    (/^(image|configuration|crash|memory|notReady|notCreated)$/.test(harm.symptom) ||
      (link === 'node' && change.cause.isVague && isOnlyMetadata(change))) &&
    link !== 'named' &&
    change.cause.action !== 'missing' &&
    hasStarted(facts, change, harm.root, provenBy);
  const later = ofRoot.filter(other => other.id === change.id && inOrder(other, change) > 0 && undoes(other, change));
  const isNew = change.cause.action === 'created';
  const edits = ofRoot.filter(
    other => isNew && [change.id, change.root].includes(other.id) && inOrder(other, change) > 0 && riskOf(other) > 0.1,
  );
  const isReplaced = [...later, ...edits].some(other => isBetween(other.moment, change.moment, harm.start));
  // A tool has replaced the Pods because of this change.
  const isReloaded =
    link === 'firstUsed' &&
    harm.created !== undefined &&
    Math.abs(elapsed(change.moment, harm.created) ?? 60_000) <= 2000;
  // Running Pods have lived with it for long, or the whole workload has.
  const isRunning = !harm.created && /^(crash|notReady|memory|noEndpoints)$/.test(harm.symptom);
  // A wrong selector empties its Service at once.
  const minutes = isNew ? 3 : harm.symptom === 'noEndpoints' && link === 'own' ? 1 : 10;
  const isStale =
    (isRunning || (isNew && link === 'own')) && (elapsed(change.moment, harm.start) ?? 0) > minutes * 60_000;
  const isRepaired = later.some(other => harm.end && isBetween(other.moment, harm.start, harm.end));
  return (
    // A change reaches a running Pod within seconds or never, and a new Pod whenever that is created.
    (harm.created ? 3 : 8) * closeness +
    (/^(uses|firstUsed|own|network)$/.test(link) && change.cause.action === 'changed'
      ? 30 * (Math.min(0.7, riskOf(change)) - 0.5)
      : 0) +
    (isProven ? -proofPoints(change, harm, link) : 0) +
    (canBeEarlier(change.cause) && link !== 'named' ? (/^(own|selected)$/.test(link) ? -12 : -3) : 0) +
    (isReloaded ? 12 : 0) +
    (isStale ? -25 : 0) +
    (isReplaced || (change.cause.existsAgain && !harm.end && link !== 'named') ? -30 : 0) +
    (isRepaired ? 15 : 0) +
    (change.isUndone && link !== 'named' ? -20 : 0)
  );
}

/** Returns how much it clears a change that a Pod has become ready after it. */
function proofPoints({ cause }: Change, { created, symptom }: Dependent, link: Link): number {
  if (!created && /^(selects|network|rights|calls)$/.test(link)) {
    // A Pod can be ready before its first call, and a policy takes a moment to apply.
    return 12;
  }
  const isOfProbe = cause.fields.length > 0 && cause.fields.every(({ path }) => path.includes('Probe'));
  return created || symptom === 'notCreated' || cause.action === 'created' || isOfProbe ? 35 : 20;
}

/** Returns true if a later change of the same object has set the same fields again, or has reversed its creation or deletion. */
export function undoes({ cause: later }: Change, { cause: earlier }: Change): boolean {
  if (earlier.action !== 'changed') {
    return later.action === (earlier.action === 'created' ? 'deleted' : 'created');
  }
  const paths = later.fields.map(({ path }) => path);
  const isCovered = (path: string) => paths.some(each => each.startsWith(path) || path.startsWith(each));
  return (
    later.action === 'deleted' ||
    (!later.isVague && earlier.fields.length > 0 && earlier.fields.every(({ path }) => isCovered(path)))
  );
}
