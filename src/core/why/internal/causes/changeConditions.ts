/** What the rows of `causeTable.ts` ask of a change. */

import { fieldAt, listAt, numberAt, objectAt, textAt, timeAt } from '../../../formats/json';
import { matchesSelector } from '../../../kubernetes/labelSelectors';
import { quantityNumber } from '../../../kubernetes/quantity';
import type { CauseAction } from '../../changeTimeline';
import type { Change } from '../change';
import { isOnlyMetadata, isReload } from '../changeRisk';
import type { Dependent } from '../dependencies';
import { areWithin, canPrecede, isLongBefore, type Moment, measureDelay } from '../moment';
import { sumRequests } from '../objectTraits';
import { isAddress, jsonOf } from '../writtenObject';
import { isNamedIn } from './edgeTypes';

export type Edit = Pick<Change, 'cause' | 'traits' | 'moment' | 'size'>;
export type Condition = (edit: Edit, problem: Dependent) => boolean;

export const not =
  (condition: Condition): Condition =>
  (edit, problem) =>
    !condition(edit, problem);
export const either =
  (...conditions: readonly Condition[]): Condition =>
  (edit, problem) =>
    conditions.some(each => each(edit, problem));
export const both =
  (...conditions: readonly Condition[]): Condition =>
  (edit, problem) =>
    conditions.every(each => each(edit, problem));

export const was =
  (...actions: readonly CauseAction[]): Condition =>
  ({ cause }) =>
    actions.includes(cause.action);
export const isKind =
  (...kinds: readonly string[]): Condition =>
  ({ cause }) =>
    kinds.includes(cause.object?.kind ?? '');
export const has =
  (field: RegExp): Condition =>
  ({ cause }) =>
    cause.fields.some(({ path }) => field.test(path));
export const hasUnknownFields: Condition = ({ cause }) => cause.action === 'changed' && cause.fields.length === 0;
export const canHave = (field: RegExp) => either(has(field), hasUnknownFields);

export const isGone = was('deleted', 'missing');
export const isCreated = was('created');
/** More than its labels and annotations have changed. */
export const isEdited = both(was('changed', 'hot'), not(isOnlyMetadata), not(isReload));
export const isAltered = either(isEdited, isGone);
export const isImposed = either(isEdited, isCreated);
/** Its former values are compacted, so it may not have changed what matters. */
export const isVague: Condition = ({ cause }) => cause.action === 'changed' && cause.isVague === true;
export const onlyAdds: Condition = ({ cause: { fields, omittedFields } }) =>
  fields.length > 0 && !omittedFields && fields.every(({ what }) => what === 'added');
export const takesAway = both(isAltered, not(onlyAdds));

export const isScaledDown: Condition = ({ traits }) => traits.scaled === 'down';
export const isStopped = either(isGone, ({ traits }) => traits.scaled === 'toZero');
/** Also true if a compaction has removed the former number of replicas. */
export function isScaledUp({ traits, cause }: Edit): boolean {
  return traits.scaled === 'up' || (cause.isVague === true && cause.fields[0]?.path === 'spec.replicas');
}
export const needsRoom = either(isScaledUp, isCreated, has(/\.(resources|priority|parallelism|suspend)|Replicas$/));
export const isInNamespace: Condition = ({ cause }, { object }) => cause.object?.namespace === object.namespace;

/** Returns when the Pod that fails was created, also if it has been ready since. */
export function findCreation({ created, state }: Dependent): Moment {
  return created ?? { time: timeAt(state, 'metadata', 'creationTimestamp') };
}

/** The Pods that fail were created after the change, or not at all. */
export const isBeforePods: Condition = ({ moment }, problem) =>
  problem.state?.kind !== 'Pod' || canPrecede(moment, findCreation(problem));
export const wereRunning: Condition = (_, { created }) => !created;

/** Its controller has not even tried to create a Pod, so the template is not the reason. */
const isIgnored: Condition = (_, { state, symptom, messages }) =>
  symptom === 'notCreated' && messages.length === 0 && !numberAt(state, 'status', 'observedGeneration');
