/** Causes outside of the data: settings, the machine, the network and certificates. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { isOnlyVoter } from '#core/diagnosis/diagnosedCluster';
import { compareAuthorities, refusedFlagsOf, suggestFlag } from '#core/diagnosis/findingDetails';
import { inferFlag, inferSetup, runsUnderKubelet, showsKubernetes } from '#core/diagnosis/inferSetup';
import { hasOwnAddress, type KnownMember, memberFlag, ownPeerUrl } from '#core/diagnosis/knownMember';
import { hasQuorum, listNewestMembers } from '#core/diagnosis/membership';
import { flagName } from '#core/diagnosis/settingsFile';
import { findMemoryLimit } from '#core/diagnosis/staticPodManifest';
import { isMajority } from '#core/health/memberState';
import { distributionOf } from '#core/nodes/distributions';
import { writeStepCommands } from '#core/nodes/nodeScript';
import { setupPlaceholders } from '#core/nodes/nodeSetup';
import { type NodeStep, stepsOn } from '#core/nodes/nodeStep';
import { hostOfUrl } from '#core/nodes/urlParts';
import { millisecondsText, shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { CauseText, Words } from './causeText';
import {
  adviseOnQuorum,
  changeFlags,
  moveToNewAddress,
  namesOfMembers,
  peerAddressOf,
  type Remedy,
  reissue,
  renewCertificates,
  updatePeerUrl,
  withTools,
  writeRepairFor,
} from './remedies';
import { describeRefusedSetting, refusalTitle } from './settingTexts';
import { adviseOnChangedCopy, copyData } from './storedDataTexts';

const noRestart = ({ node }: Words) =>
  distributionOf(node).certificates === 'withRestart'
    ? ''
    : ` ${l10n.t('etcd reads a new certificate without a restart.')}`;
const notAtFault = () => l10n.t('etcd is not at fault.');

function rolesText(roles = ''): string {
  const texts: Readonly<Record<string, string>> = {
    '': l10n.t('A certificate'),
    ca: l10n.t('The CA certificate'),
    server: l10n.t('The server certificate'),
    peer: l10n.t('The peer certificate'),
    client: l10n.t('A client certificate'),
    apiServer: l10n.t("The API server's certificate"),
  };
  return texts[roles] ?? l10n.t('More than one certificate');
}

/** Returns such as "The peer certificate of cp-1". */
function certificateText({ subject, members, names }: Words): string {
  return members.length > 0
    ? l10n.t('{certificate} of {members}', { certificate: rolesText(subject), members: names })
    : rolesText(subject);
}

