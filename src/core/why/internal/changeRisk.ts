/** Ranks the changes that no problem points to: by what they can break, and by how rare they are. */

import { isAlarmingChange, systemWriter } from '../alarmingChanges';
import type { CauseAction, TimelineCause } from '../changeTimeline';
import type { Change } from './change';
import { periodicTimes } from './change';

/** The field managers of tools that people run. Their writes are never treated as effects of an owner. */
export const personalWriter = /^(kubectl|oc$|k9s|helm|Mozilla|dashboard|node-fetch)/;

/** This includes custom kinds of these names, such as `StatefulSet.apps.kruise.io`. */
export const workloadKinds = /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Job|CronJob|Pod)\b/;
/** The kinds whose new objects restrict or redirect others. */
const restrictingKinds =
  /^(ResourceQuota|LimitRange|NetworkPolicy|APIService|FlowSchema|\w+WebhookConfiguration|\w+AdmissionPolicy(Binding)?)$/;
/** The kinds whose mistakes often break requests without any trace in etcd. */
const routingKinds = /^(Service|Endpoints|EndpointSlice|Ingress\w*|\w*Route|Gateway|(Cluster)?Role(Binding)?)$/;
/** Settings that say where a program connects to, and with what. */
const connecting = /host|url|uri|addr|port|endpoint|dsn|passw|token|secret|cert|\.key|\.crt|upstream|server/i;
const cosmetic =
  /(?<![a-z])log(?!in)|debug|verbos|banner|motd|message|title|theme|colou?r|description|readme|notes?\b|HistoryLimit/i;

/** How likely each sort of change is to break something. */
const risks = {
  harmless: 0.1,
  creation: { quota: 0.4, restriction: 0.7, other: 0.1 },
  deletion: { replaceable: 0.3, other: 0.75 },
  metadata: { read: 0.4, unread: 0.05 },
  edit: { counter: 0.2, addedRule: 0.55, blocking: 0.8, budgetOrAutoscaler: 0.65, bySystem: 0.15, unknownFields: 0.5 },
  field: { addedAddress: 0.5, addedEntry: 0.2, cosmetic: 0.2, needed: 0.7, other: 0.5 },
} as const;
const risksByAction: Readonly<Partial<Record<CauseAction, number>>> = {
  restarted: 0.1,
  rewritten: 0.3,
  takenOver: 0.35,
  leaseEnded: 0.4,
  deletedOrLeaseEnded: 0.4,
  leaseAdded: 0.6,
  leaseRemoved: 0.6,
};
/** A number above this that grows is treated as a counter. */
const maxSettingValue = 10_000;

/** Returns true if only labels or annotations differ. */
export function isOnlyMetadata({ cause: { fields, omittedFields } }: Pick<Change, 'cause'>): boolean {
  return fields.length > 0 && !omittedFields && fields.every(({ path }) => path.startsWith('metadata.'));
}

