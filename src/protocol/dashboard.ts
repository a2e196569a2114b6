/** The messages of the cluster dashboard. */

import { nothing, record, text } from '#core/base/shape';
import type { DashboardView, HistoryView, SampleView } from '#report/membersView';
import { contract, unchecked } from './contract';

export const dashboard = contract({
  toHost: {
    requests: {},
    events: {
      ready: nothing,
      refresh: nothing,
      openStatus: nothing,
      checkHealth: nothing,
      diagnose: nothing,
      freeSpace: nothing,
      moveLeader: nothing,
      copyMember: record({ key: text(100) }),
    },
  },
  toPanel: unchecked<{
    readonly keep: unknown;
    readonly view: DashboardView;
    /** All samples, for a page that starts. */
    readonly history: HistoryView;
    /** A new sample. */
    readonly sample: SampleView;
  }>(),
});
