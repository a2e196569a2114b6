import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { UndoableWrite } from '#capabilities/keys/shared/undoableWrite';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { Emitter } from '#core/base/emitter';
import { prefixRange } from '#core/base/keyRange';
import { FormerStates } from '#core/writes/formerStates';
import { commands } from '#manifest/commands';
import { showInformationMessage } from '../dialogs/dialogs';

/** A write of this window that can be undone. */
export interface RecentWrite extends UndoableWrite {
  readonly connectionId: string;
  /** See `Connection.generation`: after a restore, there is nothing to undo. */
  readonly generation: number | undefined;
  /** What was done, as a sentence. */
  readonly sentence: string;
  /** True if a part of it could not be undone before. */
  readonly isRest?: boolean;
  /** True while it is unknown whether the cluster has carried it out, see `settleWrites.ts`. */
  readonly isPending?: boolean;
}

/** The maximum number of writes to remember. Most keep two values, of 1.5 MiB at most by default. */
const maxWrites = 20;

/** The last writes of this window, the newest last. */
export class RecentWrites {
  private readonly writes: RecentWrite[] = [];
  private readonly taken = new WeakSet<RecentWrite>();
  /** By connection, what undoing has brought back. */
  private readonly states = new Map<string, FormerStates>();
  /** True while many keys are written that become one write. */
  private isJoining = false;
  private readonly marks = new WeakMap<RecentWrite, { readonly id: number; readonly at: number }>();
  private lastId = 0;
  private readonly changes = new Emitter<void>();

  readonly onDidChange = this.changes.event;

  add(write: RecentWrite): void {
    this.writes.push(write);
    this.taken.delete(write);
    if (!this.isJoining) {
      this.writes.splice(0, this.writes.length - maxWrites);
    }
    this.mark(write);
  }

  /**
   * Offers what is left of a taken write, with the time of that write. As the last one, it does not prevent others from
   * being undone.
   */
  addRest(write: RecentWrite, rest: RecentWrite, place: 'first' | 'last'): void {
    this.writes.splice(place === 'last' ? 0 : this.writes.length, 0, rest);
    this.mark(rest, write);
  }

  /**
   * Returns the writes of a connection, the newest first, each with a number and its time in milliseconds since 1970.
   */
  of(connectionId: string): readonly { readonly write: RecentWrite; readonly id: number; readonly at: number }[] {
    return this.writes.toReversed().flatMap(write => {
      const mark = write.connectionId === connectionId && this.marks.get(write);
      return mark ? [{ write, ...mark }] : [];
    });
  }

  private mark(write: RecentWrite, original = write): void {
    this.marks.set(write, this.marks.get(original) ?? { id: ++this.lastId, at: Date.now() });
    if (!this.isJoining) {
      this.changes.fire();
    }
  }

  /** Returns the newest write, or the newest of a connection. */
  newest(connectionId?: string): RecentWrite | undefined {
    return this.writes.findLast(write => connectionId === undefined || write.connectionId === connectionId);
  }

  /** Returns a write once, so that it is not undone twice. */
  take(write: RecentWrite | undefined): RecentWrite | undefined {
    const index = write ? this.writes.indexOf(write) : -1;
    const [taken] = index < 0 ? [] : this.writes.splice(index, 1);
    if (taken) {
      this.taken.add(taken);
      this.mark(taken);
    }
    return taken;
  }

  /** Returns true if a write was undone, or is being undone. */
  isTaken(write: RecentWrite): boolean {
    return this.taken.has(write);
  }

  /**
   * Runs a job that writes keys one by one, and announces them as one write.
   * @param job returns the keys that it has written. Other writes in the meantime stay as they are.
   * @param sentence returns what was done to a number of keys.
   * @param note As for {@link announce}.
   */
  async join(
    connectionId: string,
    job: () => Promise<readonly Uint8Array[]>,
    sentence: (keys: number) => string,
    note?: string,
  ): Promise<void> {
    const before = new Set(this.writes);
    this.isJoining = true;
    try {
      const written = await job();
      const joined = written.flatMap(key => {
        const isOfKey = ({ range, ...write }: RecentWrite) =>
          write.connectionId === connectionId && range.rangeEnd === undefined && equalBytes(range.key, key);
        const last = this.writes.findLast(write => !before.has(write) && isOfKey(write));
        return last ? [last] : [];
      });
      const [first] = joined;
      if (first) {
        const applied = joined.flatMap(write => this.take(write)?.applied ?? []);
        const range = joined.length === 1 ? first.range : prefixRange(emptyBytes);
        void this.announce({ ...first, range, applied, sentence: sentence(joined.length) }, note);
      }
    } finally {
      this.isJoining = false;
      this.writes.splice(0, this.writes.length - maxWrites);
    }
  }

  /** Returns what undoing has brought back on a connection. */
  statesOf(connectionId: string): FormerStates {
    return getOrCreate(this.states, connectionId, () => new FormerStates());
  }

  /**
   * Says what was done, with a button that undoes it.
   * @param note What follows from it, as a sentence. It is not part of what can be undone later.
   * @param others Further buttons. Returns the one that was chosen.
   */
  async announce(write: RecentWrite, note?: string, ...others: readonly string[]): Promise<string | undefined> {
    this.add(write);
    const undo = l10n.t('Undo');
    const message = note === undefined ? write.sentence : `${write.sentence} ${note}`;
    const chosen = await showInformationMessage(message, ...others, undo);
    if (chosen === undo) {
      await vscode.commands.executeCommand(commands.undoLastChange, write);
    }
    return chosen;
  }
}
