/** Finds the etcd of a control plane node, and reads its certificates there. */
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { shellWord } from '../../report/etcdctlCommand';
import { type ProgramTools, programError } from './programs';
import { runOnHost } from './ssh';

/** The fields of a connection that say how its cluster is reached. */
export type Reach = Pick<ConnectionConfiguration, 'endpoints' | 'ssh' | 'kubectl' | 'tls' | 'username'>;

export interface FoundEtcd {
  /** What was recognized, such as `kube-apiserver` or `k3s`. */
  readonly system: string;
  readonly reach: Reach;
  /** The `--etcd-prefix` of an API server. */
  readonly prefix?: string;
}

/** The folder below the home folder in which a user without passwordless sudo keeps copies of the certificates. */
const copiesFolder = '.etcd-certificates';

const apiServerPair = ['etcd/ca.crt', 'apiserver-etcd-client.crt', 'apiserver-etcd-client.key'] as const;
const rancherPair = ['server-ca.crt', 'client.crt', 'client.key'] as const;

/**
 * Where each system keeps its certificates, according to its documentation: the folder, then the CA, the certificate and the key. NODE is
 * the short host name.
 */
const knownPlaces: readonly (readonly [system: string, folder: string, files: readonly string[], port?: number])[] = [
  ['kubeadm', '/etc/kubernetes/pki', ['etcd/ca.crt', 'etcd/healthcheck-client.crt', 'etcd/healthcheck-client.key']],
  ['Canonical Kubernetes', '/etc/kubernetes/pki', apiServerPair],
  ['minikube', '/var/lib/minikube/certs', apiServerPair],
  ['k3s', '/var/lib/rancher/k3s/server/tls/etcd', rancherPair],
  ['RKE2', '/var/lib/rancher/rke2/server/tls/etcd', rancherPair],
  ['k0s', '/var/lib/k0s/pki', apiServerPair],
  ['MicroK8s', '/var/snap/microk8s/current/certs', ['ca.crt', 'server.crt', 'server.key'], 12379],
  ['Kubespray', '/etc/ssl/etcd/ssl', ['ca.pem', 'admin-NODE.pem', 'admin-NODE-key.pem']],
];

const maxFound = 20;
/** The maximum size of a certificate file in bytes, the same as for a local file. */
const maxPemBytes = 4 * 1024 * 1024;

/** A shell function that is true if a file exists, or may exist in a folder that the user cannot search. */
const mayExist = `may_exist() {
  path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  [ "$path" = "$1" ] || [ ! -x "$path" ]
}`;

/**
 * Returns the clusters that the API servers of a host use, and those of the known places that none of them uses: the API server of k3s is
 * no separate process, and one that runs in a pod can belong to a guest cluster.
 * Reads no file, and uses no sudo.
 * @param root The folder that is searched as if it were `/`.
 */
export async function findOnHost(
  host: string,
  tools: ProgramTools,
  signal: AbortSignal,
  root = '',
): Promise<readonly FoundEtcd[]> {
  const script = [
    mayExist,
    'node=$(uname -n | cut -d. -f1); echo; echo "node $node"',
    `grep -l -e --etcd-servers ${quoted(root)}/proc/[0-9]*/cmdline 2>/dev/null | while read -r file; do`,
    `  printf 'process '; head -c 65536 "$file" | tr '\\0\\n' '  '; echo`,
    'done',
    ...knownPlaces.map(([, folder, [, certificate = '']], index) => {
      const path = quoted(`${root}${folder}/${certificate}`).replace('NODE', `'"$node"'`);
      return `may_exist ${path} && echo "place ${index}"`;
    }),
  ];
  const lines = (await runOnHost(host, script.join('\n'), tools, signal)).split('\n');
  const after = (word: string) => lines.flatMap(line => (line.startsWith(word) ? [line.slice(word.length)] : []));
  const servers = after('process ')
    .filter(line => /^\S*kube-apiserver /.test(line))
    .flatMap(line => etcdOfApiServer(line) ?? []);
  const [node = ''] = after('node ');
  const places = new Set(after('place '));
  const known = knownPlaces
    .filter((_, index) => places.has(String(index)))
    // If two systems share a folder, only the first is reported: kubeadm also has the files of Canonical Kubernetes.
    .filter(([, folder], index, all) => all[index - 1]?.[1] !== folder)
    .filter(([system, folder]) => !servers.some(server => usesPlace(server, system, folder, root)))
    .map(([system, folder, files, port = 2379]): FoundEtcd => {
      const [caFile, certificateFile, keyFile] = files.map(file => `${root}${folder}/${file.replace('NODE', node)}`);
      return { system, reach: { endpoints: [`https://127.0.0.1:${port}`], tls: { caFile, certificateFile, keyFile } } };
    });
  return [...servers, ...known]
    .slice(0, maxFound)
    .map(({ reach: { endpoints, tls }, ...found }) => ({
      ...found,
      reach: { endpoints, ssh: host, ...(tls && { tls: { source: 'ssh', ...tls } }) },
    }));
}

