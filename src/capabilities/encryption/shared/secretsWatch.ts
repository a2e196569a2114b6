/** Follows the Secrets of a cluster, and keeps only whether and how each of them is encrypted. */

import { bytesFromText, compareBytes, latin1FromBytes, startsWithBytes } from '#core/base/bytes';
import type { Disposable } from '#core/base/disposable';
import { throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { type KeyValue, laterRevision } from '#core/base/keyValue';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { type LiveRow, LiveRows, type LiveRowsOptions } from '#core/etcd/liveRows';
import { hasWriteHistory } from '#core/keyspace/writeHistory';
import { isReadableAtRest } from '#core/values/atRestLabel';
import { atRestText, plaintext } from '../audit/atRestState';
import { mayHaveMissedPlaintext } from './missedPlaintext';
import type { SecretsReading } from './secretsReading';

/** Nobody has asked for this read, so it is limited. Of further Secrets, only the keys are read. */
const maxValueBytes = 16 * 1024 ** 2;
const maxSecrets = 100_000;
/** Each prefix of an API server takes one watch. If there are more, they are polled. */
const maxWatches = 8;
/** Milliseconds in which changes are collected for one reading, and their multiple of the time that a reading takes. */
const minPause = 250;
const pauseFactor = 20;

export interface SecretsWatchOptions extends Pick<LiveRowsOptions<unknown>, 'reader' | 'store'> {
  /** Returns the last check that has read all Secrets. It stands in for the values that have not changed since. */
  lastCheck(): SecretsReading | undefined;
  /** Returns the revision of an audit that has found no plaintext, and that no write is known to have outdated. */
  auditedRevision?(): bigint | undefined;
  onReading(reading: SecretsReading): void;
}

/** How a Secret is stored, as in an `AuditFigure`; undefined if its value was not read. */
type Encryption = string | undefined;

export class SecretsWatch implements Disposable {
  private readonly live: LiveRows<Encryption>;
  private timer: NodeJS.Timeout | undefined;
  private pause = minPause;
  private revision = 0n;
  private plaintextRevision = 0n;
  /** Up to this revision, the history was searched for the writes that the watch has missed. */
  private searchedRevision = 0n;
  private search: AbortController | undefined;
  /** True until all keys of the current registries were read once. */
  private isScopeNew = true;
  private registries: readonly string[] = [];

  /** Reads nothing before {@link follow}. */
  constructor(private readonly options: SecretsWatchOptions) {
    const { reader, store } = options;
    this.live = new LiveRows({
      reader,
      store,
      maxRows: maxSecrets,
      summarize: describeEncryption,
      wantsValue: (_key, bytesRead) => bytesRead < maxValueBytes,
    });
    this.live.onDidChange(changes => {
      // A Secret that is deleted before the next reading still leaves its plaintext in the history.
      for (const { after } of changes) {
        if (after?.cells === plaintext) {
          this.plaintextRevision = laterRevision(this.plaintextRevision, after.modRevision);
        }
      }
      this.update();
    });
  }

  /** See `LiveRows`. */
  get confirmedAt(): number | undefined {
    return this.live.confirmedAt;
  }

  /** @param registries The prefixes of the API servers, such as `/registry`. */
  follow(registries: readonly string[]): void {
    const spans = registries.map(registry => prefixRange(bytesFromText(`${registry}/secrets/`)));
    this.isScopeNew ||= registries.join() !== this.registries.join();
    this.registries = registries;
    this.live.follow({ spans: spans.sort((a, b) => compareBytes(a.key, b.key)), maxWatches });
  }

  /** Ends all requests. When it follows again, it reads only the values that have changed. */
  stop(): void {
    this.search?.abort();
    this.live.pause();
  }

  /** Reports a new reading soon. */
  update(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      const startedAt = performance.now();
      this.report();
      this.pause = Math.max(minPause, (performance.now() - startedAt) * pauseFactor);
    }, this.pause);
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.search?.abort();
    this.live.dispose();
  }

  private report(): void {
    const { freshness, confirmedAt, revision, rows, isPartial } = this.live;
    this.isScopeNew &&= revision === 0n;
    // Before that, a count would be too low.
    if (confirmedAt === undefined || this.isScopeNew) {
      return;
    }
    this.revision = laterRevision(this.revision, revision);
    const counted = countSecrets([...rows.values()], this.options.lastCheck());
    const isLive = freshness.kind === 'live' || freshness.kind === 'polled';
    if (isLive) {
      void this.searchMissedWrites();
    }
    const beyond = isPartial && { count: rows.size + 1, byEncryption: undefined };
    this.options.onReading({
      source: 'watch',
      revision: this.revision,
      at: confirmedAt,
      isLive,
      registries: this.registries,
      plaintextRevision: this.plaintextRevision,
      ...counted,
      ...beyond,
    });
  }

  /** Plaintext that came and went between an audit and the last read is only in the history. */
  private async searchMissedWrites(): Promise<void> {
    const { store } = this.options;
    const audited = this.options.auditedRevision?.();
    if (audited === undefined || !store || !hasWriteHistory(store) || this.search) {
      return;
    }
    const since = laterRevision(audited, this.searchedRevision);
    const until = this.live.readRevision;
    if (since >= until) {
      return;
    }
    this.search = new AbortController();
    try {
      const { signal } = this.search;
      if (await mayHaveMissedPlaintext(store, { registries: this.registries, since, until, signal })) {
        this.plaintextRevision = laterRevision(this.plaintextRevision, until);
      }
      this.searchedRevision = until;
      this.update();
    } catch (error) {
      // The read after the pause or the outage searches again.
      throwIfUnexpected(error);
    } finally {
      this.search = undefined;
    }
  }
}

function describeEncryption({ value, isValueMissing }: KeyValue): Encryption {
  if (isValueMissing) {
    return undefined;
  }
  const envelope = isReadableAtRest(value) ? undefined : parseAtRest(value);
  return envelope ? atRestText(envelope) : plaintext;
}

function countSecrets(rows: readonly LiveRow<Encryption>[], check: SecretsReading | undefined) {
  const checkedPlaintext = new Set(check?.plaintextKeys);
  const checkedPrefixes = (check?.registries ?? []).map(registry => bytesFromText(`${registry}/secrets/`));
  const plaintextKeys: string[] = [];
  const byEncryption = new Map<string, number>();
  let modRevision = 0n;
  let read = 0;
  let sampled = 0;
  for (const { key, cells: encryption, ...row } of rows) {
    const isChecked =
      row.modRevision <= (check?.revision ?? 0n) && checkedPrefixes.some(prefix => startsWithBytes(key, prefix));
    if (isChecked ? checkedPlaintext.has(latin1FromBytes(key)) : encryption === plaintext) {
      plaintextKeys.push(latin1FromBytes(key));
    }
    if (encryption !== undefined) {
      byEncryption.set(encryption, (byEncryption.get(encryption) ?? 0) + 1);
      read++;
    }
    sampled += Number(isChecked || encryption !== undefined);
    modRevision = laterRevision(modRevision, row.modRevision);
  }
  return {
    count: rows.length,
    sampled,
    plaintext: plaintextKeys.length,
    plaintextKeys: plaintextKeys.sort(),
    byEncryption: read === rows.length ? byEncryption : undefined,
    modRevision,
  };
}
