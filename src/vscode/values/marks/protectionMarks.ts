import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Protection } from '#capabilities/encryption/shared/atRestValues';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { commands } from '#manifest/commands';
import { nameText, shortened } from '#report/messageText';
import { type StatusBarContent, StatusBarEntry } from '../../shared/dialogs/dialogs';
import { withoutIcons } from '../../shared/dialogs/inertText';
import { targetFromUri } from '../../shared/targets/keyUri';
import type { DocumentStates } from '../documentStates';
import { isKeyDocument } from '../openDocuments';
import type { DocumentFacts } from '../opening/loadedDocument';
import type { EditPermissions } from '../saving/editPermissions';
import { registerLenses } from './registerLenses';

/** To the left of the item of documentStatus.ts, which is at 101. */
const priority = 102;

const firstLine = new vscode.Range(0, 0, 0, 0);

/**
 * Marks documents whose values are encrypted at rest. A code lens and a status bar item show which key decrypted the
 * value, or offer what is required to decrypt it. For a Secret that is not encrypted, both show a warning.
 */
export function markProtection(bases: DocumentStates, permissions: EditPermissions): Disposable {
  const disposables = new DisposableStore();
  const factsOf = (uri: vscode.Uri) => bases.shownBy(uri.toString())?.facts;
  disposables.add(
    registerLenses([bases.onDidChange, permissions.onDidChange], ({ uri }) => {
      const facts = factsOf(uri);
      if (facts?.isPlaintextSecret) {
        return [new vscode.CodeLens(firstLine, auditEncryption(uri))];
      }
      return facts?.protection ? lensesOf(uri, facts.protection, permissions.needsPermission(uri, facts)) : [];
    }),
  );

  const name = l10n.t('etcd Value Encrypted at Rest');
  const item = disposables.add(
    new StatusBarEntry('etcdscope.protection', name, vscode.StatusBarAlignment.Right, priority),
  );
  const update = () => {
    const document = vscode.window.activeTextEditor?.document;
    const status = document && isKeyDocument(document) && describeStatus(document.uri, factsOf(document.uri));
    if (status) {
      item.show(status);
    } else {
      item.hide();
    }
  };
  disposables.add(vscode.window.onDidChangeActiveTextEditor(update));
  disposables.add(bases.onDidChange(update));
  update();
  return disposables;
}

/** Returns undefined for a value that is neither encrypted nor a Secret. */
function describeStatus(uri: vscode.Uri, facts: DocumentFacts | undefined): StatusBarContent | undefined {
  const { isPlaintextSecret, protection } = facts ?? {};
  if (isPlaintextSecret) {
    const command = auditEncryption(uri);
    return {
      icon: 'warning',
      text: l10n.t('Secret in plaintext'),
      tooltip: command.tooltip,
      command,
      background: 'warning',
    };
  }
  return (
    protection && {
      icon: protection.kind === 'opened' ? 'unlock' : 'lock',
      text: statusText(protection),
      tooltip: tooltipOf(protection),
      command: showRawBytes(uri),
    }
  );
}

function auditEncryption(uri: vscode.Uri): Required<vscode.Command> {
  return {
    title: l10n.t('$(warning)\u00a0Not encrypted at rest · Audit…'),
    tooltip: l10n.t(
      'This Secret is stored in plaintext: anyone with access to etcd or to a backup can read it. Click to audit all Secrets.',
    ),
    command: commands.auditEncryption,
    arguments: [{ connectionId: uri.authority }],
  };
}

function statusText(protection: Protection): string {
  return protection.kind === 'opened'
    ? l10n.t('Decrypted: {0}', nameText(protection.keyName))
    : l10n.t('Encrypted: {0}', nameText(protection.keyName));
}

function tooltipOf(protection: Protection): string {
  const names = namesOf(protection);
  if (protection.kind === 'locked') {
    return [l10n.t('Encrypted at rest by {0}, not decrypted', names), l10n.t('Click to show the raw bytes')].join('\n');
  }
  return presentItems([
    l10n.t('Encrypted at rest by {0}, decrypted on this machine', names),
    !protection.isAuthenticated && l10n.t('AES-CBC does not detect modified values'),
    protection.isStale &&
      (protection.writesPlain
        ? l10n.t('The API server now stores this resource as plaintext')
        : l10n.t('The API server now encrypts with a different key')),
    savingText(protection),
    l10n.t('Click to show the raw bytes'),
  ]).join('\n');
}

function savingText({ canSeal, writesPlain }: Protection & { readonly kind: 'opened' }): string {
  if (!canSeal) {
    return l10n.t('Cannot be saved: it is unknown how the API server encrypts it');
  }
  return writesPlain
    ? l10n.t('When you save, you are asked whether to keep the value encrypted')
    : l10n.t('When you save, the value is encrypted with the first provider and key of the EncryptionConfiguration');
}

function lensesOf(uri: vscode.Uri, protection: Protection, needsPermission: boolean): vscode.CodeLens[] {
  const { connectionId } = targetFromUri(uri);
  const lens = (command: vscode.Command) => new vscode.CodeLens(firstLine, command);
  const bytes = showRawBytes(uri);
  if (protection.kind === 'opened') {
    const title = describeDecryption(protection);
    const edit = {
      title: l10n.t('$(edit)\u00a0Edit Decrypted Value…'),
      command: commands.editDecryptedValue,
      arguments: [uri],
    };
    return presentItems([lens({ ...bytes, title, tooltip: tooltipOf(protection) }), needsPermission && lens(edit)]);
  }
  const { error, provider, version, keyName } = protection;
  const needsPlugin = provider === 'kms' && version === 'v2';
  const needsFile = error === undefined || !hasCode(error, ...ofPlugins);
  const chooseFile = {
    title: l10n.t('$(key)\u00a0Choose EncryptionConfiguration…'),
    command: commands.setEncryptionConfiguration,
    arguments: [{ connectionId }],
  };
  const setPlugin = {
    title: l10n.t("$(plug)\u00a0Set KMS Plugin '{0}'…", withoutIcons(shortened(keyName))),
    command: commands.setKmsPlugin,
    arguments: [{ connectionId, plugin: keyName }],
  };
  return presentItems([needsFile && chooseFile, needsPlugin && setPlugin, bytes]).map(lens);
}

function describeDecryption(protection: Extract<Protection, { kind: 'opened' }>): string {
  const name = withoutIcons(nameText(protection.keyName));
  if (!protection.isStale) {
    return l10n.t('$(unlock)\u00a0Decrypted · {0}', name);
  }
  return protection.writesPlain
    ? l10n.t('$(unlock)\u00a0Decrypted · {0} · new writes are plaintext', name)
    : l10n.t('$(unlock)\u00a0Decrypted · {0} · old key', name);
}

/** Errors that are caused by a plugin, and not by the EncryptionConfiguration file. */
const ofPlugins = ['encryption.kmsRequired', 'encryption.kmsFailed'] as const;

function showRawBytes(uri: vscode.Uri): vscode.Command {
  const { connectionId, key } = targetFromUri(uri);
  return {
    title: l10n.t('Show Raw Bytes at Rest'),
    command: commands.showRawBytes,
    arguments: [{ connectionId, key }],
  };
}

function namesOf({ provider, version, keyName }: Protection): string {
  const names = { provider, version, key: shortened(keyName) };
  return provider === 'kms'
    ? l10n.t("the plugin '{key}' (kms {version})", names)
    : l10n.t("the key '{key}' ({provider} {version})", names);
}
