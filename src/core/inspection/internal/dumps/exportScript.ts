import type { KeyValue } from '../../../base/keyValue';
import type { LeaseTime } from '../../../keyspace/keyRecord';
import { type ExportGap, exportHeaders } from '../../keyDump';

/** bash runs the commands of a group recursively, and crashes if one group has too many. */
const keysInGroup = 1000;

/**
 * Writes the lines of a bash script that stores keys with etcdctl. It reads each key with its value, because etcd 3.7 omits
 * the lease from a read of keys only.
 */
export class ExportScript {
  readonly header = `${exportHeaders.script} with etcdctl. Run it with bash: etcdscope cannot import it.
{ # bash reads up to the matching brace before it runs anything, so a script that is cut off writes no key.
# Each former lease is replaced by a new one with the time that it had left. No client renews the new leases.
# The script overwrites keys that exist, except those with a lease, which belong to running processes.
# To overwrite those too, set OVERWRITE_LEASED=1.
# Set ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY first.
# For a user, set ETCDCTL_USER to NAME:PASSWORD. Without the password, etcdctl would send values to the server in its place.
set -euo pipefail
unset ETCDCTL_WRITE_OUT
is_free() {
  [ "\${OVERWRITE_LEASED:-}" != 1 ] || return 0
  fields=$(etcdctl get --write-out=fields -- "$1") || exit
  [[ $fields =~ $'\\n"Lease" : '[^0] ]] || return 0
  printf 'Not written, because it has a lease: %q\\n' "$1" >&2
  failed=1
  return 1
}
{ :
`;
  /** The name of the variable that has the new lease, by the ID of the former one. */
  private readonly variables = new Map<bigint, string>();
  private count = 0;

  constructor(private readonly onGap: ((gap: ExportGap) => void) | undefined) {}

  formatEnd(isIncomplete: boolean): string {
    const checkLeases = `[ -z "\${failed:-}" ] || { echo 'Some keys were not written: see the errors above.' >&2; exit 1; }\n`;
    const reportGaps = isIncomplete
      ? `echo 'This script lacks keys: see its comments that begin with INCOMPLETE.' >&2; exit 1\n`
      : '';
    return `}\n${checkLeases}${reportGaps}}\n`;
  }

  /** Returns the lines for a key. */
  formatWrite(keyValue: KeyValue, time: LeaseTime | undefined): string {
    const nextGroup = ++this.count % keysInGroup === 0 ? '}\n{ :\n' : '';
    return `${this.formatCommands(keyValue, time)}\n${nextGroup}`;
  }

  private formatCommands({ key, value, lease }: KeyValue, time: LeaseTime | undefined): string {
    if (key.includes(0)) {
      // The argument would end there, and the command would write a different key.
      this.onGap?.('zeroByte');
      return `# Left out, because no shell can pass a zero byte in a key: ${escaped(key)}`;
    }
    if (lease === 0n) {
      return ifFree(key, formatPut(key, value, ''));
    }
    if (!time) {
      this.onGap?.('unknownTime');
      return `# Left out, because the time to live of its lease is unknown: ${escaped(key)}`;
    }
    const known = this.variables.get(lease);
    const variable = known ?? `lease${this.variables.size + 1}`;
    this.variables.set(lease, variable);
    // etcdctl prints "lease ID granted with TTL(60s)".
    const grant = known ? '' : `${variable}=$(etcdctl lease grant ${Math.max(1, time.remaining)} | cut -d ' ' -f 2)\n`;
    // A short lease can expire while the script runs. That must not keep the other keys from being written.
    return grant + ifFree(key, `${formatPut(key, value, ` --lease="$${variable}"`)} || failed=1`);
  }
}

/** A put of etcdctl removes or replaces the lease that a key has. */
function ifFree(key: Uint8Array, command: string): string {
  return `if is_free $'${escaped(key)}'; then ${command}; fi`;
}

function formatPut(key: Uint8Array, value: Uint8Array, options: string): string {
  const write = `etcdctl put${options} -- $'${escaped(key)}'`;
  // As an argument, a long value would exceed the limit of the system. etcdctl refuses an empty input.
  return value.length === 0 ? `${write} ''` : `printf -- '${escaped(value, '%')}' | ${write}`;
}

/** Returns bytes as text in single quotes for a shell that understands octal escapes. */
function escaped(bytes: Uint8Array, doubled = ''): string {
  return Array.from(bytes, byte => {
    const character = String.fromCharCode(byte);
    const isPlain = byte >= 0x20 && byte < 0x7f && character !== "'" && character !== '\\';
    if (!isPlain) {
      return `\\${byte.toString(8).padStart(3, '0')}`;
    }
    return character === doubled ? doubled + doubled : character;
  }).join('');
}
