/** Recognizes the changes that are alarming whatever has followed from them. */
import type { CauseAction } from './changeTimeline';
import type { Change } from './internal/change';

/** The kinds whose deletion takes other objects with it. */
export const containerKinds: ReadonlySet<string> = new Set(['Namespace', 'CustomResourceDefinition', 'Node']);

/** The field managers of Kubernetes itself. An API server writes as `kube` if its binary has that name. */
export const systemWriter =
  /^(kube(let|-controller-manager|-scheduler|-apiserver)?|k3s|api-priority-and-fairness-.*|clusterrole-aggregation-controller)$/;

const alarmingActions: ReadonlySet<CauseAction> = new Set(['hot', 'flood', 'failed', 'silent', 'malformed']);

const minSystemFlood = 1000;

/**
 * Returns true if the controller manager has missed its renewals, or a controller has lost its rights. Any status can
 * then be outdated.
 */
export function isStoppedController({ action, object, existsAgain }: Change['cause']): boolean {
  if ((action === 'deleted' || action === 'missing') && /^ClusterRole(Binding)?$/.test(object?.kind ?? '')) {
    return !existsAgain && /^system:(controller:|kube-controller-manager$)/.test(object?.name ?? '');
  }
  return action === 'silent' && object?.namespace === 'kube-system' && object.name === 'kube-controller-manager';
}

/** Returns true for what is alarming whatever has followed from it. */
export function isAlarmingChange({ cause, size, times }: Pick<Change, 'cause' | 'size' | 'times'>): boolean {
  const { action, object, writer = '', isRecorded, neededBy } = cause;
  if (action === 'flood' && systemWriter.test(writer)) {
    // Kubernetes reports each outage with many Events.
    return times >= minSystemFlood;
  }
  const isContainer = containerKinds.has(object?.kind ?? '');
  // An audit log does not show what a deletion has taken along.
  const isLoss = action === 'deleted' && isContainer && (size > 0 || isRecorded === true);
  return alarmingActions.has(action) || isLoss || neededBy !== undefined || isStoppedController(cause);
}
