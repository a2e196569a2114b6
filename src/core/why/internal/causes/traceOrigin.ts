/** An effect never outranks its cause: a write of a controller is replaced by the change that it has carried out. */

import type { FieldChange } from '../../../kubernetes/fieldChange';
import { systemWriter } from '../../alarmingChanges';
import type { TimelinePathStep } from '../../changeTimeline';
import type { Change } from '../change';
import { isOnlyMetadata, personalWriter } from '../changeRisk';
import { areWithin, canPrecede, type Moment } from '../moment';
import { resemblesProgram } from './edgeTypes';
import type { ObjectGraph } from './objectGraph';

interface Traced {
  readonly change: Change;
  readonly path: readonly TimelinePathStep[];
  readonly field?: FieldChange | undefined;
}

interface Known {
  readonly graph: ObjectGraph;
  readonly changes: readonly Change[];
}

/** Milliseconds in which an operator acts on a change. */
const maxReaction = 30_000;
/** It copies the rules of the ClusterRoles that a different one selects (pkg/controller/clusterroleaggregation). */
const aggregator = 'clusterrole-aggregation-controller';
const maxHops = 3;
const minValueLength = 5;

export function traceOrigin<T extends Traced>(known: Known, suspect: T, hops = 0): T {
  const { change, path } = suspect;
  const origin = change.origin ?? (hops < maxHops && path[0]?.edge !== 'near' ? inferOrigin(known, change) : undefined);
  const from = change.cause.object;
  const to = origin?.cause.object;
  if (!origin || !from || !to) {
    return suspect;
  }
  const step: TimelinePathStep = { from, edge: change.origin ? 'writtenFor' : 'writtenAfter', to };
  return traceOrigin(
    known,
    { ...suspect, change: origin, path: [...path, step], field: origin.cause.fields[0] },
    hops + 1,
  );
}

/**
 * Without an owner reference, an operator shows its source by its timing, together with a name or a value that both
 * objects have.
 */
function inferOrigin({ graph, changes }: Known, effect: Change): Change | undefined {
  const { object } = effect.cause;
  const writer = effect.cause.writer ?? effect.traits.manager;
  if (writer === aggregator) {
    return changes.findLast(
      ({ cause, moment, id }) =>
        cause.object?.kind === 'ClusterRole' &&
        id !== effect.id &&
        cause.writer !== writer &&
        isReaction(moment, effect),
    );
  }
  if (!object || !writer || personalWriter.test(writer) || systemWriter.test(writer)) {
    return undefined;
  }
  // An operator that keeps reverting a repair has begun with its first write.
  const own = graph
    .find(effect.id)
    ?.changes.filter(each => (each.cause.writer ?? each.traits.manager) === writer && each.number <= effect.number) ?? [
    effect,
  ];
  const isJustBefore = ({ moment }: Change) => own.some(each => isReaction(moment, each));
  const values = effect.cause.fields.flatMap(({ after = '' }) =>
    after.length >= minValueLength && after !== 'false' ? after : [],
  );
  const isSource = (source: Change) => {
    const { object: other, fields } = source.cause;
    const isNamed =
      effect.traits.mentions?.includes(other?.name ?? '') &&
      (other?.name !== object.name || other.kind === object.kind);
    const isOfOperator =
      other !== undefined &&
      (resemblesProgram(other, writer) || resemblesProgram({ ...other, name: other.kind }, writer));
    const signs = [
      isNamed,
      isOfOperator,
      source.traits.mentions?.includes(object.name),
      fields.some(({ after = '' }) => values.some(value => after.includes(value))),
    ];
    return signs.filter(Boolean).length >= (isOperator(writer) ? 1 : 2);
  };
  return changes.findLast(
    each =>
      each.traits.isInput &&
      each.id !== effect.id &&
      each.cause.writer !== writer &&
      !isOnlyMetadata(each) &&
      isJustBefore(each) &&
      isSource(each),
  );
}

function isReaction(to: Moment, { moment }: Change): boolean {
  return canPrecede(to, moment) && areWithin(to, moment, maxReaction);
}

/** The controllers of GitOps take their orders from outside of the cluster. */
function isOperator(writer: string): boolean {
  return (
    /operator|controller|manager|sync|reflector|replicator|secrets/.test(writer) && !/argo|kustomize|flux/.test(writer)
  );
}
