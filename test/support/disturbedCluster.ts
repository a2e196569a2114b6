/** Three real members, each behind a proxy that it advertises, on which commands run while one gRPC method fails. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Ended, runCommandLine } from './commandLine';
import { type CallFailure, type RunningEtcd, type StartEtcdOptions, startEtcd, startFailingProxy } from './etcd';
import { temporaryFolder } from './temporaryFolder';

export interface Disturbance {
  /** Such as `Cluster/MemberList`. */
  readonly method: string;
  readonly failure: CallFailure;
  /** The number of calls of the method that succeed first. */
  readonly after?: number;
}

export interface ObservedRun extends Ended {
  /** The methods that were called, in order, including those that failed. */
  readonly calls: readonly string[];
}

export interface DisturbedCluster {
  readonly etcd: RunningEtcd;
  /** What the members advertise. Commands connect to the first one. */
  readonly endpoints: readonly string[];
  /** The working directory of the commands. */
  readonly folder: string;
  disturb(disturbance: Disturbance | undefined): void;
  /** Runs a command line, in which single quotes keep words together. */
  run(line: string, disturbance?: Disturbance): Promise<ObservedRun>;
  /** Writes the settings that all commands use, and returns their path. */
  writeSettings(connections: readonly object[], others?: object): Promise<string>;
  stop(): Promise<void>;
}

export async function startDisturbedCluster(options: StartEtcdOptions = {}): Promise<DisturbedCluster> {
  const proxies = await Promise.all([startFailingProxy(), startFailingProxy(), startFailingProxy()]);
  const etcd = await startEtcd({
    ...options,
    members: 3,
    advertise: ({ index, url }) => {
      const proxy = proxies[index];
      if (proxy) {
        proxy.targetPort = Number(new URL(url).port);
      }
      return proxy?.endpoint ?? url;
    },
  });
  const endpoints = proxies.map(({ endpoint }) => endpoint);
  const folder = temporaryFolder();
  const settings = join(folder, 'settings.json');
  let calls: string[] = [];
  const disturb = (disturbance: Disturbance | undefined) => {
    calls = [];
    for (const proxy of proxies) {
      proxy.decide = method => {
        const earlier = calls.filter(each => each === method).length;
        calls.push(method);
        return method === disturbance?.method && earlier >= (disturbance.after ?? 0) ? disturbance.failure : undefined;
      };
    }
  };
  const writeSettings = async (connections: readonly object[], others: object = {}) => {
    await writeFile(settings, JSON.stringify({ 'etcdscope.connections': connections, ...others }));
    return settings;
  };
  await writeSettings([]);
  return {
    etcd,
    endpoints,
    folder,
    disturb,
    writeSettings,
    run: async (line, disturbance) => {
      const words = Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);
      const variables = { ETCDCTL_ENDPOINTS: endpoints[0] ?? '', ETCDSCOPE_NEW_PASSWORD: 'a-password' };
      disturb(disturbance);
      const ended = await runCommandLine([...words, `--settings=${settings}`], variables, folder);
      const observed = { ...ended, calls };
      disturb(undefined);
      return observed;
    },
    stop: async () => {
      await etcd.stop();
      for (const proxy of proxies) {
        proxy.close();
      }
    },
  };
}
