import * as l10n from '@vscode/l10n';
import { detailTexts } from '#capabilities/keys/shared/objectDetailTexts';
import { presentItems } from '#core/base/collections';
import type { KeyspaceModel } from '../keyspaceModel';
import type { KeyNode, LevelNode, LoadedLevel } from '../treeNode';

/** Milliseconds for which a deleted row stays. */
const deletedRowTime = 60_000;
/** Milliseconds for which a deleted row keeps its place, so that the rows below it do not move at once. */
const unfoldedTime = 3000;
/** From so many deleted rows on, they are one row. */
const minFoldedRows = 3;
const markTime = 3000;

/** Returns what the row of a key shows beside its name at this moment. */
export function keyDescription({ details, favorite, outdatedSince }: KeyNode): string | undefined {
  if (favorite?.isDenied) {
    return l10n.t('permission denied');
  }
  const texts = details && detailTexts(details, Date.now());
  const marks = presentItems([
    favorite?.hasChanged && l10n.t('changed'),
    outdatedSince !== undefined && l10n.t('not current'),
  ]);
  return (marks.length > 0 ? [...marks, ...(texts ?? [])] : texts)?.join(' · ');
}

/** Folds and removes the rows of deleted keys that are old enough. Returns true if the level must be drawn again. */
export function tidyDeletedRows(level: LoadedLevel): boolean {
  const now = Date.now();
  const isDeletedFor = ({ deletedAt }: LevelNode, time: number) => deletedAt !== undefined && now - deletedAt >= time;
  const rows = level.rows.filter(row => !isDeletedFor(row, deletedRowTime));
  const keyRows = rows.filter(row => row.kind === 'key');
  const foldable = keyRows.filter(row => isDeletedFor(row, unfoldedTime));
  const isFolding = foldable.length >= minFoldedRows || foldable.some(({ isFolded }) => isFolded);
  const folded = isFolding ? foldable.filter(({ isFolded }) => !isFolded) : [];
  for (const row of folded) {
    row.isFolded = true;
  }
  const hasRemoved = rows.length < level.rows.length;
  if (hasRemoved) {
    level.rows = rows;
  }
  return hasRemoved || folded.length > 0;
}

/** Updates the ages and the marks of rows, which change with time alone, also in a file and in an outage. */
export function ageRows(model: Pick<KeyspaceModel, 'showRows'>, { rows }: Pick<LoadedLevel, 'rows'>): void {
  const keyRows = rows.filter(row => row.kind === 'key');
  const unmarked = keyRows.filter(({ mark }) => mark && Date.now() - mark.at >= markTime);
  for (const row of unmarked) {
    row.mark = undefined;
  }
  const older = keyRows.filter(row => row.description && row.description !== keyDescription(row));
  const withOldProblems = rows.filter(row => row.kind === 'prefix' && row.problems?.readAt !== undefined);
  model.showRows([...new Set([...unmarked, ...older, ...withOldProblems])]);
}
