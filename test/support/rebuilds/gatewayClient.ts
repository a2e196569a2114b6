import assert from 'node:assert/strict';
import { postJson } from '../etcd/randomRequests';

export const password = 'password';

/** What a cluster stores, as it reports that itself. */
export type ClusterState = Readonly<Record<'revision' | 'keys' | 'leases' | 'users' | 'roles' | 'auth', unknown>>;

/** Calls the JSON gateway of a member as any user, with or without authentication. */
export class GatewayClient {
  private readonly tokens = new Map<string, string>();

  constructor(readonly endpoint: string) {}

  /** Returns the answer, which has a `code` if the request was refused. */
  async send(path: string, body: object, name = 'root') {
    if (!this.tokens.has(name)) {
      const { token = '' } = await postJson(this.endpoint, 'auth/authenticate', { name, password });
      this.tokens.set(name, String(token));
    }
    return postJson(this.endpoint, path, body, this.tokens.get(name));
  }

  logOut(): void {
    this.tokens.clear();
  }

  /** @param revision That of the keys; the current one by default. */
  async readState(revision?: string): Promise<ClusterState> {
    const { header, kvs } = await this.read('kv/range', { key: btoa('\0'), range_end: btoa('\0'), revision });
    const { leases = [] } = await this.read('lease/leases');
    const { users = [] } = await this.read('auth/user/list');
    const { roles = [] } = await this.read('auth/role/list');
    const { enabled, authRevision } = await this.read('auth/status');
    const ids = (leases as { ID: string }[]).map(({ ID }) => ID);
    return {
      revision: revision ?? (header as { revision: string }).revision,
      keys: kvs ?? [],
      leases: await this.readEach(ids, 'lease/timetolive', 'ID', 'grantedTTL'),
      users: await this.readEach(users as string[], 'auth/user/get', 'name', 'roles'),
      roles: await this.readEach(roles as string[], 'auth/role/get', 'role', 'perm'),
      auth: [enabled === true, authRevision],
    };
  }

  private async readEach(names: readonly string[], path: string, parameter: string, field: string) {
    const answers: Record<string, unknown> = {};
    for (const name of names) {
      answers[name] = (await this.read(path, { [parameter]: name }))[field] ?? null;
    }
    return answers;
  }

  private async read(path: string, body: object = {}) {
    const answer = await this.send(path, body);
    assert.equal(answer.code, undefined, `${path}: ${answer.message}`);
    return answer;
  }
}
