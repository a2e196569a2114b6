import * as l10n from '@vscode/l10n';
import { hexFromBytes, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { readRegularFile } from '#core/base/regularFile';
import type { ShapeType } from '#core/base/shape';
import { findUtf16, toUtf8 } from '#core/base/textFile';
import { isIncompleteExportMarker } from '#core/inspection/exportKeys';
import { readKeyRecord } from '#core/keyspace/keyRecord';
import type { DesiredKey } from '#core/writes/changePlan';
import type { ConnectionConfiguration } from '#report/connectionConfiguration';
import { shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, required } from '../capability';
import { type ClusterChange, changeReport } from '../clusterChange';
import { keyWrites, maxWrittenBytes, type WritingTexts } from './keyWrites';
import { overwriteLeasedField } from './runningProcesses';
import { writableCluster } from './shared/changedCluster';
import { skipValidationField } from './writeGate';

const input = inputOf({
  file: required(argument(field.file(l10n.t('A file of Export, in the format JSON Lines.')))),
  overwriteLeased: overwriteLeasedField(),
  skipValidation: skipValidationField(),
});

export const importCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Import Keys'),
  description: l10n.t('Writes the keys of an exported file, and deletes nothing.'),
  needs: 'cluster',
  effect: 'changes',
  input,
  run: async (source, { file, ...options }, context) => {
    const cluster = await writableCluster(source, context);
    const { keys, notes } = await exportedKeys(file);
    return keyWrites(cluster, keys, importTexts(file, source.configuration, notes), { ...context, ...options });
  },
  report: change => changeReport(importCapability.title, change),
};

export function importTexts(path: string, { name }: ConnectionConfiguration, notes: readonly string[]): WritingTexts {
  return {
    source: shortened(path),
    question: keys => l10n.t('Import {0} into {1}?', keys, shortened(name)),
    confirmLabel: l10n.t('Import'),
    task: l10n.t('Importing keys'),
    done: (keys, all) => l10n.t('Imported {0} of {1}.', keys, all),
    nothing: keys => l10n.t('There is nothing to import: all {0} are already the same.', keys),
    notes,
  };
}

/**
 * Returns the keys of an export, and what the question must say about the file.
 * @throws EtcdscopeError `file.unreadable`; `file.notAnExport`.
 */
export async function exportedKeys(
  path: string,
): Promise<{ readonly keys: readonly DesiredKey[]; readonly notes: readonly string[] }> {
  const bytes = await readRegularFile(path, maxWrittenBytes);
  const text = textFromBytes(toUtf8(bytes));
  if (text === undefined) {
    throw new EtcdscopeError('file.notAnExport', { line: 1 });
  }
  const found = new Map<string, DesiredKey>();
  const lines = text.split('\n');
  for (const [index, line] of lines.entries()) {
    const record = line.trim() === '' || isIncompleteExportMarker(line) ? undefined : readKeyRecord(line, index + 1);
    const name = record && hexFromBytes(record.key);
    if (name !== undefined && found.has(name)) {
      throw new EtcdscopeError('file.notAnExport', { line: index + 1 });
    }
    if (record && name !== undefined) {
      found.set(name, record);
    }
  }
  const notes = lines.some(isIncompleteExportMarker)
    ? [l10n.t('⚠ This export is incomplete. Its last line says why.')]
    : [];
  // Windows PowerShell decodes the output of a program with the code page of the console.
  if (findUtf16(bytes) && /\P{ASCII}/u.test(text)) {
    notes.push(
      l10n.t(
        '⚠ This file is in UTF-16. If Windows PowerShell wrote it with >, characters that are not ASCII can be wrong. Check them first.',
      ),
    );
  }
  return { keys: [...found.values()], notes };
}
