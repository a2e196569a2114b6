import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes } from '../../core/base/bytes';
import { throwIfAborted } from '../../core/base/limiter';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import type { ManifestList } from '../../core/kubernetes';
import { loadKubernetes } from '../../core/lazy';
import { knownRegistries } from '../../host/connections/knownRegistries';
import { shownKeyspace } from '../../host/connections/shownKeyspace';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { showInformationMessage, showWarningMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { askForFile, writeChosenFile } from '../../host/dialogs/saveText';
import { errorAbout } from '../../host/keys/errorAbout';
import { lastSegment } from '../../host/keys/keyInput';
import {
  type ConnectionTarget,
  isConnectionTarget,
  isKeysTarget,
  isKeyTarget,
  isPrefixTarget,
} from '../../host/keys/keyTarget';
import { connectionIdOf, givenRows, keyRowsOf } from '../../host/keys/selectedRows';
import type { Services } from '../../host/services';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';
import { headerOf, omissionLines } from './manifestHeader';
import { readTarget } from './manifestSource';

/** The maximum number of calls to the plugins of KMS providers. */
const maxPluginCalls = 1000;
/** The keys without a value that the file names. */
const maxNamed = 100;

/**
 * Exports Kubernetes objects as a YAML file for `kubectl apply`: those of the selected rows, of a namespace, or those that another
 * feature lists. This is how to restore objects through the API server, which validates them and makes what belongs to them.
 */
export async function exportManifests(services: Services, given: unknown, selected: unknown): Promise<void> {
  const title = l10n.t('Export as YAML for kubectl apply');
  const all = givenRows(services, given, selected);
  const target = [given, all[0]].find(isConnectionTarget) ?? (await chosenTarget(services, title));
  const rows = keyRowsOf(given, all);
  if (!target || (rows.length > 1 && connectionIdOf(rows) === undefined)) {
    return;
  }
  const targets = rows.length > 1 ? rows : [target];
  try {
    const objects = await withCancellableProgress(l10n.t('Reading objects'), undefined, (report, signal) =>
      collect(services, targets, { report: share => report({ share }), signal }),
    );
    await save(services, target, { title, ...objects });
  } catch (error) {
    const { connectionId } = target;
    throw errorAbout(
      error,
      isKeyTarget(target) || isPrefixTarget(target) ? target : { connectionId, prefix: emptyBytes },
    );
  }
}

async function chosenTarget(services: Services, title: string): Promise<ConnectionTarget | undefined> {
  const connection = await chooseConnection(services, undefined, { title });
  return connection && { connectionId: connection.configuration.id };
}

interface Collecting {
  readonly report: (share: number) => void;
  readonly signal: AbortSignal;
}

interface ReadObjects {
  readonly list: ManifestList;
  /** The first keys whose values can no longer be read. */
  readonly withoutValue: readonly Uint8Array[];
}

async function collect(
  { atRest, connections }: Services,
  targets: readonly ConnectionTarget[],
  { report, signal }: Collecting,
): Promise<ReadObjects> {
  const [{ connectionId }] = targets as [ConnectionTarget];
  const { decodeValue, ManifestList } = await loadKubernetes();
  // Listed keys have revisions of their own; everything else is exported as the tree shows it.
  const { reader: shown } = await shownKeyspace(connections, connectionId);
  const reader = targets.some(isKeysTarget) ? await connections.reader(connectionId) : shown;
  await knownRegistries(shown);
  const list = new ManifestList();
  const named: Uint8Array[] = [];
  const budget = { pluginCalls: maxPluginCalls };
  for (const [index, target] of targets.entries()) {
    for await (const { keyValues, withoutValue, share } of readTarget(reader, target, signal)) {
      for (const { key, value } of keyValues) {
        const { plaintext } = await atRest.open({ connectionId, key }, value, { signal, budget });
        list.add(key, decodeValue(key, plaintext));
        await yieldIfDue();
        throwIfAborted(signal);
      }
      list.omit('compacted', withoutValue.length);
      named.push(...withoutValue.slice(0, maxNamed - named.length));
      report((index + share) / targets.length);
    }
  }
  return { list, withoutValue: named };
}

async function save(
  services: Services,
  target: ConnectionTarget,
  { title, list, withoutValue }: ReadObjects & { readonly title: string },
): Promise<void> {
  const omitted = omissionLines(list.omitted);
  if (list.count === 0) {
    const nothing = l10n.t('There are no Kubernetes objects to export here.');
    void showInformationMessage([nothing, ...omitted].join(' '));
    return;
  }
  const secrets = await choiceOfSecrets(list);
  if (!secrets) {
    return;
  }
  const uri = await askForFile({ title, name: nameOf(services, target), ending: 'yaml', format: 'YAML' });
  if (!uri) {
    return;
  }
  const connection = services.connections.find(target.connectionId);
  const header = headerOf(list, {
    connection: connection?.configuration.name ?? target.connectionId,
    revision: connection?.browsedRevision,
    hasSecrets: secrets === 'included',
    withoutValue,
  });
  const bytes = Buffer.from(header + list.text({ withoutSecrets: secrets === 'leftOut' }));
  await writeChosenFile(uri, bytes);
  // Unlike an extension, VS Code itself can open a file of more than 50 MB.
  await vscode.commands.executeCommand('vscode.open', uri, { preview: true });
}

/** Secrets are readable in the file, so the user decides about them. Returns undefined if the user closes the question. */
async function choiceOfSecrets({ count, secrets }: ManifestList): Promise<'included' | 'leftOut' | undefined> {
  if (secrets === 0) {
    return 'included';
  }
  const include = l10n.t('Include Secrets');
  const leaveOut = l10n.t('Leave Out Secrets');
  const message =
    secrets === 1
      ? l10n.t('Include 1 Secret in the file?')
      : l10n.t('Include {0} Secrets in the file?', numberText(secrets));
  const detail = l10n.t(
    'Everyone who can read the file can read them: base64 is not encryption. Delete the file when you no longer need it.',
  );
  const choices = secrets < count ? [include, leaveOut] : [include];
  const chosen = await showWarningMessage(message, { modal: true, detail }, ...choices);
  return chosen === include ? 'included' : chosen === leaveOut ? 'leftOut' : undefined;
}

function nameOf({ connections }: Services, target: ConnectionTarget): string {
  const bytes = isKeyTarget(target) ? target.key : isPrefixTarget(target) ? target.prefix : emptyBytes;
  const name = bytes.length === 0 ? undefined : lastSegment(bytes);
  return shortened(name || (connections.find(target.connectionId)?.configuration.name ?? 'objects'));
}
