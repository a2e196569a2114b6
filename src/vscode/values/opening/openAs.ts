import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import {
  chooseEditMode,
  type EditMode,
  hasEncodedData,
  isEditableAsBytes,
} from '#capabilities/values/shared/documentFormat';
import { presentItems } from '#core/base/collections';
import { layersText } from '#core/formats/layer';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { formatOneLineJsonInThread, textOfMessageInThread } from '#core/values/textThread';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { showInformationMessage, showQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import { titleOfDocument } from '../../shared/targets/documentTitle';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { type DocumentFormat, uriFromKey } from '../../shared/targets/keyUri';
import { loadMessageType } from '../../shared/values/messageTypeSettings';
import { fromEncoding } from '../../shared/values/textEncoding';
import { type ChosenForm, chooseForm, type FormParts } from './objectForms';
import { pickMessageType } from './pickMessageType';
import { readDecoded } from './readDecoded';
import { formatsOf } from './renderAs';

interface FormatItem extends vscode.QuickPickItem {
  /** Absent for the key's own document. */
  readonly format?: DocumentFormat;
  /** Present for a form of the key's own document that replaces the current one. */
  readonly form?: ChosenForm;
  /** Set for the decoded data of a Secret, which opens in a panel. */
  readonly isDecodedData?: boolean;
  /** Set for text whose encoding the user selects next. */
  readonly needsEncoding?: boolean;
  /** Set for a protobuf message whose type the user selects next. */
  readonly needsType?: boolean;
}

/** Lets the user select one of the formats in which a value can be shown, and opens it. */
export async function openAs(services: Services, parts: FormParts, given: unknown): Promise<void> {
  const target = givenTarget(given);
  if (!target) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
    return;
  }
  try {
    const offer = await listFormats(services, parts, target);
    const picked = await showQuickPick(offer.items, {
      title: l10n.t('Open As'),
      placeHolder: l10n.t('Choose how to show the value'),
    });
    if (picked) {
      await openPicked(parts, target, picked, offer);
    }
  } catch (error) {
    throw errorAbout(error, target);
  }
}

/** The formats of a value, and what is needed to open one. */
interface FormatOffer {
  readonly items: readonly FormatItem[];
  readonly uri: vscode.Uri;
  readonly decoded: DecodedValue;
  readonly etcdPrefixes: EtcdPrefixes;
  readonly isStored: boolean | undefined;
  readonly isBinary: boolean;
}

async function listFormats(services: Services, parts: FormParts, target: KeyTarget): Promise<FormatOffer> {
  const { key, revision } = target;
  const { decoded: content, plaintext } = await readDecoded(services, target);
  const uri = uriFromKey(target);
  const { language, isStored } = parts.forms.formOf(uri);
  const decoded = isStored ? decodeValue(key, plaintext) : content;
  const etcdPrefixes = etcdPrefixesOf(services.connections, uri.authority);
  const mode = chooseEditMode(key, decoded, etcdPrefixes);
  const type = isStored ? undefined : await loadMessageType(key, etcdPrefixes);
  const message = type && (await textOfMessageInThread(plaintext, type));
  const canFormat = !message && (await formatOneLineJsonInThread(content)) !== undefined;
  const usualFormat = canFormat && !isStored ? 'json' : chooseOwnFormat(mode, decoded, language);
  const own = message ? undefined : usualFormat;
  const isBinary = revision === undefined && isEditableAsBytes(decoded);
  const items = presentItems([
    message && { label: type.name, description: l10n.t('the key itself'), form: {} },
    ...itemsFor(formatsOf(decoded), own, decoded.layers !== undefined),
    (message || (isEditableAsBytes(decoded) && !describeRegistryKey(key, etcdPrefixes))) && messageItem(),
    ...(isBinary ? binaryItems() : []),
    content.layers && revision === undefined && layersItem(layersText(content.layers), isStored === true),
    canFormat && !content.layers && formattingItem(isStored === true),
    hasEncodedData(decoded) && decodedDataItem(),
  ]);
  return { items, uri, decoded, etcdPrefixes, isStored, isBinary };
}

function chooseOwnFormat(
  mode: EditMode | undefined,
  decoded: DecodedValue,
  language: DocumentFormat,
): DocumentFormat | 'text' {
  if (mode === 'text') {
    return 'text';
  }
  return decoded.object === undefined ? 'hex' : language;
}

