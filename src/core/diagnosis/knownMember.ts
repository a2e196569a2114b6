/**
 * A member as a diagnosis knows it, and the questions that rules ask about one.
 */

import { isIPv4 } from 'node:net';
import type { NodeProfile } from '../nodes/nodeProfile';
import { hostOfUrl } from '../nodes/urlParts';
import { certificateOf, type FoundCertificate } from './certificateFile';
import { type Evidence, evidenceWithoutLine } from './evidence';
import type { ListedMember } from './internal/files/pastedOutput';
import type { ReadFile } from './internal/readDiagnostics';
import type { Inquiry, LiveAnswer } from './liveAnswer';
import type { MemberPosition } from './memberPosition';
import { findLastSignal, type MemberRun } from './memberRun';
import { isLiteralSetting } from './settingsFile';

export interface KnownMember {
  /** Its name, or else what is known of it: a folder, a host or an ID. It is hostile text. */
  name: string;
  isNamed: boolean;
  /** All IDs that it has had. A restore or a replacement gives it a new one. */
  readonly ids: Set<string>;
  /** Oldest first; none if its log is not given. */
  runs: MemberRun[];
  /** Its files other than logs. */
  readonly files: ReadFile[];
  /** The peer URL that the others have for it. */
  listedUrl?: string;
  /** Its row in a member list that was printed, or that a member has returned. */
  listed?: ListedMember;
  /** `folder` is the start of the names of its files. */
  node?: NodeProfile & { readonly folder: string };
  /** A machine with its name or address that has no trace of etcd. */
  emptyNode?: NodeProfile & { readonly folder: string };
  answer?: LiveAnswer;
  /** From the files on its node. They are not read if it serves like the others. */
  position?: MemberPosition;
  /** Why it did not answer, if it was asked. */
  refusal?: Inquiry;
  /** What ssh got instead of an answer from its machine. */
  silence?: Evidence;
}

/** A cluster has at most nine, but the files can be of several. */
export const maxMembers = 40;

/** Returns a setting of a member: from the probe of its node, from its last start, or else from its files. */
export function memberFlag({ runs, files, node }: KnownMember, name: string): string | undefined {
  const written = files
    .flatMap(({ settings }) => settings?.settings ?? [])
    .find(each => each.name === name && isLiteralSetting(each.value));
  const earlier = runs.findLast(({ flags }) => flags.has(name));
  return node?.flags.get(name) ?? runs.at(-1)?.flags.get(name) ?? written?.value ?? earlier?.flags.get(name);
}

/** Returns the peer URL that a member is started with. */
export function ownPeerUrl(member: KnownMember): string | undefined {
  return memberFlag(member, 'initial-advertise-peer-urls')?.split(',')[0];
}

export function peerUrlOf(member: KnownMember): string | undefined {
  return ownPeerUrl(member) ?? member.listedUrl ?? initialClusterOf(member).find(([name]) => name === member.name)?.[1];
}

export function knownMemberId({ runs, ids, listed }: KnownMember): string | undefined {
  return listed?.id ?? runs.findLast(({ id }) => id)?.id ?? [...ids].at(-1);
}

/** Returns the ID with which a member runs or would start. The member list can have a different one for it. */
export function storedMemberId({ position, answer }: KnownMember): string | undefined {
  return answer?.id ?? position?.memberId;
}

/** Returns what the probe has found at a path of the node of a member. */
export function factOnNode({ node }: KnownMember, path: string, text = ''): Evidence {
  return evidenceWithoutLine(`${node?.folder.slice(0, -1)}${path}`, text);
}

/**
 * Returns the evidence that the node of a member runs no etcd. A killed process logs nothing, so only this shows that
 * it is gone.
 */
export function absenceOf(member: KnownMember): Evidence | undefined {
  return member.node?.isRunning === false ? factOnNode(member, '/proc', 'no etcd process') : undefined;
}

export function certificatesOf(member: KnownMember): readonly FoundCertificate[] {
  const all = member.files.flatMap(({ name, certificates, port }) =>
    port?.certificate
      ? [certificateOf(port.certificate, port.side === 'peer' ? 'peer' : 'server', name)]
      : certificates,
  );
  const used = ['cert-file', 'peer-cert-file'].flatMap(flag => memberFlag(member, flag)?.split('/').at(-1) ?? []);
  const isUsed = ({ evidence }: FoundCertificate) =>
    evidence.line === 0 || used.some(name => evidence.file.endsWith(`/${name}`));
  // A certificate beside the one that the settings name is not the server's.
  const hasOwn = all.some(each => each.role === 'server' && each.evidence.line > 0 && isUsed(each));
  return all.map(each => (hasOwn && each.role === 'server' && !isUsed(each) ? { ...each, role: 'client' } : each));
}

/** Returns the entries of `--initial-cluster`. */
export function initialClusterOf(member: KnownMember): readonly (readonly [name: string, url: string])[] {
  return parseInitialCluster(memberFlag(member, 'initial-cluster'));
}

export function parseInitialCluster(value = ''): readonly (readonly [name: string, url: string])[] {
  const entries = value.split(',', maxMembers).map(entry => entry.split('='));
  return entries.flatMap(([name, url]) => (name && url ? [[name, url] as const] : []));
}

/** Returns the line that shows that the data of a member is from a restore, if that has given it its current ID. */
export function restoreOf(member: KnownMember) {
  const { id, clusterId } = member.runs.findLast(run => run.id !== undefined) ?? {};
  return member.runs
    .filter(run => run.id === id && run.clusterId === clusterId)
    .flatMap(run => findLastSignal(run, 'restored') ?? [])
    .at(-1);
}

/** Returns an IPv4 address at which a member is set to listen, and that its node is known not to have. */
export function findLostAddress({ node }: KnownMember): string | undefined {
  const { flags, addresses = [] } = node ?? {};
  const hosts = ['listen-peer-urls', 'listen-client-urls']
    .flatMap(name => flags?.get(name)?.split(',') ?? [])
    .map(hostOfUrl)
    .filter(host => isIPv4(host) && !/^(?:0|127)\./.test(host));
  return addresses.length > 0 ? hosts.find(host => !addresses.includes(host)) : undefined;
}

/** Returns true if the settings on the node of a member have its current address. The member list need not. */
export function hasOwnAddress(member: KnownMember): boolean {
  const isAdvertised = member.node?.addresses.includes(hostOfUrl(ownPeerUrl(member))) === true;
  return isAdvertised && findLostAddress(member) === undefined;
}

/** Returns true if the data directory on the node of a member lacks its database or its log. */
export function lacksOwnData({ node }: KnownMember): boolean {
  return node?.isComplete === true && node.flags.has('data-dir') && !node.flags.has('wal-dir') && !node.hasData;
}
