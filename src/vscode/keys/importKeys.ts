import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { DumpFile } from '#capabilities/dumpFile';
import { importTexts, keyWrites, readImportedFile } from '#capabilities/keys/index';
import { emptyBytes } from '#core/base/bytes';
import { type EtcdscopeError, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { DumpFormat, DumpOptions } from '#core/inspection/keyDump';
import { describeAmbiguity, describeMissingLines } from '#report/errors/texts/dumpTexts';
import { shortened } from '#report/messageText';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import { chooseWritableConnection, connectionOfRow } from '../shared/dialogs/chooseConnection';
import { showWarningMessage } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import type { Services } from '../shared/services';
import { askSeconds } from '../shared/writes/askSeconds';
import { offeringRetry } from './tryAgain';
import { writeKeys } from './writeKeys';

/** Writes the keys of a file, after showing what that changes. Deletes nothing. */
export async function importKeys(services: Services, row: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('Import Keys');
  const connection = connectionOfRow(connections, row) ?? (await chooseWritableConnection(services, title));
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  // Fails before the user chooses a file.
  await requireWriteAccess(connections, configuration.id, [prefixRange(emptyBytes)], 'any');
  const [file] = await showFileDialog({
    kind: 'open',
    title,
    filters: { [l10n.t('Keys')]: ['jsonl', 'ndjson', 'json', 'yaml', 'yml'], [l10n.t('All Files')]: ['*'] },
  });
  if (!file) {
    return;
  }
  const dump = await readOrAsk(file.fsPath, {});
  if (!dump) {
    return;
  }
  const texts = importTexts(file.fsPath, configuration, dump);
  const newLeases = { isWanted: false, findSeconds: (id: bigint) => dump.timesToLive.get(id), askSeconds };
  const nothing = (cluster: string) => l10n.t('Nothing was imported: {0} did not answer.', cluster);
  await offeringRetry(services, nothing, () =>
    writeKeys(services, configuration.id, (cluster, options) =>
      keyWrites(cluster, dump.keys, texts, { ...options, newLeases }),
    ),
  );
}

/** Returns undefined if the file is ambiguous or lacks lines, and the user closes the question about that. */
async function readOrAsk(path: string, options: DumpOptions): Promise<DumpFile | undefined> {
  try {
    return await readImportedFile(path, options);
  } catch (error) {
    throwUnless(error, 'dump.ambiguous', 'dump.partial');
    const name = shortened(basename(path));
    if (error.code === 'dump.partial') {
      return (await confirmPartial(name, error)) ? readOrAsk(path, { ...options, partial: true }) : undefined;
    }
    const format = await askFormat(name, error);
    return format && readOrAsk(path, { ...options, format });
  }
}

async function confirmPartial(name: string, { facts }: EtcdscopeError): Promise<boolean> {
  const detail = [
    describeMissingLines(name, facts.reason, facts.count, facts.needed),
    l10n.t('Continue only if you have filtered the file on purpose. Otherwise, export the keys again.'),
  ].join(' ');
  const usePart = l10n.t('Use Partial File');
  return (await showWarningMessage(l10n.t('The export is not whole.'), { modal: true, detail }, usePart)) === usePart;
}

async function askFormat(name: string, { facts }: EtcdscopeError): Promise<DumpFormat | undefined> {
  const { reason, formats } = describeAmbiguity(facts.reason, name);
  const labels = { jsonl: l10n.t('Read as Text'), etcdctl: l10n.t('Read as Base64'), map: l10n.t('Read as Map') };
  const answer = await showWarningMessage(
    l10n.t('Which format does the file have?'),
    { modal: true, detail: reason },
    ...formats.map(format => labels[format]),
  );
  return formats.find(format => labels[format] === answer);
}
