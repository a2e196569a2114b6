import { noValue } from '../../base/keyValue';
import type { EntryRange } from './entryRequests';
import { guardOf } from './guardOfTransaction';
import type { JoinedLog } from './history/joinedLog';
import { judgeRequest, provideLeases } from './history/judgeRequest';
import type { SideHistory } from './history/sideHistory';
import { changesIn, type LoggedRequest, putsIn } from './loggedRequest';
import { RecordedRows } from './recordedRows';
import { Replay, type RequestSource } from './replay';

/** What is unknown about the outcome of a request: whether alarms and permissions let it pass, or only its lease. */
export type OutcomeDoubt = 'admission' | 'lease' | undefined;

/** The request is undefined if etcd has refused it. */
export type JudgedVisitor = (
  index: number,
  request: LoggedRequest | undefined,
  source: RequestSource,
  segment: number,
  doubt: OutcomeDoubt,
) => void;

/** Reads the requests of a log without those that etcd has refused, in a part for which the keys are not known. */
export class JudgedRequests {
  constructor(
    private readonly log: JoinedLog,
    private readonly side: SideHistory,
  ) {}

  /** @param replay The one to which the visitor applies the requests, if it does. It gets their leases. */
  *visit(
    range: EntryRange,
    visit: JudgedVisitor,
    replay = new Replay(new RecordedRows(), () => noValue),
  ): Generator<number, void> {
    const { log, side } = this;
    yield* log.requests.visit(range, (index, request, source, segment) => {
      if (!request || (request.kind !== 'revoke' && changesIn(request).next().done)) {
        visit(index, request, source, segment, undefined);
        return;
      }
      const { isRefused, isProven } = judgeRequest(side, log, { index, request, source, replay, areKeysProven: false });
      const areLeasesProven = isRefused || provideLeases(side, replay, index, request);
      const leaseDoubt = areLeasesProven ? undefined : 'lease';
      const passed = isRefused || lacksLease(request, source, replay) ? undefined : request;
      visit(index, passed, source, segment, isProven ? leaseDoubt : 'admission');
    });
  }
}

/** Returns true if the only write of a request names a lease that does not exist. */
function lacksLease(request: LoggedRequest, { bytes }: RequestSource, { leases }: Replay): boolean {
  const [put] = putsIn(request);
  if (!put || put.lease === 0n || leases.has(put.lease)) {
    return false;
  }
  return request.kind === 'put' || guardOf(request, bytes) !== undefined;
}
