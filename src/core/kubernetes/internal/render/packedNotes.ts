/** Explains the fields that Kubernetes stores in a packed form, in the comments of a document. */

import { type JsonValue, textAt } from '../../../formats/json';

const maxListed = 2000;
const itemsInLine = 8;
/** Bytes. The largest range of Services has 2^20 addresses. */
const maxBitmap = 2 ** 17;

export function explainPackedFields(object: JsonValue | undefined): readonly string[] {
  if (textAt(object, 'kind') === 'Secret' && textAt(object, 'type') === 'helm.sh/release.v1') {
    return [
      'data.release is a Helm release: JSON, packed with gzip, then twice with base64. Show Decoded Data unpacks it.',
    ];
  }
  return textAt(object, 'kind') === 'RangeAllocation' ? explainAllocation(object) : [];
}

/**
 * `data` is one big-endian number, whose lowest bit is the first item. Source: Kubernetes,
 * pkg/registry/core/service/allocator.
 */
function explainAllocation(allocation: JsonValue | undefined): readonly string[] {
  const bitmap = Buffer.from(textAt(allocation, 'data') ?? '', 'base64').reverse();
  if (bitmap.length > maxBitmap) {
    return [];
  }
  const offsets: number[] = [];
  for (let offset = 0; offset < bitmap.length * 8; offset++) {
    if ((bitmap[offset >> 3] ?? 0) & (1 << (offset & 7))) {
      offsets.push(offset);
    }
  }
  const names = offsets.slice(0, maxListed).map(nameItems(textAt(allocation, 'range') ?? ''));
  const lines = [`data is a bitmap of what is allocated in the range. Allocated: ${offsets.length}.`];
  while (names.length > 0) {
    lines.push(`  ${names.splice(0, itemsInLine).join(', ')}`);
  }
  return offsets.length > maxListed ? [...lines, '  …'] : lines;
}

function nameItems(range: string): (offset: number) => string {
  const firstPort = /^(\d{1,5})-\d+$/.exec(range)?.[1];
  if (firstPort) {
    return offset => String(Number(firstPort) + offset);
  }
  const octets = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/\d+$/.exec(range)?.slice(1);
  if (!octets) {
    return offset => `item ${offset + 1}`;
  }
  // The address of the network itself has no bit.
  const first = octets.reduce((sum, octet) => sum * 256 + Number(octet), 0) + 1;
  return offset => [24, 16, 8, 0].map(shift => ((first + offset) >>> shift) & 255).join('.');
}
