import { bytesWithView } from '../../base/bytes';
import type { JobFile } from '../../snapshot/internal/pages/fileReads';
import type { LoggedEntries } from './logEntries';
import type { LoggedRequest } from './loggedRequest';
import type { RequestSource } from './replay';
import { RequestReader } from './requestReader';
import type { SegmentMemory } from './segmentMemory';

/** The number of entries between two yields. */
const step = 256;

export interface EntryRange {
  /** The Raft index of the first and of the last entry. */
  readonly first: number;
  readonly last: number;
}

export type RequestVisitor = (
  index: number,
  request: LoggedRequest | undefined,
  source: RequestSource,
  segment: number,
) => void;

/** Reads the requests of a log. They are valid during the call of the visitor only. */
export class EntryRequests {
  constructor(
    private readonly entries: LoggedEntries,
    private readonly segments: readonly JobFile[],
    private readonly memory: SegmentMemory,
    /** The number of the first file of the log among the files with values. */
    private readonly firstSource: number,
  ) {}

  /** Calls a function for each entry, until `isDone` returns true. Yields the progress from 0 to 1. */
  *visit({ first, last }: EntryRange, visit: RequestVisitor, isDone?: () => boolean): Generator<number, void> {
    let current = -1;
    let requests = new RequestReader(this.memory.bytes);
    let source: RequestSource = { ...bytesWithView(this.memory.bytes), source: 0 };
    for (let index = first; index <= last && !isDone?.(); index++) {
      const { segment, start, end } = this.entries.requestAt(index);
      if (segment !== current) {
        current = segment;
        const bytes = this.memory.load(this.segments[segment] as JobFile);
        requests = new RequestReader(bytes);
        source = { ...bytesWithView(bytes), source: this.firstSource + segment };
      }
      visit(index, requests.read(start, end), source, segment);
      if (index % step === 0) {
        yield (index - first) / (last - first + 1);
      }
    }
  }
}
