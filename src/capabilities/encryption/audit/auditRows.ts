import { shortened } from '#report/messageText';
import type { ListPage, ListQuery, ListRow } from '#report/reportView';
import type { AtRestState } from './auditView';

/** One audited object, as a row of the table. It contains no part of the value. */
export interface AuditRow {
  readonly key: Uint8Array;
  readonly resource: string;
  /** Empty for objects without a namespace. */
  readonly namespace: string;
  readonly name: string;
  /** `aescbc v1 · key-a`; empty for plaintext. */
  readonly atRest: string;
  readonly state: AtRestState;
  /** The type of a Secret that can be read; otherwise empty. */
  readonly type: string;
}

const textColumns = ['resource', 'namespace', 'name', 'atRest', 'type'] as const;

/** The maximum number of rows, of about 300 bytes each: for objects that require action, and for all others. */
const maxProblems = 100_000;
const maxOthers = 50_000;

/** The sort order of the states. Objects that require action come first. */
const urgency: Readonly<Record<AtRestState, number>> = {
  unreadable: 0,
  plaintext: 1,
  stale: 2,
  labelled: 3,
  encrypted: 4,
  plain: 5,
};

/**
 * The objects of one audit, filtered and sorted for the table, one page at a time. The number of rows is limited;
 * objects beyond it are counted.
 */
export class AuditRows {
  private readonly rows: AuditRow[] = [];
  private problems = 0;
  private left = 0;
  private view: { readonly of: string; readonly ids: readonly number[] } | undefined;

  get listed(): number {
    return this.rows.length;
  }

  get omitted(): number {
    return this.left;
  }

  add(row: AuditRow): void {
    const isProblem = urgency[row.state] < urgency.labelled;
    const isFull = isProblem ? this.problems >= maxProblems : this.rows.length - this.problems >= maxOthers;
    if (isFull) {
      this.left++;
      return;
    }
    this.problems += isProblem ? 1 : 0;
    this.rows.push(row);
    this.view = undefined;
  }

  /**
   * Changes encrypted objects to labelled ones if nothing proves more.
   * @param unproven Resources, each with its text at rest.
   */
  markLabelled(unproven: ReadonlySet<string>): void {
    for (const [id, row] of this.rows.entries()) {
      if (row.state === 'encrypted' && unproven.has(`${row.resource} ${row.atRest}`)) {
        this.rows[id] = { ...row, state: 'labelled' };
      }
    }
    this.view = undefined;
  }

  /** Returns the row with an id from an earlier page. */
  row(id: number): AuditRow | undefined {
    return this.rows[id];
  }

  all(): readonly AuditRow[] {
    return this.rows;
  }

  page({ from, limit, ...order }: ListQuery): ListPage {
    const ids = this.ordered(order);
    const rows = ids.slice(from, from + limit).map(id => viewOf(id, this.rows[id] as AuditRow));
    return { total: ids.length, rows };
  }

  /**
   * Returns the ids in the requested order. The last order is cached, because the table requests several pages of it.
   */
  private ordered(order: Omit<ListQuery, 'from' | 'limit'>): readonly number[] {
    const of = JSON.stringify(order);
    if (this.view?.of !== of) {
      this.view = { of, ids: this.order(order) };
    }
    return this.view.ids;
  }

  private order({ sort, descending, text, state }: Omit<ListQuery, 'from' | 'limit'>): readonly number[] {
    const wanted = text.trim().toLowerCase();
    const ids: number[] = [];
    for (const [id, row] of this.rows.entries()) {
      if ((state === undefined || row.state === state) && (wanted === '' || searched(row).includes(wanted))) {
        ids.push(id);
      }
    }
    const column = textColumns.find(name => name === sort);
    const direction = descending ? -1 : 1;
    // Equal rows stay in the order of their keys.
    return ids.sort((a, b) => direction * compare(this.rows[a] as AuditRow, this.rows[b] as AuditRow, column) || a - b);
  }
}

/** Without a column, compares the states. */
function compare(a: AuditRow, b: AuditRow, column: (typeof textColumns)[number] | undefined): number {
  if (column === undefined) {
    return urgency[a.state] - urgency[b.state];
  }
  // Compared by code units: fast enough for a hundred thousand names, and names in Kubernetes are ASCII.
  if (a[column] < b[column]) {
    return -1;
  }
  return a[column] > b[column] ? 1 : 0;
}

function searched({ resource, namespace, name, atRest, type }: AuditRow): string {
  return `${resource}\n${namespace}\n${name}\n${namespace}/${name}\n${atRest}\n${type}`.toLowerCase();
}

/** Returns a row for the page. Names are shortened, because they can be as long as a key. */
function viewOf(id: number, { resource, namespace, name, atRest, state, type }: AuditRow): ListRow {
  return {
    id,
    resource: shortened(resource),
    namespace: shortened(namespace),
    name: shortened(name),
    atRest: shortened(atRest),
    state,
    type: shortened(type),
  };
}
