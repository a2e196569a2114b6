/** Causes in what starts etcd on a node. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '#core/base/shellQuoting';
import { hasQuorum } from '#core/diagnosis/membership';
import { manifestsFolder } from '#core/nodes/kubeadmLayout';
import { stepsOn } from '#core/nodes/nodeStep';
import type { CauseText, Words } from './causeText';
import { programText } from './programTexts';
import { othersAreNewer, rejoin } from './remedies';

export const nodeCauseTexts = {
  'started-empty': ({ cluster, members, names, subject }) =>
    subject === 'others' ||
    cluster.members.some(each => !members.includes(each) && (each.position?.revision ?? 0n) > 1n)
      ? {
          title: l10n.t('{0} has started a new, empty cluster, while the other members have the data', names),
          meaning: l10n.t('It looks healthy, and its clients see none of the keys.'),
          remedy: `${l10n.t('First check that its disk is mounted and that --data-dir is right: then nothing else is needed.')} ${hasQuorum(cluster) ? l10n.t('Replace the member. It gets a new copy of the data from the others.') : l10n.t('Otherwise, save a snapshot of a member with data before you restart it.')}`,
          steps: hasQuorum(cluster) ? members.flatMap(member => rejoin(cluster, member, 'listed')) : [],
          danger: othersAreNewer(),
          plan: 'members',
        }
      : {
          title: l10n.t('{0} has started a new, empty cluster', names),
          meaning: l10n.t('It looks healthy, and its clients see none of the keys.'),
          remedy: l10n.t(
            'If that was not intended, stop it, and check its --data-dir and that the volume is mounted. If the cluster had other members, diagnose them too. Otherwise, put the former directory back, or restore a backup.',
          ),
          danger: l10n.t(
            'Do not delete the former directory, and do not let a scheduled backup replace the last good one.',
          ),
        },
  'volume-not-mounted': ({ names, subject = '', quoted, each }) => ({
    title: l10n.t('The volume for the data of {0} is not mounted: {1}', names, quoted),
    meaning: l10n.t(
      'etcd sees the folder below the mount point instead. The data of the member is probably still on the volume.',
    ),
    remedy: l10n.t(
      'Stop etcd, run {0}, and start etcd again. Only if the volume is lost for good, remove it from /etc/fstab or remove its mount unit, and diagnose again.',
      `mount ${shellWord(subject)}`,
    ),
    steps: each(node => [
      ...stepsOn(node, 'prepare', 'checkTools', 'stop'),
      { kind: 'mountVolume', node, mountPoint: subject },
      ...stepsOn(node, 'start', 'restartKubernetes'),
    ]),
    danger: l10n.t(
      'Do not replace the member or restore a backup: the new data would be on the wrong disk, and the next boot would cover it.',
    ),
  }),
  'host-unreachable': ({ cluster, names }) => ({
    title: l10n.t('The machine of {0} answers neither ssh nor the other members', names),
    remedy:
      hasQuorum(cluster) === false
        ? l10n.t('Turn it on, or repair its network, and diagnose again.')
        : l10n.t(
            'Turn it on, or repair its network, and diagnose again. If it is gone for good, remove its member before you add a new one.',
          ),
    plan: 'members',
  }),
  'manifest-duplicate': ({ names, quoted, subject = '', each }) => ({
    title: l10n.t('The kubelet of {0} runs {1} instead of the manifest of etcd', names, quoted),
    meaning: l10n.t('It reads every file in that folder, whatever its ending.'),
    remedy: l10n.t(
      'Check that the remaining manifest is right, above all its data directory. Then move the copy out of the folder, which restarts etcd.',
    ),
    steps: each(node => [
      { kind: 'prepare', node },
      { kind: 'parkCopy', node, fileName: subject },
      { kind: 'restart', node },
    ]),
  }),
  'manifest-invalid': words => ({
    ...programText({ ...words, message: 'invalidManifest' }),
    title: l10n.t('The kubelet of {0} cannot read the manifest of etcd: {1}', words.names, words.quoted),
    steps: words.evidence.some(({ text }) => text.startsWith('- --'))
      ? words.each(node => stepsOn(node, 'prepare', 'alignFlags', 'restart'))
      : words.inspect(() => ["journalctl -u kubelet --since=-2min | grep 'manifest file' | tail -n 1"]),
  }),
  'manifest-missing': ({ names, subject, quoted }) => ({
    title: l10n.t('etcd is not running on {0}: its manifest is not in {1}', names, manifestsFolder),
    meaning: subject && l10n.t('There is one at {0}.', quoted),
    remedy: subject
      ? l10n.t(
          'If printed steps were interrupted, finish them. Otherwise, check the data directory, and move the manifest back.',
        )
      : l10n.t(
          'Put the manifest back from a copy, or write it with kubeadm init phase etcd local and the configuration of the cluster.',
        ),
    danger: l10n.t('Without the file member/snap/db in its data directory, etcd can start as a new, empty cluster.'),
  }),
  'service-stopped': ({ names, subject = '', inspect }) => ({
    title: l10n.t('etcd is not running on {0}: the unit {1} is not active', names, subject),
    remedy: l10n.t(
      'Read in its journal why it has stopped. Then start it, now and with the machine: {0}',
      `systemctl enable --now ${shellWord(subject)}`,
    ),
    steps: inspect(() => [`journalctl -u ${shellWord(subject)} -n 30`]),
  }),
  'data-dir-not-mounted': ({ names, quoted }) => ({
    title: l10n.t('The data directory of {0} is on no volume of its Pod: {1}', names, quoted),
    meaning: l10n.t('etcd does not see that folder of the node, and loses its data with its container.'),
    remedy: l10n.t('Make --data-dir, mountPath and hostPath in the manifest agree.'),
    danger: l10n.t('If it has accepted writes, save a snapshot before you edit the manifest.'),
  }),
  'data-dir-read-only': ({ names }) => ({
    title: l10n.t('The manifest of {0} mounts its data directory read-only', names),
    remedy: l10n.t('Remove readOnly from that mount.'),
  }),
  'probe-port-differs': ({ names, subject = '' }) => ({
    title: l10n.t('The kubelet probes {0} at {1}, where it does not listen, and restarts it for that', names, subject),
    remedy: l10n.t('Make the address of the probes and --listen-metrics-urls in the manifest agree.'),
  }),
  'api-server-setting': ({ names, subject = '' }) => ({
    title: l10n.t('etcd answers, but the API server of {0} has a wrong --{1}', names, subject),
    remedy: l10n.t(
      'Correct that flag in its manifest: it must have the client URL of a member, and the CA of etcd. Leave etcd as it is.',
    ),
  }),
  'process-suspended': ({ names, each }) => ({
    title: l10n.t('The process of {0} is suspended by a signal', names),
    remedy: l10n.t('Let it continue.'),
    steps: each(node => stepsOn(node, 'resumeProcess')),
  }),
  'settings-unreadable': ({ names, subject, quoted, inspect }) => ({
    title: l10n.t('{0} cannot start: it cannot read {1}', names, quoted),
    remedy: l10n.t(
      'Check that the file exists, and the owner and the mode of each folder along its path. A strict umask during a restore can cause this.',
    ),
    steps: inspect(() => (subject ? [`namei -l ${shellWord(subject)}`] : [])),
  }),
} satisfies Record<string, (words: Words) => CauseText>;
