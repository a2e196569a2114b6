/** The long-running operations on a write-ahead log, and on the increments of a backup. */

import type { Jobs } from '../snapshot/internal/jobs/jobs';
import type { JobFile } from '../snapshot/internal/pages/fileReads';
import type { LogState } from '../snapshot/logFiles';
import type { IncrementFiles, ReplayedIncrements } from './internal/increments/replayIncrements';
import { readLogState } from './internal/logState';
import { type LogFiles, type ReplayedLog, replayLog } from './internal/replayLog';
import type { LogArchive } from './internal/unpackLogFiles';

declare module '../snapshot/internal/jobs/jobs' {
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