export const hostCauseTexts = {
  'unknown-flag': ({ cluster, names, subject, problem, each }) => ({
    title: problem
      ? refusalTitle(names, problem)
      : l10n.t('{0} cannot start: this release of etcd does not know one of its flags', names),
    meaning:
      suggestFlag(subject) &&
      l10n.t('--{0} is probably a misspelling of --{1}.', subject ?? '', suggestFlag(subject) ?? ''),
    remedy: l10n.t('Remove or replace each such flag. etcd names only the first, and some have become feature gates.'),
    steps: each((node, member) => {
      const known = refusedFlagsOf(member, subject);
      const meant = suggestFlag(subject);
      const corrected = meant ? [[meant, memberFlag(member, subject ?? '') ?? '…'] as const] : [];
      const gates = known.flatMap(({ replacement, isOff }) =>
        replacement?.startsWith('feature-gates=') ? [`${replacement.slice(14)}=${!isOff}`] : [],
      );
      const renamed = known.flatMap(({ replacement, setting }) =>
        replacement && setting && !replacement.includes('=') ? [[replacement, setting.value] as const] : [],
      );
      const removed = presentItems([subject || undefined, ...known.map(({ name }) => name)]).map(
        name => [name, null] as const,
      );
      const merged =
        gates.length > 0
          ? [['feature-gates', [inferFlag(cluster, member, 'feature-gates') ?? [], gates].flat().join(',')] as const]
          : [];
      return changeFlags(node, Object.fromEntries([...removed, ...corrected, ...renamed, ...merged]));
    }),
  }),
  'env-shadows-flag': ({ names, subject, each }) => ({
    title: l10n.t('{0} cannot start: a setting is given both as a flag and as a variable', names),
    remedy: l10n.t(
      'Set it in one place only, even if both values are the same. The printed commands keep the variable.',
    ),
    steps: each((node, { files }) => {
      const all = files.flatMap(({ settings }) => settings?.settings ?? []);
      const both = all
        .filter(
          ({ form, name }) => form === 'flag' && all.some(other => other.form === 'variable' && other.name === name),
        )
        .map(({ name }) => name);
      const flags = presentItems([...both, subject ? flagName(subject) : undefined]);
      return changeFlags(node, Object.fromEntries(flags.map(name => [name, null] as const)));
    }),
  }),
  'invalid-flags': ({ names, subject, problem }) =>
    problem
      ? describeRefusedSetting(names, problem)
      : {
          title: l10n.t('{0} cannot start: its settings are not valid', names),
          remedy: subject
            ? l10n.t(
                'Correct what the error names. --name and --initial-advertise-peer-urls must match an entry of --initial-cluster.',
              )
            : l10n.t('Correct the setting that the error names.'),
        },
  'listen-name-unknown': ({ names, subject = '', quoted, inspect }) => ({
    title: l10n.t('{0} cannot start: the name {1}, at which it is to listen, cannot be resolved', names, quoted),
    remedy: l10n.t('Add that name to /etc/hosts, or use an IP address in its listen URLs.'),
    steps: inspect(() => [`getent hosts -- ${shellWord(subject)}`, 'cat /etc/hosts']),
  }),
  'port-in-use': ({ names, subject = '', quoted, inspect }) => ({
    title: l10n.t('{0} cannot start: a different process listens on {1}', names, quoted),
    remedy: l10n.t('Find that process, and stop it. It is often a second etcd.'),
    steps: inspect(() => [`ss -ltnp 'sport = :${/:(\d+)$/.exec(subject)?.[1] ?? 2379}'`]),
  }),
  'data-dir-locked': ({ names, inspect }) => ({
    title: l10n.t('{0} cannot start: a different process has locked its files', names),
    meaning: l10n.t('A very large database also causes this message while it opens.'),
    remedy: l10n.t('Find that process, and stop it.'),
    steps: inspect(node => [`fuser -v ${shellWord(node.dataDirectory)}/member/snap/db`]),
    danger: l10n.t('Do not delete or replace the database file while the other process uses it.'),
  }),
  'data-dir-permission': ({ names, each }) => ({
    title: l10n.t('{0} cannot start: its user has no permission for the data directory', names),
    remedy: l10n.t(
      'Give the directory to the user that runs etcd. After a restore or a copy, it often belongs to root.',
    ),
    steps: each(node =>
      writeStepCommands({ kind: 'grantData', node })
        ? stepsOn(node, 'grantData', 'restart')
        : [{ kind: 'inspect', node, commands: [`ls -lanZR ${shellWord(node.dataDirectory)}`] }],
    ),
  }),
  'disk-full': ({ names, inspect }) => ({
    title: l10n.t('The disk of {0} is full', names),
    remedy: l10n.t('Move other files away, such as backups, then start etcd. It needs no repair.'),
    steps: inspect(node => [
      `df -h ${shellWord(node.dataDirectory)}`,
      `df -i ${shellWord(node.dataDirectory)}`,
      `du -akx "$(df -Pk ${shellWord(node.dataDirectory)} | awk 'NR == 2 { print $6 }')" | sort -n | tail -n 20`,
    ]),
    danger: l10n.t('Do not delete anything in the folder member to make room: the files in wal and snap are the data.'),
  }),
  'disk-failure': ({ names, inspect, cluster, members }) => ({
    title: l10n.t('The disk of {0} fails, or is read-only', names),
    remedy: members.some(member => isOnlyVoter(cluster, member) !== false)
      ? l10n.t(
          'No other member is known, so this disk can have the only data. Copy the data directory to a different disk now, then check the disk and its file system.',
        )
      : l10n.t(
          'Check the disk and its file system. If they cannot be trusted, replace the member on a different disk.',
        ),
    steps: inspect(node => [
      `findmnt --target ${shellWord(node.dataDirectory)}`,
      'dmesg --level=err,crit | tail -n 30',
    ]),
    danger: l10n.t('Keep a copy of the data directory before you change anything in it.'),
  }),
  'stopped-by-signal': ({ cluster, names, subject, node, inspect }) => ({
    title: subject
      ? l10n.t('Something outside of etcd stops {0} repeatedly', names)
      : l10n.t('Something outside of etcd has stopped {0}', names),
    meaning:
      `${notAtFault()} ${!runsUnderKubelet(cluster, node) ? '' : l10n.t('Under a kubelet, the usual reasons are a failing probe, or a container runtime without SystemdCgroup = true.')}`.trim(),
    remedy: l10n.t('Find out what sends the signal.'),
    steps: inspect(({ system, unit }) =>
      runsUnderKubelet(cluster, { system })
        ? [
            "journalctl -u kubelet --since=-30min | grep -iE 'killing|probe|sandbox' | tail -n 30",
            'containerd config dump | grep SystemdCgroup',
          ]
        : [
            `journalctl --since=-30min | grep -B 5 ${shellWord(`Stopping.*${unit === setupPlaceholders.unit ? 'etcd' : unit}`)} | tail -n 30`,
          ],
    ),
  }),
  killed: ({ names, subject, members, inspect }) => ({
    title: subject
      ? l10n.t('{0} is killed for lack of memory', names)
      : l10n.t('Something outside of etcd kills {0}', names),
    meaning: subject
      ? describeMemoryLimit(members)
      : `${notAtFault()} ${l10n.t('The usual reason is a lack of memory.')}`,
    remedy: l10n.t('Check the log of the kernel, and the memory limit of etcd.'),
    steps: inspect(() => ["journalctl -k --since=-2h | grep -iE 'oom|killed process' | tail -n 30"]),
  }),
  'process-paused': ({ names, inspect }) => ({
    title: l10n.t('The whole process of {0} pauses for seconds', names),
    meaning: l10n.t('Its messages about a slow disk or a clock drift follow from that.'),
    remedy: l10n.t('Check for a frozen virtual machine, swapping and a CPU limit.'),
    steps: inspect(() => ['vmstat 1 10', 'cat /proc/pressure/cpu /proc/pressure/memory']),
  }),
  'slow-disk': ({ names, subject, inspect }) => ({
    title: l10n.t('The disk of {0} is too slow: a sync takes up to {1}', names, millisecondsText(Number(subject))),
    remedy: l10n.t('Give etcd a faster disk, or one that nothing else writes to. A sync should take less than 10 ms.'),
    steps: inspect(() => ['iostat -x 1 10']),
    danger: l10n.t('Do not use --unsafe-no-fsync or a tmpfs: a crash then loses data. A restore does not help.'),
  }),
  'expensive-reads': ({ cluster, node, quoted, subject }) => ({
    title: subject
      ? l10n.t('A client repeatedly reads a large range: {0}', quoted)
      : l10n.t('A client repeatedly reads a large range'),
    remedy:
      showsKubernetes(cluster, node) || subject?.startsWith('/registry/')
        ? l10n.t(
            'Make that client read in pages, or watch. If it is an API server, its audit log names the real client.',
          )
        : l10n.t('Make that client read in pages, or watch.'),
    danger: l10n.t('Do not delete these keys blindly. A restore does not help.'),
  }),
  'clock-skew': () => ({
    title: l10n.t('The clocks of the machines differ'),
    remedy: l10n.t('Check the time synchronization on each of them.'),
    commands: ['timedatectl'],
  }),
  'address-changed': describeChangedAddress,
  'peer-unreachable': ({ cluster, members, quoted }) => {
    const targets = members.length > 0 ? members : cluster.members;
    const failures = cluster.failures.filter(({ to }) => targets.includes(to));
    const callers = [...new Set(failures.map(({ from }) => from))];
    const probes = targets
      .map(peerAddressOf)
      .flatMap(([host, port]) => (!/^\w/.test(host) ? [] : `nc -vz -w 3 ${shellWord(host)} ${port}`));
    return {
      title: l10n.t('Packets to the peer port get no answer: {0}', quoted),
      meaning: l10n.t(
        'They come from {0}. A firewall or a route drops them, unless the machine is off.',
        namesOfMembers(callers),
      ),
      remedy: l10n.t('Open the peer port between all members, in both directions. They need no restart.'),
      steps: callers
        .slice(0, 1)
        .map(caller => ({ kind: 'inspect', node: inferSetup(cluster, caller), commands: probes })),
    };
  },
  'peer-name-unknown': ({ cluster, node, quoted }) => ({
    title: l10n.t('The name of a member cannot be resolved: {0}', quoted),
    remedy: showsKubernetes(cluster, node)
      ? l10n.t('Check DNS. In Kubernetes, the Pod must exist, and its headless Service needs publishNotReadyAddresses.')
      : l10n.t('Check DNS and /etc/hosts on the machines of the other members.'),
  }),
  'scheme-mismatch': ({ subject }) =>
    subject === 'peer'
      ? {
          title: l10n.t('One side of the peer connections uses TLS, and the other does not'),
          meaning: l10n.t('Members call each other at the URLs in the member list. Flags do not change that list.'),
          remedy: l10n.t(
            'Listen with the scheme of the member list again. To change it, take one member at a time: member update, then its flags, then a restart.',
          ),
        }
      : {
          title: l10n.t('A client and etcd disagree about TLS'),
          remedy: l10n.t('Give the client the same scheme as in --listen-client-urls, http or https.'),
        },
  'cert-expired': words => ({
    title: words.time
      ? l10n.t('{0} expired at {1}', certificateText(words), words.time)
      : l10n.t('{0} has expired', certificateText(words)),
    ...adviseOnExpiredCertificate(words),
    danger:
      distributionOf(words.node).certificates === 'withRestart' || words.subject?.includes('ca')
        ? l10n.t('The data is intact, so do not restore a backup.')
        : l10n.t(
            'Do not restart a member that runs: it loses the connections that still work. The data is intact, so do not restore a backup.',
          ),
  }),
  'cert-wrong-ca': words => ({
    title: l10n.t('{0} is not signed by the CA that the other side trusts', certificateText(words)),
    remedy: `${l10n.t('First check that --trusted-ca-file and --peer-trusted-ca-file name the right CA.')} ${l10n.t("Install the cluster's CA there, issue the certificates from it, and RESTART etcd: it does not read the CA file again.")}`,
    steps: words.each((node, member) => {
      const steps = reissue(words.cluster, member, words.subject);
      const restarts = steps.some(({ kind }) => kind === 'issueCertificate') && words.subject !== 'client';
      return restarts ? [...steps, { kind: 'restart', node }] : steps;
    }),
  }),
  'ca-differs': words => {
    const { cluster, names, each } = words;
    const { source, usual = [] } = compareAuthorities(cluster.members) ?? {};
    const from = inferSetup(cluster, source?.member);
    return {
      title: l10n.t('The CA of {0} differs from that of {1}', names, namesOfMembers(usual.map(({ member }) => member))),
      remedy: l10n.t('Copy the CA of the cluster there, issue the certificates from it, and restart etcd.'),
      steps: each((node, member) => {
        if (distributionOf(node).certificates !== 'oneByOne') {
          return [];
        }
        return [
          {
            kind: 'copyAuthority',
            node: { ...node, host: member.node?.sshHost ?? node.host },
            from: { ...from, host: source?.member.node?.sshHost ?? from.host },
          },
          ...stepsOn(node, 'prepare', 'keepCertificates'),
          { kind: 'installAuthority', node, fingerprint: source?.certificate.fingerprint256 ?? '' },
          ...reissue(cluster, member, 'server,peer,client').filter(({ kind }) => kind === 'issueCertificate'),
          ...stepsOn(node, 'restart', 'restartKubernetes'),
        ];
      }),
    };
  },
  'cert-missing-san': words => ({
    title: l10n.t('{0} does not name the address at which it is used', certificateText(words)),
    meaning: l10n.t(
      'It can be the certificate of a different member, or the member calls from a different network interface.',
    ),
    remedy: `${l10n.t('Issue it again, with that address.')}${noRestart(words)}`,
    steps: words.each((_, member) => reissue(words.cluster, member, words.subject)),
  }),
  'cert-usage': words => ({
    title: l10n.t('{0} cannot be used for outgoing connections: it lacks the usage clientAuth', certificateText(words)),
    remedy: `${l10n.t('Issue it again, with both serverAuth and clientAuth.')}${noRestart(words)}`,
    steps: words.each((_, member) => reissue(words.cluster, member, words.subject)),
  }),
  'cert-issuer-usage': ({ quoted }) => ({
    title: l10n.t('The CA {0} cannot issue certificates for clients or peers: it lacks the usage clientAuth', quoted),
    meaning: l10n.t('etcd requires this extended key usage of every CA in the chain that limits its usages.'),
    remedy: l10n.t(
      'Issue that CA again with both serverAuth and clientAuth, or get the certificate from a different CA.',
    ),
  }),
  'cert-key-mismatch': ({ cluster, names, inspect }) => ({
    title: l10n.t('{0} cannot start: a private key does not belong to its certificate', names),
    remedy: l10n.t(
      'Install a certificate and a key that belong together. The printed commands have no output for such a pair.',
    ),
    steps: inspect((_, member) =>
      ['', 'peer-'].flatMap(side => {
        const certificate = inferFlag(cluster, member, `${side}cert-file`) ?? (side ? '' : 'CERTIFICATE');
        const key = inferFlag(cluster, member, `${side}key-file`) ?? 'KEY';
        return certificate && key
          ? [
              `cmp <(openssl x509 -in ${shellWord(certificate)} -noout -pubkey) <(openssl pkey -in ${shellWord(key)} -pubout)`,
            ]
          : [];
      }),
    ),
  }),
  'cert-unreadable': ({ names, subject, inspect }) => ({
    title: l10n.t('{0} cannot start: it cannot read a certificate or a key', names),
    remedy: l10n.t('Check that the file exists, is in PEM format, and can be read by the user that runs etcd.'),
    steps: inspect(() => (subject ? [`namei -l ${shellWord(subject)}`] : [])),
  }),
} satisfies Record<string, (words: Words) => CauseText>;

