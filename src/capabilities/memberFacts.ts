import { EtcdscopeError } from '#core/base/errors';
import { linkJitter } from '#core/etcd/roundTrips';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { millisecondsText, nameText, shortened } from '#report/messageText';

/** The maximum length that the protocol of the panel accepts. */
const maxKeyCharacters = 100;

/** Returns a member id as etcdctl prints it. */
export function memberIdText(id: bigint): string {
  return id.toString(16);
}

/**
 * Returns the key of a member in messages to the page and in its series: its id, or its endpoint if the user is not
 * permitted to read the id.
 */
export function memberKey({ id, endpoint }: Pick<MemberFacts, 'id' | 'endpoint'>): string {
  return id === 0n && endpoint !== undefined ? `at ${endpoint}`.slice(0, maxKeyCharacters) : memberIdText(id);
}

/** Sorts members by name, with numbers by value. The member list is sorted by id, which means nothing to users. */
export function inOrderOfNames<Member extends MemberFacts>(members: readonly Member[]): readonly Member[] {
  return [...members].sort((a, b) => compareMemberNames(memberName(a), memberName(b)) || (a.id < b.id ? -1 : 1));
}

/** Creating it loads the data of ICU, which would delay the start of every command. */
let nameOrder: Intl.Collator | undefined;

/** Sorts `member2` before `member10`. */
export function compareMemberNames(a: string, b: string): number {
  nameOrder ??= new Intl.Collator('en', { numeric: true });
  return nameOrder.compare(a, b);
}

/** Returns the name of a member. Before it has one: its endpoint, its peer URL or its id. */
export function memberName({ id, name, peerUrls, endpoint }: MemberFacts): string {
  return shortened(name || (endpoint ?? peerUrls[0]) || memberIdText(id));
}

/** Returns true if the member answers but does not report its status to this user. */
export function isRefused({ endpoint, status }: MemberFacts): boolean {
  return endpoint !== undefined && status.problem?.code.startsWith('auth.') === true;
}

/**
 * Returns the member that a user has named by its ID, its name or an endpoint.
 * @throws {EtcdscopeError} `operation.badInput` unless that is exactly one.
 */
export function memberNamed(
  { members, memberList }: Pick<ClusterFacts, 'members' | 'memberList'>,
  text: string,
): MemberFacts {
  // An ID comes first, because a member can have the ID of a different one as its name.
  const byId = members.filter(({ id }) => memberIdText(id) === text);
  const byName = members.filter(({ name, endpoints }) => name === text || endpoints.some(({ url }) => url === text));
  const [found, ...others] = byId.length > 0 || text === '' ? byId : byName;
  if (!found && members.some(({ name, isEndpointShared }) => isEndpointShared && name === '')) {
    // A gRPC proxy hides the names.
    throw new EtcdscopeError('operation.badInput', { reason: 'throughProxy' });
  }
  if (!found && memberList.problem) {
    throw new EtcdscopeError('operation.badInput', { reason: 'membersUnknown' });
  }
  if (!found || others.length > 0) {
    throw new EtcdscopeError('operation.badInput', {
      reason: found ? 'severalMembers' : 'noMember',
      member: nameText(text),
      members: found
        ? byName.map(({ id }) => memberIdText(id)).join(', ')
        : members.map(each => nameText(each.name || memberIdText(each.id))).join(', '),
    });
  }
  return found;
}

/**
 * Returns the duration of a read. It is the difference of two measurements, so a short one cannot be told from the
 * jitter of the link.
 */
export function readTimeText(milliseconds: number, { linkRoundTrip = 0 }: MemberFacts): string {
  const resolution = Math.max(1, Math.round(linkRoundTrip * linkJitter));
  return milliseconds < resolution ? `< ${millisecondsText(resolution)}` : millisecondsText(milliseconds);
}

/** Returns the round trip from this machine; undefined for a member that was not reached. */
export function roundTripText({ linkRoundTrip, isLinkLowerBound }: MemberFacts): string | undefined {
  if (linkRoundTrip === undefined) {
    return undefined;
  }
  return isLinkLowerBound ? `≥ ${millisecondsText(linkRoundTrip)}` : millisecondsText(linkRoundTrip);
}
