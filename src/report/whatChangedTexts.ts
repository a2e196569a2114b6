/** The sentences of What Changed. They distinguish what is recorded from what is inferred. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import { visibleText } from '#core/base/visibleText';
import { keyText } from '#core/keyspace/keyText';
import type {
  ChangeTimeline,
  TimelineCause,
  TimelineEffect,
  TimelineLine,
  TimelineObject,
  TimelinePathStep,
  TimelineProblem,
  TimelineRole,
} from '#core/why/changeTimeline';
import { changeWords, userWords } from './changeWords';
import { kindText } from './kindText';
import { durationText, firstNames, keysText, nameText, numberText } from './messageText';

/** The maximum number of effects in one sentence. */
const maxEffects = 6;

type Described = Pick<TimelineLine, 'cause'> & Partial<Pick<TimelineLine, 'times' | 'duration'>>;

export function objectText({ kind, namespace, name }: TimelineObject): string {
  return `${nameText(kind)} ${nameText([namespace, name].filter(Boolean).join('/'))}`;
}

export function subjectText({ object, key }: Pick<TimelineCause, 'object' | 'key'>): string {
  return object ? objectText(object) : nameText(keyText(key.subarray(0, 1000)));
}

/** Returns a change with who has made it, such as `Deployment shop/web: spec.replicas 4 → 0 (by kubectl)`. */
export function causeText(line: Described): string {
  const { writer, managers = [], user } = line.cause;
  const who = presentItems([
    user && userWords(user),
    writer !== undefined && l10n.t('by {0}', nameText(writer)),
    managers.length > 0 && l10n.t('managed by {0}', firstNames(managers, 3, nameText)),
  ]);
  // A compacted write can have recorded its writer.
  const unknown = line.cause.isRecorded ? l10n.t('unknown writer') : l10n.t('writer not recorded');
  const notes = isUnrecorded(line.cause) ? [unknown] : who;
  return notes.length > 0 ? `${actionText(line)} (${notes.join(', ')})` : actionText(line);
}

/** Returns true for a change of an object that nothing names a writer of. */
export function isUnrecorded({ object, action, fields, writer, managers, user }: TimelineCause): boolean {
  return object !== undefined && action === 'changed' && fields.length > 0 && !(writer ?? managers ?? user);
}

/** Returns a change with its fields, without who has made it. */
export function actionText({ cause, times = 1, duration }: Described): string {
  const { fields, omittedFields: omitted = 0, reason, silence, lease, isVague } = cause;
  const words = {
    subject: subjectText(cause),
    times: numberText(times),
    duration: durationText(duration ?? 0),
    silence: durationText(silence ?? 0),
    lease: formatLeaseId(lease ?? 0n),
  };
  const changed = changeWords({ change: { what: 'fields', fields, omitted } }).trim();
  const withFields = (text: string, shown = changed) => (fields.length === 0 ? text : `${text}: ${shown}`);
  switch (cause.action) {
    case 'created':
      return withFields(
        lease ? l10n.t('{subject} was created with the lease {lease}', words) : l10n.t('{subject} was created', words),
        fields[0]?.after,
      );
    case 'deleted':
      // At the level Metadata, an audit log does not show that kubectl has asked for a dry run of a deletion.
      if (cause.existsAgain && cause.isVague) {
        return l10n.t('{subject} exists after a request to delete it: it is back, or that was a dry run', words);
      }
      if (cause.end) {
        const deleted =
          cause.end === 'leaseAlive'
            ? l10n.t('{subject} was deleted by a client; its lease {lease} still lives', words)
            : l10n.t('{subject} was deleted by a client, not by its lease {lease}', words);
        return cause.existsAgain ? l10n.t('{0}, and the key exists again', deleted) : deleted;
      }
      return cause.existsAgain
        ? l10n.t('{subject} was deleted, and exists again', words)
        : l10n.t('{subject} was deleted', words);
    case 'missing':
      return l10n.t('{subject} does not exist', words);
    case 'rewritten':
      return l10n.t('{subject} may have had different values when the Pods started: it has been written since', words);
    case 'restarted':
      return times > 1
        ? l10n.t('{subject} was restarted {times} times', words)
        : l10n.t('{subject} was restarted', words);
    case 'changed':
      if (isVague && fields.length + omitted > 1) {
        const owned = firstNames(
          [...fields, ...Array<undefined>(Math.min(omitted, 200))],
          3,
          field => field?.path ?? '',
        );
        return l10n.t('{subject} was changed in at least one of {owned}', { ...words, owned });
      }
      return times > 1
        ? withFields(l10n.t('{subject} was changed {times} times', words))
        : withFields(fields.length > 0 ? words.subject : l10n.t('{subject} was changed', words));
    case 'malformed':
      return withFields(l10n.t('{subject} is no longer valid JSON', words));
    case 'leaseRemoved':
      return withFields(l10n.t('{subject} has lost its lease, and no longer expires', words));
    case 'leaseAdded':
      return withFields(l10n.t('{subject} now has a lease, and can expire', words));
    case 'hot':
      return withFields(
        duration
          ? l10n.t('{subject} is a hot key, with {times} writes in {duration}', words)
          : l10n.t('{subject} is a hot key, with {times} writes', words),
      );
    case 'flood':
      return presentItems([l10n.t('A flood of {times} Events, such as {subject}', words), reason || undefined]).join(
        ': ',
      );
    case 'failed':
      return silence === undefined
        ? l10n.t('{subject} stopped being ready', words)
        : l10n.t('{subject} stopped being ready, {silence} after the last renewal of its Lease', words);
    case 'silent':
      return l10n.t('{subject} was not renewed for the last {silence}', words);
    case 'takenOver':
      return times > 1
        ? l10n.t('{subject} changed its holder {times} times', words)
        : l10n.t('{subject} has a new holder', words);
    case 'leaseEnded':
      return l10n.t('{subject} was deleted because its lease {lease} ended', words);
    case 'deletedOrLeaseEnded':
      return l10n.t(
        '{subject} was deleted; it is unknown whether by a client or by the end of its lease {lease}',
        words,
      );
  }
}

