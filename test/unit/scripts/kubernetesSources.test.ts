import assert from 'node:assert/strict';
import { importScript } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

type FetchModule = (path: string, query: string) => Promise<{ path: string; version: string; folder: string }>;

interface KubernetesSources {
  fetchKubernetesReleases(release: string, fetchModule: FetchModule): Promise<unknown>;
}

/** Reads a release for which Go finds this version of each module, without any file in it. */
async function fetchWithAnswer(release: string, version: string): Promise<unknown> {
  const { fetchKubernetesReleases } = await importScript<KubernetesSources>('schema/kubernetesSources.mjs');
  return fetchKubernetesReleases(release, async path => ({ path, version, folder: temporaryFolder() }));
}

describe('the sources of the generated tables of Kubernetes', () => {
  it('refuses a prerelease', async () => {
    for (const release of ['1.39.0-alpha.1', 'v1.39.0-beta.0', '1.39.0-rc.2']) {
      await assert.rejects(fetchWithAnswer(release, 'v0.39.0'), /is a prerelease/);
    }
  });

  it('refuses a minor release that has only prereleases so far', async () => {
    await assert.rejects(fetchWithAnswer('1.39', 'v0.39.0-rc.1'), /v0\.39\.0-rc\.1 is a prerelease/);
  });

  it('refuses what is no release, such as a branch', async () => {
    for (const release of ['', 'master', 'latest', '0.38.0', '1.31']) {
      await assert.rejects(fetchWithAnswer(release, 'v0.38.0'), /Name a release of Kubernetes since 1\.32/);
    }
  });

  it('refuses a module whose types have moved', async () => {
    await assert.rejects(fetchWithAnswer('1.39', 'v0.39.0'), /has no API package/);
  });
});
