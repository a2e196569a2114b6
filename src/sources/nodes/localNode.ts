/** The etcd of the machine that this process runs on. */

import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { localClient, type NodeProfile } from '#core/nodes/nodeProfile';
import { readProfile } from './readProfile';
import { runProbe } from './runProbe';

/** Returns undefined unless the files of this machine configure a member. @throws EtcdscopeError as `runProbe`. */
export async function probeThisMachine(signal: AbortSignal): Promise<NodeProfile | undefined> {
  if (process.platform !== 'linux') {
    return undefined;
  }
  const { profile } = readProfile(await runProbe(undefined, 'profile', { programs: {}, signal }));
  return profile.launcher || profile.flags.size > 0 ? profile : undefined;
}

/** Returns a connection to the member of this machine, if it has one. @throws EtcdscopeError as `runProbe`. */
export async function findLocalConnection(
  signal: AbortSignal,
): Promise<Pick<ConnectionConfiguration, 'name' | 'endpoints' | 'tls'> | undefined> {
  const profile = await probeThisMachine(signal);
  // While the unit is stopped, any user can listen on its port, and only TLS would show that.
  if (profile?.endpoint.startsWith('http:') && profile.launcher?.state !== 'active') {
    return undefined;
  }
  return (
    profile && {
      name: profile.hostname,
      endpoints: [profile.endpoint],
      ...(profile.endpoint.startsWith('https:') && { tls: localClient(profile) }),
    }
  );
}
