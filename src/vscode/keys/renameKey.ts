import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeControl } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import { kubernetesLine } from '#capabilities/keys/shared/changeLines';
import type { ChangedCopies } from '#capabilities/keys/shared/keyMoves';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { findMoveProblem } from '#capabilities/keys/shared/moveProblem';
import { mayBeProduction } from '#capabilities/protection';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { delimiterAtEnd, delimitersFrom, parentByDelimiter, withDelimiterLike } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { MoveRequest } from '#core/writes/changeJournal';
import { commands } from '#manifest/commands';
import { keyFromInput, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { etcdPrefixesOf } from '../shared/connections/connection';
import { showInformationMessage, showInputBox } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import { isPrefixTarget } from '../shared/targets/keyTarget';
import { rangeOfRow } from '../shared/targets/selectedRows';
import { planAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange, requireSameCluster } from '../shared/writes/confirmChange';
import { isAllSaved } from '../shared/writes/unsavedKey';
import { askChangedCopies } from './changedCopies';
import { followKeys } from './followEditors';
import { existingKey, keyToChange } from './givenKey';
import { keyNameValidation, type NameProblem, nameError } from './keyNameInput';

/**
 * Gives a key, or all keys with a prefix, a new name.
 * @param to the new name; the user enters it if it is absent.
 */
export function renameKey(services: Services, row: unknown, to?: unknown): Promise<void> {
  return move(services, row, { isCopy: false, to: to instanceof Uint8Array ? to : undefined });
}

/** Copies a key, or all keys with a prefix, to a name that the user enters. */
export function duplicateKey(services: Services, row: unknown): Promise<void> {
  return move(services, row, { isCopy: true, to: undefined });
}

async function move(
  services: Services,
  row: unknown,
  { isCopy, to: given }: { readonly isCopy: boolean; readonly to: Uint8Array | undefined },
): Promise<void> {
  const target = isPrefixTarget(row) ? row : keyToChange(row);
  if (!target) {
    return;
  }
  const { connectionId } = target;
  // A directory of an earlier revision can have the name of a current one.
  if ('prefix' in target && services.connections.find(connectionId)?.browsedRevision !== undefined) {
    void showInformationMessage(l10n.t('These are keys at an earlier revision, which cannot be changed.'));
    return;
  }
  try {
    // Fails before the user types anything. A copy can have any name that the user may write.
    const ranges = [isCopy ? prefixRange(emptyBytes) : rangeOfRow(target)];
    const cluster = await clusterToChange(services, connectionId, ranges, isCopy ? 'any' : 'all');
    const isPrefix = 'prefix' in target;
    const from = isPrefix ? target.prefix : target.key;
    const to = given ?? (await askName(services, connectionId, { from, isPrefix, isCopy }));
    if (!to || equalBytes(from, to)) {
      return;
    }
    // No further question may follow, and the name was entered for the cluster that the connection had before.
    await requireSameCluster(services.connections, cluster);
    if (!isPrefix && target.createRevision !== undefined) {
      await existingKey(cluster.store, target);
    }
    const request = { from, to, isPrefix, isCopy };
    const problem = given && (await findProblem(services, connectionId, request));
    if (problem?.severity === vscode.InputBoxValidationSeverity.Error) {
      void showInformationMessage(problem.message);
      return;
    }
    const isProduction = mayBeProduction(services.connections.find(connectionId)?.configuration ?? {});
    // A single key can be renamed without a question, because it can be undone. Dragging can happen by accident.
    const mustAsk = isPrefix || isProduction || given !== undefined;
    const options = { mustAsk, preserveFocus: row === undefined };
    const canReplace = isCopy && isPrefix && !kubernetesLine([from], cluster.etcdPrefixes);
    const copies = canReplace ? await askChangedCopies(services, connectionId, request) : {};
    if (copies) {
      await requireSameCluster(services.connections, cluster);
      await askAndMove(services, connectionId, request, { ...options, ...copies });
    }
  } catch (error) {
    throw errorAbout(error, target);
  }
}

export interface MoveSettings {
  readonly mustAsk: boolean;
  readonly preserveFocus: boolean;
  readonly changed?: ChangedCopies;
}

/** Carries out a request whose names were checked, and shows the new keys in the tree. */
export async function askAndMove(
  services: Services,
  connectionId: string,
  request: MoveRequest,
  { mustAsk, preserveFocus, changed }: MoveSettings,
): Promise<void> {
  const { from, to, isPrefix, isCopy } = request;
  const canApply = () => isCopy || isAllSaved(connectionId, [isPrefix ? prefixRange(from) : { key: from }]);
  if (!canApply()) {
    return;
  }
  services.selection.choose?.(connectionId);
  const cluster = await clusterToChange(services, connectionId);
  const title = l10n.t('Looking for names that are taken');
  const plan = ({ signal }: ChangeControl) => keyMove(cluster, request, { changed, signal });
  const outcome = await followKeys(services, connectionId, request, () =>
    planAndApply(services, cluster, { title, plan }, { skipsDialog: !mustAsk, canApply }),
  );
  if (outcome?.moved) {
    const renamed = isPrefix ? { connectionId, prefix: to } : { connectionId, key: to };
    await vscode.commands.executeCommand(commands.revealInTree, renamed, {
      preserveFocus: preserveFocus || isPrefix,
      isLate: true,
    });
  }
}

async function askName(
  services: Services,
  connectionId: string,
  { from, isPrefix, isCopy }: Omit<MoveRequest, 'to'>,
): Promise<Uint8Array | undefined> {
  const connection = services.connections.find(connectionId);
  if (!connection) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection' });
  }
  const delimiters = delimitersFrom(delimiterOf(connection.configuration));
  const ending = isPrefix ? delimiterAtEnd(from, delimiters) : undefined;
  const complete = (name: Uint8Array) => (isPrefix ? withDelimiterLike(name, from, delimiters) : name);
  const value = keyText(from);
  const start = keyText(parentByDelimiter(from, delimiters)).length;
  const end = value.length - (ending ? keyText(ending).length : 0);
  const name = shortened(connection.configuration.name);
  const text = await showInputBox({
    title: isCopy
      ? l10n.t('Duplicate {0} on {1}', quoted(from), name)
      : l10n.t('Rename or Move {0} on {1}', quoted(from), name),
    prompt: promptOf(from, isPrefix, isCopy, etcdPrefixesOf(services.connections, connectionId)),
    value,
    valueSelection: [start, end],
    validateInput: keyNameValidation(services, connectionId, typed =>
      findProblem(services, connectionId, { from, to: complete(typed), isPrefix, isCopy }),
    ),
  });
  return text === undefined ? undefined : complete(keyFromInput(text));
}

function promptOf(from: Uint8Array, isPrefix: boolean, isCopy: boolean, etcdPrefixes: EtcdPrefixes): string {
  if (isPrefix) {
    return l10n.t('The new prefix of these keys. You see a preview first.');
  }
  if (kubernetesLine([from], etcdPrefixes)) {
    return l10n.t(
      'A Kubernetes object keeps its name. To create it with another one, run Export as YAML for kubectl apply.',
    );
  }
  return isCopy
    ? l10n.t('The key of the copy. It has the same value and the same lease.')
    : l10n.t('The full key. Its value and its lease stay the same.');
}

async function findProblem(services: Services, connectionId: string, request: MoveRequest): Promise<NameProblem> {
  const problem = await findMoveProblem(await services.connections.reader(connectionId), request);
  if (!problem) {
    return undefined;
  }
  const { sentence: message, isError } = problem;
  return isError ? nameError(message) : { message, severity: vscode.InputBoxValidationSeverity.Info };
}
