/**
 * Compares the data of members that were asked through separate connections, in the same way as a health check does.
 */

import { chooseMainAnswer, type LiveAnswer } from '#core/diagnosis/liveAnswer';
import { isSplitOff } from '#core/diagnosis/membership';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { Deadline } from '#core/health/deadline';
import { settleAsFact } from '#core/health/fact';
import { type ComparisonOptions, findRevisionGap, hashMembers } from '#core/health/hashMembers';

export interface AnsweringMember {
  /** Has one endpoint. */
  readonly store: EtcdReader;
  readonly answer: LiveAnswer;
}

/** A member reads its whole database for a hash. */
const maxMilliseconds = 30_000;

/**
 * Returns the answers with their hashes. Members of a different cluster, and those without a leader, are not compared.
 * @throws EtcdscopeError `cancelled`.
 */
export async function compareMembers(
  members: readonly AnsweringMember[],
  signal: AbortSignal,
): Promise<ReadonlyMap<LiveAnswer, LiveAnswer>> {
  const main = chooseMainAnswer(members.map(({ answer }) => answer));
  const comparable = members.filter(({ answer }) => main && answer.hasLeader && !isSplitOff(answer, main));
  const byId = new Map(comparable.map(member => [member.answer.id, member]));
  if (byId.size < 2) {
    return new Map();
  }
  // Several members can have the same address on their own nodes, so the ID takes the place of the endpoint.
  const reach = (id: string) => {
    const { memberAccess } = (byId.get(id) as AnsweringMember).store;
    return { access: memberAccess, endpoint: memberAccess.endpoints[0] ?? '' };
  };
  const options: ComparisonOptions = {
    access: {
      hashKv: (id, ...rest) => reach(id).access.hashKv(reach(id).endpoint, ...rest),
      look: (id, ...rest) => reach(id).access.look(reach(id).endpoint, ...rest),
    },
    deadline: new Deadline(maxMilliseconds),
    signal,
  };
  const standings = await Promise.all(
    [...byId].map(async ([id, { store }]) => ({
      id: BigInt(`0x${id}`),
      endpoint: id,
      status: await settleAsFact(store.status({ signal })),
    })),
  );
  const [{ hashes }, gap] = await Promise.all([hashMembers(standings, options), findRevisionGap(standings, options)]);
  return new Map(
    comparable.map(({ answer }) => {
      const id = BigInt(`0x${answer.id}`);
      return [answer, { ...answer, hash: hashes.get(id)?.value, isBehind: gap?.behind.includes(id) }];
    }),
  );
}
