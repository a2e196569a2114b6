import { isAbsolute, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { canAccess } from '#core/base/regularFile';
import { describeUnused, readEndpoints, readLogin } from '#sources/etcdctl/givenCluster';
import {
  collectSettings,
  type Flags,
  type GivenSettings,
  noEffectText,
  reviewSettings,
  SettingError,
  type Variables,
} from '#sources/etcdctl/givenSettings';
import { flagName, type SettingName, settingNames, settingRules } from '#sources/etcdctl/settingTable';
import { usesTls } from '#sources/settings/endpointInput';
import { etcdOfApiServer } from '#sources/tunnels/nodeFinder';
import type { ConnectionDraft } from './connectionDraft';

/** A cluster for which this machine has the addresses and certificates. */
export interface FoundCluster {
  readonly source: 'kubeadm' | 'environment';
  readonly draft: Pick<ConnectionDraft, 'endpoints' | 'tls' | 'username'>;
  /** Copies the certificates to where the draft expects them, because only root can read them. */
  readonly copyCommand?: string;
  /** Why settings of etcdctl were not used. If one is refused, the draft has no endpoints. */
  readonly notes?: readonly string[];
}

export type CommandCluster = Pick<FoundCluster, 'draft' | 'notes'>;

/** Where the copies belong. */
const copiesFolder = '~/.etcd-certificates';

/**
 * The folder in which kubeadm keeps the certificates of a stacked etcd member (kubernetes/kubernetes, cmd/kubeadm
 * constants.go).
 */
const kubeadmFolder = '/etc/kubernetes/pki/etcd';

/**
 * Client certificates and keys that kubeadm creates there. The first pair is for health checks only; the member's own
 * pair also works for a client.
 */
const kubeadmPairs = ['healthcheck-client', 'server'];

/**
 * Finds clusters in the environment variables of etcdctl and in kubeadm's folder. Never throws: clusters with
 * unreadable files are omitted. No file is opened; a pair is offered if its key is readable.
 */
export async function findClusters(environment: Variables, folder = kubeadmFolder): Promise<readonly FoundCluster[]> {
  const found = [await fromEnvironment(environment), await fromKubeadm(folder)];
  return found.filter(cluster => cluster !== undefined);
}

/** Returns true for a command line of etcdctl or kube-apiserver that names a cluster. */
export function isCommand(text: string): boolean {
  const { flags, variables } = splitCommand(text);
  return etcdOfApiServer(text) !== undefined || namesCluster(collectSettings(flags, variables));
}

/**
 * Returns the cluster of a text for which {@link isCommand} is true.
 * @throws SettingError if a setting is invalid or refused.
 */
export async function readCommand(text: string): Promise<CommandCluster> {
  const draft = etcdOfApiServer(text)?.reach;
  const { flags, variables } = splitCommand(text);
  return draft ? { draft } : readCluster(collectSettings(flags, variables), variables);
}

/** Returns the global flags of etcdctl in a command line, and the variables before it. */
function splitCommand(text: string): { readonly flags: Flags; readonly variables: Variables } {
  const words = [...text.matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)].map(([word]) => word.replace(/(["'])(.*?)\1/gs, '$2'));
  const flags: { [Name in SettingName]?: string } = {};
  const variables: Record<string, string> = {};
  for (const [at, word] of words.entries()) {
    const [start = '', attached] = word.split(/=(.*)/s);
    const name = start === '-d' ? 'discoverySrv' : settingNames.find(each => flagName(each) === start);
    if (name !== undefined) {
      const value = attached ?? (settingRules[name].isSwitch ? 'true' : (words[at + 1] ?? ''));
      flags[name] = name === 'endpoints' && flags.endpoints ? `${flags.endpoints},${value}` : value;
    } else if (start.startsWith('ETCDCTL_') && attached !== undefined) {
      variables[start] = attached;
    }
  }
  return { flags, variables };
}

function namesCluster({ endpoints, discoverySrv }: GivenSettings): boolean {
  return (endpoints ?? discoverySrv) !== undefined;
}

async function fromEnvironment(environment: Variables): Promise<FoundCluster | undefined> {
  const given = collectSettings({}, environment);
  if (!namesCluster(given)) {
    return undefined;
  }
  try {
    return { source: 'environment', ...(await readCluster(given, environment)) };
  } catch (error) {
    if (!(error instanceof SettingError)) {
      throw error;
    }
    return { source: 'environment', draft: { endpoints: [] }, notes: [error.message] };
  }
}

/** The password is not taken: the extension asks for it. @throws SettingError. */
async function readCluster(given: GivenSettings, variables: Variables): Promise<CommandCluster> {
  const notes = [...reviewSettings(given, variables), ...describeUnused(given)];
  // A relative path would refer to a different file here than in the shell that it was written for.
  const resolvePath = (path: string) => (isAbsolute(path) ? path : undefined);
  const { tls = {}, username } = readLogin(given, resolvePath);
  // The user can add a user name to the connection at any time.
  const endpoints = await readEndpoints(given, { resolvePath, sendsPassword: true });
  for (const file of [given.cacert, given.cert, given.key]) {
    if (file && !usesTls(endpoints)) {
      notes.push(noEffectText(file.origin, l10n.t('The endpoints do not use TLS.')));
    } else if (file && !isAbsolute(file.value)) {
      notes.push(noEffectText(file.origin, l10n.t('Its path is relative.')));
    }
  }
  for (const limit of [given.dialTimeout, given.commandTimeout]) {
    if (limit) {
      notes.push(noEffectText(limit.origin, l10n.t('The setting etcdscope.callTimeoutSeconds applies.')));
    }
  }
  const draft = { endpoints, ...(usesTls(endpoints) && { tls }), ...(username && { username }) };
  return notes.length > 0 ? { draft, notes } : { draft };
}

async function fromKubeadm(folder: string): Promise<FoundCluster | undefined> {
  const caFile = join(folder, 'ca.crt');
  if (!(await canAccess(caFile))) {
    return undefined;
  }
  const endpoints = ['https://127.0.0.1:2379'];
  for (const pair of kubeadmPairs) {
    const certificateFile = join(folder, `${pair}.crt`);
    const keyFile = join(folder, `${pair}.key`);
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
