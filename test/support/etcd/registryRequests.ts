/**
 * Sends requests to an etcd in the way of a Kubernetes API server (k8s.io/apiserver, storage/etcd3/store.go and
 * compact.go).
 */
import type { SeededRandom } from '../seededRandom';
import { postJson } from './randomRequests';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const compactionKey = base64('compact_rev_key');
/** In seconds: short enough to expire during a test. */
const eventTimeToLive = 2;
/** The number of events that share a lease. */
const eventsALease = 20;

interface Response {
  readonly header?: { readonly revision: string };
  readonly succeeded?: boolean;
  readonly ID?: string;
}

export class RegistryRequests {
  /** The revisions of the objects, as a cache has them. */
  private readonly objects = new Map<string, string>();
  private readonly outdated = new Map<string, string>();
  private events = 0;
  private lease = '0';
  private compactions = 0;
  private version = 0;

  constructor(private readonly random: SeededRandom) {}

  async send(endpoint: string): Promise<void> {
    const { random } = this;
    const [name = '/registry/pods/0/first'] = [...this.objects.keys()].slice(
      random.below(Math.max(1, this.objects.size)),
    );
    switch (random.below(10)) {
      case 0:
      case 1:
        await this.createEvent(endpoint);
        return;
      case 2:
      case 3:
        await this.write(endpoint, `/registry/pods/${random.below(10)}/p${random.below(1_000_000)}`, '0');
        return;
      case 4:
        if (this.objects.size > 100) {
          await this.write(endpoint, name, this.objects.get(name) ?? '0', true);
        }
        return;
      case 5:
        // From an outdated cache, or a second creation.
        await this.write(endpoint, name, this.outdated.get(name) ?? '0');
        return;
      default:
        await this.write(endpoint, name, this.objects.get(name) ?? '0');
    }
  }

  /** As each API server does every five minutes. */
  async compact(endpoint: string): Promise<void> {
    const response = await this.transaction(endpoint, {
      compare: [{ key: compactionKey, target: 'VERSION', version: String(this.version) }],
      success: [{ request_put: { key: compactionKey, value: base64(String(this.compactions++)) } }],
      failure: [{ request_range: { key: compactionKey } }],
    });
    this.version++;
    await postJson(endpoint, 'kv/compaction', { revision: response.header?.revision });
  }

  private async createEvent(endpoint: string): Promise<void> {
    if (this.events % eventsALease === 0) {
      const { ID = '0' } = (await postJson(endpoint, 'lease/grant', { TTL: eventTimeToLive })) as Response;
      this.lease = ID;
    }
    const key = base64(`/registry/events/default/e${this.events++}`);
    await this.transaction(endpoint, {
      compare: [{ key, target: 'MOD', mod_revision: '0' }],
      success: [{ request_put: { key, value: base64('event'), lease: this.lease } }],
    });
  }

  private async write(endpoint: string, name: string, revision: string, isDeletion = false): Promise<void> {
    const key = base64(name);
    const value = base64(`${name} after ${revision}`);
    const { succeeded, header } = await this.transaction(endpoint, {
      compare: [{ key, target: 'MOD', mod_revision: revision }],
      success: [isDeletion ? { request_delete_range: { key } } : { request_put: { key, value } }],
      failure: [{ request_range: { key } }],
    });
    if (succeeded && header) {
      this.outdated.set(name, revision);
      this.objects.delete(name);
      if (!isDeletion) {
        this.objects.set(name, header.revision);
      }
    }
  }

  private async transaction(endpoint: string, body: object): Promise<Response> {
    return (await postJson(endpoint, 'kv/txn', body)) as Response;
  }
}
