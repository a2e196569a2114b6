/** The messages of the page that shows a report. */

import { count, flag, nothing, optional, record, text } from '#core/base/shape';
import type { AnyReport, ListPage } from '#report/reportView';
import { contract, unchecked } from './contract';

/** Characters. The block that replaces a member has about 7,000. */
export const maxCopiedText = 20_000;

const listQuery = record({
  from: count,
  limit: count,
  sort: text(100),
  descending: flag,
  text: text(500),
  state: optional(text(100)),
});

export const report = contract({
  toHost: {
    requests: { rows: { params: listQuery, result: unchecked<ListPage>() } },
    events: {
      ready: nothing,
      copy: record({ text: text(maxCopiedText) }),
      act: record({ id: text(100), row: optional(count) }),
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: AnyReport }>(),
});