async function openPicked(
  parts: FormParts,
  target: KeyTarget,
  picked: FormatItem,
  { uri, decoded, etcdPrefixes, isStored, isBinary }: FormatOffer,
): Promise<void> {
  if (picked.isDecodedData) {
    await vscode.commands.executeCommand(commands.showDecodedData, target);
    return;
  }
  if (picked.needsType && !(await pickMessageType(target.key, decoded.value, etcdPrefixes))) {
    return;
  }
  const form = picked.needsEncoding ? await pickEncoding(decoded.value) : picked.form;
  if (picked.needsEncoding && !form) {
    return;
  }
  // The document itself returns to its usual form.
  const isReplaced = form !== undefined || (isBinary && !picked.format);
  if (!isReplaced || chooseForm(parts, uri, { ...(isStored && { isStored }), ...form })) {
    const shown = { ...target, format: picked.format, entry: undefined };
    const options = { viewColumn: vscode.ViewColumn.Active, preview: true };
    await vscode.commands.executeCommand('vscode.open', uriFromKey(shown, shown), options, titleOfDocument(shown));
  }
}

function decodedDataItem(): FormatItem {
  return { label: l10n.t('Decoded Data'), description: l10n.t('masked values'), isDecodedData: true };
}

function binaryItems(): readonly FormatItem[] {
  const description = l10n.t('to edit the bytes');
  return [
    { label: l10n.t('Hexadecimal'), description, form: { notation: 'hex' } },
    { label: 'Base64', description, form: { notation: 'base64' } },
    {
      label: l10n.t('Text in Another Encoding…'),
      description: l10n.t('saved in the same encoding'),
      needsEncoding: true,
    },
    { label: 'MessagePack', description: l10n.t('as JSON'), form: { notation: 'messagePack' } },
  ];
}

function messageItem(): FormatItem {
  return {
    label: l10n.t('Protobuf Message…'),
    description: l10n.t('with the names of a .proto file'),
    needsType: true,
    form: {},
  };
}

/** Switches between the content of a packed value and the stored bytes. */
function layersItem(layers: string, isStored: boolean): FormatItem {
  return isStored
    ? { label: l10n.t('Content'), description: l10n.t('unpacked from {0}', layers), form: { isStored: false } }
    : { label: l10n.t('As Stored'), description: layers, form: { isStored: true } };
}

/** Switches between formatted JSON and the one line that is stored. */
function formattingItem(isStored: boolean): FormatItem {
  return isStored
    ? { label: l10n.t('Formatted'), description: l10n.t('saved on one line'), form: { isStored: false } }
    : { label: l10n.t('As Stored'), description: l10n.t('on one line'), form: { isStored: true } };
}

function itemsFor(
  formats: readonly DocumentFormat[],
  own: DocumentFormat | 'text' | undefined,
  isPacked: boolean,
): readonly FormatItem[] {
  const readOnly = l10n.t('read-only');
  const labels: Readonly<Record<DocumentFormat, string>> = {
    yaml: l10n.t('YAML'),
    json: l10n.t('JSON'),
    hex: l10n.t('Hex Dump'),
    structure: l10n.t('Wire Structure'),
  };
  const asStored: FormatItem = { label: l10n.t('As Stored'), description: l10n.t('the key itself') };
  const others = formats.map(format =>
    format === own
      ? { label: labels[format], description: l10n.t('the key itself') }
      : { label: labels[format], description: readOnly, format },
  );
  return own === 'text' && !isPacked ? [asStored, ...others] : others;
}

/** By their names in VS Code, which knows more of them. Labels are proper names. */
const encodings: Readonly<Record<string, string>> = {
  windows1252: 'Windows 1252, ISO 8859-1 (Latin-1)',
  iso885915: 'ISO 8859-15 (Latin-9)',
  windows1250: 'Windows 1250',
  iso88592: 'ISO 8859-2 (Latin-2)',
  windows1251: 'Windows 1251',
  koi8r: 'KOI8-R',
  windows1253: 'Windows 1253',
  windows1254: 'Windows 1254',
  windows1255: 'Windows 1255',
  windows1256: 'Windows 1256',
  gbk: 'GBK',
  gb18030: 'GB 18030',
  big5hkscs: 'Big5-HKSCS',
  shiftjis: 'Shift JIS',
  eucjp: 'EUC-JP',
  euckr: 'EUC-KR',
  utf16le: 'UTF-16 LE',
  utf16be: 'UTF-16 BE',
};

/** Characters of the text next to each encoding. */
const maxPreview = 60;
/** Bytes that are decoded for it. */
const maxDecoded = 200;

/** Asks for the encoding of a text, and shows its beginning in each of them: bytes do not say which one is right. */
async function pickEncoding(value: Uint8Array): Promise<ChosenForm | undefined> {
  const items = await Promise.all(
    Object.entries(encodings).map(async ([encoding, label]) => {
      const { content } = await fromEncoding(value.subarray(0, maxDecoded), encoding);
      const description = shortened(
        Buffer.from(content).toString().trim().replaceAll(/\s+/g, ' ').slice(0, maxPreview),
      );
      return { label, description, encoding };
    }),
  );
  const picked = await showQuickPick(items, {
    title: l10n.t('Text in Another Encoding'),
    placeHolder: l10n.t('Choose the encoding in which you can read the text'),
  });
  return picked && { encoding: picked.encoding };
}
