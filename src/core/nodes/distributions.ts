/** All distributions, and the scripts that they write for the steps of a plan. */

import { shellWord } from '../base/safeText';
import {
  apiServerClientIn,
  type Commands,
  check,
  clientIn,
  type Distribution,
  defineAsOwner,
  defineFindOwner,
  defineIsTrusted,
  findWorkFolder,
  kubeadmCertificateFolders,
  type Layout,
  type MemberTraces,
  manifests,
  usualDataDirectory,
} from './driver';
import { k0s } from './internal/distributions/k0s';
import { kubeadm } from './internal/distributions/kubeadm';
import { openshift } from './internal/distributions/openShift';
import { other } from './internal/distributions/other';
import { k3s, rke2 } from './internal/distributions/rancher';
import { findSettings, systemd } from './internal/distributions/systemd';
import { talos } from './internal/distributions/talos';
import {
  blanks,
  type DistributionId,
  type NodeProfile,
  type NodeSetup,
  type NodeStep,
  type StepKind,
  type System,
  systems,
} from './nodeProfile';

// The list of the distributions. One with procedures has its own file.

const canonical: Layout = {
  label: 'Canonical Kubernetes',
  dataDirectory: '/var/snap/k8s/common/var/lib/etcd/data',
  client: apiServerClientIn('/etc/kubernetes/pki'),
  lacksStaticPods: true,
};

const minikube: Layout = {
  label: 'minikube',
  dataDirectory: '/var/lib/minikube/etcd',
  service: 'kubelet',
  manifests,
  client: apiServerClientIn('/var/lib/minikube/certs'),
};

const microk8s: Layout = {
  label: 'MicroK8s',
  dataDirectory: '/var/snap/microk8s/common/var/run/etcd',
  service: 'snap.microk8s.daemon-etcd',
  client: clientIn('/var/snap/microk8s/current/certs', 'ca.crt', 'server'),
  clientPort: 12379,
};

const kubespray: Layout = {
  label: 'Kubespray',
  dataDirectory: usualDataDirectory,
  service: 'etcd',
  settingsFiles: ['/etc/etcd.env'],
  client: {
    caFile: '/etc/ssl/etcd/ssl/ca.pem',
    certificateFile: '/etc/ssl/etcd/ssl/admin-NODE.pem',
    keyFile: '/etc/ssl/etcd/ssl/admin-NODE-key.pem',
  },
  certificateFolders: kubeadmCertificateFolders,
};

/** If the files or the keys of several are present, the first one counts: RKE2 also has the keys of k3s. */
export const distributions: Readonly<Record<DistributionId, Layout> & Record<System, Distribution>> = {
  openshift,
  rke2,
  k3s,
  kubeadm,
  canonical,
  minikube,
  k0s,
  microk8s,
  kubespray,
  systemd,
  talos,
};

export const allDistributions: readonly (Layout & { readonly id: DistributionId })[] = Object.entries(
  distributions,
).map(([id, layout]) => ({ ...layout, id: id as DistributionId }));

function isSystem(id: DistributionId | undefined): id is System {
  return systems.some(system => system === id);
}

export function distributionOf({ system }: Pick<NodeSetup, 'system'>): Distribution {
  return system === 'other' ? other : distributions[system];
}

/**
 * Returns what runs the member of a node that was probed. A unit also counts beside the files of a distribution, as
 * with Kubespray.
 */
export function identifySystem({ launcher, distribution }: NodeProfile): System | undefined {
  if (launcher?.kind === 'unit') {
    return 'systemd';
  }
  return isSystem(distribution) ? distribution : undefined;
}

/** Returns what probably runs a member whose node was not probed. */
export function recognizeSystem(traces: MemberTraces): System | undefined {
  return systems.find(id => distributions[id].isRecognized(traces));
}

/** Returns the system that a text is from, by the words of its commands and programs. */
export function recognizeWords(text: string): System | undefined {
  return allDistributions
    .map(({ id }) => id)
    .filter(isSystem)
    .find(id => distributions[id].words?.test(text));
}

/** Returns the distinct values of a field among all distributions. */
export function collectFromDistributions(
  field: 'dataDirectory' | 'service' | 'manifests' | 'settingsFiles',
): readonly string[] {
  return [...new Set(allDistributions.flatMap(distribution => distribution[field] ?? []))];
}

