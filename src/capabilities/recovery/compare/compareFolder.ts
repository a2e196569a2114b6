/** Gives the drift of a folder the form of any other comparison. */

import { presentItems } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { RuleSources } from '#core/folders/keyRules';
import { differenceOf, type KeyDifference } from '#core/keyspace/compareKeyspaces';
import { readerAtRevision } from '#core/keyspace/keyspaceReader';
import { prefixFromInput, quoted } from '#report/keyInput';
import { firstTexts } from '#report/messageText';
import type { RunContext } from '../../capability';
import { describeWrite } from '../../describeWrite';
import { type DriftedKey, describeProblem, findDrift, listDriftNotes } from '../../keys/shared/folders';
import { prefixesOfSources } from '../../knownRegistries';
import type { Source } from '../../source';
import { sideFacts } from './comparison';
import type { ListedDifference } from './differenceList';
import type { Selection } from './selectDifferences';
import { type Differences, DifferenceTally } from './selectDifferences';

type FolderInput = Selection &
  Pick<RuleSources, 'project' | 'ignoreKey' | 'ignoreField'> & {
    readonly folder: string;
    readonly prefix?: string | undefined;
  };

/** @throws EtcdscopeError as `findDrift` does. */
export async function compareFolder(source: Source, input: FolderInput, context: RunContext): Promise<Differences> {
  const { configuration, wholeReader, revision: at } = source;
  const etcdPrefixes = await prefixesOfSources(source);
  const given = input.prefix === undefined ? undefined : prefixFromInput(input.prefix);
  const reader = at === undefined ? wholeReader : readerAtRevision(wholeReader, at);
  const drift = await findDrift(reader, { ...input, prefix: given }, context);
  const { prefix, revision, keys } = drift;
  context.completeness?.isAbout([prefixRange(prefix)]);
  const byDifference = new Map(keys.map(each => [differenceOfDrift(each, revision), each]));
  const listed = [...byDifference.keys()];
  const tally = new DifferenceTally(input, etcdPrefixes);
  for (const difference of listed) {
    tally.add(difference);
  }
  const differences = tally.finish({
    listed,
    unlisted: 0,
    restored: 0,
    isLimited: false,
    progress: undefined,
    etcdPrefixes,
    request: { left: { connectionId: '' }, right: { connectionId: configuration.id }, prefix },
    namespace: undefined,
    left: {
      source: { name: input.folder, revision: 0n, isDump: true },
      isEstimate: false,
      isWritable: false,
      generation: undefined,
    },
    right: sideFacts(source, revision),
    isOtherCluster: false,
    arePlaces: true,
    notes: [...firstTexts(keys.flatMap(describeObstacles), maxObstacles), ...listDriftNotes(drift)],
    delimiter: configuration.delimiter ?? '/',
    takenAt: Date.now(),
  });
  const writes = new Map(differences.writes);
  for (const row of differences.rows.items) {
    const { key = row.key, value, before, problem } = byDifference.get(row) ?? {};
    if (value && before && !before.isValueMissing && !problem) {
      writes.set(row, await describeWrite(key, value, before.value, etcdPrefixes, context));
    }
  }
  return { ...differences, writes };
}

/** The maximum number of keys for which the report says why they cannot be applied. */
const maxObstacles = 10;

function describeObstacles({ key, slip, problem }: DriftedKey): readonly string[] {
  return presentItems([slip ?? (problem && `${quoted(key)}: ${describeProblem(problem)}`)]);
}

/** A file has neither revisions nor a lease. */
const ofFile = { createRevision: 0n, modRevision: 0n, version: 0n, lease: 0n };

function differenceOfDrift({ key, value, before }: DriftedKey, revision: bigint): ListedDifference {
  const file = value && { ...ofFile, key, value };
  return { ...(differenceOf(file, before) as KeyDifference), leftRevision: 0n, rightRevision: revision };
}
