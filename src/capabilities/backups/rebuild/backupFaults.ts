/** What a rebuild takes from the judgment of its backups. */

import { throwUnless } from '#core/base/errors';
import type { RebuildAccount } from '#core/rebuild/rebuildAccount';
import type { RebuildSource } from '#core/rebuild/rebuildSnapshot';
import { describeLeftOut } from '../../leftOutParts';
import { judgeBackup } from '../check/judgeBackup';

/**
 * Returns why the backups among some sources are not usable as they are, as sentences. Several sources check each
 * other, so of those only the parts count that are left out.
 * @throws EtcdscopeError as `judgeBackup`.
 */
export async function listFaults(
  sources: readonly RebuildSource[],
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const [only] = sources;
  const lacksParts = only?.chain && describeLeftOut(only.chain).length > 0;
  if (sources.length > 1 || lacksParts || only?.database === undefined || only.log !== undefined) {
    return sources.flatMap(({ chain }) => (chain && describeLeftOut(chain).join(' ')) || []);
  }
  try {
    const { fault } = await judgeBackup({ path: only.database, kine: only.kine, chain: only.chain }, { signal });
    // The account itself says that it has no keys.
    return fault && fault.id !== 'size' ? [fault.sentence] : [];
  } catch (error) {
    // A rebuild searches a file without its meta pages, and its account says so.
    throwUnless(error, 'snapshot.notDatabase');
    return [];
  }
}

/**
 * Returns the revision of a full backup whose users and roles the result has: incremental backups do not record their
 * changes.
 */
export function findUsersFrom(sources: readonly RebuildSource[], account: RebuildAccount): number | undefined {
  const base = sources.find(({ chain }) => chain?.base)?.chain?.base;
  const isOutdated = base && !account.log && base.users.length > 0 && base.status.revision < account.revision;
  return isOutdated ? Number(base.status.revision) : undefined;
}
