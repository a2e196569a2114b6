import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import type { EtcdscopeError } from '#core/base/errors';
import { formatLeaseId } from '#core/base/keyValue';
import { placeOf } from '#core/connections/connectionConfiguration';
import { layersText } from '#core/formats/layer';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { bytesText, nameText, numberText } from '#report/messageText';
import { type Connection, type Connections, isKine, isReadOnly } from '../../shared/connections/connection';
import { StatusBarEntry } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { targetFromUri } from '../../shared/targets/keyUri';
import type { DocumentStates, ExternalChange } from '../documentStates';
import { isCurrentDocument } from '../fileSystem/fileOfKey';
import { isKeyDocument } from '../openDocuments';
import type { DocumentFacts } from '../opening/loadedDocument';
import { isWritePermitted } from '../saving/missingPermission';
import { outageOf, unshownExternalChange } from './documentLenses';

/** To the left of the language and the encoding, which VS Code shows at 100. */
const priority = 101;

/** Shows in the status bar which cluster the active document belongs to, and which revision of the key it shows. */
export function showDocumentStatus({ connections }: Services, bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const item = disposables.add(
    new StatusBarEntry('etcdscope.document', l10n.t('etcd Key'), vscode.StatusBarAlignment.Right, priority),
  );
  const update = () => {
    const document = vscode.window.activeTextEditor?.document;
    if (!document || !isKeyDocument(document)) {
      item.hide();
      return;
    }
    const connection = connections.find(document.uri.authority);
    const facts = bases.shownBy(document.uri.toString())?.facts;
    const isProduction = connection?.configuration.production === true;
    const externalChange = unshownExternalChange(bases, document);
    const outage = outageOf(connection);
    const isPermitted = isWritePermitted(connections, document.uri);
    // After a reload, unsaved text can be older than the revision that was read.
    const isBaseUnknown = facts?.keyValue && document.isDirty && !bases.baseOf(document.uri.toString());
    const knownFacts = isBaseUnknown ? undefined : facts;
    const warning = isProduction || externalChange || isBaseUnknown ? 'warning' : undefined;
    item.show({
      icon: connection?.configuration.file ? 'archive' : 'server-environment',
      text: presentItems([
        textOf(document.uri, connection, knownFacts, isPermitted),
        externalChange && externalChangeText(externalChange),
        isBaseUnknown && !externalChange && l10n.t('May Be Outdated'),
        outage && outageText(outage),
      ]).join(' · '),
      tooltip: tooltipOf(connection, knownFacts, { uri: document.uri, isPermitted, externalChange }),
      command: revealCommand(document.uri),
      background: outage ? 'error' : warning,
    });
  };
  disposables.add(vscode.window.onDidChangeActiveTextEditor(update));
  disposables.add(bases.onDidChange(update));
  disposables.add(
    vscode.workspace.onDidChangeTextDocument(({ document: { uri } }) => {
      if (bases.detectExternalChange(uri.toString())) {
        update();
      }
    }),
  );
  disposables.add(connections.onDidChangeList(update));
  disposables.add(connections.onDidChangeState(update));
  disposables.add(connections.onDidChangeCondition(update));
  update();
  return disposables;
}

/**
 * Names the cluster in the tooltips of tabs. The label of a file, which VS Code shows there and next to equal names of
 * tabs, only has the id of the connection (`resourceLabelFormatters` in package.json).
 */
export function nameClusterOfTabs(connections: Connections): Disposable {
  const changes = new vscode.EventEmitter<undefined>();
  return vscode.Disposable.from(
    changes,
    connections.onDidChangeList(() => changes.fire(undefined)),
    vscode.window.registerFileDecorationProvider({
      onDidChangeFileDecorations: changes.event,
      provideFileDecoration: ({ scheme, authority }) => {
        const connection = scheme === keyScheme ? connections.find(authority) : undefined;
        return connection && new vscode.FileDecoration(undefined, clusterText(connection));
      },
    }),
  );
}

function clusterText({ configuration }: Connection): string {
  const { name, production } = configuration;
  return production ? l10n.t('PRODUCTION: {0}', name) : l10n.t('Connection: {0}', name);
}

function textOf(
  uri: vscode.Uri,
  connection: Connection | undefined,
  facts: DocumentFacts | undefined,
  isPermitted: boolean,
): string {
  const name = connection?.configuration.name ?? uri.authority;
  const parts = [`${name}${snapshotMark(connection, uri)}`];
  if (facts) {
    parts.push(
      facts.keyValue ? l10n.t('Revision {0}', numberText(facts.keyValue.modRevision)) : l10n.t('New Key, Not Saved'),
      [layersText(facts.layers ?? []), formatOf(facts)].filter(Boolean).join(' › '),
      ...formOf(uri),
    );
    if (!facts.isEditable || !isPermitted || !isCurrentDocument(uri) || isReadOnly(connection)) {
      parts.push(l10n.t('Read-Only'));
    }
  }
  return parts.join(' · ');
}

function externalChangeText({ kind }: ExternalChange): string {
  return {
    changed: l10n.t('Outdated'),
    deleted: l10n.t('Deleted'),
    leaseEnded: l10n.t('Deleted; Lease Ended'),
    denied: l10n.t('Permission Denied'),
  }[kind];
}

function outageText({ facts }: EtcdscopeError): string {
  return facts.isQuorumLost ? l10n.t('Quorum Lost') : l10n.t('Not Reachable');
}

