import { type JsonObject, numberAt, textAt, timeAt } from '../../formats/json';
import { idOf, maxName, type Place } from './timelineFacts';
import { objectIn } from './writtenObject';

/** What the Deployment controller has reported about one of its ReplicaSets. */
export interface Scaling {
  readonly time: number;
  readonly replicaSet: string;
  readonly from: string | undefined;
  readonly to: string;
}

const maxScaled = 20_000;
const scalingReason = Buffer.from('ScalingReplicaSet');

/**
 * A write to `scale` records no time, so only this Event of the Deployment controller has one
 * (pkg/controller/deployment/sync.go).
 */
export function takeScaling({ registry, namespace }: Place, value: Uint8Array, scalings: Map<string, Scaling[]>): void {
  const event = Buffer.from(value).includes(scalingReason) ? objectIn(value) : undefined;
  // Before Kubernetes 1.32, the new number came first.
  const [, replicaSet, from, to, former] =
    /^Scaled \w+ replica set (\S{1,253})(?: from (\d{1,9}))? to (\d{1,9})(?: from (\d{1,9}))?$/.exec(
      textAt(event, 'message') ?? '',
    ) ?? [];
  // The same step of a later rollout only updates the Event of the earlier one.
  const times = new Set(['firstTimestamp', 'lastTimestamp'].flatMap(name => timeAt(event, name) ?? []));
  const id = idOf(registry, {
    kind: 'Deployment',
    namespace,
    name: textAt(event, 'involvedObject', 'name')?.slice(0, maxName) ?? '',
  });
  if (replicaSet && to && scalings.size < maxScaled) {
    const all = [
      ...(scalings.get(id) ?? []),
      ...[...times].map(time => ({ time, replicaSet, from: from ?? former, to })),
    ];
    scalings.set(id, all.sort((a, b) => a.time - b.time).slice(-20));
  }
}

/**
 * Returns the scalings that are no steps of a rollout. With `isPartial`, other ReplicaSets had Pods too, so the numbers
 * are not those of the Deployment.
 * @param sets Its ReplicaSets, the current one last.
 */
export function requestedScalings(scalings: readonly Scaling[], sets: readonly JsonObject[]) {
  const isAlone = (name: string) =>
    sets.every((each, at) =>
      at === sets.length - 1 ? textAt(each, 'metadata', 'name') === name : !numberAt(each, 'spec', 'replicas'),
    );
  return scalings.flatMap((scaling, index) => {
    const { time, replicaSet, from, to } = scaling;
    // A rollout scales two ReplicaSets. One that is stuck only starts the new one, and its rollback only ends that.
    const near = scalings.filter(other => Math.abs(other.time - time) < 30_000);
    const isRollout =
      near.some(other => other.replicaSet !== replicaSet && !isProportional(scaling, other)) ||
      // The Events of the other one can be combined, or have the times of other rollouts.
      (!isAlone(replicaSet) && near.some(other => other.to === '0' && other.time >= time)) ||
      (from === '0' && (scalings[index - 1]?.replicaSet ?? replicaSet) !== replicaSet) ||
      ([from ?? '0', to].includes('0') && !isAlone(replicaSet));
    const isPartial = sets.some(each => {
      const name = textAt(each, 'metadata', 'name');
      const next = scalings.slice(index).find(other => other.replicaSet === name);
      return name !== replicaSet && Number(next ? next.from : numberAt(each, 'spec', 'replicas')) > 0;
    });
    return isRollout ? [] : [{ ...scaling, isPartial }];
  });
}

/** A scaling during a rollout moves its ReplicaSets in the same direction, and neither starts nor ends one. */
function isProportional(...steps: readonly Scaling[]): boolean {
  const directions = new Set(steps.map(({ from, to }) => Number(to) > Number(from)));
  return directions.size === 1 && steps.every(({ from, to }) => Number(from) > 0 && Number(to) > 0);
}

/**
 * Returns when a Deployment went back to the last of its ReplicaSets, in milliseconds since 1970; undefined if nothing
 * shows that.
 * @param written The last write of a manager of its template. That can be a later one, and the removal of a field
 * records none.
 */
export function rollbackTime(scalings: readonly Scaling[], sets: readonly JsonObject[], written: number) {
  const [former, current] = sets.slice(-2);
  const earliest = timeAt(former, 'metadata', 'creationTimestamp') ?? 0;
  const of = (set: JsonObject | undefined) =>
    scalings.filter(({ replicaSet, time }) => replicaSet === textAt(set, 'metadata', 'name') && time > earliest);
  const stop = numberAt(current, 'spec', 'replicas') ? of(former).findLast(({ to }) => to === '0') : undefined;
  const { time = 0 } = of(current).findLast(({ from }) => from === '0') ?? stop ?? {};
  return [written, time].filter(each => each > earliest).sort((a, b) => a - b)[0];
}
