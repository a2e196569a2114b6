/** Asks members for their status. Certificates and keys stay in memory. */

import { getOrCreate } from '#core/base/collections';
import { isEtcdscopeError } from '#core/base/errors';
import { fullPath } from '#core/base/regularFile';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { parseInitialCluster } from '#core/diagnosis/knownMember';
import { type LiveAnswer, readLiveAnswer } from '#core/diagnosis/liveAnswer';
import { advertisedAddress } from '#core/etcd/advertisedAddress';
import { parseEndpoints } from '#core/etcd/endpoint';
import type { TlsOptions } from '#core/etcd/tlsOptions';
import { distributions } from '#core/nodes/distributions';
import { localClient, type NodeProfile } from '#core/nodes/nodeProfile';
import type { ProbeOptions } from '../nodes/runProbe';
import { readPemFile } from '../readPemFile';
import { readOnHost } from '../tunnels/nodeFinder';
import { tunnelsOf } from '../tunnels/openRemote';
import { type AnsweringMember, compareMembers } from './compareMembers';
import { readPositions } from './readPositions';

/** What the user has given to sign in with. The files are on this machine. */
export interface Login extends Pick<ConnectionConfiguration, 'tls' | 'username'> {
  readonly password?: string | undefined;
  /** True if a node without a client certificate may send the key of its member instead. */
  readonly usesMemberKey?: boolean;
}

/** A member to ask, and the way to it. */
export interface MemberRoute {
  /** As in `DiagnosticFile`. */
  readonly name: string;
  readonly endpoint: string;
  /** For ssh. */
  readonly host?: string | undefined;
  readonly profile?: NodeProfile;
}

interface AskOptions extends ProbeOptions {
  readonly login?: Login | undefined;
  readonly skipsHashes?: boolean | undefined;
}

type InquiryFile = DiagnosticFile & { readonly kind: 'inquiry' };

const timeouts = { connect: 4000, call: 4000, range: 4000 };
/** A member list must not turn this process into a port scanner. */
const maxFurtherMembers = 8;

/**
 * Asks the given members, then the others that the nodes among them know, each through such a node. Of those that do
 * not serve, it reads the files instead.
 * @throws EtcdscopeError `cancelled`.
 */
export async function askMembers(
  routes: readonly MemberRoute[],
  options: AskOptions,
): Promise<readonly DiagnosticFile[]> {
  const session: Session = { closers: [], answering: [] };
  try {
    const files = await askEach(routes, session, options);
    const compared = await compareMembers(options.skipsHashes ? [] : session.answering, options.signal);
    const inquiries = files.map(file => {
      const answer = file.inquiry.answer && compared.get(file.inquiry.answer);
      return answer ? { ...file, inquiry: { ...file.inquiry, answer } } : file;
    });
    const nodes = routes.flatMap(({ name, profile }) => {
      const answer = inquiries.find(file => file.name === name)?.inquiry.answer;
      return profile ? [{ folder: name.slice(0, name.lastIndexOf('/')), profile, answer }] : [];
    });
    const answering = session.answering.map(each => ({ ...each, answer: compared.get(each.answer) ?? each.answer }));
    const positions = await readPositions(nodes, answering, options);
    return [...inquiries, ...positions];
  } finally {
    for (const closer of session.closers.toReversed()) {
      closer.close();
    }
  }
}

/** The connections stay open until the members are compared. */
interface Session {
  readonly closers: { close(): unknown }[];
  readonly answering: AnsweringMember[];
}

