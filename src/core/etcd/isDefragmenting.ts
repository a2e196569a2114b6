import { throwIfUnexpected } from '../base/errors';
import type { MemberCallOptions } from '../base/timers';
import type { HttpAnswer } from './memberStatus';

/**
 * Returns true if the member at an endpoint says that it is defragmenting. It then answers neither a status nor a read,
 * but still serves /metrics (seen with etcd 3.5 and 3.6). False also if it serves none on its client port.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function isDefragmenting(
  access: { httpGet(endpoint: string, path: string, options: MemberCallOptions): Promise<HttpAnswer> },
  endpoint: string,
  options: MemberCallOptions,
): Promise<boolean> {
  try {
    const { body } = await access.httpGet(endpoint, '/metrics', options);
    return body.includes('\netcd_disk_defrag_inflight 1\n');
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    return false;
  }
}
