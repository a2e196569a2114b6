import { hasCode } from '#core/base/errors';

/** Milliseconds. The server has just answered whether it uses TLS. */
const maxProbeTime = 1500;

/** Returns true if this machine does not trust the CA of the servers. The probe sends no credentials. */
export async function hasPrivateAuthority(endpoints: readonly string[]): Promise<boolean> {
  const { openEtcd } = await import('#core/etcd/openEtcd');
  try {
    (await openEtcd({ endpoints, signal: AbortSignal.timeout(maxProbeTime) })).close();
    return false;
  } catch (error) {
    return hasCode(error, 'tls.unknownAuthority');
  }
}
