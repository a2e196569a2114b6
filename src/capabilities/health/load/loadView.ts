import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { usesPowerShell } from '#core/base/localShell';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { Problem } from '#core/health/fact';
import type { ClusterLoad, MeasuredLoad, WriteLoad } from '#core/health/measureLoad';
import { buildTable } from '#report/buildTable';
import { problemText } from '#report/errors/problemText';
import { shownKey } from '#report/keyInput';
import { type KubernetesPresence, withKubernetesAdvice } from '#report/kubernetesAdvice';
import { bytesText, nameText, numberText, textLanguage } from '#report/messageText';
import { quantityText } from '#report/quantityText';
import { againAction, prose, type ReportSection, type ReportView } from '#report/reportView';
import type { Verdict } from '#report/verdict';
import { memberName } from '../../memberFacts';

type LoadedMember = MeasuredLoad & { readonly name: string };

export interface Load {
  readonly name: string;
  /** The members, sorted by the bytes that they sent, highest first. */
  readonly members: readonly LoadedMember[];
  readonly written: WriteLoad | undefined;
  /** Sentences about what could not be measured. */
  readonly gaps: readonly string[];
  readonly hasKubernetes?: KubernetesPresence;
}

export function loadOf(configuration: ConnectionConfiguration, { members, written, listProblem }: ClusterLoad): Load {
  const reason = (problem: Problem) => problemText(problem, { connections: { all: [{ configuration }] } }).sentence;
  const measured: LoadedMember[] = [];
  const gaps: string[] = [];
  if (listProblem) {
    gaps.push(l10n.t('The member list is unknown, so other members were not measured. {0}', reason(listProblem)));
  }
  for (const { member, load } of members) {
    const name = memberName(member);
    if (load.problem) {
      gaps.push(l10n.t('{0} was not measured. {1}', name, reason(load.problem)));
    } else if (load.value === 'restarted') {
      gaps.push(l10n.t('{0} restarted during the measurement.', name));
    } else {
      measured.push({ name, ...load.value });
    }
  }
  if (written.problem) {
    gaps.push(l10n.t('The written keys are unknown. {0}', reason(written.problem)));
  }
  measured.sort((a, b) => b.sentBytes - a.sentBytes);
  return { name: configuration.name, members: measured, written: written.value, gaps };
}

const sum = (numbers: readonly number[]) => numbers.reduce((all, each) => all + each, 0);
const rate = (amount: number, { seconds }: MeasuredLoad) => quantityText(amount / seconds, 'perSecond', textLanguage);
const byteRate = (bytes: number, { seconds }: MeasuredLoad) => l10n.t('{0}/s', bytesText(Math.round(bytes / seconds)));
const callsOf = ({ methods }: MeasuredLoad) => sum(methods.map(({ calls }) => calls));

/** Returns the methods of all members, with the most calls first. */
function methodsOf(members: readonly LoadedMember[]) {
  return members.flatMap(member => member.methods.map(each => ({ member, ...each }))).sort((a, b) => b.calls - a.calls);
}

/** The verdict is never good, because the acceptable load depends on the machines. */
function decideVerdict({ members, gaps }: Load): Verdict {
  const [sender] = members;
  const [busiest] = methodsOf(members);
  if (!sender) {
    return { level: 'warning', sentence: l10n.t('The load is unknown: no member reported its metrics'), detail: '' };
  }
  const slow = sum(members.map(({ slowApplies }) => slowApplies));
  return {
    level: slow > 0 || gaps.length > 0 ? 'warning' : 'information',
    sentence: busiest?.calls
      ? l10n.t('The most frequent request is {method} to {member}: {rate}', {
          method: nameText(busiest.method),
          member: busiest.member.name,
          rate: rate(busiest.calls, busiest.member),
        })
      : l10n.t('No requests were counted'),
    detail: presentItems([
      gaps.length > 0 &&
        l10n.t('Not everything could be measured, so the load can be higher. The gaps are listed below.'),
      l10n.t('{member} sends the most to clients: {rate}.', {
        member: sender.name,
        rate: byteRate(sender.sentBytes, sender),
      }),
      slow > 0 && l10n.t('Requests that etcd logged as slow: {0}.', numberText(slow)),
      l10n.t('etcd reports neither the clients nor the keys that they read.'),
    ]).join(' '),
  };
}

const maxMethods = 30;

