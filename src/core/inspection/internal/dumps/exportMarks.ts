/**
 * The fields on the first and the last record of an export in JSON Lines, by which a reader knows that the file is
 * whole. They are fields of records, so that every line has a key. Version 1 of the format had no marks.
 */

import { startsWithBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import { inertJson } from '../../../base/inertJson';
import { storedFormats } from '../../../base/storedFormats';
import { bytesFromKeyText, keyText } from '../../../keyspace/keyText';
import type { DumpedKey } from '../../keyDump';
import { createLineError } from './dumpedKeys';
import type { DumpObject } from './jsonObjects';

const currentVersion = storedFormats.export.version;

interface Marks {
  /** Marks the first record. */
  readonly exportVersion?: number;
  /** On the first record, if the export has all keys of one prefix. In the notation of `keyText`. */
  readonly exportedPrefix?: string | undefined;
  /** Marks the last record. It is the number of records. */
  readonly exportedKeys?: number;
  /** On the last record: why keys can be missing, as sentences. */
  readonly incomplete?: readonly string[] | undefined;
}

export const markNames: readonly (keyof Marks)[] = ['exportVersion', 'exportedPrefix', 'exportedKeys', 'incomplete'];

/** Adds the marks to the records of an export. It holds each record back until it knows whether another one follows. */
export class MarkedRecords {
  private held: string | undefined;
  private count = 0;

  constructor(private readonly prefix: Uint8Array | undefined) {}

  /** Returns the line of the previous record, or an empty string for the first record. */
  add(record: string): string {
    const previous = this.held;
    this.count++;
    if (previous === undefined) {
      const exportedPrefix = this.prefix && keyText(this.prefix);
      this.held = withMarks(record, { exportVersion: currentVersion, exportedPrefix });
      return '';
    }
    this.held = record;
    return `${previous}\n`;
  }

  /** Returns the last line, or an empty string if there are no records. */
  end(gaps: readonly string[]): string {
    const incomplete = gaps.length > 0 ? gaps : undefined;
    return this.held === undefined ? '' : `${withMarks(this.held, { exportedKeys: this.count, incomplete })}\n`;
  }
}

function withMarks(record: string, marks: Marks): string {
  return `${record.slice(0, -1)},${inertJson(JSON.stringify(marks)).slice(1)}`;
}

/** Collects the marks of a file. It only counts them, because a file can have several exports, and can be sorted. */
export class FoundMarks {
  /** True if an export says that it lacks keys. */
  isIncomplete = false;
  private beginnings = 0;
  private ends = 0;
  private exportedKeys = 0;
  private prefix: string | undefined;
  private lineOfLaterVersion: number | undefined;

  /** @throws EtcdscopeError `dump.invalid` for a mark that is not a number. */
  add({ fields }: DumpObject): void {
    // In a map, the same names are keys.
    if (!fields.some(({ name }) => name === 'key' || name === 'keyBase64')) {
      return;
    }
    for (const { name, kind, text, line } of fields) {
      if ((name === 'exportVersion' || name === 'exportedKeys') && !/^\d+$/.test(text)) {
        throw createLineError('jsonl', line, 'mark');
      }
      if (name === 'exportVersion') {
        this.beginnings++;
        this.lineOfLaterVersion ??= Number(text) > currentVersion ? line : undefined;
      } else if (name === 'exportedKeys') {
        this.ends++;
        this.exportedKeys += Number(text);
      } else if (name === 'exportedPrefix' && kind === 'string') {
        this.prefix = text;
      } else if (name === 'incomplete' && kind === 'nested') {
        this.isIncomplete = true;
      }
    }
  }

  /** @throws EtcdscopeError `dump.invalid`, because the fields of a later version can change what a record means. */
  refuseLaterVersion(): void {
    if (this.lineOfLaterVersion !== undefined) {
      throw createLineError('jsonl', this.lineOfLaterVersion, 'laterVersion');
    }
  }

  /**
   * Accepts more records than were exported: users add keys, and join files with and without marks.
   * @throws EtcdscopeError `dump.partial` with the reason `noEnd`, `noBeginning` or `missingKeys`.
   */
  refusePartial(records: number): void {
    if (this.beginnings !== this.ends) {
      throw new EtcdscopeError('dump.partial', { reason: this.beginnings > this.ends ? 'noEnd' : 'noBeginning' });
    }
    if (records < this.exportedKeys) {
      throw new EtcdscopeError('dump.partial', { reason: 'missingKeys', count: records, needed: this.exportedKeys });
    }
  }

  /** Returns the exported prefix, unless the file is not one whole export, or its keys were renamed. */
  findPrefix(keys: readonly DumpedKey[]): Uint8Array | undefined {
    const isWhole = this.beginnings === 1 && this.ends === 1 && keys.length >= this.exportedKeys;
    const prefix = isWhole && this.prefix !== undefined ? bytesFromKeyText(this.prefix) : undefined;
    return prefix && keys.every(({ key }) => startsWithBytes(key, prefix)) ? prefix : undefined;
  }
}
