/** Sends requests of every kind that changes keys, through the JSON gateway of a server. */
import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import type { SeededRandom } from '../seededRandom';

type Json = Readonly<Record<string, unknown>>;

const base64 = (text: string) => Buffer.from(text).toString('base64');
const keys = Array.from({ length: 40 }, (_, index) => `/random/${index % 4}/${index}`);
/** Longer than any test. */
const timeToLive = 600;
/** In seconds. etcd does not expire a lease earlier than this. */
const shortTimeToLive = 1;

/** Makes requests that are valid, but that the state of the store often refuses. */
export class RandomRequests {
  private readonly leases: string[] = [];
  private nextValue = 0;

  constructor(private readonly random: SeededRandom) {}

  /**
   * Sends one request. Servers reject some of them, such as a put with an unknown lease.
   * @param revision Up to which the store can be compacted.
   */
  async send(endpoint: string, revision: bigint): Promise<void> {
    const { random } = this;
    switch (random.below(24)) {
      case 0: {
        const { ID } = await postJson(endpoint, 'lease/grant', { TTL: random.pick([timeToLive, shortTimeToLive]) });
        if (typeof ID === 'string') {
          this.leases.push(ID);
        }
        return;
      }
      case 1:
        await postJson(endpoint, 'lease/revoke', { ID: this.lease() });
        return;
      case 2:
        await postJson(endpoint, 'kv/compaction', { revision: String(revision) });
        return;
      case 3:
      case 4:
        await postJson(endpoint, 'kv/deleterange', this.deletion());
        return;
      case 5:
      case 6:
      case 7:
      case 8:
      case 9:
        await postJson(endpoint, 'kv/txn', this.transaction(0));
        return;
      default:
        await postJson(endpoint, 'kv/put', this.put());
    }
  }

  private lease(): string {
    return this.random.below(10) === 0 || this.leases.length === 0 ? '12345' : this.random.pick(this.leases.slice(-5));
  }

  private key(): string {
    return base64(this.random.pick(keys));
  }

  private put(key = this.key()): Json {
    const { random } = this;
    const value = { value: base64(`value ${this.nextValue++} ${'x'.repeat(random.below(300))}`) };
    const lease = random.below(3) === 0 ? { lease: this.lease() } : {};
    return random.pick([
      { key, ...value, ...lease },
      { key, ...value, ...lease },
      { key, ...value },
      { key, ignore_value: true, ...lease },
      { key, ...value, ignore_lease: true },
    ]);
  }

  private deletion(): Json {
    const key = this.key();
    return this.random.pick([
      { key },
      { key },
      { key, range_end: this.key() },
      { key: base64('/random/1/'), range_end: base64('/random/10') },
    ]);
  }

  private compare(): Json {
    const { random } = this;
    const number = String(random.pick([0, 0, 1, 2, random.below(500)]));
    return {
      key: this.key(),
      result: random.pick(['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL']),
      ...random.pick<Json>([
        { target: 'VERSION', version: number },
        { target: 'CREATE', create_revision: number },
        { target: 'MOD', mod_revision: number },
        { target: 'VALUE', value: base64(`value ${number}`) },
        { target: 'LEASE', lease: random.pick(['0', this.lease()]) },
      ]),
      ...(random.below(8) === 0 && { range_end: base64('/random/2') }),
    };
  }

  /** A key can be written only once in a transaction, so each operation has keys of its own. */
  private transaction(depth: number): Json {
    const { random } = this;
    const operations = () =>
      [0, 1, 2].slice(random.below(4)).map(index => {
        const key = base64(`/random/${depth}/t${index}`);
        return random.pick<Json>([
          { request_put: this.put(key) },
          { request_put: this.put(key) },
          { request_delete_range: { key } },
          { request_range: { key, revision: String(random.pick([0, 0, 0, 1, 1_000_000])) } },
          depth < 2 ? { request_txn: this.transaction(depth + 1) } : { request_delete_range: { key } },
        ]);
      });
    const compare = Array.from({ length: random.below(3) }, () => this.compare());
    return { compare, success: operations(), failure: operations() };
  }
}

/** Calls the JSON gateway of a server. Refused requests have an answer as well. */
export async function postJson(endpoint: string, path: string, body: object, token = ''): Promise<Json> {
  // Tests send tens of thousands of these, and `fetch` was a hot spot in their profile.
  const [response] = await once(
    request(`${endpoint}/v3/${path}`, { method: 'POST', headers: token ? { authorization: token } : {} }).end(
      JSON.stringify(body),
    ),
    'response',
  );
  return (await json(response)) as Json;
}