/** Returns what is or was wrong, such as `Deployment shop/web: 2 Pods not ready (ImagePullBackOff)`. */
export function objectProblemText(problem: TimelineProblem): string {
  const { object, symptom, pods: count, reason, image, memoryLimit, isOver } = problem;
  const pods = count > 0 ? `${numberText(count)} ${kindText('Pod', count)}` : kindText('Pod', 2);
  const texts: Partial<Record<TimelineProblem['symptom'], () => string>> = {
    // Between two crashes, a Pod can be ready.
    crash: () => l10n.t('{0} crashing', pods),
    memory: () => l10n.t('{0} crashing', pods),
    unschedulable: () => l10n.t('{0} not scheduled', pods),
    preempted: () => l10n.t('{0} preempted', pods),
    evicted: () => l10n.t('{0} evicted', pods),
    notCreated: () =>
      count > 0 || reason ? l10n.t('{0} not created', pods) : l10n.t('its controller has not acted on the last change'),
    noEndpoints: () => l10n.t('no ready endpoint'),
    waiting: () => l10n.t('no volume'),
    terminating: () => (count > 0 ? l10n.t('{0} still terminating', pods) : l10n.t('still terminating')),
    contested: () => l10n.t('clients keep overwriting each other'),
    stalled: () => l10n.t('its rollout does not continue'),
    notEvicted: () => l10n.t('{0} cannot be evicted from a cordoned node', pods),
    warning: () => l10n.t('warnings'),
    ...(image && { image: () => l10n.t('{pods} cannot pull the image {image}', { pods, image: visibleText(image) }) }),
    ...(object.kind === 'Node' && { notReady: () => l10n.t('not ready') }),
  };
  const isEvent = symptom === 'preempted' || symptom === 'evicted';
  const notes = presentItems([
    reason && !/^(Unschedulable|Pending|Preempt.*|Evicted)$/.test(reason) ? reason : undefined,
    memoryLimit !== undefined && l10n.t('memory limit {0}', memoryLimit),
    isOver && !isEvent && l10n.t('has ended'),
  ]);
  const text = `${objectText(object)}: ${texts[symptom]?.() ?? l10n.t('{0} not ready', pods)}`;
  return notes.length > 0 ? `${text} (${notes.join(', ')})` : text;
}

export function roleText(role: TimelineRole): string {
  return {
    likely: l10n.t('Likely cause of'),
    possible: l10n.t('Possible cause of'),
    trigger: l10n.t('Trigger of'),
    repair: l10n.t('Has probably ended'),
    before: l10n.t('No link, but shortly before'),
  }[role];
}

/**
 * Returns why a change is a cause, such as `Pod shop/web-1 mounts ConfigMap shop/settings, whose key url was removed.`
 */
export function pathToCauseText({ path = [], field, cause }: TimelineLine): string {
  const steps = path.filter(({ from, to }) => objectText(from) !== objectText(to));
  if (steps.length === 0) {
    return l10n.t('It is a change of the unhealthy object itself.');
  }
  const key = /^data\W(.+?)\]?$/.exec(field?.path ?? '')?.[1];
  const words = { path: steps.map(stepText).join('. '), field: key ? l10n.t('key {0}', key) : (field?.path ?? '') };
  if (field && !cause.isVague) {
    return {
      added: l10n.t('{path}, whose {field} was added.', words),
      removed: l10n.t('{path}, whose {field} was removed.', words),
      changed: l10n.t('{path}, whose {field} was changed.', words),
    }[field.what];
  }
  return cause.action === 'deleted' ? l10n.t('{path}, which was deleted.', words) : `${words.path}.`;
}

