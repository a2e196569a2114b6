/** Builds kine from its Go module, and starts it with the state of a small cluster. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Context } from 'mocha';
import { bytesFromText } from '../../../src/core/base/bytes';
import { Cluster } from '../../../src/core/etcd/cluster';
import { parseEndpoints } from '../../../src/core/etcd/endpoint';
import { rangeMethod, type TransactionRequest, transactionMethod } from '../../../src/core/etcd/keyValueMessages';
import { MemberChannel } from '../../../src/core/etcd/memberChannel';
import { cacheDirectory, cachedDirectory } from '../cache';
import { assertIncludes, eventually } from '../eventually';
import { type StoredKey, storedKeys } from '../kubernetesA';
import { repositoryRoot } from '../repositoryRoot';
import { skip } from '../skip';
import { startGuarded } from './guardedProcess';

export type KineSeries = '0.17' | '0.13';
export type RunningKine = Awaited<ReturnType<typeof startKine>>;

export const kineBuildMilliseconds = 14 * 60_000;

/** Returns the program. Skips the tests if it cannot be had. */
export async function findKine(context: Context, series: KineSeries): Promise<string> {
  const source = join(repositoryRoot, 'test/support/servers', `kine-${series}`);
  const name = join('go', `kine-${/k3s-io\/kine v(\S+)/.exec(await readFile(join(source, 'go.mod'), 'utf8'))?.[1]}`);
  if (process.platform === 'win32') {
    skip(context, 'this kine listens on a Unix socket');
  }
  // The old release answers the least, and is built in a minute.
  const mayBuild = series === '0.13' || process.env.ETCDSCOPE_BUILD_KINE === '1';
  if (!mayBuild && !existsSync(join(cacheDirectory(), name))) {
    skip(context, `kine ${series} is not in the cache: "npm test -- kine" builds it`);
  }
  const folder = await cachedDirectory(name, async cwd => {
    await cp(source, cwd, { recursive: true });
    // Optimizing SQLite takes minutes. kine reads the size of its database from the table dbstat.
    const env = { ...process.env, CGO_ENABLED: '1', CGO_CFLAGS: '-O0 -DSQLITE_ENABLE_DBSTAT_VTAB', GOFLAGS: '' };
    const args = ['build', '-buildvcs=false', '-mod=readonly', '-trimpath', '-ldflags=-s -w', '-o', 'kine', '.'];
    await promisify(execFile)('go', args, { cwd, env, timeout: kineBuildMilliseconds - 60_000 });
  }).catch((error: Error) =>
    skip(context, `kine ${series} requires Go and a C compiler: ${error.message.slice(0, 300)}`),
  );
  return join(folder, 'kine');
}

/** The keys of a real cluster, and the one in which k3s keeps its certificates. kine writes `/registry/health` itself. */
export function k3sKeys(): readonly StoredKey[] {
  const bootstrap = { key: bytesFromText('/bootstrap/0123456789ab'), value: bytesFromText('encrypted') };
  return [bootstrap, ...storedKeys()];
}

export async function startKine(program: string) {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-kine-'));
  const socket = join(directory, 'kine.sock');
  const server = await startGuarded(program, [join(directory, 'state.db'), socket]);
  const endpoints = [`unix://${socket}`];
  const options = { tls: {}, connectMilliseconds: 30_000, maxReceivedBytes: 4 << 20 };
  const channels = parseEndpoints(endpoints, false).map(endpoint => new MemberChannel(endpoint, options));
  const cluster = new Cluster(channels, undefined, 30_000);
  const settings = { timeoutMilliseconds: 30_000 };
  const stop = async () => {
    cluster.close();
    await server.kill();
    await rm(directory, { recursive: true, force: true });
  };
  /** Writes or deletes a key with the transactions of the API server, the only ones that kine accepts. Returns the revision. */
  const write = async (key: Uint8Array, value?: Uint8Array, isNew = false): Promise<bigint> => {
    const [before] = isNew ? [] : (await cluster.call(rangeMethod, { key }, settings)).keyValues;
    const request: TransactionRequest = {
      comparisons: [{ key, target: 'modRevision', relation: 'equal', revision: before?.modRevision ?? 0n }],
      success: [value ? { put: { key, value } } : { deleteRange: { key } }],
      failure: before ? [{ range: { key } }] : [],
    };
    const { succeeded, header } = await cluster.call(transactionMethod, request, settings);
    assert.ok(succeeded, Buffer.from(key).toString());
    return header.revision;
  };
  try {
    await eventually('kine to listen', () => assertIncludes(server.output(), 'listening'));
    for (const { key, value } of k3sKeys()) {
      await write(key, value, true);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return { endpoints, server, write, stop };
}
