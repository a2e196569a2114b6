/** The recorded incidents of test/fixtures/incidents, and invented ones on the same cluster. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { isInRange } from '#core/base/keyRange';
import type { KeyValue, RangeRequest, RangeResult } from '#core/base/keyValue';
import type { HistoryWrite, WriteHistory, WriteSpan } from '#core/keyspace/writeHistory';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { decodeValue } from '#core/values/decodeValue';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { repositoryRoot } from './repositoryRoot';
import { temporaryFolder } from './temporaryFolder';

export async function withIncident<T>(
  name: string,
  use: (log: WriteAheadLog, folder: string) => Promise<T>,
): Promise<T> {
  const folder = temporaryFolder();
  execFileSync('tar', ['-xzf', join(repositoryRoot, 'test/fixtures/incidents', `${name}.tar.gz`), '-C', folder]);
  const log = await openWriteAheadLog(folder);
  return await use(log, folder).finally(() => log.close());
}

export type RecordedWrite = readonly [key: string, value: Uint8Array | undefined];

export async function recordedWrites(name: string): Promise<readonly RecordedWrite[]> {
  const writes: RecordedWrite[] = [];
  await withIncident(name, log => log.readWrites({}, write => writes.push([write.id, write.value()])));
  return writes;
}

// biome-ignore lint/suspicious/noExplicitAny: tests change any field of any object.
export type AnyObject = any;

/** A list of writes in memory, each with its own revision. */
export class WrittenHistory implements WriteHistory {
  private readonly writes: HistoryWrite[] = [];
  private readonly current = new Map<string, { readonly value: Uint8Array; readonly lease: bigint }>();

  constructor(recorded: readonly RecordedWrite[] = []) {
    for (const [key, value] of recorded) {
      this.write(key, value);
    }
  }

  keys(prefix: string): readonly string[] {
    return [...this.current.keys()].filter(key => key.startsWith(prefix));
  }

  object(key: string): AnyObject {
    return structuredClone(this.decoded(key).object);
  }

  /** Deletes the key if there is no value. */
  write(id: string, given?: Uint8Array | string, lease = 0n): void {
    const before = this.current.get(id);
    const value = given === undefined ? undefined : Buffer.from(given);
    const putAction = before ? 'changed' : 'created';
    this.writes.push({
      id,
      key: Buffer.from(id),
      revision: BigInt(this.writes.length + 2),
      action: value ? putAction : 'deleted',
      lease: () => (value ? lease : (before?.lease ?? 0n)),
      value: () => value,
      before: () => before?.value,
    });
    if (value) {
      this.current.set(id, { value, lease });
    } else {
      this.current.delete(id);
    }
  }

  /** Changes an object in its stored format. */
  edit(key: string, manager: string | undefined, change: (object: AnyObject) => unknown): void {
    const object = this.object(key);
    change(object);
    const entries: AnyObject[] = object.metadata.managedFields ?? [];
    const own = manager ? [{ manager, operation: 'Update', apiVersion: 'v1', time: this.time() }] : [];
    object.metadata.managedFields = [...entries.filter(each => each.manager !== manager), ...own];
    this.write(key, encodeEdit(this.decoded(key), JSON.stringify(object), 'json'));
  }

  create(key: string, manager: string, { metadata, ...object }: AnyObject): void {
    const managedFields = [{ manager, operation: 'Update', time: this.time() }];
    this.write(key, JSON.stringify({ apiVersion: 'v1', ...object, metadata: { ...metadata, managedFields } }));
  }

  /** Lets time pass, in which the Leases of nodes are renewed every two seconds. */
  wait(seconds: number, except = ''): void {
    for (let step = 0; step < seconds / 2; step++) {
      const time = new Date(Date.parse(this.time()) + 2000).toISOString().replace('Z', '000Z');
      for (const key of this.keys('/registry/leases/kube-node-lease/').filter(each => each !== except)) {
        this.edit(key, undefined, ({ spec }) => Object.assign(spec, { renewTime: time }));
      }
    }
  }

  async readWrites({ since = 1n }: WriteSpan, take: (write: HistoryWrite) => void) {
    this.writes.filter(({ revision }) => revision > since).forEach(take);
    return { since, until: BigInt(this.writes.length + 1) };
  }

  async range({ key, rangeEnd, limit, revision = BigInt(this.writes.length + 1) }: RangeRequest): Promise<RangeResult> {
    const last = new Map(this.writes.slice(0, Number(revision) - 1).map(write => [write.id, write]));
    const keyValues = [...last.values()]
      .filter(write => write.value() && isInRange(write.key, { key, rangeEnd }))
      .map(write => ({ ...write, value: write.value(), modRevision: write.revision }) as unknown as KeyValue);
    keyValues.sort((a, b) => Buffer.compare(a.key, b.key));
    const more = limit !== undefined && keyValues.length > limit;
    return { keyValues: keyValues.slice(0, limit), count: keyValues.length, more, revision };
  }

  ranges(requests: readonly RangeRequest[]): Promise<readonly RangeResult[]> {
    return Promise.all(requests.map(request => this.range(request)));
  }

  time(): string {
    return `${this.object('/registry/leases/kube-node-lease/worker-1').spec.renewTime.slice(0, 19)}Z`;
  }

  private decoded(key: string) {
    return decodeValue(Buffer.from(key), this.current.get(key)?.value ?? new Uint8Array());
  }
}
