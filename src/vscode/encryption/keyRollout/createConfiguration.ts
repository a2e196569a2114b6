import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { rolloutView, runningServers } from '#capabilities/encryption/index';
import { readConfiguration } from '#capabilities/encryption/shared/readConfiguration';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { configuredPrefixes } from '#core/encryption/configuredPrefixes';
import {
  type CreatedConfiguration,
  createEncryptionConfiguration,
  type KmsPlugin,
} from '#core/encryption/createEncryptionConfiguration';
import { allKeyNames, type EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { countKeyUse, newestKeyUse } from '#core/encryption/keyUse';
import { type LocalProviderKind, localProviderKinds, localProviders } from '#core/encryption/localProviders';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { nextRolloutFile, rolloutStage } from '#core/encryption/rolloutStage';
import { findRegistries } from '#core/health/findRegistries';
import { numberText, shortened } from '#report/messageText';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { askConfigurationFile } from '../../shared/atRest/askConfigurationFile';
import { askResources } from '../../shared/atRest/askResources';
import type { Connection } from '../../shared/connections/connection';
import {
  showErrorMessage,
  showInformationMessage,
  showInputBox,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { findExistingEncryption } from './existingEncryption';
import { showRollout } from './rolloutDocument';
import { readRolloutFile } from './rolloutFile';
import type { Rollout } from './rolloutMemory';
import { saveKeyFile } from './saveKeyFile';

const title = () => l10n.t('Create EncryptionConfiguration');

function choose<T extends vscode.QuickPickItem>(items: readonly T[], placeHolder: string): Promise<T | undefined> {
  return showQuickPick(items, { title: title(), placeHolder, ignoreFocusOut: true });
}

/** The content of the file to create. */
interface Draft {
  readonly text: string;
  /** For KMS, the name of the plugin. */
  readonly keyName: string;
}

/**
 * Asks for the options, and writes a configuration that only its owner can read.
 * @param connection The cluster for which it is. Without it, shows the rollout steps in a document.
 * @returns undefined if the user closed a dialog.
 */
export async function createConfiguration(
  services: Pick<Services, 'connections'>,
  connection?: Connection,
): Promise<Rollout | undefined> {
  const draft = connection ? await firstDraft([connection], connection) : await askForDraft(services);
  // Not the workspace, which is often a Git repository: the file has the encryption key.
  const question = { title: title(), name: 'encryption-config', folder: vscode.Uri.file(homedir()) };
  const path = draft && (await saveKeyFile(question, async () => draft.text));
  if (draft === undefined || path === undefined) {
    return undefined;
  }
  const rollout = { path, keyName: draft.keyName };
  if (!connection) {
    const { file } = await readRolloutFile(rollout);
    await showRollout(draft.keyName, markdownOfReport(rolloutView({ file, servers: [], checked: [] }, {})));
  }
  // Not awaited: the command is complete, even if the user ignores the message.
  offerFile(path, draft.text).catch(() => showErrorMessage(l10n.t('{0} cannot be opened.', path)));
  return rollout;
}

/** Offers to open the file. It contains keys that decrypt every Secret, so it is only shown if the user asks for it. */
async function offerFile(file: string, text: string): Promise<void> {
  const open = l10n.t('Open File');
  const hasKeys = text.includes('secret:');
  const created = hasKeys
    ? l10n.t('Created {0}. It contains the keys in plaintext, and only you can read it.', file)
    : l10n.t('Created {0}. It contains no keys.', file);
  if ((await showInformationMessage(created, open)) === open) {
    const document = await vscode.workspace.openTextDocument(vscode.Uri.file(file));
    // With the language YAML, VS Code would suggest the words of this file, including the keys, in other YAML files.
    await vscode.languages.setTextDocumentLanguage(document, 'etcd-secret-yaml');
    await vscode.window.showTextDocument(document, { preview: false });
  }
}

async function askForDraft({ connections }: Pick<Services, 'connections'>): Promise<Draft | undefined> {
  const purposes = [
    {
      label: l10n.t('For a Cluster Without Encryption'),
      iconPath: new vscode.ThemeIcon('add'),
      detail: l10n.t('A new key first and identity last, so that existing objects stay readable'),
      draft: () => firstDraft(connections.all),
    },
    {
      label: l10n.t('Add a New Key to an Existing File'),
      iconPath: new vscode.ThemeIcon('sync'),
      detail: l10n.t('A new key first, followed by all existing keys'),
      draft: () => rotationDraft(),
    },
    {
      label: l10n.t('Switch to the New Key'),
      iconPath: new vscode.ThemeIcon('arrow-up'),
      detail: l10n.t('The second step with several API servers, after all of them have loaded the new key'),
      draft: secondDraft,
    },
  ];
  return (await choose(purposes, l10n.t('Choose what the file is for')))?.draft();
}

/**
 * Returns a draft with only a new key, unless that would make the objects of a cluster unreadable.
 * @param own The cluster for which the file is, if that is known. If it has encrypted objects, its key is rotated.
 */
async function firstDraft(connections: readonly Connection[], own?: Connection): Promise<Draft | undefined> {
  const { encrypted, unknown } = await withCancellableProgress(
    l10n.t('Searching for encrypted objects'),
    (_report, signal) => findExistingEncryption(connections, signal),
  );
  const concerned = encrypted.length > 0 ? encrypted : unknown;
  if (concerned.length === 0) {
    return newDraft(own);
  }
  if (own && encrypted.length > 0) {
    return rotationDraft(own);
  }
  const clusters = concerned.map(shortened).join(', ');
  const rotate = l10n.t('Add a New Key to an Existing File…');
  const create = own ? l10n.t('Create a New File') : l10n.t('Create for a Different Cluster');
  const answer = await showWarningMessage(
    encrypted.length > 0
      ? l10n.t('{0} already has encrypted objects. A new file without their keys makes them unreadable.', clusters)
      : l10n.t('Could not find out whether {0} already has encrypted objects.', clusters),
    {
      modal: true,
      detail: l10n.t(
        'Nothing was written. If objects are encrypted, the API servers already have an EncryptionConfiguration: add a new key to it instead. Its keys stay in the new file, so that the API servers can still read these objects.',
      ),
    },
    rotate,
    create,
  );
  if (answer === rotate) {
    return rotationDraft(own);
  }
  return answer === create ? newDraft(own) : undefined;
}

async function newDraft(own?: Connection): Promise<Draft | undefined> {
  const resources = await askResources({
    title: title(),
    placeholder: l10n.t('Choose the resources to encrypt, which makes their reads and writes slower'),
    picked: ['secrets'],
  });
  const provider = resources?.length ? await askProvider() : undefined;
  if (!resources?.length || provider === undefined) {
    return undefined;
  }
  const created = createEncryptionConfiguration({ resources, provider });
  // Throws before a file is written if the API server would reject the configuration, for example for a resource after
  // a wildcard that covers it.
  parseEncryptionConfiguration(created.text);
  return chooseDraft(created, own);
}

/** @param own The cluster for which the file is, if that is known. */
async function rotationDraft(own?: Connection): Promise<Draft | undefined> {
  const answer = await askConfigurationFile({
    title: title(),
    placeHolder: l10n.t('Choose the EncryptionConfiguration that the API servers have loaded'),
    files: [own?.configuration.encryptionConfigurationFile],
  });
  if (answer?.file === undefined) {
    return undefined;
  }
  const previous = await readConfiguration(answer.file);
  if (own && !(await isInUse(previous, own))) {
    return undefined;
  }
  const taken = previous.entries.flatMap(({ providers }) =>
    providers.flatMap(each => (each.kind === 'kms' ? [each.name] : [])),
  );
  const provider = await askProvider(previous.entries[0]?.providers[0]?.kind, taken);
  return provider && chooseDraft(createEncryptionConfiguration({ previous, provider }), own);
}

/** Returns a draft in which a key encrypts that could only decrypt before. */
async function secondDraft(): Promise<Draft | undefined> {
  const answer = await askConfigurationFile({
    title: title(),
    placeHolder: l10n.t('Choose the EncryptionConfiguration that all API servers have loaded'),
  });
  if (answer?.file === undefined) {
    return undefined;
  }
  const previous = await readConfiguration(answer.file);
  const names = allKeyNames(previous).filter(name => rolloutStage(previous, name) === 'read');
  const choices = names.map(label => ({ label }));
  if (choices.length === 0) {
    void showInformationMessage(l10n.t('The file has no key that could encrypt in place of the current one.'));
    return undefined;
  }
  const chosen = await choose(choices, l10n.t('Choose the key that encrypts from then on'));
  return chosen && { keyName: chosen.label, text: nextRolloutFile(previous, chosen.label) };
}

/**
 * Returns false, and shows the reason, if API servers write with a different key than the first of a file, or cannot
 * read everything with it: a new file with its keys would make objects unreadable.
 */
async function isInUse(
  configuration: EncryptionConfiguration,
  { configuration: { id }, source }: Connection,
): Promise<boolean> {
  if (!source) {
    throw new EtcdscopeError('connection.closed', { connectionId: id });
  }
  const reader = source.wholeReader;
  const uses = await withCancellableProgress(
    l10n.t('Checking that the API servers use this file'),
    async (_report, signal) => {
      const { prefixes, registries } = await configuredPrefixes(reader, configuration, await findRegistries(reader));
      return countKeyUse(reader, { configuration, newKeys: [], prefixes, registries: registries.found, signal });
    },
  );
  if (uses.every(({ isReadable }) => isReadable) && newestKeyUse(uses)?.isFirst !== false) {
    return true;
  }
  void showWarningMessage(
    l10n.t(
      'The API servers do not use this file: their objects have different keys. Choose the file that they have loaded. If they have just loaded it, create any Secret first.',
    ),
    { modal: true, detail: l10n.t('Nothing was written.') },
  );
  return false;
}

/**
 * Returns the draft for one or for several API servers. Asks which, unless the cluster shows it. Undefined if the user
 * closed the list.
 */
async function chooseDraft(
  { text, firstText, keyName }: CreatedConfiguration,
  own: Connection | undefined,
): Promise<Draft | undefined> {
  const isSeveral = (own && (await hasSeveralServers(own))) || (await askWhetherSeveral());
  return isSeveral === undefined ? undefined : { keyName, text: isSeveral ? firstText : text };
}

/**
 * @param current The provider that encrypts until now.
 * @param taken The names of plugins that the file has already.
 */
async function askProvider(
  current?: string,
  taken: readonly string[] = [],
): Promise<LocalProviderKind | KmsPlugin | undefined> {
  const choices = localProviderKinds.map((provider, index) => {
    const { cipher, keyLengths, isAuthenticated, maxWrites } = localProviders[provider];
    const facts = presentItems([
      l10n.t('{0} with a random {1}-bit key', cipher, numberText(8 * (keyLengths.at(-1) ?? 0))),
      isAuthenticated ? l10n.t('detects modified values') : l10n.t('does not detect modified values'),
      maxWrites !== undefined && l10n.t('requires a new key every {0} writes', numberText(maxWrites)),
    ]);
    const description = describeProvider(provider, index, current);
    return { label: provider, provider, detail: facts.join('; '), ...(description && { description }) };
  });
  const kms = {
    label: 'kms v2',
    provider: 'kms' as const,
    detail: l10n.t('The key stays in a key management service. Needs its plugin on each node of the control plane'),
  };
  // What encrypts until now is first, so that Enter alone keeps it.
  const ordered = [...choices, kms].sort((a, b) => Number(b.provider === current) - Number(a.provider === current));
  const chosen = await choose(ordered, l10n.t('Choose the provider'));
  return chosen?.provider === 'kms' ? askPlugin(taken) : chosen?.provider;
}

function describeProvider(provider: LocalProviderKind, index: number, current: string | undefined): string | undefined {
  if (provider === current) {
    return l10n.t('current provider');
  }
  return index === 0 ? l10n.t('recommended') : undefined;
}

async function askPlugin(taken: readonly string[]): Promise<KmsPlugin | undefined> {
  const name = await showInputBox({
    title: title(),
    prompt: l10n.t(
      'A name for the plugin. It is part of every value that is encrypted with it, and cannot be changed later.',
    ),
    placeHolder: 'my-kms',
    validateInput: text => {
      if (taken.includes(text)) {
        return l10n.t('The file already has a plugin with this name.');
      }
      if (/^[A-Za-z0-9][A-Za-z0-9._-]{0,59}$/.test(text)) {
        return undefined;
      }
      return l10n.t('Use letters, digits, dots and hyphens.');
    },
  });
  const endpoint =
    name &&
    (await showInputBox({
      title: title(),
      prompt: l10n.t('The socket of the plugin, as the API server sees it'),
      value: 'unix:///var/run/kmsplugin/socket.sock',
      validateInput: text =>
        /^unix:\/\/\/?[@\w][\w./-]*$/.test(text)
          ? undefined
          : l10n.t('Enter an address such as unix:///FOLDER/SOCKET.'),
    }));
  return name && endpoint ? { name, endpoint } : undefined;
}

async function hasSeveralServers({ source }: Connection): Promise<boolean> {
  const reader = source?.wholeReader;
  return reader !== undefined && (await runningServers(reader, (await findRegistries(reader)).found)).length > 1;
}

async function askWhetherSeveral(): Promise<boolean | undefined> {
  const choices = [
    { label: l10n.t('One API Server'), detail: l10n.t('One file: the new key is used immediately'), isSeveral: false },
    {
      label: l10n.t('Several API Servers'),
      detail: l10n.t('Two files, one after the other: first all API servers load the new key, then all of them use it'),
      isSeveral: true,
    },
  ];
  return (await choose(choices, l10n.t('Choose how many API servers the cluster has')))?.isSeveral;
}
