import type { SeededRandom } from '../seededRandom';
import { type GatewayClient, password } from './gatewayClient';

const directories = ['/a', '/b', '/c'];
const users = ['ann', 'bob'];
const roles = ['first', 'second', 'third'];
/** Few, so that they are used again. */
const leaseIds = [1, 2, 3, 4, 5];
const maxDepth = 2;

/** Random requests of every kind, of which etcd refuses many more than in a real cluster. */
export class RefusedWorkload {
  private alarms: { readonly memberID: number; readonly alarm: string }[] = [];
  /** The revisions of objects, as the cache of an API server has them. */
  private readonly cached = new Map<string, string>();
  private revision = 1;
  private values = 0;

  constructor(
    private readonly random: SeededRandom,
    public client: GatewayClient,
    private readonly hasUsers: boolean,
  ) {}

  async setUpUsers(): Promise<void> {
    if (!this.hasUsers) {
      return;
    }
    const { client } = this;
    await client.send('auth/user/add', { name: 'root', password });
    await client.send('auth/user/grant', { user: 'root', role: 'root' });
    for (const [index, user] of users.entries()) {
      const role = roles[index];
      await client.send('auth/user/add', { name: user, password });
      await client.send('auth/role/add', { name: role });
      await client.send('auth/user/grant', { user, role });
      for (const directory of directories.slice(index, index + 2)) {
        await client.send('auth/role/grant', { name: role, perm: { permType: 'READWRITE', ...rangeOf(directory) } });
      }
    }
    await client.send('auth/enable', {});
    client.logOut();
  }

  async run(requests: number): Promise<void> {
    const { random } = this;
    const weighted: readonly (readonly [number, () => Promise<unknown>])[] = [
      [14, () => this.sendPut()],
      [12, () => this.updateObject()],
      [8, () => this.send('kv/txn', this.transaction(random.pick(directories), 0))],
      [3, () => this.send('kv/deleterange', { ...this.keys(), prev_kv: this.isOneIn(4) })],
      [5, () => this.send('lease/grant', { ID: random.pick(leaseIds), TTL: 1000 + random.below(9000) })],
      [3, () => this.send('lease/revoke', { ID: random.pick(leaseIds) })],
      [1, () => this.send('kv/compaction', { revision: this.revision + 2 - random.below(40) })],
      [1, () => this.raiseAlarms()],
      [this.hasUsers ? 3 : 0, () => this.changeUsers()],
    ];
    const steps = weighted.flatMap(([weight, step]) => Array.from({ length: weight }, () => step));
    for (let sent = 0; sent < requests; sent++) {
      await random.pick(steps)();
      if (this.isOneIn(4)) {
        await this.disarmOne();
      }
    }
  }

  sendPut() {
    return this.send('kv/put', this.put(this.key()));
  }

  /** @param kept An alarm that can stay. */
  async disarm(kept?: string): Promise<void> {
    while (this.alarms.some(({ alarm }) => alarm !== kept)) {
      await this.disarmOne();
    }
  }

