/** What is wrong without a known cause, what is only worth knowing, and what was not read. */
import * as l10n from '@vscode/l10n';
import type { RemarkId, SymptomId } from '../../core/diagnosis/finding';
import type { UnreadReason } from '../../core/diagnosis/readMaterial';
import type { Words } from './causeText';

export interface OtherText {
  readonly title: string;
  /** What to bring, or what to do. */
  readonly advice: string;
}

export const symptomTexts: Readonly<Record<SymptomId, (words: Words) => OtherText>> = {
  'member-down': ({ names }) => ({
    title: l10n.t('Down, for a reason that this material does not show: {0}', names),
    advice: l10n.t(
      'Bring the log of its last start, and of the start before. With ssh, etcdscope fetches them itself.',
    ),
  }),
  'not-running': ({ names }) => ({
    title: l10n.t('etcd is not running on {0}', names),
    advice: l10n.t('Check whether the kubelet or the systemd unit of etcd is running, and read its log.'),
  }),
  'started-empty': ({ names }) => ({
    title: l10n.t('{0} has started a new, empty cluster, although it had data before', names),
    advice: l10n.t(
      'If that was not intended, stop it, and check its --data-dir and that the volume is mounted. Do not delete the former directory.',
    ),
  }),
  'no-leader': ({ names }) => ({
    title: l10n.t('Without a leader, for a reason that this material does not show: {0}', names),
    advice: l10n.t('Bring the logs of all members, from their last start.'),
  }),
  'join-failed': ({ names }) => ({
    title: l10n.t('{0} cannot join: no member of its --initial-cluster answers', names),
    advice: l10n.t('Check the URLs in that flag, and bring the logs of the other members.'),
  }),
  'tls-failed': ({ names }) => ({
    title: l10n.t('The other side refuses the certificate of {0}, and this log does not say why', names),
    advice: l10n.t('Bring the certificates, without their keys, and the log of the other side.'),
  }),
  'client-failed': () => ({
    title: l10n.t('A client cannot use etcd, for a reason that this material does not show'),
    advice: `${l10n.t('If etcd answers, run the health check with the endpoints and credentials of that client.')} ${l10n.t('Bring the logs of all members, from their last start.')}`,
  }),
  slow: ({ names }) => ({
    title: l10n.t('Slow, for a reason that this material does not show: {0}', names),
    advice: l10n.t(
      'Bring a dump of its /metrics. etcd logs a sync only from 1 s, but a disk is too slow long before that.',
    ),
  }),
  'start-unfinished': ({ names }) => ({
    title: l10n.t('The log of {0} ends while it is starting', names),
    advice: l10n.t('Bring a later part of the log, and that of the kubelet or of systemd.'),
  }),
};

export const remarkTexts: Readonly<Record<RemarkId, (words: Words) => OtherText>> = {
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
  'force-flag-set': ({ names }) => ({
    title: l10n.t('{0} was started with --force-new-cluster', names),
    advice: l10n.t('Remove that flag. With it, each start removes all other members.'),
  }),
  'flags-ignored': ({ names }) => ({
    title: l10n.t('{0} ignores its flags, because it has --config-file', names),
    advice: l10n.t('Move all settings into that file, also the quota and the compaction.'),
  }),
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

export function unreadText(reason: UnreadReason): string {
  return {
    unknown: l10n.t('has nothing about etcd that etcdscope knows'),
    unknownError: l10n.t(
      'has an error that etcdscope does not know: if it is from a client of etcd, run the health check with its endpoints and credentials',
    ),
    binary: l10n.t('is not text, or is compressed with something other than gzip or zip'),
    link: l10n.t('is a link that leaves the folder'),
    privateKey: l10n.t('is a private key, which is never needed'),
    unreadable: l10n.t('cannot be read completely'),
    tooMany: l10n.t('was not read completely, because there is too much material'),
    snapshot: l10n.t('is a snapshot: check it with Snapshot Status'),
  }[reason];
}
