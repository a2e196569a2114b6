/** Separates the change of one value into parts that a person can choose: its fields, or the lines of a text. */

import { bytesFromText } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import { findDifferingPaths } from '#core/formats/takeFields';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import { takeLines } from '#core/kubernetes/lineChanges';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shownPathText } from '#core/kubernetes/shownValue';
import { namedParts } from '#core/values/fieldHistory';
import { decodeContent, packLike } from '#core/values/unpackValue';
import { readValueFields, takeValueFields } from '#core/values/valueFields';
import type { PlannedChange } from '#core/writes/changePlan';
import { changedValue } from '#core/writes/valueCodec';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import { decrypting } from '../../encryption/shared/decrypting';
import { describePlanned, findBase, type RowKeyspace } from './planRows';

export interface RowLine {
  readonly text: string;
  /** The part that it describes. Undefined if it is only written with the whole value, as a comment is. */
  readonly part: number | undefined;
}

export interface RowFields {
  readonly lines: readonly RowLine[];
  /** The parts of all lines. Empty if the value can only be written as a whole. */
  readonly parts: readonly number[];
  /** Returns the value that has only these parts of the change; undefined if they cannot be separated. */
  take(parts: ReadonlySet<number>): Promise<Uint8Array | undefined>;
}

/** Decrypted values. */
interface Pair {
  readonly base: Uint8Array;
  readonly other: Uint8Array;
}

interface Separation {
  readonly partOfLine: readonly (number | undefined)[];
  take(parts: ReadonlySet<number>): Promise<Uint8Array | undefined>;
}

/** @throws EtcdscopeError what decrypting throws. */
export async function separateRow(target: RowKeyspace, change: PlannedChange): Promise<RowFields> {
  const { etcdPrefixes, configuration } = target;
  const { key, value } = change;
  const context = { decrypt: decrypting(target, configuration.id, undefined) };
  const { lines, change: described } = await describePlanned(target, change, context);
  const whole = { lines: lines.map(text => ({ text, part: undefined })), parts: [], take: async () => undefined };
  const base = findBase(change);
  if (!base || !value || described?.what !== 'fields') {
    return whole;
  }
  const codec = valueCodec(target, configuration.id);
  const pair = { base: await codec.plaintextOf(key, base.value), other: await codec.plaintextOf(key, value) };
  const isText = !described.isPlain && described.fields.every(({ path }) => path === '');
  const { partOfLine, take } = (isText ? separateLines : separateFields)(key, pair, described.fields, etcdPrefixes);
  const parts = [...new Set(partOfLine.filter(part => part !== undefined))];
  if (parts.length < 2) {
    return whole;
  }
  return {
    lines: lines.map((text, index) => ({ text, part: partOfLine[index] })),
    parts,
    take: async chosen => {
      const plaintext = await take(chosen);
      return plaintext && changedValue(codec, { key, value: base.value }, () => plaintext);
    },
  };
}

function separateLines(
  key: Uint8Array,
  { base, other }: Pair,
  lines: readonly FieldChange[],
  etcdPrefixes: EtcdPrefixes,
): Separation {
  const readText = (value: Uint8Array) => decodeContent(key, value, etcdPrefixes).text ?? '';
  return {
    partOfLine: [...lines.keys()],
    take: parts => packLike(base, bytesFromText(takeLines(readText(base), readText(other), parts))),
  };
}

function separateFields(
  key: Uint8Array,
  pair: Pair,
  fields: readonly FieldChange[],
  etcdPrefixes: EtcdPrefixes,
): Separation {
  const before = readValueFields(key, pair.base, etcdPrefixes);
  const after = readValueFields(key, pair.other, etcdPrefixes);
  const paths = before === undefined || after === undefined ? [] : findDifferingPaths(before, after);
  // A line names an element of a list by what identifies it, unless that is secret.
  const names = paths.flatMap((path, part) =>
    [...new Set([shownPathText(namedParts(after, path)), shownPathText(path)])].map(name => ({ name, part })),
  );
  const byName = groupBy(names, ({ name }) => name);
  const findPart = ({ path }: FieldChange) => {
    const ends = [...Array.from(path.matchAll(/[.[]/g), ({ index }) => index), path.length].filter(end => end > 0);
    const [only, second] = ends.flatMap(end => byName.get(path.slice(0, end)) ?? []);
    // Shortened or hidden names can be the same for different fields.
    return second ? undefined : only?.part;
  };
  return {
    partOfLine: fields.map(findPart),
    take: parts =>
      takeValueFields(
        key,
        pair,
        paths.filter((_, part) => parts.has(part)),
        etcdPrefixes,
      ),
  };
}
