/** The messages of the page that shows a report. */

import { count, nothing, record, text } from '../core/base/shape';
import type { ReportView } from '../report/reportView';
import { contract, unchecked } from './contract';

export const report = contract({
  toHost: {
    requests: {},
    events: {
      ready: nothing,
      copy: record({ text: text(20_000) }),
      act: record({ id: text(100) }),
      select: record({ from: count, to: count }),
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: ReportView }>(),
});
