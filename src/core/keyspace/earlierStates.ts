/**
 * Reads the earlier states of a key in few round trips. The state just before a write is the result of the previous
 * write, but following that chain takes a round trip for each write. So many revisions are read at once, and the
 * versions of the states show how many writes are still missing between them.
 */
import { throwIfAborted } from '../base/errors';
import { type CallOptions, type KeyValue, laterRevision } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { readKeyAtRevision } from './readKey';

/** A state of a key without its value, and a revision at which it can be read. */
export interface EarlierState {
  readonly keyValue: KeyValue;
  readonly readRevision: bigint;
}

export interface EarlierStates {
  /** Newest first, without a missing write in between. Empty if the key does not exist at the revision. */
  readonly states: readonly EarlierState[];
  /** True if the revision before the oldest state is compacted. */
  readonly isCompacted: boolean;
}

type Answer = KeyValue | undefined | 'compacted';

/** A state, and the last revision at which it was seen. */
interface Sighting {
  readonly keyValue: KeyValue;
  readonly until: bigint;
}

/** The maximum number of reads in one round trip. Each is a lookup of one key, which costs the server very little. */
const maxReads = 96;

/**
 * Returns the states of a key from a revision back to its creation or to the compaction, or at least `count` of them.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function readEarlierStates(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  { revision, count, signal }: CallOptions & { readonly revision: bigint; readonly count: number },
): Promise<EarlierStates> {
  // To etcd, the revision 0 means the current one.
  const answers = new Map<bigint, Answer>([[0n, undefined]]);
  // Each round reads the revision before the oldest linked state, so there are at most `count` rounds.
  for (let wanted: readonly bigint[] = [revision]; ; ) {
    throwIfAborted(signal);
    const read = await Promise.all(
      wanted.map(each => readKeyAtRevision(reader, key, { revision: each, keysOnly: true, signal })),
    );
    for (const [index, each] of wanted.entries()) {
      answers.set(each, read[index]);
    }
    const sightings = listSightings(answers);
    const chain = sightings.slice(0, sightings.findIndex((each, index) => !follows(each, sightings[index + 1])) + 1);
    const before = (chain.at(-1)?.keyValue.modRevision ?? revision + 1n) - 1n;
    if (answers.has(before) || chain.length >= count) {
      const isCompacted = answers.get(before) === 'compacted';
      const isOldestReadable = answers.has(before) && !isCompacted;
      const states = chain.map(({ keyValue, until }, index) => ({
        keyValue,
        readRevision: index < chain.length - 1 || isOldestReadable ? keyValue.modRevision : until,
      }));
      return { states, isCompacted };
    }
    wanted = chooseRevisions(sightings, answers, count);
  }
}

/** Returns the different states among the answers, newest first. */
function listSightings(answers: ReadonlyMap<bigint, Answer>): readonly Sighting[] {
  const sightings: Sighting[] = [];
  for (const [until, keyValue] of [...answers].sort(([a], [b]) => Number(b - a))) {
    if (typeof keyValue === 'object' && keyValue.modRevision !== sightings.at(-1)?.keyValue.modRevision) {
      sightings.push({ keyValue, until });
    }
  }
  return sightings;
}

/** Returns true if no write is between two states. On kine only the revision shows it, because it has no versions. */
function follows({ keyValue: later }: Sighting, earlier: Sighting | undefined): boolean {
  if (!earlier) {
    return false;
  }
  const { createRevision, version } = earlier.keyValue;
  const isNextVersion = createRevision === later.createRevision && version > 0n && version + 1n === later.version;
  return isNextVersion || earlier.until === later.modRevision - 1n;
}

/** Returns the revisions at which the missing ones of the newest `count` states are likely to be found. */
function chooseRevisions(
  sightings: readonly Sighting[],
  answers: ReadonlyMap<bigint, Answer>,
  count: number,
): readonly bigint[] {
  const { version: newestVersion = 0n, createRevision = 1n } = sightings[0]?.keyValue ?? {};
  const compacted = [...answers].flatMap(([revision, answer]) => (answer === 'compacted' ? revision : []));
  const floor = compacted.reduce((highest, each) => laterRevision(highest, each + 1n), createRevision);
  const revisions = new Set<bigint>();
  for (const [index, later] of sightings.entries()) {
    const earlier = sightings[index + 1];
    const needed = count - Number(newestVersion - later.keyValue.version);
    if (revisions.size > 0 && needed <= 0) {
      break;
    }
    if (follows(later, earlier)) {
      continue;
    }
    const last = later.keyValue.modRevision - 1n;
    const missing = Math.max(1, Number(later.keyValue.version - (earlier?.keyValue.version ?? 0n)) - 1);
    const reads = Math.max(1, Math.min(missing, needed));
    const span = Math.max(0, Number(last - (earlier ? earlier.until + 1n : floor))) * (reads / missing);
    for (let read = 0; read < reads; read++) {
      // The reads are denser just before a known write, because writes come in bursts, such as those of a rollout.
      revisions.add(last - BigInt(Math.ceil(span * (read / reads) ** 2)));
    }
  }
  return [...revisions].filter(revision => !answers.has(revision)).slice(0, maxReads);
}
