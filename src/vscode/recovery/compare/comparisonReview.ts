import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeOutcome } from '#capabilities/clusterChange';
import {
  type ComparisonRequest,
  type Differences,
  describeCounts,
  type ListedDifference,
  swapSides,
} from '#capabilities/recovery/index';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { isInNamespace, namespaceOfKey } from '#core/kubernetes/registryObjects';
import { numberText, shortened } from '#report/messageText';
import type { Review, ReviewButton, ReviewRow } from '../../shared/review/review';
import type { Services } from '../../shared/services';
import { plainText } from '../../shared/writes/questionLines';
import { actOnDifferences } from './actOnDifferences';
import { type ComparisonAnswer, runComparison } from './compare';
import { DifferenceRows } from './differenceRows';
import { openDifference } from './openDifference';
import { nameWriting, planWriting } from './writeDifferences';

/** With fewer differences, their list is clearer than one of their groups. */
const minForGroups = 30;

/** The number of directories, and of namespaces, that get a button. */
const maxGroups = 5;

/** Returns a comparison as rows that can be ticked, to copy or restore them. */
export function comparisonReview(services: Services, { result: differences, report }: ComparisonAnswer): Review {
  const { connections, atRest } = services;
  const { comparison, keys, counts, routine, selection } = differences;
  const { request, etcdPrefixes, arePlaces } = comparison;
  const { connectionId } = request.right;
  const { configuration } = connections.find(connectionId) ?? {};
  if (!configuration) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection' });
  }
  const keyspace = {
    configuration,
    atRest,
    etcdPrefixes: new Set(etcdPrefixes),
    generation: comparison.right.generation,
  };
  const list = new DifferenceRows(services, keyspace, differences);
  const { rows, isWritable } = list;
  const compareAgain = async (wanted: ComparisonRequest, all = selection.all) =>
    comparisonReview(services, await runComparison(services, wanted, all));
  return {
    keyspace,
    rows,
    unlisted: 0,
    headline: keys.length > 0 ? describeCounts(comparison, counts) : report.verdict.sentence,
    lines: presentItems([
      report.notice && `⚠ ${plainText(report.notice)}`,
      [...report.facts, report.verdict.detail].filter(Boolean).join(' · '),
      isWritable &&
        keys.length > 0 &&
        (arePlaces
          ? l10n.t('The rows show what copying them would change.')
          : l10n.t('The rows show what restoring them would change.')),
    ]),
    canTick: true,
    presets: [],
    groups: listGroups(differences),
    buttons: presentItems([
      keys.length > 0 && {
        label: l10n.t('More…'),
        run: async chosen => void (await actOnDifferences(services, comparison, list.differencesOf(chosen))),
      },
      routine > 0 && { label: l10n.t('Show Events and Leases'), run: () => compareAgain(request, true) },
      { label: l10n.t('Swap Sides'), run: () => compareAgain(swapSides(request)) },
    ] satisfies (ReviewButton<ChangeOutcome> | false)[]),
    load: (some, options) => list.load(some, options),
    loadsOptional: isWritable && arePlaces,
    findMembers: row => {
      // A deleted namespace stands for everything in it, as in the tree.
      const namespace = isWritable && row.action === 'create' && namespaceOfKey(row.key, etcdPrefixes);
      const isMember = ({ key, isOptional }: ReviewRow) =>
        namespace && !isOptional && isInNamespace(key, namespace, etcdPrefixes);
      return namespace ? rows.filter(isMember) : [];
    },
    showDiff: async row => {
      const [difference] = list.differencesOf([row]);
      const beside = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
      // As in the row, the side that is written to comes first.
      return (
        difference &&
        (isWritable
          ? openDifference(services, swapSides(request), swapDifference(difference), beside)
          : openDifference(services, request, difference, beside))
      );
    },
    nameEffect: ticked => (isWritable && rows.length > 0 ? nameWriting(comparison, ticked) : undefined),
    plan: (ticked, options) => planWriting(services, comparison, list, ticked, options),
    again: () => compareAgain(request),
  };
}

function swapDifference(difference: ListedDifference): ListedDifference {
  const { key, leftKey = key, left, right, leftRevision, rightRevision } = difference;
  return {
    ...difference,
    key: leftKey,
    leftKey: key,
    left: right,
    right: left,
    leftRevision: rightRevision,
    rightRevision: leftRevision,
  };
}

function listGroups(differences: Differences): Review['groups'] {
  if (differences.keys.length < minForGroups) {
    return [];
  }
  const group = (filter: string, { created, changed, deleted }: Differences['counts']) => ({
    label: `${shortened(filter)} (${numberText(created + changed + deleted)})`,
    filter,
  });
  return [
    ...differences.directories.slice(0, maxGroups).map(({ name, counts }) => group(name, counts)),
    ...differences.namespaces.slice(0, maxGroups).map(each => group(`-n ${each.name}`, each)),
  ];
}