function tablesOf(members: readonly LoadedMember[]): readonly ReportSection[] {
  const methods = methodsOf(members);
  const isTimed = methods.some(({ slow }) => slow !== undefined);
  return [
    {
      title: l10n.t('Members'),
      text: [
        l10n.t(
          'Many Range calls with many bytes sent usually come from a client that lists again and again instead of watching.',
        ),
      ],
      table: buildTable(members, [
        { title: l10n.t('Member'), cell: member => member.name },
        { title: l10n.t('Requests'), cell: member => rate(callsOf(member), member), isNumber: true },
        { title: l10n.t('Sent'), cell: member => byteRate(member.sentBytes, member), isNumber: true },
        { title: l10n.t('Received'), cell: member => byteRate(member.receivedBytes, member), isNumber: true },
        { title: l10n.t('Slow requests'), cell: member => numberText(member.slowApplies), isNumber: true },
      ]),
    },
    {
      title: l10n.t('Methods'),
      text: [
        presentItems([
          l10n.t('Calls of etcdscope are included. etcd counts bytes only for a whole member.'),
          !isTimed && l10n.t('Since version 3.7, it also reports the slow calls of each method.'),
          methods.length > maxMethods &&
            l10n.t('The first {0} of {1} are listed.', numberText(maxMethods), numberText(methods.length)),
        ]).join(' '),
      ],
      table: buildTable(methods.slice(0, maxMethods), [
        { title: l10n.t('Method'), cell: ({ method }) => nameText(method) },
        { title: l10n.t('Member'), cell: ({ member }) => member.name },
        { title: l10n.t('Calls'), cell: ({ calls }) => numberText(calls), isNumber: true },
        { title: l10n.t('Rate'), cell: ({ calls, member }) => rate(calls, member), isNumber: true },
        { title: l10n.t('Responses'), cell: ({ messages }) => numberText(messages), isNumber: true },
        { title: l10n.t('Failed'), cell: ({ failed }) => numberText(failed), isNumber: true },
        {
          title: l10n.t('Over 128 ms'),
          cell: ({ slow }) => (slow === undefined ? '–' : numberText(slow)),
          isNumber: true,
          isShown: isTimed,
        },
      ]),
    },
  ];
}

function prefixesOf({ prefixes }: WriteLoad): ReportSection {
  return {
    title: l10n.t('Prefixes That Are Written Most'),
    table: buildTable(prefixes, [
      {
        title: l10n.t('Prefix'),
        cell: each => (each.key.length > 0 ? [{ code: shownKey(each.key) }] : l10n.t('keys without a prefix')),
      },
      { title: l10n.t('Keys'), cell: each => numberText(each.keys), isNumber: true },
      { title: l10n.t('Writes'), cell: each => numberText(each.writes), isNumber: true },
      { title: l10n.t('Bytes written'), cell: each => bytesText(each.bytes), isNumber: true },
    ]),
  };
}

function keysOf({ keys, writes, isComplete }: WriteLoad): ReportSection {
  return {
    title: l10n.t('Keys That Are Written Most'),
    text: [
      isComplete
        ? l10n.t('Writes and deletions during the measurement: {0}.', numberText(writes))
        : l10n.t('Only a part of the writes was counted, so the order can be different.'),
    ],
    ...(keys.length > 0 && {
      table: buildTable(keys, [
        { title: l10n.t('Key'), cell: each => [{ code: shownKey(each.key) }] },
        { title: l10n.t('Writes'), cell: each => numberText(each.writes), isNumber: true },
        { title: l10n.t('Bytes written'), cell: each => bytesText(each.bytes), isNumber: true },
      ]),
    }),
  };
}

export function loadReport(load: Load): ReportView {
  const { name, members, written, gaps } = load;
  const seconds = Math.round(Math.max(0, ...members.map(each => each.seconds)));
  return {
    title: l10n.t('Load'),
    facts: presentItems([name, members.length > 0 && l10n.t('measured for {0} s', numberText(seconds))]),
    verdict: decideVerdict(load),
    sections: presentItems([
      gaps.length > 0 && { title: l10n.t('Not Measured'), items: gaps.map(gap => [gap]) },
      ...(members.length > 0 ? tablesOf(members) : []),
      written && written.prefixes.length > 0 && prefixesOf(written),
      written && keysOf(written),
      clientSection(load),
    ]),
    actions: [{ id: againAction, label: l10n.t('Measure Again'), isRefresh: true }],
  };
}

function clientSection({ hasKubernetes }: Load): ReportSection {
  const text = withKubernetesAdvice(
    hasKubernetes,
    l10n.t(
      'The log of a member names the keys of slow requests (`apply request took too long`), and the address of the client (`request stats`).',
    ),
    l10n.t(
      'In Kubernetes, the client is an API server. Its metrics name the resources that are listed, and its audit log names who sends the requests.',
    ),
  );
  const commands = hasKubernetes === false ? [] : [listRequestsCommand()];
  return { title: l10n.t('Find the Client'), text: prose(text), commands };
}

/** Returns the command that prints the most frequent LIST requests of an API server. */
function listRequestsCommand(): string {
  const pattern = `'^apiserver_request_total.*verb="LIST"'`;
  const filter = usesPowerShell()
    ? `Select-String ${pattern} | Sort-Object { [double]($_.Line -split ' ')[-1] } | Select-Object -Last 10`
    : `grep ${pattern} | sort -g -k2 | tail`;
  return `kubectl get --raw /metrics | ${filter}`;
}
