/** Prints a table, and then a line for each change, as `kubectl get --watch` does. */

import * as l10n from '@vscode/l10n';
import { onAbort } from '#core/base/abortSignals';
import { EtcdscopeError } from '#core/base/errors';
import type { Freshness } from '#core/etcd/liveFollower';
import { LiveRows, type LiveScope, type RowChange } from '#core/etcd/liveRows';
import { isFatalToConnection } from '#core/etcd/watchKeys';
import type { ObjectCells } from '#core/inspection/objectCells';
import { numberText } from '#report/messageText';
import type { RunContext } from '../capability';
import { currentStore, type Source } from '../source';
import { utcTimeText } from '../timeSpanTexts';
import { AlignedLines } from './alignedLines';
import { freshnessText } from './shared/freshnessText';
import {
  type ArrangedColumns,
  arrangeColumns,
  isSelected,
  maxTableRows,
  noteOmissions,
  openRequestedRows,
  requestedSpan,
  type TableRequest,
  UnreadObjects,
} from './shared/objectTables';

/** Undefined for an object that the selector does not match. */
type Selected = ObjectCells | undefined;

/** If more changes than this wait for the reader of the output, the keys are not followed until it has taken them. */
const maxWaitingChanges = 10_000;

/**
 * Yields text until the signal of the context fires. A deleted object, and one that no longer matches the selector, is
 * printed once more with its last cells. If those were not seen, a warning names it instead.
 * @throws EtcdscopeError `input.cannotWatch`, `cluster.replaced`, and the errors of the first read. Later ones are
 * warnings.
 */
export async function* watchObjectTable(
  source: Source,
  request: TableRequest,
  context: RunContext,
): AsyncGenerator<string> {
  const { reader } = source;
  const store = currentStore(source);
  const [directory, ...others] = request.directories;
  if (!store || request.at !== undefined) {
    throw new EtcdscopeError('input.cannotWatch', { reason: source.file ? 'file' : 'past' });
  }
  if (!directory || others.length > 0) {
    throw new EtcdscopeError('input.cannotWatch', { reason: 'severalTypes' });
  }
  const objectRows = await openRequestedRows(reader, directory, request, context);
  const live = new LiveRows<Selected>({
    reader,
    store,
    maxRows: maxTableRows,
    summarize: async stored => {
      const object = await objectRows.summarize(stored);
      return isSelected(object, request)
        ? { ...object, labels: request.showLabels ? object.labels : undefined }
        : undefined;
    },
  });
  const lines = new AlignedLines();
  const notices = new WatchNotices(context);
  let columns: ArrangedColumns | undefined;
  for await (const changes of takeChanges(live, { spans: [requestedSpan(directory, request)] }, context.signal)) {
    const objects: ObjectCells[] = [];
    for (const { before, after, wasMissed } of changes) {
      const object = after?.cells ?? before?.cells;
      if (object && wasMissed) {
        // Its line would show a state that has long ended, as if it were new.
        context.warn?.(l10n.t('{0} was deleted.', [object.namespace, object.name].filter(Boolean).join('/')));
      } else if (object) {
        objects.push(object);
      }
    }
    if (objects.length > 0) {
      const isFirst = columns === undefined;
      columns ??= arrangeColumns(
        objectRows,
        objects.some(({ namespace }) => namespace !== ''),
        request,
      );
      const { head, formatCells } = columns;
      const now = Date.now();
      const rows = objects.map(object => formatCells(object, now));
      yield* lines.format(isFirst && !request.noHeaders ? [head, ...rows] : rows);
    }
    notices.update(live, objects);
  }
  if (notices.wasInterrupted) {
    context.completeness?.omit(l10n.t('Changes can be missing: the table was not live all the time.'));
  }
}

/**
 * Yields all rows once they are read, and then their changes; none if only the freshness has changed. Disposes the rows
 * at its end.
 */
async function* takeChanges(
  live: LiveRows<Selected>,
  scope: LiveScope,
  signal: AbortSignal | undefined,
): AsyncGenerator<readonly RowChange<Selected>[]> {
  let waiting: RowChange<Selected>[] = [];
  let isDue = false;
  let isWriting = false;
  let isPaused = false;
  let wake = () => {};
  live.onDidChange(changes => {
    for (const change of changes) {
      waiting.push(change);
    }
    if (live.freshness.kind !== 'reading') {
      isDue = true;
      wake();
    }
    if (isWriting && waiting.length > maxWaitingChanges) {
      isPaused = true;
      live.pause();
    }
  });
  const forget = onAbort(signal, () => wake());
  try {
    live.follow(scope);
    while (!signal?.aborted) {
      if (!isDue) {
        await new Promise<void>(resolve => {
          wake = resolve;
        });
        continue;
      }
      throwIfEnded(live.freshness);
      const changes = waiting;
      waiting = [];
      isDue = false;
      isWriting = true;
      yield changes;
      isWriting = false;
      if (isPaused) {
        isPaused = false;
        live.follow(scope);
      }
    }
  } finally {
    forget();
    live.dispose();
  }
}

/** @throws the error of a first read that has failed, and one after which the rows are not followed. */
function throwIfEnded(freshness: Freshness): void {
  if (freshness.kind !== 'stale') {
    return;
  }
  const { readAt, error } = freshness;
  if (readAt === undefined || isFatalToConnection(error)) {
    throw error;
  }
}

/** Says what the lines cannot show, and does not repeat it. */
class WatchNotices {
  wasInterrupted = false;
  /** Since the table was last live. */
  private readonly reportedKinds = new Set<Freshness['kind']>();
  private readonly reportedGaps = new Set<string>();
  private isFirst = true;

  constructor(private readonly context: RunContext) {}

  /** @param objects Those that were just printed. */
  update({ freshness, isPartial }: LiveRows<Selected>, objects: readonly ObjectCells[]): void {
    const { context } = this;
    if (this.isFirst && objects.length === 0) {
      context.warn?.(l10n.t('No objects were found. Waiting for changes.'));
    }
    const unread = new UnreadObjects();
    for (const object of this.isFirst ? objects : []) {
      unread.add(object);
    }
    this.isFirst = false;
    noteOmissions(unread, context);
    if (isPartial) {
      context.completeness?.omit(
        l10n.t('Only the first {0} objects are watched. Name a namespace to watch others.', numberText(maxTableRows)),
      );
    }
    // The runner reports gaps at the end, which can be hours away.
    for (const gap of context.completeness?.sentences ?? []) {
      if (!this.reportedGaps.has(gap)) {
        this.reportedGaps.add(gap);
        context.warn?.(gap);
      }
    }
    this.reportFreshness(freshness);
  }

  private reportFreshness(freshness: Freshness): void {
    const { reportedKinds } = this;
    const report = (sentence: string) => this.context.warn?.(`${utcTimeText(Date.now())}: ${sentence}`);
    const problem = freshnessText(freshness);
    if (problem !== undefined && !reportedKinds.has(freshness.kind)) {
      this.wasInterrupted = true;
      reportedKinds.add(freshness.kind);
      report(problem);
    } else if (freshness.kind === 'live' && reportedKinds.size > 0) {
      reportedKinds.clear();
      report(
        l10n.t('The table is live again. For the time in between, only the latest state of each object was printed.'),
      );
    }
  }
}
