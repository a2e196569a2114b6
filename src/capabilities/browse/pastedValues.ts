/** The forms in which people copy values out of etcd: they survive a terminal and a ticket. */

import { textFromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { objectAt, objectsAt, textAt, tryParseJson } from '#core/kubernetes/json';

/** Returns the keys in the output of `etcdctl get -w json`, which has them in base64; undefined for any other input. */
export function readEtcdctlJson(output: Buffer): readonly Pick<KeyValue, 'key' | 'value'>[] | undefined {
  if (!/^\s*\{\s*"(?:header|kvs|count)"/.test(output.toString('latin1', 0, 100))) {
    return undefined;
  }
  const response = objectAt(tryParseJson(textFromBytes(output) ?? ''));
  const isResponse = Object.keys(response).every(name => ['header', 'kvs', 'count', 'more'].includes(name));
  if (!isResponse || objectAt(response, 'header').revision === undefined) {
    return undefined;
  }
  return objectsAt(response, 'kvs').map(each => ({
    key: Buffer.from(textAt(each, 'key') ?? '', 'base64'),
    value: Buffer.from(textAt(each, 'value') ?? '', 'base64'),
  }));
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
