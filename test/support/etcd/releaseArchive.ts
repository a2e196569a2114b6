/** etcd's own release archives, for machines that do not run Debian. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cachedDirectory } from '../cache';
import type { EtcdVersion } from './findEtcd';

const run = promisify(execFile);
const maxTimeForADownload = 5 * 60_000;

interface Release {
  readonly version: string;
  readonly sha256: string;
}

/**
 * By version and platform. The digests are those of the file SHA256SUMS that each release has beside its archives, as
 * quoted by kubernetes-sigs/kubespray (roles/kubespray_defaults/vars/main/checksums.yml, commit 005bdce7) for Linux, by
 * lodia-io/lodia (internal/versions/versions.go) for macOS, and by cybertec-postgresql/patroni-windows-packaging
 * (globals.ps1) for Windows.
 */
const releases: Readonly<Record<EtcdVersion, Readonly<Record<string, Release>>>> = {
  '3.4': {},
  '3.6': {},
  '3.7': {},
  '3.5': {
    'linux-amd64': { version: '3.5.27', sha256: '0aad9a9e4e0817a021e933f9806a2b2960a62f949ad5a3d6436d8886945cb1bc' },
    'linux-arm64': { version: '3.5.27', sha256: '1277309f540c5a0329c428f95455c9f76d24f768c8d28fd2753e891c379053fa' },
    'darwin-amd64': { version: '3.5.27', sha256: '7e1655623b7c14cb5f3a20be7ff7bed1a61109aed4398b8be677fd9fc016c2e0' },
    'darwin-arm64': { version: '3.5.27', sha256: '1b00a9739b8874e310d799a5cad1fae41a3af9387752fb4211946ee08b267ab4' },
    'windows-amd64': { version: '3.5.30', sha256: 'b79bafe87112c607ca95cb059edbd31fab7624371a8a0be11eef24bbafb3f33f' },
  },
};

const system = process.platform === 'win32' ? 'windows' : process.platform;
const platform = `${system}-${process.arch === 'x64' ? 'amd64' : process.arch}`;

/** Returns true if the digest of an archive for this machine is known. */
export function hasRelease(series: EtcdVersion): boolean {
  return platform in releases[series];
}

/**
 * The folder with the unpacked binaries, from the cache or downloaded.
 * @throws {Error} when no digest is known for this platform, the download fails, or its digest is a different one.
 */
export async function fetchRelease(series: EtcdVersion): Promise<string> {
  const release = releases[series][platform];
  if (!release) {
    throw new Error(`no digest known for ${platform}`);
  }
  const name = `etcd-v${release.version}-${platform}`;
  const archiveName = `${name}.${system === 'linux' ? 'tar.gz' : 'zip'}`;
  return cachedDirectory(join('releases', name), async folder => {
    const address = `https://github.com/etcd-io/etcd/releases/download/v${release.version}/${archiveName}`;
    const file = join(folder, archiveName);
    await download(address, file).catch(error => {
      throw new Error(`${address} could not be downloaded.`, { cause: error });
    });
    const digest = createHash('sha256')
      .update(await readFile(file))
      .digest('hex');
    if (digest !== release.sha256) {
      throw new Error(`${address} has SHA-256 ${digest}, expected ${release.sha256}`);
    }
    // The tar of macOS and Windows unpacks both.
    await run('tar', ['-xf', archiveName, '--strip-components=1'], { cwd: folder });
    await rm(file);
  });
}

/** Node's `fetch` ignores `HTTPS_PROXY`, so curl is used behind a proxy. macOS and Windows come with it. */
async function download(address: string, file: string): Promise<void> {
  if (process.env.HTTPS_PROXY || process.env.https_proxy) {
    const args = ['--fail', '--location', '--silent', '--show-error', '--output', file, address];
    await run('curl', args, { timeout: maxTimeForADownload });
    return;
  }
  const response = await fetch(address, { signal: AbortSignal.timeout(maxTimeForADownload) });
  if (!response.ok) {
    throw new Error(`The server answered with status ${response.status}.`);
  }
  await writeFile(file, new Uint8Array(await response.arrayBuffer()));
}
