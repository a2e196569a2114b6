import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '../../../capabilities/errorAbout';
import { editModeOf, hasEncodedData, isEditableAsBytes } from '../../../capabilities/values/documentFormat';
import { decodeValue } from '../../../core/kubernetes/decodeValue';
import { layersText } from '../../../core/kubernetes/layers/layer';
import { describeRegistryKey } from '../../../core/kubernetes/registryPath';
import { textOfMessageInThread } from '../../../core/kubernetes/thread';
import { commands } from '../../../manifest/commands';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { showInformationMessage, showQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import { titleOfDocument } from '../../shared/targets/documentTitle';
import { type DocumentFormat, uriFromKey } from '../../shared/targets/keyUri';
import { loadMessageType } from '../../shared/values/messageTypes';
import type { KeyFileSystem } from '../fileSystem/keyFileSystem';
import { type ChosenForm, chooseForm, type ObjectForms } from './objectForms';
import { pickEncoding } from './pickEncoding';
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

export interface OpenAsParts {
  readonly services: Services;
  readonly forms: ObjectForms;
  readonly fileSystem: Pick<KeyFileSystem, 'fireChanges'>;
}

/** Lets the user select one of the formats in which a value can be shown, and opens it. */
export async function openAs({ services, forms, fileSystem }: OpenAsParts, given: unknown): Promise<void> {
  const target = givenTarget(given);
  if (!target) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
    return;
  }
  const { key, revision } = target;
  try {
    const { decoded: content, plaintext } = await readDecoded(services, target);
    const uri = uriFromKey(target);
    const { language, isStored } = forms.formOf(uri);
    const decoded = isStored ? decodeValue(key, plaintext) : content;
    const etcdPrefixes = etcdPrefixesOf(services.connections, uri.authority);
    const mode = editModeOf(key, decoded, etcdPrefixes);
    const type = isStored ? undefined : await loadMessageType(key, etcdPrefixes);
    const message = type && (await textOfMessageInThread(plaintext, type));
    const own = message ? undefined : mode === 'text' ? 'text' : decoded.object === undefined ? 'hex' : language;
    const isBinary = revision === undefined && isEditableAsBytes(decoded);
    const items = [
      ...(message ? [{ label: type.name, description: l10n.t('the key itself'), form: {} }] : []),
      ...itemsFor(formatsOf(decoded), own, decoded.layers !== undefined),
      ...(message || (isEditableAsBytes(decoded) && !describeRegistryKey(key, etcdPrefixes)) ? [messageItem()] : []),
      ...(isBinary ? [...notationItems(), encodingItem(), messagePackItem()] : []),
      ...(content.layers && revision === undefined ? [layersItem(layersText(content.layers), isStored === true)] : []),
      ...(hasEncodedData(decoded) ? [decodedDataItem()] : []),
    ];
    const picked = await showQuickPick(items, {
      title: l10n.t('Open As'),
      placeHolder: l10n.t('Choose how to show the value'),
    });
    if (picked?.isDecodedData) {
      await vscode.commands.executeCommand(commands.showDecodedData, target);
      return;
    }
    if (picked?.needsType && !(await pickMessageType(key, decoded.value, etcdPrefixes))) {
      return;
    }
    const form = picked?.needsEncoding ? await pickEncoding(decoded.value) : picked?.form;
    if (!picked || (picked.needsEncoding && !form)) {
      return;
    }
    // The document itself returns to its usual form.
    const isReplaced = form !== undefined || (isBinary && !picked.format);
    if (!isReplaced || chooseForm(forms, fileSystem, uri, { ...(isStored && { isStored }), ...form })) {
      const shown = { ...target, format: picked.format, entry: undefined };
      const options = { viewColumn: vscode.ViewColumn.Active, preview: true };
      await vscode.commands.executeCommand('vscode.open', uriFromKey(shown, shown), options, titleOfDocument(shown));
    }
  } catch (error) {
    throw errorAbout(error, target);
  }
}

function decodedDataItem(): FormatItem {
  return { label: l10n.t('Decoded Data'), description: l10n.t('masked values'), isDecodedData: true };
}

function notationItems(): readonly FormatItem[] {
  const description = l10n.t('to edit the bytes');
  return [
    { label: l10n.t('Hexadecimal'), description, form: { notation: 'hex' } },
    { label: 'Base64', description, form: { notation: 'base64' } },
  ];
}

function encodingItem(): FormatItem {
  return {
    label: l10n.t('Text in Another Encoding…'),
    description: l10n.t('saved in the same encoding'),
    needsEncoding: true,
  };
}

function messageItem(): FormatItem {
  return {
    label: l10n.t('Protobuf Message…'),
    description: l10n.t('with the names of a .proto file'),
    needsType: true,
    form: {},
  };
}

function messagePackItem(): FormatItem {
  return { label: 'MessagePack', description: l10n.t('as JSON'), form: { notation: 'messagePack' } };
}

/** Switches between the content of a packed value and the stored bytes. */
function layersItem(layers: string, isStored: boolean): FormatItem {
  return isStored
    ? {
        label: l10n.t('Content'),
        description: l10n.t('unpacked from {0}', layers),
        form: { isStored: false },
      }
    : { label: l10n.t('As Stored'), description: layers, form: { isStored: true } };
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
