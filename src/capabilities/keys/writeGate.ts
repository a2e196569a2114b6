import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { unlockValues } from '#core/etcd/valueLock';
import { keyText } from '#core/keyspace/keyText';
import { field } from '../capability';
import {
  type ApplyContext,
  type ChangeOutcome,
  type ClusterChange,
  findOverride,
  refusedChange,
} from '../clusterChange';
import { optionName } from '../commandText';
import { isObjection, linesWithKeys, type Remark } from '../values/shared/remark';
import { type CheckedWrites, type ReviewOptions, reviewWrites, type WriteReview } from '../values/shared/reviewWrites';
import type { ChangedCluster } from './shared/changedCluster';

export interface GateOptions extends CallOptions {
  /** True to also write what the review objects to. */
  readonly skipValidation?: boolean | undefined;
}

export function skipValidationField() {
  return field.flag(l10n.t('Also writes values that Kubernetes cannot read or would refuse.'));
}

export interface GatedChange<Outcome extends ChangeOutcome> extends Pick<ReviewOptions, 'origin'> {
  readonly change: ClusterChange<Outcome>;
  readonly writes: CheckedWrites;
  /** Plans the same change without some keys. If absent, one blocked key refuses the whole change. */
  readonly without?: (isBlocked: (key: Uint8Array) => boolean) => Promise<ClusterChange<Outcome>>;
}

/** Returns the review of writes to the cluster of a change. */
export function reviewOn(
  {
    store: reader,
    atRest,
    configuration,
    etcdPrefixes,
  }: Pick<ChangedCluster, 'store' | 'atRest' | 'configuration' | 'etcdPrefixes'>,
  writes: CheckedWrites,
  options: ReviewOptions,
): Promise<WriteReview> {
  return reviewWrites({ reader, atRest, connectionId: configuration.id, etcdPrefixes }, writes, options);
}

/**
 * Reviews a change, and returns it as it may be offered: with the remarks in its question, and without the keys that the
 * review objects to. Only such a change can write values.
 */
export async function gateChange<Outcome extends ChangeOutcome>(
  cluster: ChangedCluster,
  { change, writes, origin, without }: GatedChange<Outcome>,
  { skipValidation, signal }: GateOptions = {},
): Promise<ClusterChange<Outcome>> {
  const review = await reviewOn(cluster, writes, { origin, signal });
  const objections = review.remarks.filter(isObjection);
  const reasons = linesWithKeys(objections);
  // A value that the cluster has had can return even so, because that can take back a mistaken repair.
  if (review.objection === 'placeholder' || (review.objection === 'undecodable' && origin !== 'former')) {
    return refusedChange(l10n.t('Nothing was written.'), ...reasons);
  }
  const whole = withReview(
    cluster,
    change,
    review,
    linesWithKeys(review.remarks.filter(({ isHazard }) => !isHazard)).map(warningLine),
  );
  if (objections.length === 0 || skipValidation) {
    return whole;
  }
  const blocked = keyNames(objections);
  const override = {
    label: l10n.t('Write Anyway…'),
    advice: l10n.t('To also write what is refused, use {0}.', optionName('skipValidation')),
    plan: async () => whole,
  };
  const rest = await without?.(key => blocked.has(keyText(key)));
  if (!rest?.apply) {
    return { ...refusedChange(l10n.t('Nothing was written.'), ...reasons), override };
  }
  const lines = reasons.map(reason => l10n.t('⚠ NOT WRITTEN: {0}', reason));
  const omissions = [...(rest.omissions ?? []), ...lines];
  return {
    ...extendChange(rest, { lines, repeated: lines }),
    omissions,
    isPartial: true,
    override: findOverride(rest) ?? {
      ...override,
      advice: presentItems([rest.override?.advice, override.advice]).join(' '),
    },
  };
}

/**
 * Lets a change write, after the user has accepted the objections of its review. Its `apply` throws `key.newHazard` if a
 * new hazard has appeared since the question.
 * @param notes What the question says about the values themselves. This function adds the hazards.
 */
export function withReview<Outcome extends ChangeOutcome>(
  { configuration }: Pick<ChangedCluster, 'configuration'>,
  change: ClusterChange<Outcome>,
  review: WriteReview,
  notes: readonly string[] = [],
): ClusterChange<Outcome> {
  const accepted = keyNames(review.remarks.filter(({ isHazard }) => isHazard).filter(isObjection));
  const hazards = review.remarks.filter(({ isHazard }) => isHazard).map(({ sentence }) => warningLine(sentence));
  const plan = change.plan && { ...change.plan, review };
  return extendChange(
    { ...change, plan },
    {
      lines: [...hazards, ...notes],
      repeated: hazards,
      unlocksValues: true,
      beforeWrite: async options => {
        const found = keyNames((await review.findHazards(options)).filter(isObjection));
        const key = [...found].find(each => !accepted.has(each));
        if (key !== undefined) {
          throw new EtcdscopeError('key.newHazard', { connectionId: configuration.id, key });
        }
      },
    },
  );
}

function keyNames(remarks: readonly Remark[]): ReadonlySet<string> {
  return new Set(remarks.flatMap(({ keys }) => keys.map(keyText)));
}

function warningLine(sentence: string): string {
  return `⚠ ${sentence}`;
}

interface Extension {
  /** The first lines of the question. */
  readonly lines: readonly string[];
  /** The lines that the outcome repeats. */
  readonly repeated: readonly string[];
  readonly unlocksValues?: boolean;
  readonly beforeWrite?: (options: CallOptions) => Promise<void>;
}

/** Extends a change, and the question that it may ask again. */
function extendChange<Outcome extends ChangeOutcome>(
  change: ClusterChange<Outcome>,
  extension: Extension,
): ClusterChange<Outcome> {
  const { apply, consequences } = change;
  const { lines, repeated, unlocksValues, beforeWrite } = extension;
  if (!apply) {
    return change;
  }
  // A dialog needs the bullets of these lines, but a list has its own.
  const items = lines.map(line => [line.replace(/^• /, '')]);
  return {
    ...change,
    hasHazards: change.hasHazards || lines.length > 0,
    consequences: consequences.map((section, index) =>
      index === 0 ? { ...section, items: [...items, ...(section.items ?? [])] } : section,
    ),
    apply: async context => {
      await beforeWrite?.({ signal: context.signal });
      const outcome = unlocksValues ? await applyUnlocked(apply, context) : await apply(context);
      return outcome.changedQuestion
        ? { ...outcome, changedQuestion: extendChange(outcome.changedQuestion, extension) }
        : withWarnings(outcome, repeated);
    },
  };
}

/** Carries out a reviewed change with a writer that accepts values, also when it is resumed after an outage. */
async function applyUnlocked<Outcome extends ChangeOutcome>(
  apply: (context: ApplyContext) => Promise<Outcome>,
  context: ApplyContext,
): Promise<Outcome> {
  const outcome = await apply({ ...context, writer: async planned => unlockValues(await context.writer(planned)) });
  const { resume } = outcome;
  return resume ? { ...outcome, resume: next => applyUnlocked(resume, next) } : outcome;
}

/** Repeats warnings in an outcome: with `--yes`, nobody has read the question. */
export function withWarnings<Outcome extends ChangeOutcome>(outcome: Outcome, warnings: readonly string[]): Outcome {
  const level = outcome.level === 'bad' ? 'bad' : 'warning';
  return warnings.length > 0 ? { ...outcome, level, sentence: [outcome.sentence, ...warnings].join(' ') } : outcome;
}