function stepText({ from, edge, to }: TimelinePathStep): string {
  const names = { from: objectText(from), to: objectText(to) };
  return {
    belongsTo: l10n.t('{from} belongs to {to}', names),
    mounts: l10n.t('{from} mounts {to}', names),
    readsVariables: l10n.t('{from} takes variables from {to}', names),
    pullsWith: l10n.t('{from} pulls its images with {to}', names),
    runsAs: l10n.t('{from} runs as {to}', names),
    runsOn: l10n.t('{from} was placed on {to}', names),
    refersTo: l10n.t('{from} refers to {to}', names),
    preemptedBy: l10n.t('{from} was preempted for {to}', names),
    names: l10n.t('The message about {from} names {to}', names),
    quotes: l10n.t('The message about {from} has an address from {to}', names),
    inNamespace: l10n.t('{from} is in {to}', names),
    contains: l10n.t('{from} contains {to}', names),
    limitedBy: l10n.t('{from} is limited by {to}', names),
    admittedBy: l10n.t('Requests for {from} can pass through {to}', names),
    needsNode: l10n.t('{from} needs a node such as {to}', names),
    needsClass: l10n.t('{from} can depend on {to}', names),
    competesWith: l10n.t('{from} can compete for resources with {to}', names),
    conflictsWith: l10n.t('{from} needs the same host port or volume as {to}', names),
    attractedTo: l10n.t('{from} must run beside the Pods of {to}', names),
    repelledBy: l10n.t('{from} must not run beside the Pods of {to}', names),
    selects: l10n.t('{from} gets its Pods from {to}', names),
    protectedBy: l10n.t('{from} is protected by {to}', names),
    isolatedBy: l10n.t('The traffic of {from} is subject to {to}', names),
    calls: l10n.t('The settings or messages of {from} name {to}', names),
    callsThrough: l10n.t('The calls of {from} can be subject to {to}', names),
    networkedBy: l10n.t('The network of {from} probably depends on {to}', names),
    authorizedBy: l10n.t('{from} gets rights from {to}', names),
    controlledBy: l10n.t('The controller of {from} depends on {to}', names),
    operatedBy: l10n.t('Judging by the names, the controller of {from} depends on {to}', names),
    managedBy: l10n.t('{from} is probably managed through {to}', names),
    near: l10n.t('{from} can depend on {to}', names),
    writtenFor: l10n.t('A controller wrote {from} for {to}', names),
    writtenAfter: l10n.t('A controller wrote {from}, probably because of {to}', names),
  }[edge];
}

/** Returns a sentence if a change can make requests fail without a sign in etcd. */
export function trafficRiskTexts({ trafficRisk: risk }: TimelineCause): readonly string[] {
  if (risk && 'denies' in risk) {
    return [
      l10n.t(
        'For the Pods that it selects, it blocks all traffic that no other policy allows ({0}).',
        risk.denies.join(', '),
      ),
    ];
  }
  return risk
    ? [
        l10n.t(
          'None of its Pods declares the target port {0}. Check that they listen on it.',
          String(risk.undeclaredPort),
        ),
      ]
    : [];
}

function effectText({ kind, action, count, names }: TimelineEffect): string {
  const name = kind === '*' ? l10n.t('other objects') : kindText(kind, count);
  const objects = kind === '' ? keysText(count) : `${numberText(count)} ${name}`;
  const text = {
    created: l10n.t('{0} created', objects),
    changed: l10n.t('{0} changed', objects),
    deleted: l10n.t('{0} deleted', objects),
    recovered: l10n.t('{0} ready again', objects),
  }[action];
  return names ? `${text} (${names.map(nameText).join(', ')})` : text;
}

/** Returns what followed from a change, and what was done together with it. */
export function effectTexts(
  { effects }: TimelineLine,
  { isDifference }: ChangeTimeline,
): readonly { readonly label: string; readonly text: string }[] {
  // Two states do not show when anything was deleted.
  const labels = { alongside: isDifference ? l10n.t('Also') : l10n.t('Around the same time'), follows: l10n.t('Then') };
  return Object.entries(labels).flatMap(([link, label]) => {
    const own = effects.filter(effect => effect.link === link);
    return own.length > 0 ? [{ label, text: firstNames(own, maxEffects, effectText) }] : [];
  });
}

/** Returns a sentence that counts the routine writes; none if there are no such writes. */
export function routineTexts({ routine, routineKinds, isDifference }: ChangeTimeline): readonly string[] {
  const { unread, bookkeeping } = routineKinds;
  const count = numberText(routine - unread);
  // All other kinds exist only in Kubernetes.
  const isBookkeeping = routine === bookkeeping + unread;
  return presentItems([
    routine > 0 &&
      (isBookkeeping
        ? l10n.t('Routine, such as writes that change nothing: {0}.', count)
        : l10n.t('Routine, such as Leases, Events and status: {0}.', count)),
    routine > 0 &&
      isDifference &&
      l10n.t('An object that was deleted and restored unchanged between the two states also counts as routine.'),
    unread > 0 && l10n.t('Not classified, because the earlier value is missing: {0}.', numberText(unread)),
  ]);
}
