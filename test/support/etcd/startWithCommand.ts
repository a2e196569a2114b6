import { freePorts } from './freePorts';
import { type GuardedProcess, startGuarded } from './guardedProcess';

/**
 * Starts a new member with the command that etcdscope shows. Changed are only the paths, as users are told to, and the
 * client port, because all members run on this machine.
 */
export async function startWithCommand(
  command: string,
  { etcd, dataDirectory }: { readonly etcd: string; readonly dataDirectory: string },
): Promise<GuardedProcess> {
  const [port] = await freePorts(1);
  const adapted = command
    .replace(/^etcd/, `exec ${etcd}`)
    .replace(/--data-dir=\S+/, `--data-dir=${dataDirectory}`)
    .replaceAll(/(--\w+-client-urls=)\S+/g, `$1http://127.0.0.1:${port}`);
  return startGuarded('/bin/sh', ['-c', adapted]);
}