function describeMemoryLimit([member]: readonly KnownMember[]): string | undefined {
  const limit = member?.files.map(({ manifest }) => manifest && findMemoryLimit(manifest)).find(Boolean);
  return limit && l10n.t('Its manifest limits its memory to {0}.', shortened(limit));
}

function describeChangedAddress(words: Words): CauseText {
  const { cluster, members, names, quoted, subject, subjects, node, each } = words;
  const owner = cluster.members.find(
    other => !members.includes(other) && hasOwnAddress(other) && hostOfUrl(ownPeerUrl(other)) === subject,
  );
  if (owner && !subjects) {
    return {
      title: l10n.t('{0} is set to listen at {1}, which is the address of {2}', names, quoted, shortened(owner.name)),
      meaning: l10n.t('This happens if the settings of one node are copied to a different one.'),
      remedy: l10n.t('Put its own settings back, with its own name and address in all flags. Its data can stay.'),
      danger: l10n.t('Do not give the machine that address: two members would then have the same one.'),
    };
  }
  // A member that runs at its new address looks down to those that call its old one.
  const isDown = (member: KnownMember) => cluster.runStates.get(member) === 'down' && !hasOwnAddress(member);
  const isAnyDown = members.some(isDown);
  let title = l10n.t('{0} no longer has the address {1}', names, quoted);
  if (subject === undefined) {
    title = l10n.t('The address of {0} differs from the one in the member list', names);
  } else if (subjects) {
    title = l10n.t('The addresses of {0} have changed', names);
  }
  const meaning = isAnyDown ? l10n.t('If only a flag has a wrong address, correct that flag.') : undefined;
  if (distributionOf(node).managesMembers) {
    const remedy = l10n.t(
      'Give the machine its old address back. Otherwise, let it join again, or reset a single server with --cluster-reset.',
    );
    return { title, meaning, remedy };
  }
  const canUpdate = hasQuorum(cluster) !== false || members.every(member => isOnlyVoter(cluster, member));
  const steps = each((own, member) => {
    if (isDown(member)) {
      return moveToNewAddress(cluster, member, subjects?.get(member) ?? subject ?? hostOfUrl(own.peerUrl), canUpdate);
    }
    const update = updatePeerUrl(cluster, member, { ...own, peerUrl: ownPeerUrl(member) ?? setupPlaceholders.peerUrl });
    return canUpdate ? [...withTools(own), update] : [];
  });
  if (!canUpdate) {
    return { title, meaning, ...moveWithoutQuorum(words, steps) };
  }
  const remedy = isAnyDown
    ? l10n.t(
        'Give the machine its old address back. Otherwise, change three things: the flags, the certificates and the member list.',
      )
    : l10n.t('Correct its peer URL in the member list. With TLS, its certificates must name the new address too.');
  return { title, meaning, remedy, steps, plan: isAnyDown ? undefined : 'members' };
}

