/** Copies the write-ahead log of a member through ssh, with commands that only read. */

import { replacePrivateFile } from '#core/base/partialFiles';
import { shellWord } from '#core/base/shellQuoting';
import { collectFromDistributions } from '#core/nodes/distributions';
import { openRootShell, rootError } from './rootShell';
import { type ProgramTools, programError } from './tunnelPrograms';

/**
 * Packs the first data directory that has a log: that of a running etcd, or one of the usual ones. For
 * `ETCDSCOPE_ROOT`, see `probeScript.ts`. `tar` ends with 1 if etcd writes in the meantime, which does no harm.
 */
const search = String.raw`
running=$([ -n "$ETCDSCOPE_ROOT" ] || ps -eo user:32,args 2>/dev/null | sed -nE 's,^(root|etcd) +([^ ]*/)?etcd (.* )?--data-dir[= ](/[A-Za-z0-9_./-]+).*,\4,p')
configured=$(sed -nE "s,^ETCD_DATA_DIR=[\"']?(/[A-Za-z0-9_./-]+).*,\1,p" "$ETCDSCOPE_ROOT/etc/default/etcd" "$ETCDSCOPE_ROOT/etc/etcd.env" "$ETCDSCOPE_ROOT/etc/etcd/etcd.conf" 2>/dev/null)
for data in $running $configured ${collectFromDistributions('dataDirectory').join(' ')} /var/lib/etcd/default; do
  if test -d "$ETCDSCOPE_ROOT$data/member/wal"; then
    tar -C "$ETCDSCOPE_ROOT$data" -czf - --exclude='*.tmp' member/snap member/wal
    [ $? -le 1 ] || exit 1
    break
  fi
done
`;

/** Packs what is left in a known data directory. */
const pack = (directory: string) => `data=${shellWord(directory)}
test -d "$data/member" || exit 0
tar -C "$data" -czf - --exclude='*.tmp' member; [ $? -le 1 ] || exit 1`;

/** The maximum size of the archive, in bytes: twice the largest database that etcd recommends. */
const maxBytes = 16 * 1024 ** 3;

/**
 * Writes an archive of the database and the log to a private file, completely or not at all.
 * @throws EtcdscopeError as `superviseProgram`, and with the reason `noDataDirectory`; the errors of writing a file.
 */
export function fetchLog(
  host: string,
  path: string,
  tools: ProgramTools,
  signal: AbortSignal,
  dataDirectory?: string,
): Promise<void> {
  const script = dataDirectory === undefined ? search : pack(dataDirectory);
  async function* chunks() {
    const root = await openRootShell(host, { programs: tools, signal });
    let size = 0;
    for await (const chunk of root.shell.stream(script)) {
      size += chunk.length;
      if (size > maxBytes) {
        throw programError(root.shell.destination, 'ended');
      }
      yield chunk;
    }
    if (size === 0) {
      throw rootError(root, 'noDataDirectory');
    }
  }
  return replacePrivateFile(path, chunks());
}