/** Completes what is known about a node with what is usual for its system. */
export function assumeSetup(system: NodeSetup['system'], known: Partial<NodeSetup> = {}): NodeSetup {
  const usual = distributionOf({ system });
  return {
    system,
    host: known.host ?? known.name ?? '',
    // A leading hyphen would be an option, and the other characters separate the members in `--initial-cluster`.
    name: known.name && /^\w[^,=\s]*$/.test(known.name) ? known.name : blanks.name,
    peerUrl: known.peerUrl && /^\w[^=\s]*$/.test(known.peerUrl) ? known.peerUrl : blanks.peerUrl,
    dataDirectory: known.dataDirectory ?? usual.dataDirectory,
    endpoint: known.endpoint ?? `${usual.client ? 'https' : 'http'}://127.0.0.1:2379`,
    client: known.client ?? usual.client,
    unit: known.unit ?? usual.service ?? blanks.unit,
  };
}

// Turns steps into scripts.

/**
 * Returns the commands of a step; undefined if a person has to carry it out.
 * @param run See `nameRun`. Only a step with a work folder requires it.
 */
export function writeCommands<Kind extends StepKind>(step: NodeStep<Kind>, run = ''): Commands | undefined {
  return distributionOf(step.node).driver[step.kind]?.(step, run);
}

const localKinds: readonly StepKind[] = ['rebuild', 'upload', 'createJoinToken', 'copyAuthority'];

/** Returns true if a step runs on the user's machine, and not on its node. */
export function isLocalStep({ kind, node }: NodeStep): boolean {
  return localKinds.includes(kind) || !distributionOf(node).hasShell;
}

/**
 * Returns a script in which each command runs only if those before it have succeeded, whatever the options of the
 * shell. It is one subshell: a part of it runs nothing, and it neither ends nor changes the shell into which it is
 * pasted. It has no comments, because an interactive zsh would run them.
 */
export function writeScript(node: NodeSetup, run: string, commands: Commands): string {
  const all = [...checkBlanks([...defineNames(node, run, commands), ...commands].join()), ...commands];
  const definitions = defineNames(node, run, all);
  if (definitions.length === 0 && all.length === 1) {
    return all.join();
  }
  const chain = all.map(command => (command.includes(' ||') ? `{ ${command}; }` : command));
  return ['(', ...definitions, chain.join(' &&\n'), ')'].join('\n');
}

/** The quotes keep an editor from replacing the blank in all places. */
function checkBlanks(script: string): Commands {
  return Object.values(blanks)
    .filter(blank => new RegExp(`\\b${blank}\\b`).test(script))
    .map(blank => check(`[ ${blank} != ${blank.replace('_', "''_")} ]`, `Replace ${blank} everywhere first.`));
}

/** Returns the definitions that the commands use. */
function defineNames(node: NodeSetup, run: string, commands: Commands): readonly string[] {
  const { caFile, certificateFile, keyFile } = node.client ?? {};
  const files = Object.entries({ CACERT: caFile, CERT: certificateFile, KEY: keyFile }).flatMap(([name, path]) =>
    path ? `ETCDCTL_${name}=${shellWord(path)}` : [],
  );
  const definitions: readonly (readonly [use: RegExp, definition: string])[] = [
    [/\$run\b/, `run=${shellWord(run)}`],
    [/\$\{?data\b|\bas_owner /, `data=${shellWord(node.dataDirectory)}`],
    [/\$work\b/, `work=${findWorkFolder(node, run)}`],
    [/\/etcdctl /, files.length > 0 ? ['export', ...files].join(' \\\n  ') : ''],
    [/\b(?:fail|pause|as_owner) |"\$@"/, `fail() { printf '%s\\n' "$1" >&2; exit 1; }`],
    [/\b(?:find_owner|is_trusted|as_owner) /, defineFindOwner],
    [/\bis_trusted /, defineIsTrusted],
    [/\bas_owner /, defineAsOwner],
    [/\bpause /, 'within() { end=$(($(date +%s) + $1)); }'],
    // Its output also ends a script whose connection is gone.
    [/\bpause /, 'pause() { [ "$(date +%s)" -lt "$end" ] && echo Waiting && sleep 2 || fail "$1"; }'],
    [/"\$@"/, findSettings(node).join('\n')],
  ];
  const used = definitions.filter(([use]) => commands.some(command => use.test(command)));
  return used.map(([, definition]) => definition).filter(Boolean);
}
