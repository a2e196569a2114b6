import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import type { ShapeType } from '../../core/base/shape';
import { deletedKeys, hasDeletions } from '../../core/keyspace/history/deletedKeys';
import type { TimeSpan } from '../../core/keyspace/history/revisionClock';
import { keyText } from '../../core/keyspace/keyText';
import { isShortLived } from '../../core/kubernetes/registryObjects';
import { prefixFromInput } from '../../report/keyInput';
import { keysText, numberText } from '../../report/numberText';
import type { ReportView } from '../../report/reportView';
import { revisionText } from '../../report/revisionText';
import { jsonText } from '../../report/writers/dataFormats';
import type { Capability } from '../capability';
import { argument, field, inputOf } from '../inputFields';
import { type Listed, pageFields, pageOf, pageText } from '../listed';
import { keyQuery } from '../search/keyQuery';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { utcSpanText } from './historyStart';
import { timeOfRevision } from './revisionTimes';

const input = inputOf({
  text: argument(
    field.text(l10n.t('Words that the keys contain, with * and ?, or objects as for kubectl: cm -n shop.')),
  ),
  prefix: field.key(l10n.t('Only keys with this prefix.')),
  ...pageFields(),
});

interface Deleted {
  readonly key: Uint8Array;
  /** The last revision at which the key existed. */
  readonly lastRevision: bigint;
  readonly isEstimate: boolean;
  readonly hasValue: boolean;
}

export interface DeletedKeys {
  readonly source: SourceFacts;
  /** In the order of their deletion. */
  readonly keys: Listed<Deleted>;
  /** The first revision that was searched. */
  readonly since: bigint;
  readonly isComplete: boolean;
  /** When the first and the last of the listed keys were deleted. */
  readonly time?: TimeSpan | undefined;
  /** The number of omitted Events, Leases, and keys that had a lease. */
  readonly expired: number;
}

export const deletedCapability: Capability<'keyspace', ShapeType<typeof input>, DeletedKeys> = {
  title: l10n.t('Show Deleted Keys'),
  description: l10n.t(
    'Lists the keys that were deleted and do not exist again, with the revision that has their last value.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (source, input, { signal }) => {
    const reader = source.store ?? source.reader;
    if (!hasDeletions(reader)) {
      throw new EtcdscopeError('store.notLive');
    }
    const found = await reader.deletions(prefixFromInput(input.prefix ?? ''), { signal });
    const { matches } = keyQuery(input.text ?? '');
    const wanted = found.deletions.filter(({ key }) => matches(key));
    const all: Deleted[] = [];
    let expired = 0;
    for await (const { key, left, leftRevision, isLikely = false, isValueMissing } of deletedKeys(reader, wanted, {
      signal,
    })) {
      if (isShortLived(key) || left?.lease !== 0n) {
        expired++;
      } else {
        all.push({ key, lastRevision: leftRevision, isEstimate: isLikely, hasValue: !isValueMissing });
      }
    }
    const keys = await pageOf(
      all.sort((a, b) => Number(a.lastRevision - b.lastRevision)),
      input,
    );
    const [first, last] = await Promise.all(
      [keys.items[0], keys.items.at(-1)].map(
        each => each && timeOfRevision(reader, each.lastRevision + 1n, { signal, isExact: true }),
      ),
    );
    const { since, revision, isComplete } = found;
    const time = first && last && { from: first.from, to: last.to };
    return { source: sourceFacts(source, revision), keys, since, isComplete, time, expired };
  },
  report: deletedReport,
  formats: [{ ending: 'json', description: l10n.t('the keys, with their last revisions'), write: jsonText }],
};

function deletedReport({ source, keys, since, isComplete, time, expired }: DeletedKeys): ReportView {
  const names = { keys: keysText(keys.total), revision: numberText(since) };
  return {
    ...sourceHeader(source),
    title: l10n.t('Deleted Keys'),
    verdict: {
      level: 'information',
      sentence: l10n.t('Deleted since revision {revision}: {keys}', names),
      detail: [
        ...(isComplete ? [] : [l10n.t('There can be more: not all deletions were read.')]),
        ...(since > 1n ? [l10n.t('For earlier deletions, read a write-ahead log, or compare with a snapshot.')] : []),
        ...(expired > 0 ? [l10n.t('Not listed, because they expire by design: {0}.', keysText(expired))] : []),
      ].join(' '),
    },
    sections: [
      {
        title: time ? l10n.t('Deleted {0}', utcSpanText(time)) : l10n.t('Keys'),
        text: pageText(keys),
        table: {
          head: [[l10n.t('Last value at')], [l10n.t('Key')]],
          rows: keys.items.map(({ key, lastRevision, isEstimate, hasValue }) => [
            [hasValue ? revisionText(lastRevision, isEstimate) : l10n.t('no value')],
            [{ code: keyText(key) }],
          ]),
          numbers: [0],
        },
      },
    ].filter(() => keys.items.length > 0),
  };
}
