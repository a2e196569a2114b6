/** What is wrong without a known cause, what is only worth knowing, and what was not read. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { UnreadDiagnosticReason } from '#core/diagnosis/diagnosticFile';
import { hasYear, minute, second } from '#core/diagnosis/evidence';
import type { RemarkId, SymptomId } from '#core/diagnosis/finding';
import { runsUnderKubelet, showsKubernetes } from '#core/diagnosis/inferSetup';
import { mergedSpans, type RunPeriod } from '#core/diagnosis/memberRun';
import { distributionOf } from '#core/nodes/distributions';
import { andMore, durationText, millisecondsText, nameText, shortened, textLanguage } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { dateTimeText } from '#report/timeText';
import type { Words } from './causeText';
import { programText } from './programTexts';
import { writeRepairFor } from './remedies';
import { settingText } from './settingTexts';
import { describeComparison } from './storedDataTexts';

export interface OtherText {
  readonly title: string;
  /** What to bring, or what to do. */
  readonly advice: string;
}

export const symptomTexts: Readonly<Record<SymptomId, (words: Words) => OtherText>> = {
  'member-down': ({ names }) => ({
    title: l10n.t('{0} is down, and etcdscope does not recognize why', names),
    advice: l10n.t('Check that its machine is on, and that etcd is started there.'),
  }),
  'not-running': ({ cluster, node, names }) => ({
    title: l10n.t('etcd is not running on {0}', names),
    advice: runsUnderKubelet(cluster, node)
      ? l10n.t(
          'Check whether the kubelet is running, and read its log. After a crash, the kubelet waits for up to 5 minutes: diagnose again after the next start.',
        )
      : l10n.t('Check whether the service that starts etcd is running, and read its log.'),
  }),
  'no-leader': words => ({
    title: words.subject
      ? l10n.t('{0} has no leader: it gets no votes from {1}', words.names, words.quoted)
      : l10n.t('{0} has no leader, so it cannot serve writes', words.names),
    advice: adviseBesideMajority(words) ?? adviseWithoutLeader(words),
  }),
  'join-failed': ({ names }) => ({
    title: l10n.t('{0} cannot join: no member of its --initial-cluster answers', names),
    advice: l10n.t('Check the URLs in that flag, and that those members run.'),
  }),
  'tls-failed': ({ names }) => ({
    title: l10n.t('The other side refuses the certificate of {0}, and this log does not say why', names),
    advice: l10n.t('The reason is in the certificates, or in the log of the other side.'),
  }),
  'client-failed': failedClientText,
  'endpoint-failed': ({ cluster, quoted }) => ({
    title: l10n.t('Some endpoints work, but not {0}', quoted),
    advice: cluster.files.some(({ output }) => output?.endpoints.some(({ state }) => state === 'healthy'))
      ? l10n.t('The others are healthy, so the cluster has a quorum. Restart none of them, and restore no backup.')
      : l10n.t('The others answer, so the client is not at fault. Restart none of them, and restore no backup.'),
  }),
  slow: ({ names }) => ({
    title: l10n.t('{0} is slow, and etcdscope does not recognize why', names),
    advice: l10n.t(
      'The usual reasons are a slow or shared disk, and too little CPU. etcd logs a sync only from 1 s, but a disk is too slow long before that.',
    ),
  }),
  'start-unfinished': ({ names }) => ({
    title: l10n.t('The log of {0} ends while it is starting', names),
    advice: l10n.t('If the log has no later line, the process hangs or was killed.'),
  }),
  'no-answer': words => ({
    title: l10n.t('{0} does not answer on its client port', words.names),
    advice:
      adviseBesideMajority(words) ??
      l10n.t(
        'A member that has started without a quorum opens that port only when it has a leader. Otherwise, check that the process is not frozen.',
      ),
  }),
  defragmenting: ({ names }) => ({
    title: l10n.t('{0} is defragmenting its database, and serves nothing until it has finished', names),
    advice: l10n.t('Wait for it.'),
  }),
  'peer-port-closed': ({ names }) => ({
    title: l10n.t('{0} runs, but refuses the connections of the other members', names),
    advice: l10n.t('Compare its --listen-peer-urls with its peer URL in the member list.'),
  }),
  'host-silent': ({ names }) => ({
    title: l10n.t('The machine {0} does not answer ssh', names),
    advice: l10n.t('It is off, or this machine has no route to it. Its member was not checked.'),
  }),
  'other-cluster': ({ names }) => ({
    title: l10n.t('{0} answers for a different cluster than the other members', names),
    advice: l10n.t(
      'If they should be one cluster, save a snapshot of each before you change anything. Otherwise, diagnose one cluster at a time.',
    ),
  }),
  empty: ({ names }) => ({
    title: l10n.t('{0} has no v3 keys', names),
    advice: l10n.t('If it should have data, check its --data-dir and that the volume is mounted.'),
  }),
  'force-flag-set': ({ names }) => ({
    title: l10n.t('{0} has the flag --force-new-cluster', names),
    advice: l10n.t('Remove that flag. With it, each start removes all other members.'),
  }),
  'disk-nearly-full': ({ names }) => ({
    title: l10n.t('The disk of {0} is nearly full', names),
    advice: l10n.t(
      'etcd ends when it cannot create the next file of its log. Move other files away, but nothing in the folder member.',
    ),
  }),
  'manifest-copy': ({ names }) => ({
    title: l10n.t('{0} has a second manifest for the Pod of etcd', names),
    advice: l10n.t(
      'The kubelet can switch to it at any time, and undo an edit. Move it out of the folder, one node at a time: that restarts etcd.',
    ),
  }),
  'writes-left-behind': ({ names }) => ({
    title: l10n.t('{0} has an unused copy of the data with writes that the cluster lacks', names),
    advice: l10n.t(
      'The cluster has probably returned to an older state. If that was intended, move the copy off the node. Otherwise, keep the copy, and compare it with the cluster: etcdscope diff shows what is missing, and etcdscope repair --from restores an archive of it.',
    ),
  }),
  'volume-unused': ({ names }) => ({
    title: l10n.t('{0} runs without the volume that is set up for its data', names),
    advice: l10n.t(
      'At the next boot, that volume covers the data that it uses now. Do not mount it while etcd runs. If the volume is no longer in use, remove it from /etc/fstab or remove its mount unit. Otherwise, stop etcd, mount the volume, and diagnose again.',
    ),
  }),
  'flags-not-applied': ({ names }) => ({
    title: l10n.t('{0} runs with different flags than its manifest has', names),
    advice: l10n.t('If the manifest was not edited just now, check that the kubelet runs, and read its journal.'),
  }),
  'setting-ignored': settingText,
  'next-start-refused': settingText,
  unrecognized: ({ evidence: [line] }) => ({
    title: l10n.t('etcdscope does not recognize this error: {0}', shortened(line?.text ?? '')),
    advice: l10n.t('The end of each line usually has the reason.'),
  }),
  'program-waits': words => {
    const { title, remedy } = programText(words);
    return { title, advice: remedy };
  },
  'program-ended': ({ cluster, subject, evidence: [line] }) => {
    const names = [subject ? nameText(subject) : l10n.t('A program'), shortened(line?.text ?? '')];
    return {
      title: l10n.t('{0} ends with: {1}', ...names),
      advice:
        cluster.quorum === 'kept'
          ? l10n.t(
              'etcd works. etcdscope does not recognize this error: begin with what it names, and leave the data of etcd as it is.',
            )
          : l10n.t('etcdscope does not recognize this error. Begin with what it names.'),
    };
  },
};

