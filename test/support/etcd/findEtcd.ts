/** Finds a real etcd of a version, or fetches one into the cache. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { describeFailure } from '../describeFailure';
import { importScript } from '../repositoryRoot';
import { buildEtcd, hasGoModule } from './buildEtcd';
import { fetchRelease, hasRelease } from './releaseArchive';

const versions = ['3.4', '3.5', '3.6', '3.7'] as const;
export type EtcdVersion = (typeof versions)[number];

export interface EtcdBinaries {
  readonly etcd: string;
  readonly etcdctl: string;
  /** From 3.5 on. */
  readonly etcdutl?: string;
  /** In full, such as 3.5.30. */
  readonly version: string;
}

/** Suites that carry the version, the wanted one first. Debian 12 has 3.4.23, trixie 3.5.16, sid 3.5.30. */
const debianSuites: Readonly<Record<EtcdVersion, readonly string[]>> = {
  '3.4': ['bookworm'],
  '3.5': ['sid', 'trixie'],
  '3.6': [],
  '3.7': [],
};

const run = promisify(execFile);
const found = new Map<EtcdVersion, Promise<EtcdBinaries>>();

/** The version that a run of the tests is for: `ETCDSCOPE_ETCD`, 3.5 by default. */
export function etcdVersionUnderTest(): EtcdVersion {
  const wanted = process.env.ETCDSCOPE_ETCD || '3.5';
  const version = versions.find(known => known === wanted);
  if (!version) {
    throw new Error(`ETCDSCOPE_ETCD must be one of ${versions.join(', ')}, not ${wanted}`);
  }
  return version;
}

/** Returns true if the version under test is this one or a later one. */
export function isEtcdUnderTest({ since }: { readonly since: EtcdVersion }): boolean {
  return versions.indexOf(etcdVersionUnderTest()) >= versions.indexOf(since);
}

/**
 * Takes the folder `ETCD_BIN` whatever version it holds; else Debian's packages, from the cache or the mirror; else
 * `etcd` from PATH where its version fits; else etcd's own release archive; else, from 3.6 on, builds it with Go.
 *
 * @throws {Error} that lists what was tried, when there is none.
 */
export function findEtcd(version: EtcdVersion): Promise<EtcdBinaries> {
  let binaries = found.get(version);
  if (!binaries) {
    binaries = search(version);
    found.set(version, binaries);
  }
  return binaries;
}

async function search(version: EtcdVersion): Promise<EtcdBinaries> {
  const given = process.env.ETCD_BIN;
  if (given) {
    return inFolder(given);
  }
  const failures: string[] = [];
  for (const [source, attempt] of listSources(version)) {
    try {
      const binaries = await attempt();
      if (binaries.version.startsWith(`${version}.`)) {
        return binaries;
      }
      failures.push(`${source}: has ${binaries.version}`);
    } catch (error) {
      failures.push(`${source}: ${describeFailure(error)}`);
    }
  }
  throw new Error(
    `No etcd ${version} was found. Install it, or set ETCD_BIN to its folder. These sources were tried:\n  ${failures.join('\n  ')}`,
  );
}

/** Returns the sources that can have a version on this machine, by their names, in the order in which to try them. */
function listSources(version: EtcdVersion): ReadonlyMap<string, () => Promise<EtcdBinaries>> {
  const sources = new Map<string, () => Promise<EtcdBinaries>>();
  if (process.platform === 'linux' && existsSync('/etc/debian_version')) {
    for (const suite of debianSuites[version]) {
      sources.set(`Debian ${suite}`, () => fromDebian(suite));
    }
  }
  sources.set('PATH', findEtcdOnPath);
  if (hasRelease(version)) {
    sources.set("etcd's release archive", async () => inFolder(await fetchRelease(version)));
  }
  if (hasGoModule(version)) {
    sources.set('a build with Go', async () => inFolder(await buildEtcd(version)));
  }
  return sources;
}

async function inFolder(folder: string): Promise<EtcdBinaries> {
  const etcd = programIn(folder, 'etcd');
  const etcdutl = programIn(folder, 'etcdutl');
  const { stdout } = await run(etcd, ['--version']);
  const version = /etcd Version: (\S+)/.exec(stdout)?.[1];
  if (version === undefined) {
    throw new Error(`${etcd} --version answers without a version`);
  }
  return { etcd, etcdctl: programIn(folder, 'etcdctl'), ...(existsSync(etcdutl) && { etcdutl }), version };
}

function programIn(folder: string, name: string): string {
  return join(folder, process.platform === 'win32' ? `${name}.exe` : name);
}

interface DebianModule {
  fetchDebianPackages(request: {
    suite: string;
    packages: readonly string[];
  }): Promise<Map<string, { folder: string; version: string }>>;
}

async function fromDebian(suite: string): Promise<EtcdBinaries> {
  const debian = await importScript<DebianModule>('debian.mjs');
  const packages = await debian.fetchDebianPackages({ suite, packages: ['etcd-server', 'etcd-client'] });
  const binary = (name: string, file: string) => join(packages.get(name)?.folder ?? '', 'usr/bin', file);
  const server = await inFolder(binary('etcd-server', ''));
  // Which of the two packages carries etcdutl differs between the suites.
  const etcdutl = [binary('etcd-client', 'etcdutl'), binary('etcd-server', 'etcdutl')].find(existsSync);
  return {
    etcd: server.etcd,
    version: server.version,
    etcdctl: binary('etcd-client', 'etcdctl'),
    ...(etcdutl && { etcdutl }),
  };
}

/** @throws {Error} if no folder of the PATH has both etcd and etcdctl, or if that etcd does not run. */
export async function findEtcdOnPath(): Promise<EtcdBinaries> {
  const folder = (process.env.PATH ?? '')
    .split(delimiter)
    .find(candidate => ['etcd', 'etcdctl'].every(name => existsSync(programIn(candidate, name))));
  if (folder === undefined) {
    throw new Error('no folder has both etcd and etcdctl');
  }
  return inFolder(folder);
}
