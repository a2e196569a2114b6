import { isRecord } from '#core/base/collections';
import type { PrefixMapping } from '#core/keyspace/prefixMapping';
import type { KeysRow } from './selectedRows';

/** Keys to copy, and where to: the argument of **Copy to Connection…** for callers that know both. */
export interface CopyTarget {
  /** Keys and directories of one connection. */
  readonly rows: readonly KeysRow[];
  /** The connection to write to. */
  readonly to: string;
  readonly mapping: PrefixMapping;
}

export function isCopyTarget(value: unknown): value is CopyTarget {
  return isRecord(value) && Array.isArray(value.rows) && typeof value.to === 'string' && isRecord(value.mapping);
}
