/** A quiet recorded cluster on which each test stages an incident. */

import assert from 'node:assert/strict';
import { presentItems } from '#core/base/collections';
import type { ChangeTimeline, TimelineOptions } from '#core/why/changeTimeline';
import { whatChanged } from '#core/why/whatChanged';
import { causeText, effectTexts, objectProblemText, roleText } from '#report/whatChangedTexts';
import { type RecordedWrite, recordedWrites, WrittenHistory } from '#test/support/recordedIncidents';

export const textsOf = (timeline: ChangeTimeline) =>
  timeline.lines.map(line =>
    presentItems([
      causeText(line),
      line.role && `${roleText(line.role)}: ${line.problems.map(objectProblemText).join(', ')}`,
      ...effectTexts(line, timeline).map(({ label, text }) => `${label}: ${text}`),
    ]).join('. '),
  );
export const firstOf = (timeline: ChangeTimeline) => textsOf(timeline)[0] ?? '';

export let quiet: readonly RecordedWrite[];
export let cluster: WrittenHistory;
export const controller = 'kube-controller-manager';
export const web = '/registry/deployments/shop/web';
export const pods = () => cluster.keys('/registry/pods/shop/web-');
export const first = (prefix: string) => cluster.keys(prefix)[0] ?? assert.fail(prefix);
export const scale = (replicas: number, manager = 'kubectl') => {
  cluster.edit(web, manager, ({ spec }) => Object.assign(spec, { replicas }));
  cluster.edit(first('/registry/replicasets/shop/web-'), controller, ({ spec }) => Object.assign(spec, { replicas }));
};
export const emptyEndpoints = () =>
  cluster.edit(first('/registry/endpointslices/shop/web-'), controller, slice => delete slice.endpoints);
export const event = (name: string, manager: string, fields: object) =>
  cluster.create(`/registry/events/shop/${name}`, manager, { kind: 'Event', type: 'Warning', ...fields });
export const timeline = async (options: TimelineOptions = {}) => {
  cluster.wait(30);
  return textsOf(await whatChanged(cluster, { since: BigInt(quiet.length + 1), isUnfolded: true, ...options }));
};

/** Gives each test of the current suite a new {@link cluster}. */
export function useQuietCluster(): void {
  before(async () => {
    quiet = (await recordedWrites('node-lost')).slice(0, 470);
  });
  beforeEach(() => resetCluster(quiet));
}

export function resetCluster(writes: readonly RecordedWrite[]): void {
  cluster = new WrittenHistory(writes);
  cluster.wait(2);
}
