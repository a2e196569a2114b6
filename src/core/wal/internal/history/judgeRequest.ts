import { emptyBytes } from '../../../base/bytes';
import { SmallMessage } from '../../../snapshot/internal/smallMessages';
import { type LoggedRequest, putsIn } from '../loggedRequest';
import type { Replay, RequestSource } from '../replay';
import type { JoinedLog } from './joinedLog';
import { judgeAccess } from './judgeAccess';
import { accepted, combineOutcomes, type Outcome } from './outcome';
import type { SideHistory } from './sideHistory';
import { precedesAuthentication, senderName } from './usersAndRoles';

/** An entry of the log, with the state before it. */
export interface JudgedEntry {
  readonly index: number;
  readonly request: LoggedRequest;
  readonly source: RequestSource;
  readonly replay: Replay;
  /** False if the replay can have different keys than the cluster had. */
  readonly areKeysProven: boolean;
}

/** Returns whether alarms or permissions have refused a request. Leases and comparisons are left to the replay. */
export function judgeRequest(side: SideHistory, log: JoinedLog, entry: JudgedEntry): Outcome {
  return combineOutcomes(side.alarms.judge(entry.index, entry.request), judgeSender(side, log, entry));
}

/** Gives a replay those leases of a request that exist. Returns false if that is not certain for all. */
export function provideLeases(side: SideHistory, replay: Replay, index: number, request: LoggedRequest): boolean {
  let areProven = true;
  for (const { lease } of putsIn(request)) {
    const state = lease === 0n ? undefined : side.leases?.stateAt(lease, index);
    if (state) {
      replay.leases.setUsable(lease, state.exists);
      areProven &&= state.isProven;
    }
  }
  return areProven;
}

function judgeSender(side: SideHistory, log: JoinedLog, entry: JudgedEntry): Outcome {
  const { index, request, source, replay, areKeysProven } = entry;
  const auth = side.authAt(index - 1);
  const isKnown = side.knowsAuthAt(index - 1);
  if (isKnown && !auth?.isEnabled) {
    return accepted;
  }
  const whole = new SmallMessage(log.wholeRequest(index, source.bytes));
  const name = senderName(whole);
  if (!auth || !isKnown) {
    const hasUsers = auth?.isUsed === true || log.authChanges.length > 0;
    const needsNoPermission = name === '' ? !hasUsers : name === 'root' || precedesAuthentication(whole);
    return { isRefused: false, isProven: needsNoPermission };
  }
  const isPermitted = auth.permissionsFor(whole);
  const isForbidden = (key: number) => !isPermitted('write', replay.keys.bytesOf(key), emptyBytes);
  const judgeLease = (lease: bigint) =>
    auth.isRoot(name) ? accepted : { isRefused: replay.leasedKeys(lease).some(isForbidden), isProven: areKeysProven };
  const { isRefused, isProven } = judgeAccess(request, { bytes: source.bytes, isPermitted, judgeLease });
  return { isRefused, isProven: isProven && (!isRefused || side.alarms.isClear(index)) };
}
