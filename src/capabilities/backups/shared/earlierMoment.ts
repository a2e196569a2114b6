/** What reports about changes and deletions offer: the whole cluster as it was before them. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { ReportSection } from '#report/reportView';
import type { SourceFacts } from '../../sourceFacts';

/** Returns the paths that a file is read from; none for a cluster. */
export function filesOf({ file }: ConnectionConfiguration): readonly string[] {
  if (!file) {
    return [];
  }
  return file.kind === 'log' ? [file.path, ...file.logs, ...file.databases] : [file.path];
}

/**
 * Returns the commands for a terminal, if the source is of etcd.
 * @param files See {@link filesOf}.
 * @param moments The last revision before each event, with its name.
 */
export function beforeThisSections(
  { isKine }: Pick<SourceFacts, 'isKine'>,
  files: readonly string[],
  moments: readonly { readonly name: string; readonly revision: bigint }[],
): readonly ReportSection[] {
  if (isKine || moments.length === 0) {
    return [];
  }
  const from = (files.length > 0 ? files : ['NOW.db']).map(path => `--from ${shellWord(path)}`).join(' ');
  const text = presentItems([
    l10n.t(
      'This writes a snapshot of the whole cluster, and says which later writes it discards. Restoring single objects with etcdscope restore is usually enough.',
    ),
    files.length > 0
      ? undefined
      : l10n.t('First save NOW.db with etcdscope snapshot save, before the next compaction.'),
  ]);
  const findings = moments.map(({ name, revision }) => ({
    level: 'information' as const,
    title: name,
    items: [],
    paragraphs: [],
    commands: [`etcdscope snapshot rebuild before.db ${from} --at ${revision}`],
  }));
  return [{ title: l10n.t('As It Was Before This'), text: [text.join(' ')], findings }];
}
