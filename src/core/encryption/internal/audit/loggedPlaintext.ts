import { hasPrefixAt, isReadableAtRest } from '../../../values/atRestLabel';
import { readLoggedPuts } from '../../../wal/loggedPuts';

/** Plaintext in a copy of a member's write-ahead log. etcd keeps it there until newer writes replace its files. */
export interface LoggedPlaintext {
  readonly files: number;
  /** False if a part of the log could not be read. */
  readonly isComplete: boolean;
  /** The number of values that are not encrypted, by resource. Resources without any are omitted. */
  readonly resources: readonly { readonly resource: string; readonly count: number }[];
}

export interface LoggedOptions {
  /** The copy of the folder `member/wal`. */
  readonly folder: string;
  /** The audited prefixes. */
  readonly prefixes: readonly Uint8Array[];
  readonly resourceOf: (prefix: Uint8Array) => string;
  readonly signal?: AbortSignal | undefined;
}

/** @throws EtcdscopeError `file.unreadable`, `cancelled`. */
export async function countLoggedPlaintext({
  folder,
  prefixes,
  resourceOf,
  signal,
}: LoggedOptions): Promise<LoggedPlaintext> {
  const counts = new Map<string, number>();
  const names = prefixes.map(resourceOf);
  const log = await readLoggedPuts(
    folder,
    (bytes, { key, value }) => {
      const index = prefixes.findIndex(prefix => hasPrefixAt(bytes, key.start, key.end, prefix));
      const name = names[index];
      if (name !== undefined && isReadableAtRest(bytes, value.start, value.end)) {
        counts.set(name, (counts.get(name) ?? 0) + 1);
      }
    },
    signal,
  );
  return { ...log, resources: [...counts].map(([resource, count]) => ({ resource, count })) };
}