/** Returns undefined unless a member runs on a node that was probed, and the others serve without it. */
function adviseBesideMajority({ cluster, members }: Words): string | undefined {
  if (!cluster.main?.hasLeader || !members.every(({ node }) => node?.isRunning)) {
    return undefined;
  }
  return presentItems([
    l10n.t(
      'The other members have a leader, so either it cannot exchange messages with them, or its data keeps it from joining.',
    ),
    ...members.map(({ name, position }) => describeComparison(nameText(name), position)),
    l10n.t(
      'If it has just started, wait a minute. Otherwise, test the peer port in both directions, and read its log. Also test large packets, for example with ping -M do -s 1400: a wrong MTU lets only small ones through. Only if all of that works, this plans a new copy of its data: {0}',
      writeRepairFor(cluster, { replace: members.map(({ name }) => name) }),
    ),
  ]).join(' ');
}

function adviseWithoutLeader({ cluster: { voters, members } }: Words): string {
  return (voters ?? members).every(({ node }) => node?.isRunning)
    ? l10n.t(
        'All members that were checked run. Test the peer port between all members, in both directions, and read their logs.',
      )
    : l10n.t('A majority of the members must run, and reach each other on the peer port. Start those that are down.');
}

function failedClientText({ cluster, reason, subject, quoted, node }: Words): OtherText {
  const address = subject ? quoted : l10n.t('the address of etcd');
  switch (reason) {
    case 'refused':
      return {
        title: l10n.t('A client cannot connect: nothing listens at {0}', address),
        advice: distributionOf(node).isPlainEtcd
          ? l10n.t(
              'Start and enable etcd there, or correct the address: compare it with --listen-client-urls. In a container, 127.0.0.1 is the container itself.',
            )
          : l10n.t('Its etcd has not started, or has ended.'),
      };
    case 'noAddress':
      return {
        title: l10n.t('A client cannot resolve {0}', address),
        advice: showsKubernetes(cluster, node)
          ? l10n.t(
              'Check the name and DNS. In Kubernetes, check the namespace and the cluster domain, and that the Pods of the Service exist.',
            )
          : l10n.t('Check the name, and DNS on the machine of the client.'),
      };
    case 'noRoute':
    case 'noAnswer':
      return {
        title: l10n.t('A client gets no packet back from {0}', address),
        advice: l10n.t('The machine is off or no longer has that address, or a firewall blocks the port.'),
      };
    case 'ownRefused':
      return {
        title: l10n.t('etcd refuses the certificate of a client, or the client has sent none'),
        advice: l10n.t(
          'Give the client a certificate from the CA in --trusted-ca-file that has not expired. The log of etcd has the exact reason.',
        ),
      };
    case 'closed':
    case 'cut':
      return {
        title: l10n.t('The connection of a client is closed without an answer'),
        advice: l10n.t(
          'The usual reason is a client without TLS or without a certificate at a port that requires them. Otherwise, etcd or a proxy has restarted.',
        ),
      };
    default:
      return {
        title: l10n.t('A client gets no answer from etcd in time'),
        advice: l10n.t(
          'etcd is down, slow or without a quorum, or the client has a wrong address, scheme or certificate.',
        ),
      };
  }
}

