/** What a repair must know about a machine besides its profile. It only reads. */

import { X509Certificate } from 'node:crypto';
import type { Member } from '../diagnosis/knownMember';
import { assumeSetup, distributionOf, distributions, identifySystem } from '../nodes/distributions';
import { pki } from '../nodes/distributions/kubeadm';
import { adminConfiguration, adminKubectl, findEncryptionConfiguration } from '../nodes/drivers/controlPlaneSteps';
import { localClient, type NodeProfile } from '../nodes/nodeProfile';
import { writeScript } from '../nodes/nodeScript';
import { blanks, type NodeSetup } from '../nodes/nodeSetup';
import { lockFile, lockSeconds, type NodeShell, type ScriptResult } from './nodeShell';
import { journalFile } from './repairJournal';

export interface Machine {
  /** Only from files that root owns, and never from a log or a process. */
  readonly node: NodeSetup;
  readonly profile: NodeProfile;
  /** Absent if it runs only an API server. */
  readonly member: Member | undefined;
  /** Why etcdscope does not change it, with the file or the flag. */
  readonly doubt:
    | { readonly reason: 'system' | 'moved' | 'owner' | 'setting' | 'process' | 'locked'; readonly subject: string }
    | undefined;
  /** Its content, which is empty if there is none. */
  readonly journal: string;
  /** When a step was last noted in the journal, in milliseconds since 1970 by the clock of the node. */
  readonly journalWrittenAt: number | undefined;
  /** The `--etcd-servers` of its API server, also if that is stopped. */
  readonly etcdServers: string;
  /** What kubectl says with its `admin.conf`; undefined if it has none, or no kubectl that root can safely run. */
  readonly kubectl: ScriptResult | undefined;
  /** When the certificate in its `admin.conf` expires, and when its database was last written, in milliseconds since 1970. */
  readonly adminExpiry: number | undefined;
  readonly writtenAt: number | undefined;
  /** False if its data directory has no write-ahead log. An etcd that waits to join has only an empty database. */
  readonly hasLog: boolean;
  /** The certificate of the CA of Kubernetes, in PEM; empty if it has none. */
  readonly authority: string;
}

/** What needs no quotes in a shell, in sed or in YAML. */
const plainValue = /^[\w/][\w.:/,[\]-]*$/;

/** @throws as the shell does. */
export async function surveyMachine(
  host: string,
  profile: NodeProfile,
  member: Member | undefined,
  shell: NodeShell,
): Promise<Machine> {
  const node = readSetup(host, profile, member);
  const run = (...commands: readonly string[]) => shell.run(writeScript(node, '', commands));
  const read = async (...commands: readonly string[]) => {
    const { isSuccess, output } = await run(...commands);
    return isSuccess ? output.trim() : '';
  };
  const isFree = (await run(`[ ! -e ${lockFile} ] || flock -w ${lockSeconds} ${lockFile} true`)).isSuccess;
  const foreign = profile.foreignFile ?? '';
  const hasKubectl = (await run(`[ -e ${adminConfiguration} ]`, 'is_trusted kubectl')).isSuccess;
  const doubts: readonly (Machine['doubt'] | false)[] = [
    !isFree && { reason: 'locked', subject: lockFile },
    member && findDoubt(node, profile),
    foreign !== '' && { reason: 'owner', subject: foreign },
  ];
  return {
    node,
    profile,
    member,
    doubt: doubts.find(Boolean) || undefined,
    journal: await readJournal(shell),
    journalWrittenAt: Number(await read(`stat -c %Y ${journalFile}`)) * 1000 || undefined,
    etcdServers: await read(...findEncryptionConfiguration, `echo "$server" | grep -oE -e '--etcd-servers[= ][^ ]+'`),
    kubectl: hasKubectl
      ? await run(`timeout 20 ${adminKubectl} get --raw=/api/v1/namespaces/kube-system >/dev/null`)
      : undefined,
    adminExpiry: readExpiry(await read(`sed -n 's/^ *client-certificate-data: //p' ${adminConfiguration}`)),
    writtenAt: Number(await read('stat -c %Y "$data/member/snap/db"')) * 1000 || undefined,
    hasLog: (await run('ls "$data"/member/wal/*.wal')).isSuccess,
    authority: await read(`cat ${pki}/ca.crt`),
  };
}

export async function readJournal(shell: NodeShell): Promise<string> {
  return (await shell.run(`[ ! -e ${journalFile} ] || cat ${journalFile}`)).output;
}

function readSetup(host: string, profile: NodeProfile, member: Member | undefined): NodeSetup {
  const { flags, hostname, dataDirectory, endpoint } = profile;
  if (!member) {
    return assumeSetup('kubeadm', { host, name: hostname });
  }
  const system = identifySystem(profile) ?? 'other';
  return assumeSetup(system, {
    host,
    // Debian's unit names the member after the host.
    name: flags.get('name') ?? hostname,
    peerUrl: flags.get('initial-advertise-peer-urls') ?? 'http://localhost:2380',
    dataDirectory,
    endpoint,
    client: distributionOf({ system }).isPlainEtcd ? chooseClient(profile) : undefined,
  });
}

function chooseClient(profile: NodeProfile): NodeSetup['client'] {
  return profile.endpoint.startsWith('https:') ? localClient(profile) : {};
}

function findDoubt(node: NodeSetup, profile: NodeProfile): Machine['doubt'] {
  const { flags, processFlags, launcher, distribution = 'systemd' } = profile;
  const { execution } = distributionOf(node);
  if (!execution?.isInUsualPlace(profile)) {
    const isMoved = execution !== undefined && launcher?.kind === 'parkedManifest';
    return { reason: isMoved ? 'moved' : 'system', subject: launcher?.path ?? distributions[distribution].label };
  }
  const values = {
    name: node.name,
    'initial-advertise-peer-urls': node.peerUrl,
    'data-dir': flags.get('data-dir')?.startsWith('/') ? node.dataDirectory : '',
  };
  const isUsable = (value: string) => plainValue.test(value) && !Object.values<string>(blanks).includes(value);
  const unusable = flags.has('wal-dir') ? 'wal-dir' : Object.entries(values).find(([, value]) => !isUsable(value))?.[0];
  if (unusable) {
    return { reason: 'setting', subject: unusable };
  }
  const different = Object.keys(values).find(
    name => processFlags?.has(name) && processFlags.get(name) !== (name === 'name' ? node.name : flags.get(name)),
  );
  return different === undefined ? undefined : { reason: 'process', subject: different };
}

function readExpiry(base64: string): number | undefined {
  try {
    return Date.parse(new X509Certificate(Buffer.from(base64, 'base64')).validTo);
  } catch {
    // It can have a token instead.
    return undefined;
  }
}
