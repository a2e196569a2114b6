/** The messages of the page that shows a report. */

import { count, flag, nothing, optional, record, text } from '../core/base/shape';
import type { ListPage, ReportView } from '../report/reportView';
import { contract, unchecked } from './contract';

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
      copy: record({ text: text(20_000) }),
      act: record({ id: text(100), row: optional(count) }),
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: ReportView }>(),
});
