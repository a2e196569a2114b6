/** The sentences of What Changed. They distinguish what is recorded from what is inferred. */
import * as l10n from '@vscode/l10n';
import { leaseText } from '../core/base/keyValue';
import type {
  ChangeStory,
  Link,
  Role,
  StoryCause,
  StoryEffect,
  StoryHarm,
  StoryLine,
  StoryObject,
} from '../core/inspection/whatChanged/changeStory';
import { keyText } from '../core/keyspace/keyText';
import { changeWords, userWords } from './changeWords';
import { kindText } from './kindText';
import { durationText, firstNames, keysText, nameText, numberText } from './messageText';

/** The maximum number of effects in one sentence. */
const maxEffects = 6;

type Described = Pick<StoryLine, 'cause'> & Partial<Pick<StoryLine, 'times' | 'duration'>>;

export function objectText({ kind, namespace, name }: StoryObject): string {
  return `${nameText(kind)} ${nameText([namespace, name].filter(Boolean).join('/'))}`;
}

export function subjectText({ object, key }: Pick<StoryCause, 'object' | 'key'>): string {
  return object ? objectText(object) : nameText(keyText(key.subarray(0, 1000)));
}

/** Returns a change with who has made it, such as `Deployment shop/web: spec.replicas 4 → 0 (by kubectl)`. */
export function causeText(line: Described): string {
  const { writer, managers = [], user } = line.cause;
  const who = [
    ...(user ? [userWords(user)] : []),
    ...(writer === undefined ? [] : [l10n.t('by {0}', nameText(writer))]),
    ...(managers.length > 0 ? [l10n.t('managed by {0}', firstNames(managers, 3, nameText))] : []),
  ];
  // A compacted write can have recorded its writer.
  const unknown = line.cause.isRecorded ? l10n.t('unknown writer') : l10n.t('writer not recorded');
  const notes = isUnrecorded(line.cause) ? [unknown] : who;
  return notes.length > 0 ? `${actionText(line)} (${notes.join(', ')})` : actionText(line);
}

/** Returns true for a change of an object that nothing names a writer of. */
export function isUnrecorded({ object, action, fields, writer, managers, user }: StoryCause): boolean {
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
    lease: leaseText(lease ?? 0n),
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
      return [l10n.t('A flood of {times} Events, such as {subject}', words), ...(reason ? [reason] : [])].join(': ');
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
      return l10n.t('{subject} was deleted; its lease {lease} may have expired or been revoked', words);
  }
}

/** Returns what is or was wrong, such as `Deployment shop/web: 2 Pods not ready (ImagePullBackOff)`. */
export function harmText({ object, symptom, pods: count, reason, isOver }: StoryHarm): string {
  const pods = count > 0 ? `${numberText(count)} ${kindText('Pod', count)}` : kindText('Pod', 2);
  const texts: Partial<Record<StoryHarm['symptom'], () => string>> = {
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
    warning: () => l10n.t('warnings'),
    ...(object.kind === 'Node' && { notReady: () => l10n.t('not ready') }),
  };
  const isEvent = symptom === 'preempted' || symptom === 'evicted';
  const notes = [
    ...(reason && !/^(Unschedulable|Pending|Preempt.*|Evicted)$/.test(reason) ? [reason] : []),
    ...(isOver && !isEvent ? [l10n.t('has ended')] : []),
  ];
  const text = `${objectText(object)}: ${texts[symptom]?.() ?? l10n.t('{0} not ready', pods)}`;
  return notes.length > 0 ? `${text} (${notes.join(', ')})` : text;
}

export function roleText(role: Role): string {
  return {
    likely: l10n.t('Likely cause of'),
    possible: l10n.t('Possible cause of'),
    trigger: l10n.t('Trigger of'),
    repair: l10n.t('Has probably ended'),
    before: l10n.t('No link, but shortly before'),
  }[role];
}

/** Returns why a change is ranked as a cause of the first of its harms. */
export function linkText(link: Link): string {
  return {
    named: l10n.t('The message names it.'),
    own: l10n.t('It is a change of the unwell object itself.'),
    owner: l10n.t('Through a controller, it has changed the workload or what that uses.'),
    uses: l10n.t('The unwell object refers to it.'),
    firstUsed: l10n.t('The failing Pods use it, and were started after it.'),
    node: l10n.t('The Pods run on this node, or need a node.'),
    namespace: l10n.t('It applies to the namespace of the Pods.'),
    selects: l10n.t('It selects the Pods that then failed.'),
    selected: l10n.t('The Service selects the Pods of this workload.'),
    rights: l10n.t('It grants rights to the service account of the Pods.'),
    controller: l10n.t('It grants rights to the controller that then stopped acting.'),
    stopped: l10n.t('Its holder must act on these Pods, and has probably stopped.'),
    admission: l10n.t('It checks or changes each new Pod.'),
    preemptor: l10n.t('The scheduler has removed the Pods for one with a higher priority.'),
    room: l10n.t('It takes room on the nodes or in the quota, which the Pods then lacked.'),
    load: l10n.t('It has started many Pods in the same namespace, which can overload what they share.'),
    calls: l10n.t('The settings or the messages of the workload name this Service.'),
    network: l10n.t('It can affect the network of the Pods, or of others that they call.'),
    nearby: l10n.t('It is in the same namespace, or applies to the whole cluster.'),
  }[link];
}

/** Returns a sentence if a change can make requests fail without a sign in etcd. */
export function trafficRiskTexts({ trafficRisk: risk }: StoryCause): readonly string[] {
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

function effectText({ kind, action, count, names }: StoryEffect): string {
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
  { effects }: StoryLine,
  { isDifference }: ChangeStory,
): readonly { readonly label: string; readonly text: string }[] {
  // Two states do not show when anything was deleted.
  const labels = { alongside: isDifference ? l10n.t('Also') : l10n.t('Around the same time'), follows: l10n.t('Then') };
  return Object.entries(labels).flatMap(([link, label]) => {
    const own = effects.filter(effect => effect.link === link);
    return own.length > 0 ? [{ label, text: firstNames(own, maxEffects, effectText) }] : [];
  });
}

/** Returns a sentence that counts the routine writes; none if there are no such writes. */
export function routineTexts({ routine, routineKinds: { unread }, isDifference }: ChangeStory): readonly string[] {
  return [
    ...(routine > 0 ? [l10n.t('Routine, such as Leases, Events and status: {0}.', numberText(routine - unread))] : []),
    ...(routine > 0 && isDifference
      ? [l10n.t('An object that was deleted and restored unchanged between the two states also counts as routine.')]
      : []),
    ...(unread > 0 ? [l10n.t('Not classified, because the earlier value is missing: {0}.', numberText(unread))] : []),
  ];
}
