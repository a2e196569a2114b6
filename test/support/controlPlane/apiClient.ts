import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';

const timeoutMilliseconds = 30_000;

/** The fields of Kubernetes objects that the tests read. */
export interface ApiObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>>;
  readonly data?: Readonly<Record<string, string>>;
}

/** A client of the API server. Each method throws an error with the server's message if the status is not a success. */
export class ApiClient {
  private readonly agent: Agent;

  constructor(
    private readonly url: string,
    private readonly token: string,
    ca: string,
  ) {
    this.agent = new Agent({ keepAlive: true, ca });
  }

  /** Returns undefined if the object does not exist. */
  async get(path: string): Promise<ApiObject | undefined> {
    const body = await this.send('GET', path, { canBeMissing: true });
    return body === undefined ? undefined : JSON.parse(body);
  }

  async list(path: string): Promise<readonly ApiObject[]> {
    return JSON.parse((await this.send('GET', path)) ?? '').items;
  }

  async create(path: string, object: object): Promise<ApiObject> {
    return JSON.parse((await this.send('POST', path, { object })) ?? '');
  }

  async replace(path: string, object: object): Promise<ApiObject> {
    return JSON.parse((await this.send('PUT', path, { object })) ?? '');
  }

  /** A server-side apply. The path must have a `fieldManager`. */
  async apply(path: string, object: object): Promise<void> {
    await this.send('PATCH', path, { object, patch: 'apply-patch+yaml' });
  }

  /** Does nothing if the object does not exist. */
  async patch(path: string, object: object): Promise<void> {
    await this.send('PATCH', path, { object, canBeMissing: true });
  }

  /** Does nothing if the object does not exist. */
  async delete(path: string, options: object = {}): Promise<void> {
    await this.send('DELETE', path, { object: options, canBeMissing: true });
  }

  async assertReady(): Promise<void> {
    await this.send('GET', '/readyz');
  }

  close(): void {
    this.agent.destroy();
  }

  private send(
    method: string,
    path: string,
    {
      object,
      canBeMissing,
      patch = 'merge-patch+json',
    }: { object?: object; canBeMissing?: boolean; patch?: string } = {},
  ): Promise<string | undefined> {
    const body = object ? JSON.stringify(object) : '';
    const headers = {
      authorization: `Bearer ${this.token}`,
      'content-type': method === 'PATCH' ? `application/${patch}` : 'application/json',
      'content-length': Buffer.byteLength(body),
    };
    const options = { method, headers, agent: this.agent, signal: AbortSignal.timeout(timeoutMilliseconds) };
    return new Promise((resolve, reject) => {
      request(this.url + path, options, response => {
        const { statusCode = 0 } = response;
        text(response).then(answer => {
          if (statusCode < 300 || (statusCode === 404 && canBeMissing)) {
            resolve(statusCode === 404 ? undefined : answer);
          } else {
            reject(new Error(`${method} ${path} returned ${statusCode}: ${answer}`));
          }
        }, reject);
      })
        .on('error', reject)
        .end(body);
    });
  }
}
