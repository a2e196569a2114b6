import { isAbsolute, join } from 'node:path';
import { canAccess } from '../../core/base/regularFile';
import { parseEndpoint, splitEndpoints, usesTls } from '../../sources/settings/endpointInput';
import { etcdOfApiServer } from '../../sources/tunnels/nodeFinder';
import type { ConnectionDraft, TlsDraft } from './connectionDraft';

/** A cluster for which this machine has the addresses and certificates. */
export interface FoundCluster {
  readonly source: 'kubeadm' | 'environment';
  readonly draft: Pick<ConnectionDraft, 'endpoints' | 'tls' | 'username'>;
  /** Copies the certificates to where the draft expects them, because only root can read them. */
  readonly copyCommand?: string;
}

/** Where the copies belong. */
const copiesFolder = '~/.etcd-certificates';

/** The folder in which kubeadm keeps the certificates of a stacked etcd member (kubernetes/kubernetes, cmd/kubeadm constants.go). */
const kubeadmFolder = '/etc/kubernetes/pki/etcd';

/**
 * Client certificates and keys that kubeadm creates there. The first pair is for health checks only; the member's own pair also
 * works for a client.
 */
const kubeadmPairs = ['healthcheck-client', 'server'];

/**
 * Finds clusters in the environment variables of etcdctl and in kubeadm's folder. Never throws: clusters with unreadable files
 * are omitted. No file is opened; a pair is offered if its key is readable.
 */
export async function findClusters(
  environment: Readonly<Record<string, string | undefined>>,
  folder = kubeadmFolder,
): Promise<readonly FoundCluster[]> {
  const found = [fromEnvironment(environment), await fromKubeadm(folder)];
  return found.filter(cluster => cluster !== undefined);
}

/**
 * Returns the cluster of a command line for etcdctl or kube-apiserver that somebody has pasted, or of the environment variables of
 * etcdctl. Undefined if the text has no endpoints.
 */
export function clusterOfCommand(text: string): FoundCluster['draft'] | undefined {
  const flags = /(?:--(endpoints|cacert|cert|key|user)[= ]|ETCDCTL_([A-Z]+)=)("[^"]*"|'[^']*'|\S+)/g;
  const values = [...text.matchAll(flags)].map(([, flag = '', variable = flag.toUpperCase(), value = '']) => [
    `ETCDCTL_${variable}`,
    value.replace(/^(["'])(.*)\1$/, '$2'),
  ]);
  return etcdOfApiServer(text)?.reach ?? fromEnvironment(Object.fromEntries(values))?.draft;
}

/** Reads the environment variables of etcdctl: its flags in capitals after ETCDCTL_ (etcd-io/etcd, etcdctl/README.md). */
function fromEnvironment(environment: Readonly<Record<string, string | undefined>>): FoundCluster | undefined {
  // A relative path would refer to a different file here than in the shell that it was written for.
  const file = (name: string) => (isAbsolute(environment[name] ?? '') ? environment[name] : undefined);
  const [caFile, certificateFile, keyFile] = [file('ETCDCTL_CACERT'), file('ETCDCTL_CERT'), file('ETCDCTL_KEY')];
  const tls: TlsDraft = {
    ...(caFile && { caFile }),
    ...(certificateFile && { certificateFile }),
    ...(keyFile && { keyFile }),
  };
  const scheme = Object.keys(tls).length > 0 ? 'https' : 'http';
  // etcdctl also accepts endpoints without a scheme.
  const endpoints = splitEndpoints(environment.ETCDCTL_ENDPOINTS ?? '')
    .map(text => parseEndpoint(text, scheme))
    .flatMap(result => ('endpoint' in result ? [result.endpoint] : []));
  if (endpoints.length === 0) {
    return undefined;
  }
  // ETCDCTL_USER can be user:password. Only the user name is used; the extension asks for the password.
  const username = environment.ETCDCTL_USER?.split(':')[0];
  return {
    source: 'environment',
    draft: { endpoints, ...(usesTls(endpoints) && { tls }), ...(username && { username }) },
  };
}

async function fromKubeadm(folder: string): Promise<FoundCluster | undefined> {
  const caFile = join(folder, 'ca.crt');
  if (!(await canAccess(caFile))) {
    return undefined;
  }
  const endpoints = ['https://127.0.0.1:2379'];
  for (const pair of kubeadmPairs) {
    const [certificateFile, keyFile] = [join(folder, `${pair}.crt`), join(folder, `${pair}.key`)];
    if ((await canAccess(certificateFile)) && (await canAccess(keyFile))) {
      const tls = { caFile, certificateFile, keyFile };
      return { source: 'kubeadm', draft: { endpoints, tls } };
    }
  }
  const [pair = ''] = kubeadmPairs;
  if (!(await canAccess(join(folder, `${pair}.crt`)))) {
    return undefined;
  }
  const copyOf = (file: string) => `${copiesFolder}/${file}`;
  const tls = { caFile: copyOf('ca.crt'), certificateFile: copyOf(`${pair}.crt`), keyFile: copyOf(`${pair}.key`) };
  const files = ['ca.crt', `${pair}.crt`, `${pair}.key`].map(file => join(folder, file)).join(' ');
  const copyCommand = `sudo install -d -m 700 -o "$USER" ${copiesFolder} && sudo install -m 600 -o "$USER" ${files} ${copiesFolder}`;
  return { source: 'kubeadm', draft: { endpoints, tls }, copyCommand };
}
