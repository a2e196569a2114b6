import * as l10n from '@vscode/l10n';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { commonDirectory, type Delimiters, delimitersFrom, withDelimiterLike } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import { prefixFromInput, prefixProblem, quoted } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import type { Connection } from '../shared/connections/connection';
import { pickWritableConnection } from '../shared/dialogs/chooseConnection';
import { showInputBox } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import { type CopyTarget, isCopyTarget } from '../shared/targets/copyTarget';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { connectionIdOf, givenRows, type KeysRow, keyRowsOf } from '../shared/targets/selectedRows';
import { refuseSample } from '../shared/writes/refuseSample';
import { copyKeys } from './copyKeys';

/**
 * Copies keys to another cluster, or to a different place in the same one, as the tree shows them: also from a snapshot
 * or an earlier revision.
 */
export async function copyToConnection(services: Services, row: unknown, selected: unknown): Promise<void> {
  const target = isCopyTarget(row) ? row : await askCopy(services, givenRows(services, row, selected));
  if (target) {
    // Rows that were dragged have not passed the questions.
    refuseSample(services.connections.find(target.rows[0]?.connectionId ?? ''));
    await copyKeys(services, target);
  }
}

/** Asks where to copy some rows to. Returns undefined if the user dismisses a prompt. */
async function askCopy(services: Services, given: readonly unknown[]): Promise<CopyTarget | undefined> {
  const { connections } = services;
  const [first] = given;
  const keyRows = keyRowsOf(first, given);
  const isWhole = keyRows.length === 0 && isConnectionTarget(first);
  const rows: readonly KeysRow[] = isWhole ? [{ connectionId: first.connectionId, prefix: emptyBytes }] : keyRows;
  const sourceId = connectionIdOf(rows);
  const source = sourceId === undefined ? undefined : connections.find(sourceId);
  refuseSample(source);
  const title = l10n.t('Copy to Connection');
  // A whole keyspace cannot be copied into itself.
  const to = source && (await pickWritableConnection(services, title, isWhole ? source : undefined));
  if (!to) {
    return undefined;
  }
  const from = placeOfRows(rows, delimitersFrom(delimiterOf(source.configuration)));
  const place = isWhole ? from : await askPlace(source, to, { rows, from });
  return place && { rows, to: to.configuration.id, mapping: { from, to: place } };
}

/**
 * Returns what the names of the copies begin with, unless the user chooses something else: a key, or the directory of
 * several.
 */
function placeOfRows(rows: readonly KeysRow[], delimiters: Delimiters): Uint8Array {
  const names = rows.map(row => ('key' in row ? row.key : row.prefix));
  const [only] = names;
  return only && names.length === 1 ? only : commonDirectory(names, delimiters);
}

async function askPlace(
  source: Connection,
  { configuration }: Connection,
  { rows, from }: { readonly rows: readonly KeysRow[]; readonly from: Uint8Array },
): Promise<Uint8Array | undefined> {
  const delimiters = delimitersFrom(delimiterOf(source.configuration));
  const isKey = rows.length === 1 && rows.some(row => 'key' in row);
  const complete = (name: Uint8Array) => (isKey ? name : withDelimiterLike(name, from, delimiters));
  const isSame = source.configuration.id === configuration.id;
  const value = keyText(from);
  const typed = await showInputBox({
    title:
      rows.length === 1
        ? l10n.t('Copy {0} to {1}', quoted(from), shortened(configuration.name))
        : l10n.t('Copy {0} Rows to {1}', numberText(rows.length), shortened(configuration.name)),
    prompt: isKey
      ? l10n.t('The key of the copy. You see what changes before anything is written.')
      : l10n.t(
          'The prefix of the copies, in place of {0}. You see what changes before anything is written.',
          quoted(from),
        ),
    value,
    valueSelection: [value.length, value.length],
    validateInput: text => {
      const problem = isKey && text === '' ? l10n.t('Enter a key.') : prefixProblem(text);
      return (
        problem ??
        (isSame && equalBytes(complete(prefixFromInput(text)), from)
          ? l10n.t('These are the keys to copy. Enter a different name.')
          : undefined)
      );
    },
  });
  return typed === undefined ? undefined : complete(prefixFromInput(typed));
}
