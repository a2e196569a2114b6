/** The remedies that several causes share. Each was tried on real members: see test/integration/diagnosis. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '../../core/base/shellWord';
import { type Cluster, isAlone } from '../../core/diagnosis/clusterPicture';
import type { CauseId, Finding } from '../../core/diagnosis/finding';
import { flagOf, hostOf, idOf, initialClusterOf, type Member, peerUrlOf } from '../../core/diagnosis/knownMember';
import { findUnusedDatabases } from '../../core/diagnosis/rules/startRules';
import { distributions, isRancher } from '../../core/nodes/distributions';
import { firstNames, nameText, shortened } from '../../report/messageText';
import { setMemberAside } from '../backups/restoreGuide/restoreCommands';
import { directoriesOf } from './directorySection';
import { chained, comment, isComment, MemberCommands } from './memberCommands';

export interface Remedy {
  /** What to do, in a sentence or two. */
  readonly remedy: string;
  readonly commands?: readonly string[];
  /** To run instead of `commands`, if the user decides so. */
  readonly alternative?: readonly string[];
  /** What would lose data here. By default: any repair of the data, because it is intact. */
  readonly danger?: string;
  /** The plan of etcdscope that it leads to. */
  readonly plan?: 'members' | 'restore' | 'rebuild' | 'freeSpace';
}

export function namesOfMembers(members: readonly Member[]): string {
  const names = members.map(({ name }) => nameText(name));
  return names.length === 0 ? 'etcd' : firstNames(names, 5);
}

/** Returns the members through which the cluster can be changed: those that are not known to be out. */
export function othersOf({ members, voters, states }: Cluster, member: Member | undefined): readonly Member[] {
  const all = (voters ?? members).filter(each => each !== member);
  const serving = all.filter(each => states.get(each) === 'serving');
  const listed = member ? initialClusterOf(member).filter(([name]) => name !== member.name) : [];
  const named = listed.map(
    ([name, listedUrl]): Member => ({ name, listedUrl, isNamed: true, ids: new Set(), runs: [], files: [] }),
  );
  return [serving, all.filter(each => states.get(each) !== 'down'), named].find(list => list.length > 0) ?? [];
}

function nameOf({ name, isNamed }: Member): string {
  // A name that begins with a hyphen would be an option.
  return isNamed && /^\w/.test(name) ? name : 'NAME';
}

/** Returns `--initial-cluster` for a member that joins. etcd compares only the URLs, so any name will do for the others. */
export function initialClusterFor({ members, voters }: Cluster, joiner: Member): string {
  const listed = (voters ?? members).filter(each => each !== joiner && peerUrlOf(each));
  const others =
    listed.length > 0
      ? listed.map(each => [each.isNamed ? each.name : (idOf(each) ?? each.name), each.listedUrl ?? peerUrlOf(each)])
      : initialClusterOf(joiner);
  const entries = [
    ...others.filter(([name]) => name !== joiner.name),
    [nameOf(joiner), peerUrlOf(joiner) ?? 'PEER_URL'],
  ];
  return entries.length > 1 ? entries.map(entry => entry.join('=')).join(',') : 'LIST_THAT_MEMBER_ADD_PRINTS';
}

/** Returns the commands with which a stopped member without data joins. */
export function join(cluster: Cluster, member: Member, isListed = false): readonly string[] {
  const on = new MemberCommands(cluster, member);
  const add = ['member add', shellWord(nameOf(member)), `--peer-urls=${shellWord(peerUrlOf(member) ?? 'PEER_URL')}`];
  const settings = { 'initial-cluster': initialClusterFor(cluster, member), 'initial-cluster-state': 'existing' };
  const edits = on.set(settings, true);
  // With its old settings, it would start under its old ID.
  const start = edits.some(isComment) ? [comment(l10n.t('Start etcd.'))] : on.start();
  return [...(isListed ? [] : [on.etcdctl(add, othersOf(cluster, member))]), ...edits, ...start];
}

/**
 * Returns the commands that give a member a new copy of the data. Its old files are kept beside the new ones.
 * @param step `remove` if it is still in the member list, `add` if it is not, `start` if it is listed but has never run there.
 * @param first Commands of etcdctl to run while the member still does.
 */
