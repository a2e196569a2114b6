import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from 'mocha';
import { importScript } from './repositoryRoot';
import { skip } from './skip';

/** One object of Kubernetes' own test data in three forms. */
export interface TestObject {
  /** `<group>.<version>.<kind>`. */
  readonly name: string;
  readonly protobuf: Uint8Array;
  readonly yaml: string;
  /**
   * What a server of the newest release prints of it. Older releases' objects may have a form of their own for that.
   */
  readonly json: unknown;
  readonly jsonOfItsRelease: unknown;
}

interface GoModules {
  fetchGoModule(path: string, query: string): Promise<{ readonly folder: string }>;
}

/** The objects of the newest release that the schema knows. */
export const newestTestData = 'v1.38.0';

/**
 * Kubernetes' API test data by the release that wrote it (`v1.35.0`, …), from the Go module k8s.io/api, fetched into
 * Go's cache on first use. Skips the test or suite, with the reason, where it cannot be had.
 */
export async function kubernetesTestData(context: Context): Promise<ReadonlyMap<string, readonly TestObject[]>> {
  try {
    return await readKubernetesTestData();
  } catch (error) {
    return skip(context, `Kubernetes' test data cannot be had: ${firstLine(error)}`);
  }
}

/** The same for what is no test; fails where it cannot be had. */
export async function readKubernetesTestData(): Promise<ReadonlyMap<string, readonly TestObject[]>> {
  const { fetchGoModule } = await importScript<GoModules>('goModules.mjs');
  const folders = new Map<string, string>();
  // A module has its own objects in HEAD, and those of four earlier releases. Of two copies, the newer one counts.
  for (const release of ['v1.37.4', newestTestData]) {
    const { folder } = await fetchGoModule('k8s.io/api', release.replace('v1.', 'v0.'));
    for (const name of readdirSync(join(folder, 'testdata')).filter(name => name !== 'README.md')) {
      folders.set(name === 'HEAD' ? release : name, join(folder, 'testdata', name));
    }
  }
  return new Map([...folders].map(([release, folder]) => [release, readRelease(folder)]));
}

function readRelease(folder: string): TestObject[] {
  const names = new Set(readdirSync(folder));
  const json = (file: string): unknown => JSON.parse(readFileSync(join(folder, file), 'utf8'));
  return [...names]
    .filter(file => file.endsWith('.pb') && !file.endsWith('.after_roundtrip.pb'))
    .map(file => {
      const name = file.slice(0, -'.pb'.length);
      const afterwards = `${name}.after_roundtrip.json`;
      const jsonOfItsRelease = json(`${name}.json`);
      return {
        name,
        protobuf: new Uint8Array(readFileSync(join(folder, file))),
        yaml: readFileSync(join(folder, `${name}.yaml`), 'utf8'),
        json: names.has(afterwards) ? json(afterwards) : jsonOfItsRelease,
        jsonOfItsRelease,
      };
    });
}

function firstLine(error: unknown): string {
  return String(error instanceof Error ? error.message : error).split('\n')[0] ?? '';
}