function readOnlyText(connection: Connection): string {
  const file = connection?.source?.file;
  if (!file) {
    return l10n.t('read-only');
  }
  const revision = numberText(file.revision);
  return connection.configuration.file?.kind === 'log'
    ? l10n.t('read-only write-ahead log up to revision {0}', revision)
    : l10n.t('read-only snapshot of revision {0}', revision);
}

function editingText({ isEditable, form, protection }: DocumentFacts, { uri, isPermitted }: DocumentContext): string {
  const { format, revision } = targetFromUri(uri);
  if (!isPermitted) {
    return l10n.t('Cannot be edited: your user has no write permission for this key');
  }
  if (revision !== undefined) {
    return l10n.t('Cannot be edited: this is an earlier revision');
  }
  if (format !== undefined) {
    return l10n.t('Cannot be edited in this view: open the key itself');
  }
  if (isEditable) {
    return l10n.t('Can be edited');
  }
  if (form?.messageType && !protection) {
    return l10n.t('Cannot be edited: saving could lose data, see the first line');
  }
  if (protection?.kind === 'locked') {
    return l10n.t('Cannot be edited: the value is encrypted and could not be decrypted');
  }
  if (protection) {
    return l10n.t('Cannot be edited: it is unknown how the API server encrypts the value');
  }
  return l10n.t('Cannot be edited: only text, JSON and Kubernetes objects can');
}

/** Returns the revision of a file whose keyspace the document is from, which is shown next to its name. */
function snapshotMark(connection: Connection | undefined, uri: vscode.Uri): string {
  const file = connection?.source?.file;
  return file ? ` @ ${numberText(targetFromUri(uri).revision ?? file.revision)}` : '';
}

/** Returns the format of a document that is not the default one. */
function formOf(uri: vscode.Uri): readonly string[] {
  switch (targetFromUri(uri).format) {
    case 'yaml':
      return [l10n.t('as YAML')];
    case 'json':
      return [l10n.t('as JSON')];
    case 'hex':
      return [l10n.t('Hex Dump')];
    case 'structure':
      return [l10n.t('Wire Structure')];
    case undefined:
      return [];
  }
}

function formatOf({ format, form, kind: storedKind, atRest }: DocumentFacts): string {
  const kind = storedKind && nameText(storedKind);
  switch (format) {
    case 'kubernetes-protobuf':
      return kind ?? 'Kubernetes';
    case 'kubernetes-compressed':
      return l10n.t('Compressed Object');
    case 'json':
      return kind ?? 'JSON';
    case 'yaml':
      return kind ?? 'YAML';
    case 'cbor':
      return kind ?? 'CBOR';
    case 'encrypted':
      return atRest
        ? l10n.t('Encrypted: {0}', [atRest.provider, atRest.version].map(nameText).join(' '))
        : l10n.t('Encrypted');
    case 'protobuf':
      return form?.messageType ? nameText(form.messageType.name) : l10n.t('Protobuf');
    case 'text':
      return l10n.t('Text');
    case 'binary':
      return l10n.t('Binary');
  }
}

interface DocumentContext {
  readonly uri: vscode.Uri;
  readonly isPermitted: boolean;
  readonly externalChange: ExternalChange | undefined;
}

function tooltipOf(
  connection: Connection | undefined,
  facts: DocumentFacts | undefined,
  context: DocumentContext,
): string {
  const { externalChange } = context;
  const lines: string[] = [];
  if (connection) {
    const { name, production } = connection.configuration;
    const marks = presentItems([
      production && l10n.t('production'),
      isReadOnly(connection) && readOnlyText(connection),
    ]);
    lines.push([`${name} (${placeOf(connection.configuration)})`, ...marks].join(', '));
  }
  if (facts?.keyValue) {
    const { createRevision, modRevision, version, lease } = facts.keyValue;
    // The write-ahead log can begin after the key was created.
    if (!(version === 0n && !isKine(connection))) {
      lines.push(l10n.t('Created at revision {0}', numberText(createRevision)));
    }
    lines.push(l10n.t('Changed at revision {0}', numberText(modRevision)));
    if (externalChange?.kind === 'changed' && !externalChange.isRestored) {
      lines.push(l10n.t('Changed at revision {0} in the meantime', numberText(externalChange.revision)));
    }
    if (version !== 0n) {
      lines.push(l10n.t('Version {0}', numberText(version)));
    }
    if (!isKine(connection)) {
      lines.push(lease === 0n ? l10n.t('No lease') : l10n.t('Lease {0}', formatLeaseId(lease)));
    }
    lines.push(sizeText(facts.size));
    if (facts.managedFields === 'hidden') {
      lines.push(l10n.t('managedFields are hidden'));
    }
    if (!isReadOnly(connection)) {
      lines.push(editingText(facts, context));
    }
  }
  return lines.join('\n');
}

/** Returns the size, with the exact number for users who compare it with a limit: `7.5 KiB (7,719 bytes)`. */
function sizeText(size: number): string {
  const text = bytesText(size);
  return size < 1024 ? text : l10n.t('{0} ({1} bytes)', text, numberText(size));
}

function revealCommand(uri: vscode.Uri): vscode.Command {
  const { connectionId, key } = targetFromUri(uri);
  return { command: commands.revealInTree, title: l10n.t('Reveal in etcd View'), arguments: [{ connectionId, key }] };
}
