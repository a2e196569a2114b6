import type { CheckLimit } from './checkResult';
import { grade } from './gradeStatus';

/**
 * The latencies of a member's linearizable reads, in milliseconds. One or several of each member, over the same time.
 */
type Latencies = readonly number[];

/**
 * The number of slow reads that each follower must have if there are several readings, so that one delay at each of
 * them at different times is not taken for the leader's.
 */
const minSlowReads = 2;

/**
 * Returns true if the leader is the likely cause of slow reads. Followers ask it for each linearizable read, so a
 * leader that stops for moments delays all of them, while its own reads are fast: it answers the ones that arrive while
 * it runs. A machine that is far away would make the leader's reads slow, too.
 */
export function isLeaderSlow(leader: Latencies, followers: readonly Latencies[], limit: CheckLimit): boolean {
  const slow = (latencies: Latencies) => latencies.filter(latency => grade(latency, limit) !== 'ok').length;
  const slowEverywhere = Math.min(...followers.map(slow));
  const needed = Math.min(minSlowReads, Math.max(1, ...followers.map(({ length }) => length)));
  return (
    // One follower alone can be slow for its own reasons.
    followers.length >= 2 && leader.length > 0 && slowEverywhere >= needed && slow(leader) * 3 <= slowEverywhere
  );
}
