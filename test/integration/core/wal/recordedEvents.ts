/** What a server reports about its changes, to compare a log with. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { bytesFromText, hexFromBytes, textFromBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';

const everything = prefixRange(new Uint8Array(0));
const lastKey = bytesFromText('/last');

/** Records each event with everything that etcd reports about it. */
export class RecordedEvents {
  readonly lines: string[] = [];
  /** The revision up to which all events have arrived. */
  revision = 1n;
  private readonly done: Promise<void>;

  constructor(private readonly store: EtcdStore) {
    this.done = this.record();
  }

  /**
   * Writes a last key, and resolves when its event has arrived.
   * @param writer A store that may write, if authentication was enabled in the meantime.
   */
  async finish(writer = this.store): Promise<readonly string[]> {
    await writer.put(lastKey, bytesFromText('last'));
    await this.done;
    return this.lines;
  }

  private async record(): Promise<void> {
    for await (const updates of this.store.watch({ ...everything, startRevision: 1n })) {
      for (const update of updates) {
        if (update.type === 'put' || update.type === 'delete') {
          this.revision = update.modRevision;
          this.lines.push(lineOf(update));
          if (Buffer.compare(update.key, lastKey) === 0) {
            return;
          }
        }
      }
    }
  }
}

interface Event {
  readonly type: string;
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  readonly createRevision?: bigint;
  readonly version?: bigint;
  readonly value?: Uint8Array;
  readonly lease?: bigint;
}

function lineOf({ type, key, modRevision, createRevision, version, lease = 0n, value }: Event): string {
  const name = textFromBytes(key) ?? hexFromBytes(key);
  return type === 'delete'
    ? `${modRevision} delete ${name}`
    : `${modRevision} put ${name} ${createRevision} ${version} ${lease} ${valueText(value)}`;
}

function valueText(value: Uint8Array | undefined): string {
  return value && value.length > 1000
    ? createHash('sha256').update(value).digest('hex')
    : Buffer.from(value ?? []).toString();
}

/** Returns the same lines for the events of a log. */
export async function linesOf(log: WriteAheadLog, startRevision?: bigint): Promise<readonly string[]> {
  const lines: string[] = [];
  for await (const event of log.events(startRevision === undefined ? {} : { startRevision })) {
    lines.push(lineOf({ ...event.keyValue, ...event }));
  }
  return lines;
}

export interface Comparison {
  /** The number of events whose revisions are certain. */
  readonly certain: number;
  /** Those of them that did not happen like this. */
  readonly wrong: readonly string[];
  /** Events that the log does not have as certain. */
  readonly missing: readonly string[];
}

/** Compares a log whose beginning was deleted with what a server has reported. */
export async function compareWithTruth(log: WriteAheadLog, expected: readonly string[]): Promise<Comparison> {
  const { firstRevision } = log.report;
  const revisionOf = (line: string) => BigInt(line.slice(0, line.indexOf(' ')));
  const last = revisionOf(expected.at(-1) ?? '');
  const missing = new Set(expected.filter(line => revisionOf(line) > firstRevision));
  const byRevision = groupBy(expected, revisionOf);
  const wrong: string[] = [];
  let certain = 0;
  for await (const event of log.events({ startRevision: firstRevision + 1n })) {
    if (event.isLikely || event.modRevision > last) {
      continue;
    }
    certain++;
    const line = lineOf({ ...event.keyValue, ...event });
    // Of keys from before the log, the creation and the number of writes can be unknown.
    const pattern = line.split(' ');
    const match = missing.has(line)
      ? line
      : byRevision
          .get(event.modRevision)
          ?.find(each => each.split(' ').every((part, at) => part === pattern[at] || (at > 2 && pattern[at] === '0')));
    if (match === undefined || !missing.delete(match)) {
      wrong.push(line);
    }
  }
  return { certain, wrong, missing: [...missing] };
}

/** Compares the values of the keys from before a log. Returns how many were found, and how many are missing. */
export async function compareStart(
  log: WriteAheadLog,
  expected: readonly string[],
): Promise<{ readonly found: number; readonly missing: number }> {
  const truth = new Set(expected);
  const revision = log.report.firstRevision;
  const { keyValues } = await log.range({ ...everything, revision, keysOnly: true });
  let found = 0;
  let missing = 0;
  for (const { key } of keyValues) {
    try {
      const {
        keyValues: [keyValue],
      } = await log.range({ key, revision });
      const line = keyValue && lineOf({ type: 'put', ...keyValue });
      assert.ok(line !== undefined && truth.has(line), line);
      found++;
    } catch (error) {
      assert.ok(hasCode(error, 'log.valueMissing'), String(error));
      missing++;
    }
  }
  return { found, missing };
}
