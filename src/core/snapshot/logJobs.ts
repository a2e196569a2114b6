/** The long-running operations on a write-ahead log, and on the increments of a backup. */

import type { LogArchive } from './internal/archive/unpackLogFiles';
import type { IncrementFiles, ReplayedIncrements } from './internal/increments/replayIncrements';
import type { Jobs } from './internal/jobs/jobs';
import type { JobFile } from './internal/pages/fileReads';
import { readLogState } from './internal/wal/logState';
import { type LogFiles, type ReplayedLog, replayLog } from './internal/wal/replayLog';
import type { LogState } from './logFiles';

declare module './internal/jobs/jobs' {
  interface JobInputs {
    readonly log: LogFiles;
    readonly logState: { readonly segments: readonly JobFile[] };
    readonly increments: IncrementFiles;
    readonly unpackedLog: LogArchive;
  }
  interface JobResults {
    readonly log: ReplayedLog;
    readonly logState: LogState;
    readonly increments: ReplayedIncrements;
    readonly unpackedLog: undefined;
  }
}

/** Those that can run in the calling thread. */
export const logJobs: Jobs<'log' | 'logState'> = {
  log: replayLog,
  logState: ({ segments }) => readLogState(segments),
};
