import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import type { DisposableStore } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { keyText } from '#core/keyspace/keyText';
import { readKey } from '#core/keyspace/readKey';
import { isReadableAtRest } from '#core/values/atRestLabel';
import { isCompressedObject } from '#core/values/compressedStorage';
import { decodeValue } from '#core/values/decodeValue';
import { findValuesToHide } from '#core/values/hideValues';
import { decodeContentInThread } from '#core/values/textThread';
import { errorSentence } from '#report/errors/errorSentences';
import { shortenedKey } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { signalOf } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { revealCommand, revealedValues } from '../../shared/values/revealedValues';
import { envelopeFacts, labelledEnvelope, labelledPlaintext } from './byteLabels';
import {
  byteCountText,
  type LabelledBytes,
  type RawBytesText,
  rawBytesText,
  type Tone,
  type ToneRange,
  toneNames,
} from './rawBytesText';

/**
 * Returns the text of a document with raw bytes. If they cannot be read, the text is the error message, because a
 * virtual document cannot report errors in any other way.
 */
export async function provideRawBytes(
  { connections, log }: Services,
  target: KeyTarget,
  uri: vscode.Uri,
  token: vscode.CancellationToken,
): Promise<string> {
  try {
    const reader = await connections.reader(target.connectionId);
    const keyValue = await readKey(reader, target.key, { revision: target.revision, signal: signalOf(token) });
    if (keyValue === undefined) {
      throw new EtcdscopeError('key.notFound', { connectionId: target.connectionId, key: keyText(target.key) });
    }
    const name = connections.find(target.connectionId)?.configuration.name ?? target.connectionId;
    const head = [
      shortenedKey(target.key),
      l10n.t('{connection} · revision {revision} · {size}', {
        connection: shortened(name),
        revision: numberText(keyValue.modRevision),
        size: byteCountText(keyValue.value.length),
      }),
    ];
    const content = await decodeContentInThread(target.key, keyValue.value, reader.etcdPrefixes);
    const hasSecrets = findValuesToHide(target.key, content, reader.etcdPrefixes) !== undefined;
    const { text, ranges } = describe(target.key, keyValue.value, head, hasSecrets && !revealedValues.has(uri));
    shownByUri.set(uri.toString(), { ranges, hasSecrets });
    return text;
  } catch (error) {
    log.error(`Raw bytes of ${keyText(target.key)}`, error);
    return `${errorSentence(error, connections)}\n`;
  }
}

function describe(key: Uint8Array, value: Uint8Array, head: readonly string[], isHidden: boolean): RawBytesText {
  const envelope = parseAtRest(value);
  if (envelope && isReadableAtRest(value)) {
    const { bodyStart } = envelope;
    const runs: readonly LabelledBytes[] = [
      { start: 0, end: bodyStart, label: l10n.t('Label of an encrypted value'), tone: 'name' },
      { start: bodyStart, end: value.length, label: l10n.t('Readable'), tone: 'readable' },
    ];
    const fact = l10n.t(
      'Labeled as encrypted, but not encrypted: anyone who can read etcd, its data directory or a backup can read this',
    );
    return rawBytesText(value, runs, [...head, fact], isHidden);
  }
  if (envelope) {
    return rawBytesText(value, labelledEnvelope(envelope), [...head, ...envelopeFacts(envelope)]);
  }
  const notEncrypted = l10n.t('Not encrypted: anyone who can read etcd, its data directory or a backup can read this');
  if (isCompressedObject(value)) {
    const label = l10n.t('Compressed, not encrypted');
    const fact = l10n.t('The API server has compressed this object. Unpacking it requires no key');
    return rawBytesText(
      value,
      [{ start: 0, end: value.length, label, tone: 'readable' }],
      [...head, notEncrypted, fact],
      isHidden,
    );
  }
  const decoded = decodeValue(key, value);
  const runs = labelledPlaintext(value, decoded);
  const isReadable = runs.some(({ tone }) => tone === 'readable');
  const facts = presentItems([
    notEncrypted,
    isReadable && !isHidden && l10n.t('The data of the Secret is highlighted below'),
  ]);
  return rawBytesText(value, runs, [...head, ...facts], isHidden);
}

const maxRemembered = 50;

/** What is known about the documents that may be visible, by URI. */
const shownByUri = new LRUCache<string, { readonly ranges: readonly ToneRange[]; readonly hasSecrets: boolean }>({
  max: maxRemembered,
});

/** Returns the code lens that reveals or hides the bytes of a Secret. */
export function provideRawBytesLenses({ uri }: vscode.TextDocument): vscode.CodeLens[] {
  const command = revealCommand(uri, !revealedValues.has(uri));
  return shownByUri.get(uri.toString())?.hasSecrets ? [new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command)] : [];
}

const colors: Readonly<Record<Tone, string | undefined>> = {
  name: 'charts.blue',
  nonce: 'charts.yellow',
  tag: 'charts.purple',
  key: 'charts.green',
  ciphertext: 'descriptionForeground',
  readable: 'charts.red',
  other: undefined,
};

let types: ReadonlyMap<Tone, vscode.TextEditorDecorationType> | undefined;

/** Colors the parts of the value. Their descriptions contain the same information. */
export function decorateRawBytes(editors: readonly vscode.TextEditor[], disposables: DisposableStore): void {
  types ??= new Map(toneNames.map(tone => [tone, disposables.add(createType(tone))]));
  for (const editor of editors) {
    const ranges = shownByUri.get(editor.document.uri.toString())?.ranges ?? [];
    for (const [tone, type] of types) {
      const shown = ranges.filter(range => range.tone === tone);
      editor.setDecorations(
        type,
        shown.map(({ line, start, end }) => new vscode.Range(line, start, line, end)),
      );
    }
  }
}

function createType(tone: Tone): vscode.TextEditorDecorationType {
  const color = colors[tone];
  return vscode.window.createTextEditorDecorationType({
    ...(color !== undefined && { color: new vscode.ThemeColor(color) }),
    ...(tone === 'readable' && { fontWeight: 'bold', overviewRulerColor: new vscode.ThemeColor('charts.red') }),
  });
}