/** Returns true if an API server belongs to the system that keeps its certificates in a folder. */
function usesPlace({ reach: { tls } }: FoundEtcd, system: string, folder: string, root: string): boolean {
  // Kubespray links /etc/kubernetes/pki to /etc/kubernetes/ssl, and runs kubeadm with an etcd of its own.
  const folders = system === 'kubeadm' || system === 'Kubespray' ? ['/etc/kubernetes', '/etc/ssl/etcd'] : [folder];
  return folders.some(each => [each, root + each].some(start => tls?.caFile?.startsWith(`${start}/`)));
}

/** Returns the cluster in the command line of kube-apiserver, or in its manifest. Undefined without an endpoint over TCP. */
export function etcdOfApiServer(text: string): FoundEtcd | undefined {
  const flags = new Map([...text.matchAll(/--etcd-(\w+)[= ]["']?([^\s"']+)/g)].map(([, name, value]) => [name, value]));
  const endpoints = (flags.get('servers') ?? '')
    .split(',')
    .filter(url => /^https?:\/\/[\w.:[\]-]+\/?$/.test(url))
    .map(url => url.replace(/\/$/, ''));
  const file = (flag: string) => (flags.get(flag)?.startsWith('/') ? flags.get(flag) : undefined);
  const [caFile, certificateFile, keyFile] = ['cafile', 'certfile', 'keyfile'].map(file);
  const tls = { ...(caFile && { caFile }), ...(certificateFile && keyFile && { certificateFile, keyFile }) };
  const hasTls = endpoints.some(url => url.startsWith('https:')) && Object.keys(tls).length > 0;
  const prefix = flags.get('prefix');
  return endpoints.length === 0
    ? undefined
    : { system: 'kube-apiserver', reach: { endpoints, ...(hasTls && { tls }) }, ...(prefix && { prefix }) };
}

/**
 * Returns the content of files on a host: read as the user, else with `sudo -n`, else from the user's copy.
 * @throws {EtcdscopeError} `connection.tunnelRefused` with reason `notFound` or `onlyRoot` and fact `path`, and as `runOnHost`.
 */
export async function readOnHost(
  host: string,
  paths: readonly string[],
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const script = `${mayExist}
show() {
  echo; echo "@etcdscope"
  if ! may_exist "$1"; then echo "@notFound"; return; fi
  for read in "head" "sudo -n head"; do $read -c ${maxPemBytes} -- "$1" </dev/null 2>/dev/null && return; done
  head -c ${maxPemBytes} -- "$HOME/${copiesFolder}/\${1##*/}" 2>/dev/null || echo "@onlyRoot"
}
${paths.map(path => `show ${quoted(path)}`).join('\n')}`;
  // The output before the first marker is dropped, because a login script can print anything.
  const [, ...contents] = (await runOnHost(host, script, tools, signal)).split('\n@etcdscope\n');
  return paths.map((path, index) => {
    const content = contents[index] ?? '@notFound';
    if (content.startsWith('@')) {
      throw programError({ program: 'ssh', target: host }, /^@onlyRoot/.test(content) ? 'onlyRoot' : 'notFound', path);
    }
    return content;
  });
}

/** Returns the command that copies files which only root can read to where {@link readOnHost} looks for them. */
export function copyCommand(paths: readonly string[]): string {
  const files = paths.map(shellWord).join(' ');
  return `sudo install -d -m 700 -o "$USER" ~/${copiesFolder} && sudo install -m 600 -o "$USER" ${files} ~/${copiesFolder}`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
