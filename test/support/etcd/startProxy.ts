import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { eventually } from '../eventually';
import { freePorts } from './freePorts';
import { startGuarded } from './guardedProcess';
import type { RunningEtcd } from './startEtcd';

export interface RunningProxy {
  readonly endpoint: string;
  stop(): Promise<void>;
}

/**
 * Starts `etcd grpc-proxy` or `etcd gateway` before the members of a cluster without TLS.
 * @param port A free one by default.
 */
export async function startProxy(
  { binaries, endpoints }: Pick<RunningEtcd, 'binaries' | 'endpoints'>,
  command: 'grpc-proxy' | 'gateway',
  { args = [], port }: { readonly args?: readonly string[]; readonly port?: number } = {},
): Promise<RunningProxy> {
  const [own = 0] = port === undefined ? await freePorts(1) : [port];
  const address = `127.0.0.1:${own}`;
  const members = endpoints.map(url => new URL(url).host).join();
  // A gRPC proxy of 3.5 ends if nothing answers at the address that it advertises.
  const ofGrpc = command === 'grpc-proxy' ? [`--advertise-client-url=${address}`, `--data-dir=${tmpdir()}`] : [];
  const proxy = await startGuarded(binaries.etcd, [
    command,
    'start',
    `--endpoints=${members}`,
    `--listen-addr=${address}`,
    ...ofGrpc,
    ...args,
  ]);
  const isListening = () =>
    new Promise<boolean>(resolve => {
      const socket = connect(own, '127.0.0.1', () => resolve(Boolean(socket.destroy())));
      socket.on('error', () => resolve(false));
    });
  await eventually(`${command} to listen`, isListening).catch(async error => {
    await proxy.kill();
    throw new Error(proxy.output(), { cause: error });
  });
  return { endpoint: `http://${address}`, stop: proxy.kill };
}
