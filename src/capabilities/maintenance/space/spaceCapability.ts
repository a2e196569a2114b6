import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { collectFacts, collectKineFacts } from '#core/health/collectFacts';
import type { ClusterFacts } from '#core/health/healthFacts';
import { largeObjectsCheck } from '#core/health/largeObjectsCheck';
import { memberSpaceOf } from '#core/health/memberSpace';
import { spaceConcern } from '#core/health/spaceConcern';
import { nearRequestLimit } from '#core/health/thresholds';
import { measureSpace, type SpaceReport } from '#core/inspection/measureSpace';
import type { SpaceArea, SpaceTotals } from '#core/inspection/spaceTotals';
import { keyText } from '#core/keyspace/keyText';
import { prefixesOfBoth } from '#core/kubernetes/registryObjects';
import { prefixFromInput } from '#report/keyInput';
import { textLanguage } from '#report/messageText';
import { dateTimeText } from '#report/timeText';
import { csvFromRows } from '#report/writers/dataFormats';
import { type Capability, inputOf, jsonFormat, readOptions } from '../../capability';
import { delimiterField } from '../../keyContent';
import { namespaceFields, prefixField } from '../../nameFields';
import { currentStore } from '../../source';
import { isPartlyReadable } from '../../sourceGaps';
import type { DatabaseSpace, SpaceAnalysis } from './spaceAnalysis';
import { unaskedMembersText } from './spaceVerdict';
import { type SpaceButton, spaceView, withoutValueText } from './spaceView';

export const spaceCapability: Capability<
  'keyspace',
  { readonly prefix?: string | undefined; readonly delimiter?: string | undefined },
  SpaceAnalysis,
  SpaceButton
> = {
  title: l10n.t('Analyze Space'),
  description: l10n.t('Shows which prefixes and keys take the space, and which are written most often.'),
  needs: 'keyspace',
  effect: 'reads',
  input: inputOf({ prefix: prefixField(), ...namespaceFields(), delimiter: delimiterField() }),
  run: async (source, { prefix: typed = '', delimiter = '/' }, context) => {
    const { configuration, reader } = source;
    const { name } = configuration;
    const prefix = prefixFromInput(typed);
    // The database files say nothing about a part of the keys.
    const store = prefix.length === 0 ? currentStore(source) : undefined;
    const [report, facts] = await Promise.all([
      measureSpace(reader, { ...readOptions(context), delimiter, prefixes: [prefix] }),
      store &&
        (store.isKine ? collectKineFacts : collectFacts)(store, {
          skipsHandshakes: true,
          signal: context.signal,
          isLight: true,
          skipsKeys: true,
        }),
    ]);
    const takenAt = Date.now();
    const database = facts ? databaseSpace(facts) : undefined;
    const concern = facts ? spaceConcern(facts, [valuesAtLimit(report)]) : undefined;
    const time = dateTimeText(takenAt, textLanguage);
    const registries = [...prefixesOfBoth(source)];
    const hasUnasked = facts && !store?.isKine && lacksMembers(facts);
    if (hasUnasked) {
      context.completeness?.omit(unaskedMembersText());
    }
    if (report.withoutValue > 0) {
      context.completeness?.omit(withoutValueText(report.withoutValue));
    }
    if (!report.isAtOneRevision) {
      context.completeness?.readsSeveralRevisions();
    }
    return {
      name,
      report,
      ...(prefix.length > 0 && { prefix }),
      registries,
      takenAt,
      time,
      isPartial: isPartlyReadable(source),
      ...(hasUnasked && { lacksMembers: true }),
      ...(database && { database }),
      ...(concern && { concern }),
    };
  },
  report: spaceView,
  formats: [
    {
      ending: 'csv',
      description: l10n.t('a line for each prefix and key'),
      write: ({ report }) => csvFromRows(areaRows(report.root)),
    },
    jsonFormat(l10n.t('all numbers'), ({ takenAt, ...analysis }) => ({ ...analysis, time: takenAt })),
  ],
};

function lacksMembers({ memberList, members }: ClusterFacts): boolean {
  return memberList.problem !== undefined || members.some(member => memberSpaceOf(member).size === undefined);
}

/** Returns the space of the member whose database is closest to its quota. Undefined if no member reports it. */
function databaseSpace({ members }: ClusterFacts): DatabaseSpace | undefined {
  const isCertain = members.every(member => {
    const { size, quotaSource } = memberSpaceOf(member);
    return size !== undefined && quotaSource !== 'assumed' && member.alarms.length === 0;
  });
  return members
    .flatMap(member => {
      const { size, inUse, quota } = memberSpaceOf(member);
      return size === undefined || !quota ? [] : [{ size, quota, isCertain, ...(inUse !== undefined && { inUse }) }];
    })
    .sort((a, b) => b.size / b.quota - a.size / a.quota)[0];
}

/**
 * Returns the check of large values for those that the analysis has found at the limit. A light health check reads too
 * few values.
 */
function valuesAtLimit({ root, largest: ranked }: SpaceReport): typeof largeObjectsCheck {
  const largest = ranked
    .filter(({ bytes }) => bytes >= nearRequestLimit)
    .map(({ key, bytes }) => ({ key, resource: '', size: bytes - key.length }))
    .sort((a, b) => b.size - a.size);
  const valueSizes = { value: { count: root.keys, examined: root.keys, largest } };
  return {
    ...largeObjectsCheck,
    evaluate: (facts, thresholds) => largeObjectsCheck.evaluate({ ...facts, valueSizes }, thresholds),
  };
}

/** Returns the lines of the CSV file: every area, each after the one that contains it. */
function areaRows(root: SpaceArea): readonly (readonly string[])[] {
  const rowsOf = (area: SpaceArea): readonly (readonly string[])[] =>
    presentItems([
      [keyText(area.key), area.isPrefix ? 'prefix' : 'key', ...numbersOf(area)],
      ...area.parts.flatMap(rowsOf),
      // The keys below a prefix that have no lines of their own.
      area.rest.keys > 0 && [keyText(area.key), 'smaller keys', ...numbersOf(area.rest)],
    ]);
  return [['key', 'type', 'bytes', 'keys', 'writes', 'bytes of older revisions'], ...rowsOf(root)];
}

function numbersOf({ bytes, keys, writes, past }: SpaceTotals): readonly string[] {
  return [bytes, keys, writes, past].map(String);
}
