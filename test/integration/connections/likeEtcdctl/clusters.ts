/** The clusters that the setups of a comparison connect to. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type RunningEtcd, type StartEtcdOptions, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { probe } from './comparison';

export interface ComparedCluster {
  readonly etcd: RunningEtcd;
  readonly port: number;
  readonly url: string;
  /** The endpoint without its scheme. */
  readonly address: string;
  /** Has `ca.crt`, `client.crt` and `client.key` if the cluster uses TLS. */
  readonly folder: string;
  stop(): Promise<void>;
}

/** Starts one member that has the key of the comparison. */
export async function startCompared(options: StartEtcdOptions = {}): Promise<ComparedCluster> {
  const etcd = await startEtcd(options);
  const folder = temporaryFolder();
  await etcd.etcdctl(['put', probe.key, probe.value]);
  if (etcd.certificates) {
    const { ca, client } = etcd.certificates;
    await writeFile(join(folder, 'ca.crt'), ca);
    await writeFile(join(folder, 'client.crt'), client.certificate);
    await writeFile(join(folder, 'client.key'), client.key);
  }
  const [url = ''] = etcd.endpoints;
  const { host: address, port } = new URL(url);
  const stop = async () => {
    await etcd.stop();
  };
  return { etcd, port: Number(port), url, address, folder, stop };
}

/**
 * Splits a command line at spaces. A word such as `ETCDCTL_USER=root` is a variable, as it is before a command in a
 * shell.
 */
export function parseSetup(line: string): { readonly args: string[]; readonly variables: Record<string, string> } {
  const args: string[] = [];
  const variables: Record<string, string> = {};
  for (const [word] of line.matchAll(/(?:'[^']*'|\S)+/g)) {
    const unquoted = word.replaceAll("'", '');
    const [, name, value = ''] = /^([A-Z_]+)=(.*)$/.exec(unquoted) ?? [];
    if (name === undefined) {
      args.push(unquoted);
    } else {
      variables[name] = value;
    }
  }
  return { args, variables };
}

/** Returns the line with each `{name}` replaced. @throws {Error} for an unknown name. */
export function fillIn(line: string, values: Readonly<Record<string, string | number>>): string {
  return line.replace(/\{(\w+)\}/g, (_, name: string) => {
    if (values[name] === undefined) {
      throw new Error(`The setup has an unknown name: ${name}`);
    }
    return String(values[name]);
  });
}
