/**
 * The two headlines of a health check. One alone would hide a lost member behind a plaintext Secret, or the other way
 * round.
 */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { sshHosts } from '#core/connections/connectionConfiguration';
import type { HealthArea } from '#core/health/checkResult';
import { alwaysThreatensService, areaOfCheck } from '#core/health/checkTraits';
import { countStatuses } from '#core/health/evaluateHealth';
import { isProblemStatus } from '#core/health/gradeStatus';
import { firstNames } from '#report/messageText';
import { sentencesOf, withoutPeriod } from '#report/sentences';
import { goodIfSeen, joinVerdicts, type Verdict } from '#report/verdict';
import type { HealthResult } from './healthOutcome';
import { countsText, verdictReasons } from './healthVerdict';
import type { CheckView } from './healthView';

/** The others are counted, and listed below the headline. */
const maxNamedChecks = 5;

/**
 * Returns the headline of each area that was evaluated, the more urgent one first.
 * @param views The most urgent first.
 */
export function healthHeadlines(result: HealthResult, views: readonly CheckView[]): ReadonlyMap<HealthArea, Verdict> {
  const { verdicts } = result.report;
  const urgent = [
    ...views.filter(({ status }) => isProblemStatus(status)).map(({ id }) => id),
    ...result.report.notChecked,
  ];
  const first: readonly HealthArea[] = result.nodes?.faults.length ? ['operation'] : [];
  const areas = new Set([...first, ...urgent.map(areaOfCheck), ...(Object.keys(verdicts) as HealthArea[])]);
  const viewsOf = (area: HealthArea) => views.filter(({ id }) => areaOfCheck(id) === area);
  return new Map([...areas].map(area => [area, headlineOf(area, result, viewsOf(area))]));
}

/**
 * Returns the one headline of a page: the more urgent area, with the other one below it. It has no counts, because the
 * sections of the page have them.
 */
export function singleHeadline(result: HealthResult, views: readonly CheckView[]): Verdict {
  const areas = [...healthHeadlines(result, views).keys()];
  const [first, second] = areas.map(area => describeArea(area, result, views));
  return joinVerdicts(first as Verdict, second);
}

function headlineOf(area: HealthArea, result: HealthResult, views: readonly CheckView[]): Verdict {
  const verdict = describeArea(area, result, views);
  const [, ...others] = verdictReasons(views);
  const rest = [...others.map(sentence => `${sentence}.`), countsText({ counts: countStatuses(views) })];
  return { ...verdict, detail: [verdict.detail, ...rest].join(' ').trim() };
}

/** Returns the headline of one area, without counts. */
export function describeArea(area: HealthArea, result: HealthResult, all: readonly CheckView[]): Verdict {
  const views = all.filter(({ id }) => areaOfCheck(id) === area);
  const { report, facts, nodes, configuration } = result;
  const status = report.verdicts[area];
  const server = facts.kine ? 'kine' : 'etcd';
  const [reason = ''] = verdictReasons(views);
  const names = views.filter(({ id }) => report.notChecked.includes(id)).map(({ name }) => name);
  const revisions = facts.members.map(({ status }) => status.value?.header.revision);
  // A member that starts with a wrong data directory creates a new cluster there, which passes every check.
  const isNew = area === 'operation' && revisions.length > 0 && revisions.every(revision => revision === 1n);
  const emptyText = facts.members.some(({ hasOnlyV2Keys }) => hasOnlyV2Keys)
    ? l10n.t('No v3 keys. The v2 API is on and has keys, which etcdscope does not show.')
    : l10n.t('No key was ever written to this cluster. If it should have data, check --data-dir.');
  const skipsNodes = area === 'operation' && !facts.kine && sshHosts(configuration).length > 0 && !nodes?.isComplete;
  const [unreadSecrets, ...aboutUnread] = describeUnreadSecrets(result, views);
  const detail = presentItems([
    isProblemStatus(status) && unreadSecrets,
    ...aboutUnread,
    isNew && emptyText,
    skipsNodes && l10n.t('Not all nodes were examined: Diagnose does that.'),
    names.length > 0 && l10n.t('Not checked: {names}.', { names: firstNames(names, maxNamedChecks) }),
    // A gateway that is off can be intended, or be the reason for this check.
    ...views
      .filter(
        ({ id, status, items }) =>
          id === 'gateway' && !isProblemStatus(status) && items.length > 0 && !facts.kubernetes,
      )
      .map(({ found }) => `${found}.`),
  ]).join(' ');
  const labeled = (sentence: string) =>
    area === 'security' ? l10n.t('Security and versions: {0}', sentence) : sentence;
  const [fault] = area === 'operation' ? (nodes?.faults ?? []) : [];
  if (fault) {
    // The members show what follows from a fault, and the nodes show its cause.
    return { level: 'bad', sentence: fault, detail: isProblemStatus(status) ? `${reason}. ${detail}`.trim() : detail };
  }
  if (isProblemStatus(status)) {
    const isServing = views.every(
      view => view.status === 'ok' || !alwaysThreatensService(view.id) || view.id === 'hashKv',
    );
    const canWait = area === 'operation' && status === 'warning' && isServing;
    return {
      level: status === 'critical' ? 'bad' : 'warning',
      sentence: canWait ? l10n.t('{server} works, with a warning: {reason}', { server, reason }) : labeled(reason),
      detail,
    };
  }
  if (unreadSecrets !== undefined) {
    return { level: 'warning', sentence: labeled(withoutPeriod(unreadSecrets)), detail };
  }
  return goodIfSeen(
    status === 'ok',
    {
      sentence: area === 'security' ? labeled(reason) : l10n.t('{server} works: {reason}', { server, reason }),
      detail,
    },
    {
      level: 'information',
      sentence: labeled(l10n.t('No problem was found, but not everything could be checked')),
      detail,
    },
  );
}

/** Returns true if the check of encryption has found no plaintext, but has left Secrets unread. */
export function hasUnreadSecrets({ report }: HealthResult): boolean {
  return report.checks.some(({ id, isSample }) => id === 'secretsEncryption' && isSample);
}

/**
 * Returns the sentences about the Secrets that a full check has left unread. One of them can be in plaintext, so that is
 * a warning, unlike other checks without a result.
 */
function describeUnreadSecrets(result: HealthResult, views: readonly CheckView[]): readonly string[] {
  const view = views.find(({ id }) => id === 'secretsEncryption');
  return view && hasUnreadSecrets(result) && !result.facts.isLight ? sentencesOf(view.found) : [];
}
