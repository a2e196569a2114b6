import { storesKubernetes } from '../../../capabilities/knownRegistries';
import { keyQuery } from '../../../capabilities/search/keyQuery';
import { prefixRange } from '../../../core/base/keyValue';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyFromInput } from '../../../report/keyInput';
import type { ConnectionTarget } from './keyTarget';

/** A target of Search Keys… with the text to begin with. */
export interface SearchTarget extends ConnectionTarget {
  readonly query: string;
  /** True to show the history of the chosen key instead of opening it. */
  readonly showsHistory?: boolean;
}

/** Returns true if a typed text is a kubectl query such as `deploy/web`, and not a key. If in doubt, it is a key. */
export async function isObjectSearch(reader: KeyspaceReader, text: string): Promise<boolean> {
  try {
    return (
      keyQuery(text, reader.etcdPrefixes).isForKubectl &&
      (await reader.range({ ...prefixRange(keyFromInput(text)), countOnly: true })).count === 0 &&
      (await storesKubernetes(reader)) === true
    );
  } catch {
    // The command then treats the text as a key, and reports the error of reading it.
    return false;
  }
}
