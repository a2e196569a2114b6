import assert from 'node:assert/strict';
import type { SeededRandom } from '../seededRandom';
import type { GatewayClient } from './gatewayClient';

/** Bytes. Start etcd with this `--quota-backend-bytes`. */
export const smallQuota = 3 * 1024 * 1024;

/** What `RefusedWorkload.setUpUsers` permits: ann writes /a and /b, and bob /b and /c. */
const senders = ['root', 'ann', 'bob'];
const directories = ['/a', '/b', '/c'];

/** Random requests that etcd refuses for the usual reasons, which are the same in all of its releases. */
export class EverydayRefusals {
  /** The values of the puts that etcd has refused. */
  readonly refusedValues = new Set<string>();
  private values = 0;

  constructor(
    private readonly random: SeededRandom,
    private readonly client: GatewayClient,
  ) {}

  async run(requests: number): Promise<void> {
    const { random, client } = this;
    const lease = () => 1 + random.below(4);
    const steps = [
      () => this.put(random.pick(senders)),
      () => this.put(random.pick(senders)),
      () => this.put('root', { lease: lease() }),
      () => this.update(random.pick(senders)),
      () => this.update(random.pick(senders)),
      () => client.send('kv/deleterange', { key: this.key() }, random.pick(senders)),
      () => client.send(random.pick(['lease/grant', 'lease/revoke']), { ID: lease(), TTL: 5000 }),
    ];
    for (let sent = 0; sent < requests; sent++) {
      await random.pick(steps)();
    }
  }

  /** Fills the database, frees it, and writes while the alarm is still raised. Only these writes reach the log. */
  async exceedQuota(): Promise<void> {
    const { client } = this;
    const filler = { key: btoa('/filler'), value: btoa('x'.repeat(300_000)) };
    let answer = await client.send('kv/put', filler);
    while (answer.code === undefined) {
      answer = await client.send('kv/put', filler);
    }
    assert.match(String(answer.message), /database space exceeded/);
    await client.send('kv/deleterange', { key: filler.key });
    await this.compact();
    for (let sent = 0; sent < 25; sent++) {
      await this.put('root');
    }
    const { alarms } = await client.send('maintenance/alarm', { action: 'GET' });
    for (const alarm of alarms as object[]) {
      await client.send('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    }
  }

  /** Leaves the earlier values only in the log. */
  async compact(): Promise<void> {
    const { header } = await this.client.send('kv/range', { key: this.key() });
    await this.client.send('kv/compaction', { revision: (header as { revision: string }).revision, physical: true });
    await this.client.send('maintenance/defragment', {});
  }

  private async put(sender: string, more: object = {}): Promise<void> {
    const value = `everyday-${this.values++}`;
    const { code } = await this.client.send('kv/put', { key: this.key(), value: btoa(value), ...more }, sender);
    if (code !== undefined) {
      this.refusedValues.add(value);
    }
  }

  /** As an API server writes. Every third comparison names an outdated revision. */
  private async update(sender: string): Promise<void> {
    const key = this.key();
    const value = `everyday-${this.values++}`;
    const { kvs = [] } = await this.client.send('kv/range', { key });
    const [current] = kvs as { mod_revision: string; create_revision: string }[];
    const named = this.random.below(3) === 0 ? current?.create_revision : current?.mod_revision;
    const compare = [{ key, target: 'MOD', mod_revision: named ?? '0' }];
    const success = [{ request_put: { key, value: btoa(value) } }];
    const { succeeded } = await this.client.send('kv/txn', { compare, success }, sender);
    if (succeeded !== true) {
      this.refusedValues.add(value);
    }
  }

  private key(): string {
    return btoa(`${this.random.pick(directories)}/${this.random.below(6)}`);
  }
}