export function rejoin(
  cluster: Cluster,
  member: Member,
  step: 'remove' | 'add' | 'start',
  first: readonly string[] = [],
): readonly string[] {
  const on = new MemberCommands(cluster, member);
  const others = othersOf(cluster, member);
  if (isRancher(on.system)) {
    // Their controller removes the member of a node that is deleted, and a server without data joins as a new one.
    const folder = `${distributions[on.system].serverFolder}/db`;
    const node = shellWord(nameOf(member).replace(/-[\da-f]{8}$/, ''));
    const elsewhere = [comment(l10n.t('On a healthy server:')), `kubectl delete node ${node}`];
    const again = comment(
      l10n.t('On {0}, which must have the setting server with the URL of a healthy server:', nameText(member.name)),
    );
    return [
      on.on(),
      ...on.stop(),
      ...elsewhere,
      again,
      `mv ${folder} ${folder}.before-rejoin.$(date +%s)`,
      ...on.start(),
    ];
  }
  // The log can be outdated, or forged by a client.
  const isDown = cluster.states.get(member) === 'down' && flagOf(member, 'advertise-client-urls') !== undefined;
  const unlessHealthy = isDown ? [`! ${on.etcdctl(['endpoint health'], [member])}`] : [];
  // Without a quorum or without credentials, nothing else runs.
  const ifPossible = on.etcdctl(['endpoint health'], others.slice(0, 1));
  const remove = step === 'remove' ? [on.etcdctl(['member remove', on.idOf(member, others)], others)] : [];
  const aside = `{ ${setMemberAside(on.dataDirectory, 'rejoin')}; }`;
  const steps = [
    ifPossible,
    ...first,
    ...unlessHealthy,
    ...on.stop(),
    ...remove,
    aside,
    ...join(cluster, member, step === 'start'),
  ];
  return [...on.onWithEtcdctl(), ...chained(steps)];
}

export const othersAreNewer = () =>
  l10n.t('Do not restore a backup, and do not use --force-new-cluster: the other members have newer data.');

const lossesOfData: readonly CauseId[] = [
  'already-bootstrapped',
  'raft-log-lost',
  'db-damaged',
  'wal-damaged',
  'db-not-recoverable',
];

/** Returns the remedy for members whose own data cannot be used. */
export function replace(cluster: Cluster, members: readonly Member[], causes: readonly Finding[]): Remedy {
  const remedy = replaceOrRebuild(cluster, members, causes);
  const isEmptied = (member: Member) =>
    causes.some(
      ({ id, members: own }) => ['already-bootstrapped', 'raft-log-lost'].includes(id) && own.includes(member),
    );
  const unused = members
    .filter(isEmptied)
    .flatMap(findUnusedDatabases)
    .find(({ file }) => file.endsWith('/member/snap/db'));
  const first =
    unused &&
    l10n.t(
      'FIRST check {0}. If that is its latest data, point --data-dir, or hostPath in its manifest, back to it, and do nothing else. Otherwise:',
      shortened(unused.file),
    );
  return first ? { ...remedy, remedy: `${first} ${remedy.remedy}` } : remedy;
}

function replaceOrRebuild(cluster: Cluster, members: readonly Member[], causes: readonly Finding[]): Remedy {
  const [member] = members;
  const on = new MemberCommands(cluster, member);
  const alone = member && isAlone(cluster, member);
  const { voters = [], states, quorum } = cluster;
  const intact = voters.filter(
    each => !causes.some(cause => lossesOfData.includes(cause.id) && cause.members.includes(each)),
  );
  if (
    member &&
    alone === false &&
    (quorum === 'kept' || (quorum === 'unknown' && voters.length === 0) || intact.length > voters.length / 2)
  ) {
    const remedies = {
      kept: l10n.t('Replace the member. It gets a new copy of the data from the others.'),
      unknown: l10n.t(
        'If the other members have a quorum, replace this one. If not, diagnose their logs too, and change nothing yet.',
      ),
      lost: l10n.t(
        'FIRST bring back {0}, whose data shows no fault. With a quorum, replace this member.',
        namesOfMembers(intact.filter(each => states.get(each) === 'down')),
      ),
    };
    return {
      remedy: remedies[quorum],
      commands: members.flatMap(each => rejoin(cluster, each, 'remove')),
      ...(quorum === 'unknown' && {
        alternative: [
          comment(
            l10n.t(
              'ONLY if a majority of the members is lost for good. Add --from for each other member, and for the newest backup:',
            ),
          ),
          `etcdscope snapshot rebuild rebuilt.db --from ${on.dataDirectory}`,
        ],
      }),
      danger: `${othersAreNewer()} ${l10n.t('Do not delete single files of the data directory.')}`,
      plan: 'members',
    };
  }
  const survivors = othersOf(cluster, member).filter(each => !members.includes(each) && each.runs.length > 0);
  const newest =
    survivors.length > 0 ? l10n.t('The newest data is in the data directory of {0}.', namesOfMembers(survivors)) : '';
  const given = member?.files.find(({ directory }) => directory)?.name;
  const directory =
    given !== undefined && !on.flag('data-dir') ? shellWord(given.replace(/^-/, './-')) : on.dataDirectory;
  const further = directoriesOf(cluster)
    .filter(({ name }) => name !== given && !on.flag('data-dir'))
    .map(({ name }) => ` --from ${shellWord(name.replace(/^-/, './-'))}`);
  return {
    remedy: [
      alone === undefined
        ? l10n.t(
            'If the cluster has other members, diagnose their logs first: with a quorum, this one is only replaced.',
          )
        : '',
      l10n.t('Keep a copy of the data directory, rebuild a snapshot from what is left in it, and restore that.'),
      newest,
    ]
      .join(' ')
      .trim(),
    commands: [
      on.on(),
      `cp -a ${directory} ${directory}.copy.$(date +%s)`,
      comment(
        alone || further.length > 0
          ? l10n.t('Add --from for the newest backup:')
          : l10n.t('Add --from for the newest backup, and for the data directory of each other member:'),
      ),
      `etcdscope snapshot rebuild rebuilt.db --from ${directory}${further.join('')}`,
      on.restorePlan.replace('BACKUP.db', 'rebuilt.db'),
    ],
    danger: l10n.t(
      'Do not move or delete the data directory to make etcd start: it then looks healthy, but has no keys.',
    ),
    plan: 'rebuild',
  };
}