export const isRollout = both(
  isEdited,
  isBeforePods,
  not(isIgnored),
  either(canHave(/[tT]emplate\.(spec|metadata\.labels)/), isKind('Pod')),
);
/** A rollout has changed one of these fields of the Pods. */
export const rollsOut = (field: RegExp) => both(isRollout, has(field), not(isVague));
export const hasPodLabels = either(has(/template\.metadata\.labels/), both(isKind('Pod'), has(/^metadata\.labels/)));

/** Milliseconds from the creation of a workload to its first Pods, and from new load to its effect. */
const maxFirstStart = 30_000;
const maxLoadDelay = 120_000;
const minLoadPods = 5;

/** Its first Pods are those that fail, and its controller has not missed a later edit. */
export const hasFailedAtOnce: Condition = ({ cause, moment }, { created, start, state }) => {
  const observed = numberAt(state, 'status', 'observedGeneration');
  const hasUnseenEdit = observed && observed < (numberAt(state, 'metadata', 'generation') ?? 0);
  return cause.action === 'created' && !hasUnseenEdit && !isLongBefore(moment, created ?? start, maxFirstStart);
};

export const addsLoad = both(
  wereRunning,
  isInNamespace,
  either(needsRoom, has(/schedule/)),
  ({ size, moment }, { start }) => size >= minLoadPods && areWithin(moment, start, maxLoadDelay),
);

export const isNamed: Condition = ({ cause: { object }, traits }, problem) =>
  object !== undefined && isNamedIn(problem, object, traits.aliases);
export const isNamedHost: Condition = ({ cause: { object } }, { words, object: own }) =>
  object?.name !== own.name && [...words].some(word => word.split('.')[0] === object?.name);

/** A message has a value that the change has set, or the name of an entry that it has changed. */
export const isQuoted: Condition = ({ cause }, { text, words }) =>
  cause.fields.some(({ path, after = '' }) => {
    const entry = /^data\W(.+?)\]?$|\.env\[(.+?)\]/.exec(path)?.slice(1).find(Boolean);
    const value = after.replace(/^"|"$/g, '');
    const isDistinctive = value.length > 3 && value !== 'true' && value !== 'false';
    const hasValue = isDistinctive && (words.has(value) || (/[/:]/.test(value) && text.includes(value)));
    return hasValue || (entry !== undefined && !cause.isVague && words.has(entry));
  });

export const setsQuotedAddress: Condition = ({ cause: { fields }, traits: { values = [] } }, { text }) =>
  [...fields.map(({ after = '' }) => after), ...values].some(value => isAddress(value) && text.includes(value));

/**
 * False for a policy that allows everything, and for a quota that was only raised, or changed for a different resource.
 */
export const isRestricting: Condition = ({ traits, cause: { object, fields } }, { text }) => {
  if (object?.kind !== 'ResourceQuota' || fields.length === 0) {
    return !traits.isPermissive;
  }
  return fields.some(({ path, what, before, after }) => {
    const resource = /^spec\.hard\W(.+?)\]?$/.exec(path)?.[1];
    const isRaised =
      what === 'removed' ||
      (before && after && quantityNumber(after.replaceAll('"', '')) > quantityNumber(before.replaceAll('"', '')));
    return resource === undefined || (!isRaised && (!text.includes('quota') || text.includes(resource)));
  });
};

/** Only a target port with a name can be missing in a Pod. The ports of a repaired Service say nothing. */
export const hasLostPort: Condition = ({ cause }, { state, end }) =>
  cause.fields.some(({ path, what }) => path.startsWith('spec.ports') && what !== 'added') &&
  (end !== undefined || listAt(state, 'spec', 'ports').some(port => textAt(port, 'targetPort')));
export const hasNeverSelected: Condition = (_, { hasNeverWorked, selectsWorkload }) =>
  hasNeverWorked === true && !selectsWorkload;

