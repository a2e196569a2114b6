/** The differences of a comparison as the rows of Review Changes. Their values are read when they are needed. */

import * as l10n from '@vscode/l10n';
import { withIgnoredFieldsOf } from '#capabilities/keys/shared/ignoredParts';
import { findOverwrittenSecrets } from '#capabilities/keys/shared/keptSecrets';
import type { RowKeyspace } from '#capabilities/keys/shared/planRows';
import {
  type Differences,
  describeLeaseChange,
  kindText,
  type ListedDifference,
  type Side,
} from '#capabilities/recovery/index';
import { type BatchLimits, batchesOf, presentItems } from '#core/base/collections';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { BatchedReader } from '#core/keyspace/batchedReader';
import type { DifferenceKind } from '#core/keyspace/compareKeyspaces';
import { keysPerTransaction } from '#core/keyspace/keyspaceReader';
import { readKey, readKeyAtRevision } from '#core/keyspace/readKey';

import { connectedSource } from '../../shared/connections/connectedSource';
import { type ReviewRow, secretHazard } from '../../shared/review/review';
import type { Services } from '../../shared/services';
import { requireGeneration } from '../../shared/writes/confirmChange';

/** The rows whose values are read in one round trip. */
const readTogether: BatchLimits<Pick<KeyValue, 'key'>> = { ...keysPerTransaction, maxItems: 100 };

/** The maximum size of the values in memory, which is also that of one copy. */
const maxBytes = 256 * 1024 * 1024;

/** What a tick does: it makes the right side as the left one is. */
const effects = { deleted: 'create', changed: 'overwrite', created: 'delete' } as const;

/** What has happened from the left side to the right one, if nothing can be written. */
const events = { created: 'create', changed: 'overwrite', deleted: 'delete' } as const;

export class DifferenceRows {
  readonly rows: readonly ReviewRow[];
  /** True if ticked rows can be written to the right side. */
  readonly isWritable: boolean;
  private readonly differences = new Map<ReviewRow, ListedDifference>();
  private readonly originals = new Map<ReviewRow, KeyValue>();
  private readonly loaded = new Set<ReviewRow>();
  private bytes = 0;

  constructor(
    private readonly services: Services,
    private readonly keyspace: RowKeyspace,
    private readonly compared: Differences,
  ) {
    const { comparison, keys } = compared;
    const { right, request, arePlaces } = comparison;
    // An earlier revision cannot be written to.
    this.isWritable = right.isWritable && request.right.revision === undefined;
    this.rows = keys.map(difference => {
      const { key, kind } = difference;
      const row: ReviewRow = {
        key,
        action: this.isWritable ? effects[kind] : events[kind],
        actionText: this.isWritable && !arePlaces ? nameRestoration(kind) : kindText(comparison, kind),
        modRevision: this.isWritable ? (difference.right?.modRevision ?? 0n) : undefined,
        change: undefined,
        hazards: presentItems([describeLeaseChange(difference)]),
        isOptional: this.isWritable && kind === 'created',
        choice: false,
      };
      this.differences.set(row, difference);
      return row;
    });
  }

  differencesOf(rows: readonly ReviewRow[]): readonly ListedDifference[] {
    return rows.flatMap(row => this.differences.get(row) ?? []);
  }

  /** Returns the keys of the left side that {@link load} has read for some rows. */
  originalsOf(rows: readonly ReviewRow[]): readonly KeyValue[] {
    return rows.flatMap(row => this.originals.get(row) ?? []);
  }

  /** @throws EtcdscopeError whatever reading throws, and `cluster.replaced`. */
  async load(rows: readonly ReviewRow[], options: CallOptions): Promise<void> {
    for (const batch of batchesOf(
      rows.filter(row => !this.loaded.has(row)),
      readTogether,
    )) {
      if (this.bytes > maxBytes) {
        return;
      }
      const differences = this.differencesOf(batch);
      const [left, right] = await Promise.all([
        this.read('left', differences, options),
        this.read('right', differences, options),
      ]);
      for (const [index, row] of batch.entries()) {
        await this.fill(row, left[index], right[index]);
      }
    }
  }

  private async fill(row: ReviewRow, left: ShownState, right: ShownState): Promise<void> {
    const { key, hazards } = row;
    if (this.loaded.has(row)) {
      return;
    }
    if (left === 'unavailable' || right === 'unavailable') {
      row.hazards = [...hazards, l10n.t('The value is not available')];
    } else {
      const before = this.isWritable ? right : left;
      const after = this.isWritable ? left : right;
      const { rules, arePlaces } = this.compared.comparison;
      const isCopy = this.isWritable && arePlaces;
      const ruled =
        after && rules && (await withIgnoredFieldsOf(this.keyspace, rules, { key, value: after.value, before }));
      const losesField = after !== undefined && rules !== undefined && !ruled;
      const change = { key, before, value: ruled ?? after?.value, lease: after?.lease ?? 0n };
      const hasSecret = isCopy && (await findOverwrittenSecrets(this.keyspace, [change])).size > 0;
      row.hazards = presentItems([
        hasSecret && secretHazard(),
        losesField && l10n.t('Overwrites an ignored field'),
        ...hazards,
      ]);
      row.isOptional ||= hasSecret || losesField;
      row.change = change;
      this.bytes += (left?.value.length ?? 0) + (right?.value.length ?? 0);
      if (left) {
        this.originals.set(row, left);
      }
    }
    this.loaded.add(row);
  }

  /** Returns the keys of one side as they were compared. After a compaction, most of them are still the same. */
  private async read(
    side: Side,
    differences: readonly ListedDifference[],
    options: CallOptions,
  ): Promise<readonly ShownState[]> {
    const { comparison } = this.compared;
    const { connectionId } = comparison.request[side];
    const { wholeReader } = await connectedSource(this.services.connections, connectionId);
    requireGeneration(this.services.connections, connectionId, comparison[side].generation);
    const reader = new BatchedReader(wholeReader, options);
    return reader.map(differences, async difference => {
      const shown = difference[side];
      const key = (side === 'left' && difference.leftKey) || difference.key;
      const revision = side === 'left' ? difference.leftRevision : difference.rightRevision;
      if (!shown || difference.isValueMissing) {
        return shown && 'unavailable';
      }
      const former = await readKeyAtRevision(reader, key, { revision });
      const state = former === 'compacted' ? await readKey(reader, key) : former;
      return state?.modRevision === shown.modRevision ? state : 'unavailable';
    });
  }
}

/** Undefined for a key that a side does not have. */
type ShownState = KeyValue | undefined | 'unavailable';

function nameRestoration(kind: DifferenceKind): string {
  return { created: l10n.t('created since'), changed: l10n.t('changed since'), deleted: l10n.t('deleted since') }[kind];
}