/** Returns the command that gives the others the peer URL that a member really has. */
export function updatePeerUrl(cluster: Cluster, member: Member, url = peerUrlOf(member)): string {
  const others = othersOf(cluster, member).filter(each => cluster.states.get(each) !== 'down');
  const [on, through] = [new MemberCommands(cluster, member), others.length > 0 ? others : [member]];
  return on.etcdctl(
    ['member update', on.idOf(member, through), `--peer-urls=${shellWord(url ?? 'PEER_URL')}`],
    through,
  );
}

/** Returns the commands that issue certificates again. `roles` are those of `FoundCertificate`, with commas. */
export function reissue(
  cluster: Cluster,
  members: readonly Member[],
  roles: string,
  isRenewal: boolean,
): readonly string[] {
  const names: Readonly<Record<string, string>> = {
    server: 'etcd-server',
    peer: 'etcd-peer',
    client: 'apiserver-etcd-client',
  };
  const chosen = roles.split(',').filter(role => role in names);
  const on = new MemberCommands(cluster, members[0]);
  const where = comment(
    l10n.t('On {0}:', members.length > 0 ? namesOfMembers(members) : l10n.t('each node of the control plane')),
  );
  if (on.isRancher) {
    // A rotation keeps the names and usages of a certificate.
    return isRenewal
      ? [where, comment(l10n.t('One node at a time:')), ...on.stop(), `${on.system} certificate rotate`, ...on.start()]
      : [];
  }
  if (on.system === 'kubeadm' && isRenewal && chosen.length > 1) {
    // Those of the API server and of kubectl expire on the same day.
    return [where, 'kubeadm certs renew all'];
  }
  if (on.system === 'kubeadm') {
    const fileOf = (role: string) => `/etc/kubernetes/pki/${role === 'client' ? names[role] : `etcd/${role}`}`;
    // kubeadm renews a certificate with the names that it has, and creates one only if its files are missing.
    const issue = (role: string) =>
      isRenewal
        ? [`kubeadm certs renew ${names[role]}`]
        : [
            `for file in ${fileOf(role)}.crt ${fileOf(role)}.key; do mv $file $file.old; done`,
            `kubeadm init phase certs ${names[role]}`,
          ];
    return chosen.length > 0
      ? [
          where,
          ...chosen.flatMap(issue),
          ...(chosen.includes('client') ? ['kubeadm certs renew etcd-healthcheck-client'] : []),
        ]
      : [];
  }
  const paths = chosen.flatMap(role =>
    role === 'client' ? [] : (on.flag(role === 'peer' ? 'peer-cert-file' : 'cert-file') ?? []),
  );
  return paths.length > 0
    ? [
        where,
        ...paths.map(
          path => `openssl x509 -in ${shellWord(path)} -noout -issuer -dates -ext subjectAltName,extendedKeyUsage`,
        ),
      ]
    : [];
}

/** Returns the commands that compact and defragment, or only the one that disarms the alarm. */
export function freeSpace(cluster: Cluster, hasRoom: boolean): readonly string[] {
  const on = new MemberCommands(cluster, undefined);
  const all = cluster.voters ?? cluster.members;
  const first = all.slice(0, 1);
  const revision = `"$(${on.etcdctl(['endpoint status -w fields'], first)} | sed -n 's/^"Revision" : //p')"`;
  const steps = [
    on.etcdctl(['compact --physical', revision], first),
    ...(all.length > 0 ? all.map(each => [each]) : [[]]).map(one => on.etcdctl(['defrag --command-timeout=10m'], one)),
  ];
  return [...on.onWithEtcdctl(), ...(hasRoom ? [] : steps), on.etcdctl(['alarm disarm'], first)];
}

/** Returns the host and the port at which the others reach a member. */
export function peerPortOf(member: Member): readonly [host: string, port: string] {
  const url = member.listedUrl ?? peerUrlOf(member) ?? flagOf(member, 'listen-peer-urls');
  return [hostOf(url), /:(\d+)\/?$/.exec(url ?? '')?.[1] ?? '2380'];
}