  private async disarmOne(): Promise<void> {
    const alarm = this.alarms.pop();
    if (alarm) {
      await this.client.send('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    }
  }

  private async raiseAlarms(): Promise<void> {
    const alarm = this.alarms[0]?.alarm ?? (this.isOneIn(5) ? 'CORRUPT' : 'NOSPACE');
    for (const memberID of [1, 2].slice(this.random.below(2))) {
      this.alarms.push({ memberID, alarm });
      await this.client.send('maintenance/alarm', { action: 'ACTIVATE', memberID, alarm });
    }
  }

  private async send(path: string, body: object) {
    // A request is refused for one reason at a time.
    const isUser = this.hasUsers && this.alarms.length === 0 && this.isOneIn(2);
    const answer = await this.client.send(path, body, isUser ? this.random.pick(users) : 'root');
    this.revision = Number((answer.header as { revision?: string } | undefined)?.revision ?? this.revision);
    return answer;
  }

  /** As an API server does it, whose cache is sometimes outdated. */
  private async updateObject(): Promise<void> {
    const key = btoa(`/b/object${this.random.below(6)}`);
    await this.send('kv/txn', {
      compare: [{ key, target: 'MOD', mod_revision: this.cached.get(key) ?? '0' }],
      success: [this.isOneIn(10) ? { request_delete_range: { key } } : { request_put: { key, value: this.value() } }],
      failure: [{ request_range: { key } }],
    });
    if (!this.isOneIn(8)) {
      const { kvs = [] } = await this.client.send('kv/range', { key });
      this.cached.set(key, (kvs as { mod_revision: string }[])[0]?.mod_revision ?? '0');
    }
  }

  private async changeUsers(): Promise<void> {
    const { random } = this;
    const user = random.pick(users);
    const role = random.pick(roles);
    const perm = { permType: random.pick(['READ', 'WRITE', 'READWRITE']), ...rangeOf(random.pick(directories)) };
    const [path, body] = random.pick<readonly [string, object]>([
      ['role/grant', { name: role, perm }],
      ['role/grant', { name: role, perm: { permType: perm.permType, key: this.key() } }],
      ['role/revoke', { role, key: perm.key, range_end: perm.range_end }],
      ['role/add', { name: role }],
      ['role/delete', { role: 'third' }],
      ['user/grant', { user, role }],
      ['user/revoke', { name: user, role }],
      ['user/add', { name: 'guest', password }],
      ['user/delete', { name: 'guest' }],
      ['user/changepw', { name: user, password }],
      [this.isOneIn(3) ? 'disable' : 'enable', {}],
    ]);
    await this.send(`auth/${path}`, body);
    this.client.logOut();
  }

  /** A transaction can write a key only once, so each operation has its own. */
  private transaction(directory: string, depth: number): object {
    const { random } = this;
    const operation = (index: number) => {
      const key = btoa(`${this.isOneIn(8) ? random.pick(directories) : directory}/${depth * 3 + index}`);
      if (index === 2 && depth < maxDepth && this.isOneIn(3)) {
        return { request_txn: this.transaction(directory, depth + 1) };
      }
      return this.isOneIn(4) ? { request_delete_range: { key } } : { request_put: this.put(key) };
    };
    const branch = () => [0, 1, 2].slice(random.below(4)).map(operation);
    return {
      compare: Array.from({ length: random.below(3) }, () => this.compare()),
      success: branch(),
      failure: branch(),
    };
  }

  private compare(): object {
    const { random } = this;
    return {
      ...this.keys(),
      result: random.pick(['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL']),
      ...random.pick<object>([
        { target: 'VERSION', version: random.below(3) },
        { target: 'CREATE', create_revision: 0 },
        { target: 'MOD', mod_revision: Math.max(0, this.revision - random.below(30)) },
        { target: 'VALUE', value: btoa(`value ${random.below(10)}`) },
        { target: 'LEASE', lease: random.below(leaseIds.length) },
      ]),
    };
  }

  private put(key: string): object {
    const value = this.isOneIn(10) ? { ignore_value: true } : { value: this.value() };
    const lease = this.isOneIn(3) ? { lease: this.random.pick(leaseIds) } : { ignore_lease: this.isOneIn(10) };
    return { key, ...value, ...lease, prev_kv: this.isOneIn(8) };
  }

  private value(): string {
    return btoa(`value ${this.values++} ${'x'.repeat(this.random.below(900))}`);
  }

  private key(): string {
    return btoa(`${this.random.pick(directories)}/${this.random.below(14)}`);
  }

  private keys(): object {
    const directory = this.random.pick(directories);
    return this.isOneIn(4) ? { key: btoa(`${directory}/1`), range_end: btoa(`${directory}/4`) } : { key: this.key() };
  }

  private isOneIn(count: number): boolean {
    return this.random.below(count) === 0;
  }
}

function rangeOf(directory: string) {
  return { key: btoa(`${directory}/`), range_end: btoa(`${directory}0`) };
}
