import { throwUnless } from '#core/base/errors';
import { flag, oneOf, optional, record, type Shape, type ShapeType, text } from '#core/base/shape';
import { keyFromPath, pathFromKey } from '#core/keyspace/keyPath';
import { isKeyTarget } from '../shared/targets/keyTarget';
import type { WatchStart } from '../shared/writeLists/watchRun';
import { bytesOfScope, type WatchScope } from './watchScope';

/**
 * The maximum size of a key in bytes. VS Code stores the state of a tab in a small database, and a key can be larger
 * than a megabyte.
 */
const maxKeyBytes = 8 * 1024;
/** Each byte takes up to three characters of a path. */
const maxPathLength = 3 * maxKeyBytes + 100;

/** A 64-bit number. */
const number: Shape<string> = (value): value is string => typeof value === 'string' && /^\d{1,20}$/.test(value);
const signedNumber: Shape<string> = (value): value is string => typeof value === 'string' && /^-?\d{1,19}$/.test(value);

const shape = record({
  connectionId: text(500),
  scope: oneOf('key', 'prefix'),
  path: text(maxPathLength),
  /** The revision that the user chose, if the watch had not reached any. */
  first: optional((value): value is string => value === 'oldest' || number(value)),
  /** Absent if the watch had not reached any revision. */
  last: optional(
    record({
      revision: number,
      clusterId: number,
      knownRevision: number,
      raftTerm: number,
      otherEntries: optional(signedNumber),
      omitsEvents: optional(flag),
    }),
  ),
});
type SavedWatch = ShapeType<typeof shape>;

/**
 * Returns the state that the tab of a watch keeps for the next window. It contains neither events nor values. Undefined
 * if the key is too long.
 */
export function savedWatch(scope: WatchScope, start: WatchStart): SavedWatch | undefined {
  const key = bytesOfScope(scope);
  if (key.length > maxKeyBytes) {
    return undefined;
  }
  const { connectionId } = scope;
  const kept = { connectionId, scope: isKeyTarget(scope) ? 'key' : 'prefix', path: pathFromKey(key) } as const;
  if (start.from !== 'last') {
    return start.from === 'now'
      ? kept
      : { ...kept, first: start.from === 'oldest' ? 'oldest' : String(start.revision) };
  }
  const { clusterId, revision, raftTerm, otherEntries } = start.history;
  return {
    ...kept,
    last: {
      revision: String(start.revision),
      clusterId: String(clusterId),
      knownRevision: String(revision),
      raftTerm: String(raftTerm),
      ...(otherEntries !== undefined && { otherEntries: String(otherEntries) }),
      omitsEvents: start.omitsEvents,
    },
  };
}

/** Returns the watch from the saved state of a tab. Undefined for any value that {@link savedWatch} does not return. */
export function watchOf(kept: unknown): { readonly scope: WatchScope; readonly start: WatchStart } | undefined {
  if (!shape(kept)) {
    return undefined;
  }
  try {
    const { connectionId } = kept;
    const key = keyFromPath(kept.path);
    const scope = kept.scope === 'key' ? { connectionId, key } : { connectionId, prefix: key };
    return { scope, start: startOf(kept) };
  } catch (error) {
    throwUnless(error, 'key.invalid');
    return undefined;
  }
}

function startOf({ first, last }: SavedWatch): WatchStart {
  if (last) {
    const { revision, clusterId, knownRevision, raftTerm, otherEntries, omitsEvents } = last;
    return {
      from: 'last',
      revision: BigInt(revision),
      omitsEvents,
      history: {
        clusterId: BigInt(clusterId),
        revision: BigInt(knownRevision),
        raftTerm: BigInt(raftTerm),
        otherEntries: otherEntries === undefined ? undefined : BigInt(otherEntries),
      },
    };
  }
  if (first === undefined) {
    return { from: 'now' };
  }
  return first === 'oldest' ? { from: 'oldest' } : { from: 'revision', revision: BigInt(first) };
}
