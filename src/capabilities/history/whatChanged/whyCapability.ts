import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import { type JsonValue, numberAt, textAt } from '#core/formats/json';
import { readKey } from '#core/keyspace/readKey';
import { kindOfKey } from '#core/kubernetes/objectKinds';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { wholeObject } from '#core/kubernetes/shownValue';
import { isConditionTrue } from '#core/kubernetes/tableLayout';
import { isUndecodable } from '#core/values/corruptedValue';
import { decodeValue } from '#core/values/decodeValue';
import { listUnnamedFields } from '#core/values/unnamedFields';
import { isStoppedController } from '#core/why/alarmingChanges';
import { findWaiting } from '#core/why/findWaiting';
import { ObjectReader } from '#core/why/objectReader';
import { keyFromInput } from '#report/keyInput';
import { objectText } from '#report/whatChangedTexts';
import { type Capability, field, inputOf, type RunContext } from '../../capability';
import { knownRegistries } from '../../knownRegistries';
import { limitField } from '../../listed';
import { namespaceFields, objectField } from '../../nameFields';
import { currentStore, type Source } from '../../source';
import { timelineReport } from './timelineTab';
import { readTimeline, whatChangedCapability } from './whatChangedCapability';
import type { Timeline, TimelineButton } from './whatChangedView';
import { keepFirstLines } from './whatChangedView';

const { since, until, all, limit } = whatChangedCapability.input.fields;

const input = inputOf({
  key: objectField(),
  ...namespaceFields(),
  since: field.text(since?.description ?? ''),
  until: field.text(until?.description ?? ''),
  all: field.flag(all?.description ?? ''),
  limit: limitField(limit?.description),
  effects: field.flag(
    l10n.t('Reads all namespaces, to find out whether changes of a healthy object have affected others.'),
  ),
});

export const whyCapability: Capability<'keyspace', ShapeType<typeof input>, Timeline, TimelineButton> = {
  title: l10n.t('Why Is This Unhealthy?'),
  description: l10n.t(
    'Says what is wrong with one Kubernetes object, and which change of what it depends on came before that.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: async (source, { key, since, until, all, limit, effects }, context) => {
    await knownRegistries(source.reader);
    const focus = keyFromInput(key);
    const object = objectOfKey(focus, source.etcdPrefixes);
    const stored = await readKey(source.reader, focus, { signal: context.signal });
    if (!object?.name) {
      throw new EtcdscopeError('input.notOneObject', { name: key });
    }
    if (!stored) {
      throw new EtcdscopeError('key.notFound', { key, reason: 'name', lastRevision: context.named?.lastRevision });
    }
    // A namespace is as healthy as its objects.
    const namespace = object.what === 'namespace' ? object.name : undefined;
    const decoded = decodeValue(focus, stored.value);
    const state = wholeObject(decoded);
    const timeline = await readTimeline(source, { since, until, all, limit, namespace }, context, {
      focus,
      readsAllNamespaces: effects,
    });
    context.unnamedFields?.add(focus, listUnnamedFields(decoded));
    if (!state) {
      context.completeness?.omit(l10n.t('The value of the object cannot be read.'));
    }
    const kind = kindOfKey(object, textAt(state, 'kind'));
    const objects = new ObjectReader(source.reader, context.signal);
    const registry = registryOfKey(focus, source.etcdPrefixes) ?? '';
    const isCurrent = until === undefined;
    const [isAfterRestore, waiting] = await Promise.all([
      isCurrent && followsRestore(source, timeline, context),
      isCurrent && state && findWaiting(objects, registry, state, timeline.until),
    ]);
    return {
      isFocusUnread: !state,
      isFocusUndecodable: isUndecodable(decoded) || undefined,
      followsRestore: isAfterRestore || undefined,
      ...waiting,
      ...timeline,
      focus: objectText({ ...object, kind }),
      focusKind: kind,
      focusReplicas: countReplicas(kind, state),
      isFocusReady: (kind === 'Pod' && isConditionTrue(state ?? null, 'Ready')) || undefined,
    };
  },
  report: timelineReport,
  keepFirst: keepFirstLines,
  // What is missing of the history is named, and is no failure of the object.
  fails: ({ problems, lines, isFocusUnread, isFocusUndecodable }) =>
    isFocusUnread === true ||
    isFocusUndecodable === true ||
    problems.some(({ isOver }) => !isOver) ||
    lines.some(({ cause }) => cause.neededBy || isStoppedController(cause)),
  formats: whatChangedCapability.formats,
};

function countReplicas(kind: string | undefined, state: JsonValue | undefined): Timeline['focusReplicas'] {
  const wanted = numberAt(state, 'spec', 'replicas');
  const isWorkload = ['Deployment', 'StatefulSet', 'ReplicaSet'].includes(kind ?? '');
  return isWorkload && wanted !== undefined
    ? { ready: numberAt(state, 'status', 'readyReplicas') ?? 0, wanted }
    : undefined;
}

/** No write shows a restore. The members are asked only if the changes leave a doubt. */
async function followsRestore(source: Source, { problems, lines }: Timeline, { signal }: RunContext): Promise<boolean> {
  const store = currentStore(source);
  const ongoing = problems.filter(({ isOver }) => !isOver);
  // A restore has effects that explain each other, such as a Node that is not ready and its Pods.
  const isUnderstood =
    ongoing.every(({ isExplained }) => isExplained) && lines.some(({ evidence }) => evidence === 'named');
  if (!store || store.isKine || ongoing.length === 0 || isUnderstood) {
    return false;
  }
  const { hasUnraisedRestore } = await import('../../health');
  return hasUnraisedRestore(store, signal);
}
