/** What a table keeps of an application's value. The tab and `list -o wide` both draw from it. */

import * as l10n from '@vscode/l10n';
import type { KeyValue } from '#core/base/keyValue';
import type { JsonValue } from '#core/formats/json';
import { type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import { hiddenMark } from '#core/secrets/secretText';
import { type MaskedFields, maskValue } from '#core/values/maskValue';
import { listLeaves, valueLine } from '#core/values/valueLine';
import { bytesText } from '#report/messageText';

/** Why a filter cannot search all of a value. `secretFields` is the only reason for which it searches the rest. */
export type SearchGap = 'secretFields' | 'secret' | 'binary' | 'tooLarge' | 'notRead' | 'kubernetes';

/** It contains no secrets. */
export interface ShownValue {
  /** Absent if the value has none that can be shown. */
  readonly fields?: JsonValue;
  /** The start of the value on one line, or a note such as `<3 KiB, binary>`. */
  readonly start: string;
}

export interface ValueRow extends ShownValue {
  /** What a filter searches, in lower case. A field is the line `path=value`. */
  readonly searchText: string;
  readonly gap?: SearchGap | undefined;
}

/** Never throws. The objects of Kubernetes have a table of their own, so their values are not read here. */
export function readValueRow(stored: KeyValue, etcdPrefixes: EtcdPrefixes): ValueRow {
  const read = readFieldsOrRow(stored, etcdPrefixes);
  return 'kind' in read ? readFieldsRow(read, stored.value.length) : read;
}

/** Like {@link readValueRow}, for a table without a filter. Beside its fields, few rows show the start of a value. */
export function readShownValue(stored: KeyValue, etcdPrefixes: EtcdPrefixes): ShownValue {
  const read = readFieldsOrRow(stored, etcdPrefixes);
  return 'kind' in read ? new ShownFields(read) : read;
}

class ShownFields implements ShownValue {
  constructor(private readonly masked: MaskedFields) {}

  get fields(): JsonValue {
    return this.masked.fields;
  }

  get start(): string {
    return valueLine(this.masked) ?? '';
  }
}

function readFieldsOrRow(
  { key, value, isValueMissing }: KeyValue,
  etcdPrefixes: EtcdPrefixes,
): MaskedFields | ValueRow {
  if (registryOfKey(key, etcdPrefixes) !== undefined) {
    return { start: l10n.t('<not shown>'), searchText: '', gap: 'kubernetes' };
  }
  if (isValueMissing) {
    return { start: l10n.t('<not read>'), searchText: '', gap: 'notRead' };
  }
  const masked = maskValue(key, value, etcdPrefixes);
  switch (masked.kind) {
    case 'fields':
      return masked;
    case 'text':
      return { start: valueLine(masked) ?? '', searchText: masked.text.toLowerCase() };
    case 'secret':
      return { start: hiddenMark, searchText: '', gap: 'secret' };
    case 'binary':
      return { start: l10n.t('<{0}, binary>', bytesText(value.length)), searchText: '', gap: 'binary' };
    case 'tooLarge':
      return { start: `<${bytesText(value.length)}>`, searchText: '', gap: 'tooLarge' };
  }
}

/** Each line repeats the path of its field, and a value can be compressed, so the lines can be much longer than it. */
const maxGrowth = 8;
const minSearched = 4096;

function readFieldsRow(masked: MaskedFields, storedBytes: number): ValueRow {
  const { fields, comments, hasHiddenParts } = masked;
  const start = valueLine(masked) ?? '';
  const lines = comments.map(({ text }) => text);
  let charactersLeft = minSearched + maxGrowth * storedBytes;
  for (const [path, value] of listLeaves(fields)) {
    charactersLeft -= path.length + value.length;
    if (charactersLeft < 0) {
      return { start, searchText: '', gap: 'tooLarge' };
    }
    lines.push(`${path}=${value}`);
  }
  return {
    fields,
    start,
    searchText: lines.join('\n').toLowerCase(),
    gap: hasHiddenParts ? 'secretFields' : undefined,
  };
}