/** Returns true if a change only replaces the Pods, as Helm and Reloader do with a checksum of their configuration. */
export function isReload({ cause: { fields, isVague } }: Pick<Change, 'cause'>): boolean {
  const isChecksum = (path: string) =>
    /template\.metadata\.annotations.*(checksum|hash|reload)|\.env\[STAKATER_/i.test(path);
  return !isVague && fields.length > 0 && fields.every(({ path }) => isChecksum(path));
}

/** Returns how likely a change of this sort is to break something, between 0 and 1. */
export function rateRisk(change: Change): number {
  const { action, object, fields, writer = '' } = change.cause;
  const kind = object?.kind ?? '';
  if (change.isUndone) {
    return 0;
  }
  // Kubernetes fills aggregated roles such as `admin` whenever an add-on is installed, and records no writer.
  const isAggregation =
    kind === 'ClusterRole' && writer === '' && fields.length > 0 && fields.every(({ what }) => what === 'added');
  if (change.traits.isPermissive || isReload(change) || isAggregation) {
    return risks.harmless;
  }
  switch (action) {
    case 'created':
      return rateCreation(kind, writer);
    case 'deleted':
    case 'missing':
      return change.root !== change.id || kind === 'Pod' || kind === 'Job'
        ? risks.deletion.replaceable
        : risks.deletion.other;
    case 'changed':
      return rateEdit(change, kind, writer);
    default:
      return risksByAction[action] ?? 1;
  }
}

function rateCreation(kind: string, writer: string): number {
  if (systemWriter.test(writer)) {
    return 0;
  }
  if (kind === 'ResourceQuota') {
    return risks.creation.quota;
  }
  return restrictingKinds.test(kind) ? risks.creation.restriction : risks.creation.other;
}

function rateEdit(change: Change, kind: string, writer: string): number {
  const { object, fields } = change.cause;
  if (
    !object &&
    fields.length > 0 &&
    fields.every(({ before, after }) => Number(after) > Number(before) && Number(before) > maxSettingValue)
  ) {
    // An offset or a time that only grows.
    return risks.edit.counter;
  }
  if (isOnlyMetadata(change)) {
    // Selectors and controllers act on the labels of these objects, and on the annotations of the last ones.
    const isRead = ({ path, what }: (typeof fields)[number]) =>
      path.startsWith('metadata.labels') ? what !== 'added' || kind === 'Namespace' : /Ingress|Class$/.test(kind);
    return fields.some(isRead) ? risks.metadata.read : risks.metadata.unread;
  }
  const stops = fields.some(({ path, after }) => /^spec\.(suspend|paused)$/.test(path) && after === 'true');
  if (stops || change.traits.scaled === 'toZero' || restrictingKinds.test(kind) || routingKinds.test(kind)) {
    const onlyAdds = fields.length > 0 && !stops && fields.every(({ what }) => what === 'added');
    return onlyAdds ? risks.edit.addedRule : risks.edit.blocking;
  }
  if (kind === 'PodDisruptionBudget' || kind === 'HorizontalPodAutoscaler') {
    return risks.edit.budgetOrAutoscaler;
  }
  if (systemWriter.test(writer)) {
    return risks.edit.bySystem;
  }
  return fields.length === 0 ? risks.edit.unknownFields : Math.max(...fields.map(rateField));
}

function rateField({ path, what }: TimelineCause['fields'][number]): number {
  const name = path.replace(/^.*(?:\.env|^data|ontainers\[[^\]]*\])/, '');
  if (what === 'added' && /^(data|binaryData)\b|\.env(\[[^\]]*\])?$/.test(path)) {
    // A new entry replaces nothing, except for a default address.
    return /host|url|addr|endpoint|proxy/i.test(name) ? risks.field.addedAddress : risks.field.addedEntry;
  }
  if (cosmetic.test(name)) {
    return risks.field.cosmetic;
  }
  return what === 'removed' || connecting.test(name) ? risks.field.needed : risks.field.other;
}

/**
 * Returns the concern of each change: its risk, less for what happens often and more for what affects much. Up to about
 * 2.
 */
export function rateConcerns(changes: readonly Change[]): ReadonlyMap<Change, number> {
  const habitOf = ({ cause: { action, object, writer, fields, key } }: Change) =>
    object
      ? `${object.kind} ${action} ${writer} ${fields[0]?.path.replace(/^(data|binaryData)\b.*/, '')}`
      : `${action} ${Buffer.from(key.subarray(0, 500))} ${fields[0]?.path}`;
  const habits = changes.map(habitOf);
  const counts = new Map<string | undefined, number>();
  for (const [index, { times }] of changes.entries()) {
    counts.set(habits[index], (counts.get(habits[index]) ?? 0) + times);
  }
  // A change that somebody has reverted was probably a mistake, and the second change its repair.
  const reverts = new Map<Change, number>();
  const lastOfKey = new Map<string, Change>();
  for (const change of changes.filter(({ cause, id }) => cause.action === 'changed' && id !== '')) {
    const earlier = lastOfKey.get(change.id);
    const [field] = change.cause.fields;
    const [former] = earlier?.cause.fields ?? [];
    if (earlier && field?.after !== undefined && field.path === former?.path && field.after === former.before) {
      reverts.set(earlier, 1.3).set(change, 0.7);
    }
    lastOfKey.set(change.id, change);
  }
  return new Map(
    changes.map((change, index) => {
      const count = counts.get(habits[index]) ?? 1;
      // Without times, nothing shows that many writes of a key came quickly.
      const isCounter = change.cause.action === 'hot' && change.moment.time === undefined;
      const rarity =
        isAlarmingChange(change) && !isCounter ? 1 : 1 / (1 + Math.log2(count) / (count < periodicTimes ? 6 : 2));
      // An installation creates dozens of objects, and breaks nothing by that.
      const isOrdinary = change.cause.action === 'created' && change.size < 100;
      const size = Math.min(0.5, Math.log2(1 + change.size) / (isOrdinary ? 200 : 20));
      return [
        change,
        rateRisk(change) * rarity * (reverts.get(change) ?? 1) * (change.isUnused ? 0.5 : 1) +
          size +
          (change.cause.trafficRisk ? 0.2 : 0) +
          (isAlarmingChange(change) && !isCounter ? 0.5 : 0),
      ];
    }),
  );
}