const maxPeriods = 5;

/** Returns the times of the last periods as a sentence; nothing if they are unknown. */
function periodsText(periods: readonly RunPeriod[] = []): string {
  const timeText = (time: number) =>
    hasYear(time) ? dateTimeText(time, textLanguage) : new Date(time).toISOString().slice(5, 19).replace('T', ' ');
  const spans = periods
    .filter(({ from }) => from > 0)
    .map(({ from, to }): [number, number] => [from, to])
    .sort(([a], [b]) => a - b);
  const texts = mergedSpans(spans, minute).map(([from, to]) =>
    to - from < second ? timeText(from) : `${timeText(from)} (${durationText(to - from)})`,
  );
  return texts.length === 0
    ? ''
    : l10n.t('When: {0}.', [...texts.slice(-maxPeriods), ...andMore(texts.length - maxPeriods)].join('; '));
}

function pastStallText({ names, periods = [] }: Words): OtherText {
  const [longest = 0, sync = 0] = (['longest', 'longestSync'] as const).map(name =>
    periods.reduce((max, each) => Math.max(max, each[name] ?? 0), 0),
  );
  const reason =
    sync > 0
      ? l10n.t(
          'Its disk took up to {0} for a sync. Check what uses the disk at those times, such as a backup.',
          millisecondsText(sync),
        )
      : l10n.t('Check what uses its disk or its CPU at those times.');
  return {
    title: l10n.t('{0} stalled earlier, for up to {1}', names, millisecondsText(longest)),
    advice: `${periodsText(periods)} ${reason}`.trim(),
  };
}

