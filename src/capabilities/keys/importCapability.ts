import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { withFilePurpose } from '#core/base/regularFile';
import { stdinPath } from '#core/base/remotePath';
import type { ShapeType } from '#core/base/shape';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { type DumpOptions, maxDumpBytes } from '#core/inspection/keyDump';
import { nameDumpFormat } from '#report/errors/texts/dumpTexts';
import { shortened } from '#report/messageText';
import { argument, type Capability, field, inputOf, type RunContext, required } from '../capability';
import { type ClusterChange, changeReport, refusedChange } from '../clusterChange';
import { optionName } from '../commandText';
import { type DumpFile, dumpFields, readDump, readDumpFile } from '../dumpFile';
import { keyWrites, type WritingTexts } from './keyWrites';
import { overwriteLeasedField } from './runningProcesses';
import { writableCluster } from './shared/changedCluster';
import { parseTimeToLive, timeToLiveField } from './shared/timeToLive';
import { skipValidationField } from './writeGate';

const input = inputOf({
  file: required({
    ...argument(
      field.file(
        l10n.t(
          'An export in JSON Lines, the output of etcdctl get -w json, or a flat map in JSON or YAML; - for a pipe.',
        ),
      ),
    ),
    takesPipe: true,
  }),
  ...dumpFields(),
  newLeases: field.flag(
    l10n.t('Grants a new lease for each lease that this cluster does not have, with the time to live in the file.'),
  ),
  ttl: timeToLiveField(l10n.t('Like --new-leases, but with this time to live, such as 30s or 2h.')),
  overwriteLeased: overwriteLeasedField(),
  skipValidation: skipValidationField(),
});

export const importCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Import Keys'),
  description: l10n.t('Writes the keys of a file, and deletes nothing.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (source, { file, format, partial, newLeases, ttl, ...options }, context) => {
    const cluster = await writableCluster(source, context);
    const dump = await readImportedFile(file, { format, partial }, context);
    const seconds = ttl === undefined ? undefined : parseTimeToLive(ttl);
    const hasUnusedTime = seconds !== undefined && dump.keys.every(({ lease }) => !lease);
    const unusedText = l10n.t(
      '{0} only replaces the leases of a file, and no key of this file has a lease.',
      optionName('ttl'),
    );
    // A map never has leases, so the user certainly expects something else.
    if (hasUnusedTime && dump.format === 'map') {
      return refusedChange(l10n.t('Nothing was written.'), unusedText);
    }
    const texts = { ...importTexts(file, source.configuration, dump), notes: hasUnusedTime ? [`⚠ ${unusedText}`] : [] };
    return keyWrites(cluster, dump.keys, texts, {
      ...context,
      ...options,
      newLeases: {
        isWanted: newLeases === true || seconds !== undefined,
        findSeconds: id => seconds ?? dump.timesToLive.get(id),
      },
    });
  },
  report: change => changeReport(importCapability.title, change),
};

export function importTexts(path: string, { name }: ConnectionConfiguration, dump: DumpFile): WritingTexts {
  const warnings = presentItems([
    ...dump.warnings,
    dump.hasRoundedLeases &&
      l10n.t(
        'The IDs of the leases look rounded, as jq before 1.7 prints them, so different leases can have become one. Import the unchanged output of etcdctl instead.',
      ),
  ]);
  return {
    source: l10n.t(
      'From: {0}, read as {1}',
      path === stdinPath ? l10n.t('the standard input') : shortened(path),
      nameDumpFormat(dump.format),
    ),
    question: keys => l10n.t('Import {0} into {1}?', keys, shortened(name)),
    confirmLabel: l10n.t('Import'),
    task: l10n.t('Importing keys'),
    done: (keys, all) => l10n.t('Imported {0} of {1}.', keys, all),
    nothing: keys =>
      [
        dump.keys.length === 0
          ? l10n.t('There is nothing to import: the file has no keys.')
          : l10n.t('There is nothing to import. Already the same: {0}.', keys),
        ...warnings,
      ].join(' '),
    warnings,
  };
}

/** @throws EtcdscopeError `file.unreadable`, and as {@link readDump}. */
export async function readImportedFile(
  path: string,
  options: DumpOptions = {},
  { readPipe }: RunContext = {},
): Promise<DumpFile> {
  if (path !== stdinPath) {
    return readDumpFile(path, options);
  }
  const piped = readPipe && (await withFilePurpose('keys', readPipe(maxDumpBytes)));
  return readDump(piped ? Buffer.from(piped.buffer, piped.byteOffset, piped.length) : Buffer.of(), undefined, options);
}
