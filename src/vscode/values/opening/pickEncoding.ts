import * as l10n from '@vscode/l10n';
import { shortened } from '../../../report/messageText';
import { showQuickPick } from '../../shared/dialogs/dialogs';
import { fromEncoding } from '../../shared/values/textEncoding';
import type { ChosenForm } from './objectForms';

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
export async function pickEncoding(value: Uint8Array): Promise<ChosenForm | undefined> {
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