const past =
  (title: (names: string) => string) =>
  ({ names, periods }: Words): OtherText => ({
    title: title(names),
    advice: `${periodsText(periods)} ${l10n.t('This has ended.')}`.trim(),
  });

export const remarkTexts: Readonly<Record<RemarkId, (words: Words) => OtherText>> = {
  'past-stall': pastStallText,
  'past-no-leader': past(names => l10n.t('{0} had no leader earlier', names)),
  'past-peer-errors': past(names => l10n.t('{0} could not reach a member earlier', names)),
  'past-alarm': past(() => l10n.t('An alarm was raised earlier')),
  'past-client-errors': past(() => l10n.t('A program around etcd had errors earlier')),
  overruled: past(() => l10n.t('The logs show a fault that the members no longer have')),
  'other-errors': () => ({
    title: l10n.t('There are errors about etcd that etcdscope does not recognize'),
    advice: l10n.t('etcd has a leader despite them.'),
  }),
  'earlier-fault': ({ names }) => ({
    title: l10n.t('An earlier process of {0} has failed', names),
    advice: l10n.t('A later one has started.'),
  }),
  'release-skipped': ({ names }) => ({
    title: l10n.t('The upgrade of {0} has skipped a minor release', names),
    advice: l10n.t('etcd does not support that, although it can work. Keep the backup from before.'),
  }),
  'default-peer-url': ({ names }) => ({
    title: l10n.t('{0} is listed with the peer URL http://localhost:2380', names),
    advice: l10n.t('No other member can join until you correct that with member update.'),
  }),
  'removed-and-stopped': ({ names }) => ({
    title: l10n.t('{0} was removed from the cluster, and has stopped', names),
    advice: l10n.t('If it is to return, add it again and start it without its old data.'),
  }),
  'flags-ignored': ({ names }) => ({
    title: l10n.t('{0} ignores its flags, because it has --config-file', names),
    advice: l10n.t('Move all settings into that file, also the quota and the compaction.'),
  }),
  'setting-remark': settingText,
  'gateway-off': ({ names }) => ({
    title: l10n.t('The HTTP gateway of {0} is off', names),
    advice: l10n.t('Clients without gRPC, such as Patroni and APISIX, require enable-grpc-gateway: true.'),
  }),
  'gateway-refused': ({ names }) => ({
    title: l10n.t('{0} refuses a certificate without the usage clientAuth, probably its own', names),
    advice: l10n.t('etcd calls itself with its server certificate. Without that usage, only its HTTP gateway fails.'),
  }),
  'cert-expires-soon': ({ time = '' }) => ({
    title: l10n.t('A certificate expires at {0}', time),
    advice: l10n.t('Renew it before then.'),
  }),
};

export function unreadText(reason: UnreadDiagnosticReason): string {
  return {
    unknown: l10n.t('has nothing about etcd that etcdscope knows'),
    binary: l10n.t('is not text, or is compressed with something other than gzip or zip'),
    link: l10n.t('is a link that leaves the folder'),
    privateKey: l10n.t('is a private key, which is never needed'),
    unreadable: l10n.t('cannot be read completely'),
    tooMany: l10n.t('was not read completely, because there are too many files or lines'),
    snapshot: l10n.t('is a snapshot: check it with {0}', nameCommand('snapshot status')),
  }[reason];
}