/** @param moves The steps that give the nodes their new addresses. */
function moveWithoutQuorum({ cluster, members }: Words, moves: readonly NodeStep[]): Remedy {
  const lost = l10n.t(
    'Without a quorum, the member list cannot be corrected. Give the machines their old addresses back, if you can.',
  );
  const others = (cluster.voters ?? cluster.members).filter(member => !members.includes(member));
  if (isMajority(others.length, others.length + members.length)) {
    return { remedy: adviseOnQuorum(cluster, members) };
  }
  // Members that have moved can still call one that has not, which can be enough for a quorum.
  if (moves.length > 0) {
    return {
      remedy: `${lost} ${l10n.t('Otherwise, change the flags and the certificates on each node. Then diagnose again, for the member list.')}`,
      steps: moves,
    };
  }
  const [newest] = listNewestMembers(cluster);
  if (!newest) {
    return {
      remedy: `${lost} ${l10n.t('Otherwise, run {0} for all nodes, to find the one with the newest data.', nameCommand('diagnose --ssh'))}`,
    };
  }
  const copy = copyData(cluster, newest);
  return {
    remedy: `${lost} ${l10n.t('Otherwise, restore all members from the data of {0}, which is the newest. That writes a list with the new peer URLs.', namesOfMembers([newest]))} ${adviseOnChangedCopy()}`,
    steps: [copy],
    commands: [writeRepairFor(cluster, { from: copy.file })],
    danger: l10n.t(
      'Do not empty a member, and do not restore an older backup: nothing shows that the data is the problem.',
    ),
    plan: 'restore',
  };
}

function adviseOnExpiredCertificate(words: Words): Pick<CauseText, 'remedy' | 'steps'> {
  if (words.subject === 'client' && distributionOf(words.node).certificates === 'byHand') {
    return { remedy: l10n.t('Renew the certificate of that client.') };
  }
  return words.subject?.includes('ca')
    ? {
        remedy: l10n.t(
          'Renew the CA, install it on ALL members and clients, and restart etcd: it does not read the CA file again. New certificates from the expired CA do not help.',
        ),
      }
    : {
        remedy: `${l10n.t('Renew the certificates on ALL members: they usually expire together.')}${noRestart(words)}`,
        steps: renewCertificates(words.cluster),
      };
}
