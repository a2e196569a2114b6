import { emptyBytes } from '../../../base/bytes';
import { SmallMessage } from '../smallMessages';
import type { LoggedRequest } from '../wal/loggedRequest';
import type { RequestSource } from '../wal/replay';
import type { JoinedHistory } from './joinedHistory';
import type { JoinedLog } from './joinedLog';
import { judgeAccess } from './judgeAccess';
import { accepted, combineOutcomes, type Outcome } from './outcome';
import { senderName } from './usersAndRoles';

/** An entry of the log, with the state before it. */
export interface JudgedEntry {
  readonly index: number;
  readonly request: LoggedRequest;
  readonly source: RequestSource;
  /** False if the replay can have different keys than the cluster had. */
  readonly areKeysProven: boolean;
}

/** Returns whether alarms or permissions have refused a request. Leases and comparisons are left to the replay. */
export function judgeRequest(history: JoinedHistory, log: JoinedLog, entry: JudgedEntry): Outcome {
  return combineOutcomes(history.side.alarms.judge(entry.index, entry.request), judgeSender(history, log, entry));
}

function judgeSender({ side, table }: JoinedHistory, log: JoinedLog, entry: JudgedEntry): Outcome {
  const { index, request, source, areKeysProven } = entry;
  const auth = side.authAt(index - 1);
  const isKnown = side.knowsAuthAt(index - 1);
  if (isKnown && !auth?.isEnabled) {
    return accepted;
  }
  const whole = new SmallMessage(log.wholeRequest(index, source.bytes));
  const name = senderName(whole);
  if (!auth || !isKnown) {
    // A request has a user only while authentication is enabled.
    return { isRefused: false, isProven: name === 'root' || (name === '' && !auth?.isUsed) };
  }
  const { replay } = table;
  const isPermitted = auth.permissionsFor(whole);
  const isForbidden = (key: number) => !isPermitted('write', replay.keys.bytesOf(key), emptyBytes);
  const judgeLease = (lease: bigint) =>
    auth.isRoot(name) ? accepted : { isRefused: replay.leasedKeys(lease).some(isForbidden), isProven: areKeysProven };
  const { isRefused, isProven } = judgeAccess(request, { bytes: source.bytes, isPermitted, judgeLease });
  return { isRefused, isProven: isProven && (!isRefused || side.alarms.isClear(index)) };
}
