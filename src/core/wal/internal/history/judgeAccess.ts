/** Checks the permissions of a request as a server does (etcd-io/etcd, server/etcdserver/apply/auth.go). */

import { emptyBytes } from '../../../base/bytes';
import type {
  LoggedDeletion,
  LoggedKeys,
  LoggedOperation,
  LoggedPut,
  LoggedRequest,
  LoggedTransaction,
  Span,
} from '../loggedRequest';
import { accepted, combineOutcomes, type Outcome } from './outcome';
import type { PermissionCheck } from './usersAndRoles';

export interface AccessFacts {
  /** What the spans of the request refer to. */
  readonly bytes: Uint8Array;
  readonly isPermitted: PermissionCheck;
  /** Judges the use of a lease, which requires the permission to write all of its keys. */
  readonly judgeLease: (lease: bigint) => Outcome;
}

const denied: Outcome = { isRefused: true, isProven: true };

export function judgeAccess(request: LoggedRequest | LoggedOperation, facts: AccessFacts): Outcome {
  switch (request.kind) {
    case 'revoke':
      return facts.judgeLease(request.lease);
    case 'read':
      return mayAccess('read', request, facts) ? accepted : denied;
    case 'put':
    case 'delete':
      return judgeWrite(request, facts);
    case 'transaction':
      return judgeTransaction(request, facts);
    default:
      return accepted;
  }
}

function judgeWrite(write: LoggedPut | LoggedDeletion, facts: AccessFacts): Outcome {
  if (!mayAccess('write', write, facts) || (write.returnsPrevious && !mayAccess('read', write, facts))) {
    return denied;
  }
  return write.kind === 'put' && write.lease !== 0n ? facts.judgeLease(write.lease) : accepted;
}

/** Both branches are checked, whichever is taken. */
function judgeTransaction({ compares, success, failure }: LoggedTransaction, facts: AccessFacts): Outcome {
  const operations = [...success, ...failure];
  const writes = operations.filter(each => each.kind === 'put' || each.kind === 'delete');
  if (
    !compares.every(each => mayAccess('read', each, facts)) ||
    !writes.every(each => mayAccess('write', each, facts))
  ) {
    return denied;
  }
  const { isRefused, isProven } = operations.map(each => judgeAccess(each, facts)).reduce(combineOutcomes, accepted);
  // These rules are those of the newest releases, so a refusal by them needs a witness.
  return { isRefused, isProven: isProven && !isRefused };
}

function mayAccess(
  access: 'read' | 'write',
  keys: LoggedKeys | LoggedPut,
  { bytes, isPermitted }: AccessFacts,
): boolean {
  const read = ({ start, end }: Span) => bytes.subarray(start, end);
  return isPermitted(access, read(keys.key), 'rangeEnd' in keys ? read(keys.rangeEnd) : emptyBytes);
}