async function askEach(
  routes: readonly MemberRoute[],
  session: Session,
  options: AskOptions,
): Promise<readonly InquiryFile[]> {
  const credentials = new Map<NodeProfile | undefined, Promise<TlsOptions>>();
  const ask = (route: MemberRoute) =>
    inquire(route, () => getOrCreate(credentials, route.profile, () => readTls(route, options)), session, options);
  const further = new Map<string, MemberRoute>();
  const covered = new Set(routes.map(({ profile }) => profile?.flags.get('name')));
  const files: InquiryFile[] = [];
  const record = (route: MemberRoute, file?: InquiryFile) => {
    const answer = file?.inquiry.answer;
    if (file) {
      files.push(file);
    }
    covered.add(answer?.members.find(({ id }) => id === answer.id)?.name);
    for (const [name, endpoint] of listPeers(route, answer)) {
      further.set(name, { ...route, name: endpoint, endpoint });
    }
  };
  // One at a time, because ssh can ask for a password.
  for (const route of routes) {
    record(route, route.profile?.isRunning === false ? undefined : await ask(route));
  }
  // The loop also visits the members that it adds.
  for (const [name, route] of further) {
    if (!covered.has(name) && files.length < routes.length + maxFurtherMembers) {
      record(route, await ask(route));
    }
  }
  return files;
}

/** Without a member list, the peers in `--initial-cluster` probably use the same client port. */
function listPeers(
  { profile, endpoint }: MemberRoute,
  answer: LiveAnswer | undefined,
): readonly (readonly [name: string, endpoint: string])[] {
  const own = advertisedAddress(endpoint, parseEndpoints(['127.0.0.1:2379'], false));
  if (!profile || typeof own === 'string') {
    return [];
  }
  const atClientPort = (url: string) =>
    url.replace(/^\w+(.*):\d+$/, `${own.isSecure ? 'https' : 'http'}$1:${own.port}`);
  const peers =
    answer?.members.map(({ name, clientUrl }) => [name, clientUrl] as const) ??
    parseInitialCluster(profile.flags.get('initial-cluster')).map(([name, url]) => [name, atClientPort(url)] as const);
  // At its own address, a node reaches only its own member.
  return peers.filter(([, url]) => url !== endpoint && typeof advertisedAddress(url, [own]) !== 'string');
}

async function inquire(
  { name, endpoint, host, profile }: MemberRoute,
  readCredentials: () => Promise<TlsOptions>,
  { closers, answering }: Session,
  { programs, signal, login: { username, password = '' } = {} }: AskOptions,
): Promise<InquiryFile> {
  const { openEtcd } = await import('#core/etcd/openEtcd');
  const transport = tunnelsOf({ endpoints: [], ssh: host }, programs);
  const distribution = profile?.distribution && distributions[profile.distribution];
  if (transport) {
    closers.push(transport);
  }
  try {
    const tls = endpoint.startsWith('https:') ? await readCredentials() : undefined;
    // Only the CA of the cluster proves that an address which the user has not typed belongs to it.
    const maySignIn = username && password && (tls?.ca || !profile);
    const auth = maySignIn ? { username, password } : undefined;
    const store = await openEtcd({ endpoints: [endpoint], tls, auth, transport, timeouts, readOnly: true, signal });
    closers.push(store);
    const keyPrefix = profile?.servesKubernetes ? distribution?.keyPrefix : undefined;
    const answer = await readLiveAnswer(store, name, keyPrefix, { signal });
    answering.push({ store, answer });
    return { name, kind: 'inquiry', inquiry: { endpoint, answer } };
  } catch (error) {
    if (!isEtcdscopeError(error) || signal.aborted) {
      throw error;
    }
    return {
      name,
      kind: 'inquiry',
      inquiry: { endpoint, error, isDefragmenting: error.facts.isDefragmenting === true },
    };
  }
}

async function readTls({ host, profile }: MemberRoute, { login, programs, signal }: AskOptions): Promise<TlsOptions> {
  const given = login?.tls?.source ? undefined : login?.tls;
  const files =
    given ?? (profile && (host === undefined || login?.usesMemberKey ? localClient(profile) : profile.client)) ?? {};
  const wanted = Object.entries({ ca: files.caFile, certificate: files.certificateFile, key: files.keyFile }).filter(
    ([, path]) => path,
  );
  const paths = wanted.map(([, path = '']) => path);
  const contents =
    given || host === undefined
      ? await Promise.all(paths.map(path => readPemFile(fullPath(path))))
      : await readOnHost(host, paths, programs, signal);
  return {
    ...Object.fromEntries(wanted.map(([name], index) => [name, contents[index]])),
    serverName: given?.serverName,
  };
}
