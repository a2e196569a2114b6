import { existsSync } from 'node:fs';
import { cp, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedDirectory } from '../cache';
import { run } from '../processes';
import { repositoryRoot } from '../repositoryRoot';
import type { EtcdVersion } from './findEtcd';

const modules = ['server', 'etcdctl', 'etcdutl'].map(name => `go.etcd.io/etcd/${name}/v3`);

/** Where the binaries of a release are in the cache, below `cacheDirectory()`. */
async function builtEtcd(series: EtcdVersion): Promise<string> {
  const version = /\/server\/v3 v(\S+)/.exec(await readFile(join(sourceOf(series), 'go.mod'), 'utf8'))?.[1];
  return join('go', `etcd-${version}`);
}

function sourceOf(series: EtcdVersion): string {
  return join(repositoryRoot, 'test/support/servers', `etcd-${series}`);
}

export function hasGoModule(series: EtcdVersion): boolean {
  return existsSync(sourceOf(series));
}

/**
 * The folder with the binaries, from the cache or built. `go.mod` and `go.sum` pin every module.
 * @throws {Error} when there is no Go, or it cannot fetch the modules.
 */
export async function buildEtcd(series: EtcdVersion): Promise<string> {
  return cachedDirectory(await builtEtcd(series), async folder => {
    // Fails at once where there is no Go.
    await run('go', ['version']);
    await cp(sourceOf(series), folder, { recursive: true });
    // Without symbols, linking takes half as long.
    await run('go', ['build', '-v', '-mod=readonly', '-trimpath', '-ldflags=-s -w', '-o', folder, ...modules], {
      cwd: folder,
      environment: { ...process.env, CGO_ENABLED: '0', GOFLAGS: '' },
      isEchoed: true,
    });
    const suffix = process.platform === 'win32' ? '.exe' : '';
    await rename(join(folder, `server${suffix}`), join(folder, `etcd${suffix}`));
  });
}
