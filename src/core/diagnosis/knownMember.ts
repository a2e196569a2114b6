/**
 * A member as a diagnosis knows it, and the questions that rules ask about one.
 */
import type { NodeProfile } from '../nodes/nodeProfile';
import type { FoundCertificate } from './certificateFile';
import { certificateOf } from './certificateFile';
import type { Evidence } from './evidence';
import { evidenceWithoutLine } from './evidence';
import type { ListedMember } from './internal/files/pastedOutput';
import type { ReadFile } from './internal/readDiagnostics';
import type { Inquiry, LiveAnswer } from './liveAnswer';
import type { MemberRun } from './memberRun';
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
