/** Draws the rows of a plan as a table. No row is omitted, but many rows with the same change can be counted. */

import * as l10n from '@vscode/l10n';
import { compareBytes } from '#core/base/bytes';
import { getOrCreate, presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { keysText } from '#report/messageText';
import type { Prose, ReportTable } from '#report/reportView';
import type { ClusterChange } from '../../clusterChange';
import type { KeyPlan, RowAction } from '../plans/keyPlan';
import { type PlanRow, type RowChanges, type RowOptions, readRows } from './planRows';

export interface TableOptions extends RowOptions {
  /** True to give each key its own row. */
  readonly listsAll?: boolean;
}

export interface PlanTable extends ReportTable {
  /** The number of keys in it. */
  readonly keys: number;
  /** True if a row stands for several keys. */
  readonly hasCounts: boolean;
}

/** Rows with the same change. */
interface Group {
  /** The first of them. */
  readonly rows: PlanRow[];
  /** The rows with the lowest and the highest key. */
  first: PlanRow;
  last: PlanRow;
  count: number;
  /** Known if the values had to be compared to find the group. */
  readonly changes: RowChanges | undefined;
}

/** Up to this many rows with the same change are listed. */
const maxListed = 10;
/** The groups of one table, which bounds the memory. */
const maxGroups = 2000;

/** Yields the table of a plan in parts. @throws EtcdscopeError as the pages of the plan do. */
export async function* planTables(plan: KeyPlan, options: TableOptions = {}): AsyncGenerator<PlanTable> {
  const groups = new Map<string | PlanRow, Group>();
  for await (const row of readRows(plan, options)) {
    const changes = row.action === 'overwrite' ? await row.describe() : undefined;
    const isSingle = options.listsAll || changes?.isExact === false;
    const id = isSingle ? row : JSON.stringify([row.action, changes?.lines, row.hazards]);
    const group = getOrCreate(groups, id, () => ({ rows: [], first: row, last: row, count: 0, changes }));
    group.first = compareBytes(row.key, group.first.key) < 0 ? row : group.first;
    group.last = compareBytes(row.key, group.last.key) > 0 ? row : group.last;
    if (++group.count <= maxListed) {
      group.rows.push(row);
    }
    if (groups.size === maxGroups) {
      yield await tableOf([...groups.values()]);
      groups.clear();
    }
  }
  if (groups.size > 0) {
    yield await tableOf([...groups.values()]);
  }
}

async function tableOf(groups: readonly Group[]): Promise<PlanTable> {
  const rows: (readonly Prose[])[] = [];
  let keys = 0;
  for (const group of groups) {
    keys += group.count;
    if (group.count > maxListed) {
      rows.push(...countedCells(group));
      continue;
    }
    for (const row of group.rows) {
      const { lines } = group.changes ?? (await row.describe());
      rows.push(...cellsOf(row, [{ code: keyText(row.key) }], lines));
    }
  }
  return {
    head: [[l10n.t('Action')], [l10n.t('Key')], [l10n.t('Change')]],
    rows,
    keepsRows: true,
    keys,
    hasCounts: groups.some(({ count }) => count > maxListed),
  };
}

function countedCells({ first, last, count, changes }: Group): readonly (readonly Prose[])[] {
  const { key, from } = first;
  const name = [`${keysText(count)}: `, { code: keyText(key) }, ' … ', { code: keyText(last.key) }];
  const origin = from && last.from && l10n.t('from {0}', `${keyText(from)} … ${keyText(last.from)}`);
  return cellsOf(last, name, origin ? [origin] : (changes?.lines ?? []));
}

/** Each field and each hazard has a line of its own. */
function cellsOf({ action, hazards }: PlanRow, name: Prose, lines: readonly string[]): readonly (readonly Prose[])[] {
  const [first = '', ...others] = [...lines, ...hazards.map(hazard => `⚠ ${hazard}`)];
  return [[[nameAction(action)], name, [first]], ...others.map(line => [[''], [''], [line]])];
}

export function nameAction(action: RowAction): string {
  switch (action) {
    case 'create':
      return l10n.t('create');
    case 'overwrite':
      return l10n.t('overwrite');
    case 'delete':
      return l10n.t('delete');
    case 'move':
      return l10n.t('move');
  }
}

/** Returns the sentence that says whether a plan of several keys is atomic. */
export function describeAtomicity({ isAtomic, stopsAtConflict, count }: KeyPlan): string | undefined {
  if (count < 2) {
    return undefined;
  }
  if (isAtomic) {
    return l10n.t('Atomic: all keys are written in one revision, or none.');
  }
  return stopsAtConflict
    ? l10n.t('Not atomic: it stops at a key that another client changes first.')
    : l10n.t('Not atomic: it skips the keys that another client changes first.');
}

/** Returns the plan that is drawn as a table. The question about a single key has all that its row would say. */
export function tabulatedPlan({ plan, apply }: ClusterChange): KeyPlan | undefined {
  return apply && !plan?.isInQuestion ? plan : undefined;
}

/** Returns the consequences of a change without the first keys of its plan, which the table replaces. */
export function withoutExcerpt<Section extends object>(sections: readonly Section[]): readonly Section[] {
  return sections.filter(section => !('isExcerpt' in section));
}

/** The lines of a table that fit into the answer to an agent. */
const maxLinesOfAnswer = 200;

/** Returns a change whose consequences end with the beginning of its table, for a reader that takes no stream. */
export async function withFirstRows(change: ClusterChange, options: RowOptions): Promise<ClusterChange> {
  const plan = tabulatedPlan(change);
  if (!plan) {
    return change;
  }
  for await (const table of planTables(plan, options)) {
    const isWhole = table.keys === plan.count && table.rows.length <= maxLinesOfAnswer;
    const notes = presentItems([
      describeAtomicity(plan),
      !isWhole && l10n.t('These are only the first rows. The command prints all.'),
    ]);
    const section = {
      title: l10n.t('Keys'),
      text: [notes.join(' ')],
      table: { ...table, rows: table.rows.slice(0, maxLinesOfAnswer) },
    };
    return { ...change, consequences: [...withoutExcerpt(change.consequences), section] };
  }
  return change;
}
