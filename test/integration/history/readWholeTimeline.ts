import type { HistoryScope } from '#capabilities/history/shared/historyScope';
import { WriteTimeline } from '#capabilities/history/timeline/writeTimeline';
import type { Source } from '#capabilities/source';
import { describeChange } from '#core/values/describeChange';

/** Opens a timeline, and reads it to its beginning, as somebody who keeps scrolling. */
export async function readWholeTimeline(source: Source, scope: HistoryScope, files: readonly Source[] = []) {
  const timeline = await WriteTimeline.open(source, scope, { files, describe: describeChange }, {});
  while (!timeline.beginning) {
    await timeline.readOlder();
  }
  await timeline.readBeginning();
  return timeline;
}
