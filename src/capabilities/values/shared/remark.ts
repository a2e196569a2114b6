/** What a review of writes finds, and how a question or a refusal says it. */

import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import type { FieldPath } from '#core/formats/json';
import { namesOf } from '#report/keyInput';
import { firstTexts } from '#report/messageText';

/**
 * The reasons why a value must not be written, the gravest first:
 * - `placeholder`: it has the placeholder of a hidden value. Nobody can insist on writing that.
 * - `undecodable`: the API server could not list the resource while this value exists.
 * - `refused`: the API server would have refused the object, or may be unable to read it.
 * - `omitted`: the object lacks something that only the API server adds.
 * - `unusual`: the value has a different format than what its program has read so far.
 */
export const objections = ['placeholder', 'undecodable', 'refused', 'omitted', 'unusual'] as const;

export type Objection = (typeof objections)[number];

export interface Remark {
  readonly level: Objection | 'warning' | 'unchecked';
  readonly code: string;
  readonly keys: readonly Uint8Array[];
  readonly path: FieldPath;
  /** Never contains a value. */
  readonly sentence: string;
  /** True if it comes from a comparison with the rest of the cluster. Only then does its sentence name its keys. */
  readonly isHazard?: true;
}

/** A remark about one value. */
export type ValueRemark = Omit<Remark, 'keys' | 'isHazard'>;

export function isObjection({ level }: Pick<Remark, 'level'>): boolean {
  return level !== 'warning' && level !== 'unchecked';
}

/** Returns true if only the rest of the cluster speaks against a value, so that the API server might accept it. */
export function hasOnlyHazards(remarks: readonly Remark[]): boolean {
  return remarks.filter(isObjection).every(({ isHazard }) => isHazard);
}

/** The maximum number of remarks in a question. The Problems view has all. */
const maxRemarks = 6;

/** Returns the lines of a question that names its only key itself. */
export function remarkLines(remarks: readonly Remark[]): readonly string[] {
  return firstTexts([...new Set(remarks.map(({ sentence }) => sentence))], maxRemarks);
}

/** Returns lines that name their keys. Keys with the same remark share a line. */
export function linesWithKeys(remarks: readonly Remark[]): readonly string[] {
  const listKeys = (some: readonly Remark[]) => namesOf([...new Set(some.flatMap(({ keys }) => keys))]);
  const ofValues = remarks.filter(({ isHazard }) => !isHazard);
  const groups = [...groupBy(ofValues, ({ sentence }) => sentence)];
  const others = groups.slice(maxRemarks).flatMap(([, group]) => group);
  return presentItems([
    ...remarks.filter(({ isHazard }) => isHazard).map(({ sentence }) => sentence),
    ...groups.slice(0, maxRemarks).map(([sentence, group]) => `${listKeys(group)}: ${sentence}`),
    others.length > 0 && l10n.t('Further problems were found in {0}.', listKeys(others)),
  ]);
}
