/** Builds kine from its Go module, and starts it with the state of a small cluster. */
import assert from 'node:assert/strict';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Context } from 'mocha';
import { bytesFromText } from '#core/base/bytes';
import { parseEndpoints } from '#core/etcd/endpoint';
import { Cluster } from '#core/etcd/internal/cluster';
import { rangeMethod, type TransactionRequest, transactionMethod } from '#core/etcd/internal/keyValueMessages';
import { MemberChannel } from '#core/etcd/internal/memberChannel';
import { cachedDirectory } from '../cache';
import { assertIncludes, eventually } from '../eventually';
import { type StoredKey, storedKeys } from '../kubernetesA';
import { run } from '../processes';
import { repositoryRoot } from '../repositoryRoot';
import { skip } from '../skip';
import { UnavailableError } from '../unavailableError';
import { startGuarded } from './guardedProcess';

export type KineSeries = '0.17' | '0.13';
export type RunningKine = Awaited<ReturnType<typeof startKine>>;

export const kineBuildMilliseconds = 14 * 60_000;

/** Returns the program. Skips the tests if it cannot be had. */
export function findKine(context: Context, series: KineSeries): Promise<string> {
  return buildKine(series).catch((error: Error) => skip(context, error.message));
}

/** Returns the program, from the cache or built. @throws {UnavailableError} */
export async function buildKine(series: KineSeries): Promise<string> {
  if (process.platform === 'win32') {
    throw new UnavailableError('this kine listens on a Unix socket');
  }
  const source = join(repositoryRoot, 'test/support/servers', `kine-${series}`);
  const name = join('go', `kine-${/k3s-io\/kine v(\S+)/.exec(await readFile(join(source, 'go.mod'), 'utf8'))?.[1]}`);
  const folder = await cachedDirectory(name, async cwd => {
    await cp(source, cwd, { recursive: true });
    // Optimizing SQLite takes minutes. kine reads the size of its database from the table dbstat.
    const environment = {
      ...process.env,
      CGO_ENABLED: '1',
      CGO_CFLAGS: '-O0 -DSQLITE_ENABLE_DBSTAT_VTAB',
      GOFLAGS: '',
    };
    const args = ['build', '-v', '-buildvcs=false', '-mod=readonly', '-trimpath', '-ldflags=-s -w', '-o', 'kine', '.'];
    await run('go', args, { cwd, environment, isEchoed: true });
  }).catch((error: Error) => {
    throw new UnavailableError(`kine ${series} requires Go and a C compiler: ${error.message.slice(-300)}`);
  });
  return join(folder, 'kine');
}

/**
 * The keys of a real cluster, and the one in which k3s keeps its certificates. kine writes `/registry/health` itself.
 */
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
  /**
   * Writes or deletes a key with the transactions of the API server, the only ones that kine accepts. Returns the
   * revision.
   */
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
  return { endpoints, database: join(directory, 'state.db'), server, write, stop };
}
