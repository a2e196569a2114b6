/** Finds the etcd of a control plane node, and reads its certificates there. */

import { posix } from 'node:path';
import { shellWord, singleQuoted } from '#core/base/shellQuoting';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { allDistributions } from '#core/nodes/distributions';
import { mayExist } from '../nodes/probeScript';
import { type ProbeOutput, runProbe } from '../nodes/runProbe';
import { openRootShell, rootError } from './rootShell';
import { runOnHost } from './ssh';
import { type ProgramTools, programError } from './tunnelPrograms';

/** The fields of a connection that say how its cluster is reached. */
export type Reach = Pick<ConnectionConfiguration, 'endpoints' | 'ssh' | 'kubectl' | 'tls' | 'username'>;

export interface FoundEtcd {
  /** What was recognized, such as `kube-apiserver` or `k3s`. */
  readonly system: string;
  readonly reach: Reach;
  /** The `--etcd-prefix` of an API server. */
  readonly prefix?: string;
}

/**
 * The folder below the home folder in which a user who cannot or will not use sudo keeps copies of the certificates.
 */
const copiesFolder = '.etcd-certificates';

const maxFound = 20;
/** The maximum size of a certificate file in bytes, the same as for a local file. */
export const maxPemBytes = 4 * 1024 * 1024;

/**
 * Returns the clusters that the API servers of a host use, and those of the known places that none of them uses: the
 * API server of k3s is no separate process, and one that runs in a pod can belong to a guest cluster.
 * Reads no file, and uses no sudo.
 * @param root The folder that is searched as if it were `/`.
 */
export async function findOnHost(
  host: string,
  tools: ProgramTools,
  signal: AbortSignal,
  root = '',
): Promise<readonly FoundEtcd[]> {
  const output = await runProbe(host, 'outline', { programs: tools, signal, root });
  const servers = output.all('apiServer').flatMap(({ text }) => etcdOfApiServer(text) ?? []);
  const known = findDistributions(output, root)
    .filter(distribution => !servers.some(server => belongsTo(server, distribution, root)))
    .map(
      ({ label, client, clientPort = 2379 }): FoundEtcd => ({
        system: label,
        reach: { endpoints: [`https://127.0.0.1:${clientPort}`], tls: client },
      }),
    );
  return [...servers, ...known].slice(0, maxFound).map(({ reach: { endpoints, tls }, ...found }) => ({
    ...found,
    reach: { endpoints, ssh: host, ...(tls && { tls: { source: 'ssh', ...tls } }) },
  }));
}

/** Returns the distributions whose certificates a node has, with their paths there. */
export function findDistributions(output: ProbeOutput, root = ''): typeof allDistributions {
  const [node = ''] = output.lines('hostname');
  const onNode = (path = '') => root + path.replace('NODE', node);
  return (
    allDistributions
      .filter(({ id }) => output.lines('distributions').includes(id))
      // kubeadm also has the files of Canonical Kubernetes.
      .filter(({ client }, index, all) => all[index - 1]?.client?.caFile !== client?.caFile)
      .map(({ client, ...distribution }) => ({
        ...distribution,
        client: {
          caFile: onNode(client?.caFile),
          certificateFile: onNode(client?.certificateFile),
          keyFile: onNode(client?.keyFile),
        },
      }))
  );
}

/** Returns true if an API server uses the certificates of a distribution. */
function belongsTo(
  { reach: { tls } }: FoundEtcd,
  { client, certificateFolders }: (typeof allDistributions)[number],
  root: string,
): boolean {
  const own = posix.dirname(client?.certificateFile.slice(root.length) ?? '');
  const folders = certificateFolders ?? [own];
  // Any user of the host can start a process with these flags, and `..` would lead to a CA of that user.
  const caFile = posix.normalize(tls?.caFile ?? '');
  return folders.some(each => [each, root + each].some(start => caFile.startsWith(`${start}/`)));
}

/**
 * Returns the cluster in the command line of kube-apiserver, or in its manifest. Undefined without an endpoint over
 * TCP.
 */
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
 * Returns the content of files on a host: read as the user, else from the user's copy, else as root. Before the copy,
 * `sudo -n head` is tried, because sudoers can permit just that command.
 * @throws {EtcdscopeError} `connection.tunnelRefused` with reason `notFound` or `onlyRoot` and fact `path`, and as
 * `runOnHost`.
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
${paths.map(path => `show ${singleQuoted(path)}`).join('\n')}`;
  // The output before the first marker is dropped, because a login script can print anything.
  const split = (output: string) => output.split('\n@etcdscope\n').slice(1);
  const findDenied = (contents: readonly string[]) =>
    paths.find((_, index) => contents[index]?.startsWith('@onlyRoot'));
  let contents = split(await runOnHost(host, script, tools, signal));
  if (findDenied(contents) !== undefined) {
    const root = await openRootShell(host, { programs: tools, signal });
    const asRoot = split(await root.shell.read(script));
    // Root does not have the copies of the user.
    contents = contents.map((content, index) => (content.startsWith('@') ? (asRoot[index] ?? content) : content));
    const denied = findDenied(contents);
    if (denied !== undefined) {
      throw rootError(root, 'onlyRoot', denied);
    }
  }
  return paths.map((path, index) => {
    const content = contents[index] ?? '@notFound';
    if (content.startsWith('@')) {
      throw programError({ program: 'ssh', target: host }, 'notFound', path);
    }
    return content;
  });
}

/** Returns the command that copies files which only root can read to where {@link readOnHost} looks for them. */
export function copyCommand(paths: readonly string[]): string {
  const files = paths.map(shellWord).join(' ');
  return `sudo install -d -m 700 -o "$USER" ~/${copiesFolder} && sudo install -m 600 -o "$USER" ${files} ~/${copiesFolder}`;
}