/** A LimitRange has given the Pod its resources. */
export const setsDefaults = both(
  isKind('LimitRange'),
  isImposed,
  isBeforePods,
  (_, { state }) => fieldAt(state, ['metadata', 'annotations', 'kubernetes.io/limit-ranger']) !== undefined,
);

/**
 * A controller that has reported a different reason, or has emptied a Service at an unknown time, still worked then.
 */
export const hasOtherReason: Condition = ({ moment }, { messages, text, symptom, start }) =>
  (messages.length > 0 && symptom !== 'terminating' && !/cannot \w+ resource|Unauthorized/.test(text)) ||
  (symptom === 'noEndpoints' && measureDelay(moment, start) === undefined);
export const hasUnknownSubjects: Condition = ({ traits, cause: { object } }) =>
  /Role(Binding)?$/.test(object?.kind ?? '') && !traits.subjects && !object?.name.startsWith('system:');
export const isStillGone: Condition = ({ cause }, { end }) => !cause.existsAgain || end !== undefined;

const sets =
  (field: string): Condition =>
  ({ cause }) =>
    cause.fields.some(
      ({ path, what, after }) => path.startsWith(field) && what !== 'removed' && !after?.endsWith('PreferNoSchedule'),
    );
export const cordons = sets('spec.unschedulable');
export const taints = sets('spec.taints');
export const closesNode = either(cordons, taints);
/** Kubernetes 1.34.3 no longer has the key in its message. */
export const hasNamedTaint: Condition = ({ traits: { aliases = [] } }, { text }) =>
  aliases.some(taint => text.includes(`{${taint}:`));

/** Returns whether the labels of a node suit the Pod, before and after its change; undefined if they are unknown. */
function checkNodeLabels({ traits }: Edit, { state }: Dependent): readonly boolean[] | undefined {
  const matchLabels = objectAt(state, 'spec', 'nodeSelector');
  const affinity = objectAt(state, 'spec', 'affinity', 'nodeAffinity');
  const terms = listAt(affinity, 'requiredDuringSchedulingIgnoredDuringExecution', 'nodeSelectorTerms');
  // A label selector cannot compare numbers.
  const known = terms.length === 0 || /"(Gt|Lt)"/.test(jsonOf(terms)) ? [{}] : terms;
  return traits.labels?.map(
    each => matchesSelector({ matchLabels }, each) && known.some(term => matchesSelector(term, each)),
  );
}

/** The scheduler also reports the taints of nodes whose labels rule them out anyway. */
export const suitsPod: Condition = (edit, problem) => checkNodeLabels(edit, problem)?.includes(true) ?? true;
export const stillSuitsPod: Condition = (edit, problem) => checkNodeLabels(edit, problem)?.at(-1) === true;
export const noLongerSuitsPod: Condition = (edit, problem) => checkNodeLabels(edit, problem)?.join() === 'true,false';

/** The change can have set or removed a label by which the Pod, its volumes or an admission rule select. */
export const hasSelectedLabel = both(
  canHave(/^metadata\.labels/),
  ({ cause: { fields, writer } }, { own, surroundings }) => {
    // A cordon writes as `kubectl`, and a label as `kubectl-label`.
    const isUnknown = fields.every(({ path }) => path === 'metadata.labels') && writer !== 'kubectl';
    const names = fields.map(({ path }) => `"${path.replace(/^metadata\.labels\W|\]$/g, '')}"`);
    return (
      isUnknown || [own, ...surroundings].some(({ constraints }) => names.some(name => constraints.includes(name)))
    );
  },
);

/**
 * Its Pods have asked for more of a scarce resource than the waiting Pod needs. Without it, that Pod might have found
 * room.
 */
export const takesMuchRoom: Condition = ({ traits: { addedRequests = {} } }, { text, state }) =>
  Object.entries(sumRequests(state)).some(
    ([name, needed]) => text.includes(`Insufficient ${name}`) && (addedRequests[name] ?? 0) > needed,
  );
