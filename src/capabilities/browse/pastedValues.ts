/** The forms in which people copy values out of etcd: they survive a terminal and a ticket. */

import { throwUnless } from '#core/base/errors';
import type { DumpedKey } from '#core/inspection/keyDump';
import { readDump } from '../dumpFile';

/**
 * Returns the keys of an export, or of the JSON of etcdctl; undefined for any other input, which is then one value. A
 * flat map is always taken for a value.
 * @throws EtcdscopeError `dump.invalid` for an export or a response of etcd that is damaged.
 */
export async function readDumpedKeys(output: Buffer): Promise<readonly DumpedKey[] | undefined> {
  const start = output.toString('latin1', 0, 100);
  // `jq --sort-keys` moves the marks of an export to the front.
  const [, name] =
    /^[\s[]*\{\s*"(header|kvs|count|key|keyBase64|exportVersion|exportedPrefix|exportedKeys)"/.exec(start) ?? [];
  if (name === undefined) {
    return undefined;
  }
  // Nothing is written, so neither a response without values nor a part of an export needs a question.
  const format = /^(?:key|export)/.test(name) ? undefined : 'etcdctl';
  // With these marks, it is no value of an application, and the error names the line that is wrong.
  const isMarked = name === 'header' ? start.includes('"cluster_id"') : output.includes('"exportVersion"');
  const dump = await readDump(output, undefined, { format, partial: true }).catch(error =>
    isMarked
      ? throwUnless(error, 'dump.ambiguous', 'dump.unsupported')
      : throwUnless(error, 'dump.ambiguous', 'dump.invalid', 'dump.unsupported'),
  );
  return dump && dump.format !== 'map' ? dump.keys : undefined;
}

const dumpLine = /^([\da-f]{8})((?: {1,2}[\da-f]{2}){0,16})(?: +\|.*)?$/;

/**
 * Returns the bytes in the output of `hexdump -C`, with which Kubernetes' documentation checks encryption; undefined
 * for any other input.
 * @param maxBytes A line with `*` repeats the one before it up to any offset.
 */
export function readHexDump(output: Buffer, maxBytes: number): Buffer | undefined {
  if (!output.toString('latin1', 0, 10).startsWith('00000000  ')) {
    return undefined;
  }
  const rows: Buffer[] = [];
  let length = 0;
  let isRepeated = false;
  for (const line of output
    .toString('latin1')
    .trimEnd()
    .split('\n')
    .map(each => each.trimEnd())) {
    if (line === '*') {
      isRepeated = true;
      continue;
    }
    const [, offset, digits = ''] = dumpLine.exec(line) ?? [];
    const start = Number.parseInt(offset ?? '', 16);
    const previous = rows.at(-1);
    if (isRepeated && previous?.length && start > length && start <= maxBytes) {
      rows.push(Buffer.alloc(start - length, previous));
      length = start;
    }
    if (start !== length) {
      return undefined;
    }
    const row = Buffer.from(digits.replaceAll(' ', ''), 'hex');
    rows.push(row);
    length += row.length;
    isRepeated = false;
  }
  return Buffer.concat(rows);
}
