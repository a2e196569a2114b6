import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { field } from '../capability';
import { type ChangeOutcome, type ClusterChange, refusedChange } from '../clusterChange';
import { optionName } from '../commandText';
import type { Hazard } from '../values/hazard';
import { type CheckedWrites, WriteHazards } from '../values/shared/writeHazards';
import type { ChangedCluster } from './shared/changedCluster';

export interface GateOptions extends CallOptions {
  /** True to also write what a hazard blocks. */
  readonly skipValidation?: boolean | undefined;
}

export function skipValidationField() {
  return field.flag(l10n.t('Also writes values that Kubernetes cannot read or would refuse.'));
}

export interface GatedChange<Outcome extends ChangeOutcome> {
  readonly change: ClusterChange<Outcome>;
  readonly writes: CheckedWrites;
  /** Plans the same change without some keys. If absent, one blocked key refuses the whole change. */
  readonly without?: (isBlocked: (key: Uint8Array) => boolean) => Promise<ClusterChange<Outcome>>;
}

/**
 * Returns a change as it may be offered: with its hazards in the question and in the outcome, and without the keys that
 * they block. Its `apply` throws `key.newHazard` if a new hazard has appeared since the question.
 */
export async function gateChange<Outcome extends ChangeOutcome>(
  cluster: ChangedCluster,
  { change, writes, without }: GatedChange<Outcome>,
  { skipValidation, signal }: GateOptions = {},
): Promise<ClusterChange<Outcome>> {
  const { store: reader, atRest, configuration } = cluster;
  const check = await WriteHazards.read({ reader, atRest, connectionId: configuration.id }, writes, { signal });
  const hazards = await check.find({ signal });
  const blocked = new Set(blockedKeys(hazards).map(keyText));
  const checkAgain = async (options: CallOptions) => {
    const key = blockedKeys(await check.find(options)).find(each => !blocked.has(keyText(each)));
    if (key) {
      throw new EtcdscopeError('key.newHazard', { connectionId: configuration.id, key: keyText(key) });
    }
  };
  const whole = withWarningLines(
    change,
    hazards.map(({ sentence }) => `⚠ ${sentence}`),
    checkAgain,
  );
  if (blocked.size === 0 || skipValidation) {
    return whole;
  }
  const reasons = hazards.filter(({ isBlocking }) => isBlocking).map(({ sentence }) => sentence);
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
  return { ...withWarningLines(rest, lines), override: rest.override ?? override };
}

function blockedKeys(hazards: readonly Hazard[]): readonly Uint8Array[] {
  return hazards.flatMap(({ isBlocking, keys }) => (isBlocking ? keys : []));
}

function withWarningLines<Outcome extends ChangeOutcome>(
  change: ClusterChange<Outcome>,
  lines: readonly string[],
  beforeWrite?: (options: CallOptions) => Promise<void>,
): ClusterChange<Outcome> {
  const { apply, alternatives, consequences } = change;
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
    alternatives: alternatives?.map(each => withWarningLines(each, lines, beforeWrite)),
    apply: async context => {
      await beforeWrite?.({ signal: context.signal });
      const outcome = await apply(context);
      return outcome.changedQuestion
        ? { ...outcome, changedQuestion: withWarningLines(outcome.changedQuestion, lines, beforeWrite) }
        : withWarnings(outcome, lines);
    },
  };
}

/** Repeats warnings in an outcome: with `--yes`, nobody has read the question. */
export function withWarnings<Outcome extends ChangeOutcome>(outcome: Outcome, warnings: readonly string[]): Outcome {
  const level = outcome.level === 'bad' ? 'bad' : 'warning';
  return warnings.length > 0 ? { ...outcome, level, sentence: [outcome.sentence, ...warnings].join(' ') } : outcome;
}
