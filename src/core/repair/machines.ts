/** The machines that were named for a repair, as the repair sees them. Nothing here changes a machine. */
import { X509Certificate } from 'node:crypto';
import { type Diagnosis, listProfiles } from '../diagnosis/diagnose';
import type { KnownMember } from '../diagnosis/knownMember';
import { assumeSetup, distributionOf, distributions, identifySystem } from '../nodes/distributions';
import {
  findEncryptionConfiguration,
  kubeadmAdminConfiguration,
  kubeadmKubectl,
  kubeadmPkiFolder,
} from '../nodes/kubeadmLayout';
import { nodeLockFile } from '../nodes/nodePaths';
import { localClient, type NodeProfile } from '../nodes/nodeProfile';
import { writeScript } from '../nodes/nodeScript';
import { type NodeSetup, setupPlaceholders } from '../nodes/nodeSetup';
import type { NodeShell, ScriptResult } from '../nodes/nodeShell';
import { isPlainValue, stoppedApiServer } from './observedCluster';
import type { Doubt } from './repairRefusal';

export interface Machine extends Partial<KubernetesFacts> {
  /** Only from files that root owns, and never from a log or a process. */
  readonly node: NodeSetup;
  readonly profile: NodeProfile;
  /** Absent if it runs only an API server, or nothing. */
  readonly member: KnownMember | undefined;
  readonly doubt: Doubt | undefined;
}

/** What only a repair reads, because a diagnosis runs no kubectl. */
interface KubernetesFacts {
  /** The `--etcd-servers` of its API server, also if that is stopped. */
  readonly etcdServers: string;
  /** True if a repair has moved the manifest of its API server away. */
  readonly isApiServerStopped: boolean;
  /** What kubectl says with its `admin.conf`; undefined if it has none, or no kubectl that root can safely run. */
  readonly kubectl: ScriptResult | undefined;
  /** When the certificate in its `admin.conf` expires, in milliseconds since 1970. */
  readonly adminExpiry: number | undefined;
  /** The certificate of the CA of Kubernetes, in PEM; empty if it has none. */
  readonly authority: string;
}

/** Returns the machines that a diagnosis has probed with the rights of root. */
export function listMachines(diagnosis: Diagnosis): readonly Machine[] {
  const { cluster, states } = diagnosis;
  return listProfiles(diagnosis)
    .filter(({ isComplete }) => isComplete)
    .map(profile => {
      const owner = cluster.members.find(({ node }) => node && node.sshHost === profile.sshHost);
      const member = owner && states.get(owner)?.kind !== 'reset' ? owner : undefined;
      const node = readSetup(profile.sshHost ?? profile.hostname, profile, member);
      return { node, profile, member, doubt: findDoubtAboutNode(node, profile, member) };
    });
}

/** @throws as the shell does. */
export async function addKubernetesFacts(machine: Machine, shell: NodeShell): Promise<Machine> {
  const run = (...commands: readonly string[]) => shell.run(writeScript(machine.node, '', commands));
  const read = async (...commands: readonly string[]) => {
    const { isSuccess, output } = await run(...commands);
    return isSuccess ? output.trim() : '';
  };
  const hasKubectl = (await run(`[ -e ${kubeadmAdminConfiguration} ]`, 'is_trusted kubectl')).isSuccess;
  return {
    ...machine,
    etcdServers: await read(...findEncryptionConfiguration, `echo "$server" | grep -oE -e '--etcd-servers[= ][^ ]+'`),
    isApiServerStopped: (await run(`[ -e ${stoppedApiServer} ]`)).isSuccess,
    kubectl: hasKubectl
      ? await run(`timeout 20 ${kubeadmKubectl} get --raw=/api/v1/namespaces/kube-system >/dev/null`)
      : undefined,
    adminExpiry: readExpiry(await read(`sed -n 's/^ *client-certificate-data: //p' ${kubeadmAdminConfiguration}`)),
    authority: await read(`cat ${kubeadmPkiFolder}/ca.crt`),
  };
}

function readSetup(host: string, profile: NodeProfile, member: KnownMember | undefined): NodeSetup {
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

function findDoubtAboutNode(node: NodeSetup, profile: NodeProfile, member: KnownMember | undefined): Doubt | undefined {
  // Without these, the probe would report a lock or a wrong owner.
  if (profile.missingTools.length > 0) {
    return { reason: 'missingTool', subject: profile.missingTools.join(', ') };
  }
  if (profile.isLocked) {
    return { reason: 'locked', subject: nodeLockFile };
  }
  const doubt = member && checkSettings(node, profile);
  return doubt ?? (profile.foreignFile === undefined ? undefined : { reason: 'owner', subject: profile.foreignFile });
}

function checkSettings(node: NodeSetup, profile: NodeProfile): Doubt | undefined {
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
  const isUsable = (value: string) => isPlainValue(value) && !Object.values<string>(setupPlaceholders).includes(value);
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
