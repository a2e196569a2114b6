import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import type { ShapeType } from '#core/base/shape';
import { KeyRules } from '#core/folders/keyRules';
import { readKey } from '#core/keyspace/readKey';
import { keyFromInput, prefixFromInput, quoted } from '#report/keyInput';
import { argument, type Capability, field, inputOf, required } from '../capability';
import { type ClusterChange, changeReport, refusedChange } from '../clusterChange';
import { optionName } from '../commandText';
import { keyCopies } from './keyCopies';
import { overwriteLeasedField } from './runningProcesses';
import { writableCluster } from './shared/changedCluster';
import { openChangeSource } from './shared/changeSource';
import { ignoreFields, type ProjectInput } from './shared/ignoredParts';
import { keyMove } from './shared/keyMoves';
import { findMoveProblem } from './shared/moveProblem';
import { skipValidationField } from './writeGate';

const nameFields = () => ({
  key: required(argument(field.key(l10n.t('The key, or with --prefix the beginning of the keys.')))),
  to: required(argument(field.key(l10n.t('The new key, or the new beginning.')))),
  prefix: field.flag(l10n.t('Takes all keys that begin with the key.')),
});

const copyInput = inputOf({
  ...nameFields(),
  from: field.source(l10n.t('The connection, snapshot or write-ahead log to copy from. Default: the same cluster.')),
  ...ignoreFields(),
  overwriteSecrets: field.flag(l10n.t('Also copies the keys whose secrets would be overwritten.')),
  newLeases: field.flag(l10n.t('Grants a new lease for each lease that this cluster does not have.')),
  overwriteLeased: overwriteLeasedField(),
  skipValidation: skipValidationField(),
});

export const copyCapability: Capability<'cluster', ShapeType<typeof copyInput> & ProjectInput, ClusterChange> = {
  title: l10n.t('Copy Keys'),
  description: l10n.t('Copies a key or a prefix, also from a different cluster or a snapshot. Deletes nothing.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input: copyInput,
  run: async (target, { key, to, prefix, from, project, ignoreKey, ignoreField, ...options }, context) => {
    const cluster = await writableCluster(target, context);
    const source = await openChangeSource(cluster, from, context);
    const mapping = parseNames(key, to, prefix);
    if (source === cluster && equalBytes(mapping.from, mapping.to)) {
      return refusedChange(sameNamesText());
    }
    if (!prefix && !(await readKey(source.reader, mapping.from, { keysOnly: true }))) {
      return refusedChange(missingKeyText(mapping.from));
    }
    const selection = prefix ? { prefixes: [mapping.from] } : { keys: [mapping.from] };
    const rules = new KeyRules({ prefix: mapping.to, otherPrefix: mapping.from, project, ignoreKey, ignoreField });
    return keyCopies(cluster, { source, reader: source.reader, selection, mapping }, { ...context, ...options, rules });
  },
  report: change => changeReport(copyCapability.title, change),
};

const moveInput = inputOf(nameFields());

export const moveCapability: Capability<'cluster', ShapeType<typeof moveInput>, ClusterChange> = {
  title: l10n.t('Move Keys'),
  description: l10n.t('Renames a key or a prefix, with its values and leases. Overwrites nothing.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input: moveInput,
  run: async (source, { key, to, prefix = false }, context) => {
    const cluster = await writableCluster(source, context);
    const request = { ...parseNames(key, to, prefix), isPrefix: prefix, isCopy: false };
    if (equalBytes(request.from, request.to)) {
      return refusedChange(sameNamesText());
    }
    if (!prefix && !(await readKey(cluster.store, request.from, { keysOnly: true }))) {
      return refusedChange(missingKeyText(request.from));
    }
    const problem = await findMoveProblem(cluster.store, request);
    return problem?.isError
      ? refusedChange(l10n.t('Nothing was moved.'), problem.sentence)
      : keyMove(cluster, request, { signal: context.signal });
  },
  report: change => changeReport(moveCapability.title, change),
};

function parseNames(from: string, to: string, isPrefix: boolean | undefined) {
  const parse = isPrefix ? prefixFromInput : keyFromInput;
  return { from: parse(from), to: parse(to) };
}

function sameNamesText(): string {
  return l10n.t('Nothing was written: both names are the same.');
}

function missingKeyText(key: Uint8Array): string {
  return l10n.t('{0} does not exist. For all keys that begin with it, add {1}.', quoted(key), optionName('prefix'));
}
