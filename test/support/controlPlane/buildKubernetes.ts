/** Builds the API server and kubectl of a release that conda-forge does not have. That takes 20 minutes of one core. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedDirectory } from '../cache';
import { run } from '../processes';
import { repositoryRoot } from '../repositoryRoot';
import { UnavailableError } from '../unavailableError';

const commands = ['kube-apiserver', 'kubectl'].map(name => `k8s.io/kubernetes/cmd/${name}`);

/**
 * Returns the folder with the programs, from the cache or built. `go.mod` and `go.sum` pin every module.
 * @throws {UnavailableError} if there is no Go, or it cannot fetch the modules.
 */
export async function buildKubernetes(series: string): Promise<string> {
  const source = join(repositoryRoot, 'test/support/servers', `kubernetes-${series}`);
  const version = /k8s\.io\/kubernetes (v\S+)/.exec(await readFile(join(source, 'go.mod'), 'utf8'))?.[1];
  const [major, minor] = series.split('.');
  // The API server derives its features and its stored versions from the version that it was linked with.
  const linked = Object.entries({ gitVersion: version, gitMajor: major, gitMinor: minor }).map(
    ([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`,
  );
  const flags = ['-v', '-mod=readonly', '-buildvcs=false', '-trimpath', `-ldflags=-s -w ${linked.join(' ')}`];
  // With `auto`, Go fetches the newer compiler that go.mod asks for.
  const environment = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOTOOLCHAIN: 'auto' };
  return cachedDirectory(join('go', `kubernetes-${version}`), async folder => {
    try {
      await run('go', ['build', ...flags, '-o', folder, ...commands], { cwd: source, environment, isEchoed: true });
    } catch (cause) {
      throw new UnavailableError(`Kubernetes ${version} could not be built: install Go`, { cause });
    }
  });
}
