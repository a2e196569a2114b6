import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../../core/base/errors';
import type { ShapeType } from '../../../core/base/shape';
import { isStoppedController } from '../../../core/inspection/whatChanged/concern';
import { ObjectReader } from '../../../core/inspection/whatChanged/objectReader';
import { podLabelsOf } from '../../../core/inspection/whatChanged/writtenObject';
import { readKey } from '../../../core/keyspace/readKey';
import { decodeValue } from '../../../core/kubernetes/decodeValue';
import { fieldAt, type JsonObject, numberAt, textAt } from '../../../core/kubernetes/json';
import { kindOfKey } from '../../../core/kubernetes/references/objectKinds';
import { matchesSelector } from '../../../core/kubernetes/references/selectors';
import { objectOfKey } from '../../../core/kubernetes/registryObjects';
import { registryOfKey } from '../../../core/kubernetes/registryPath';
import { wholeObject } from '../../../core/kubernetes/secrets/shownValue';
import { keyFromInput } from '../../../report/keyInput';
import { objectText } from '../../../report/whatChangedTexts';
import { type Capability, field, inputOf } from '../../capability';
import { knownRegistries } from '../../knownRegistries';
import { namespaceFields, objectField } from '../../nameFields';
import { readStory, whatChangedCapability } from './whatChangedCapability';
import { type Story, wholeStory } from './whatChangedView';

const { since, until, all, limit } = whatChangedCapability.input.fields;

const input = inputOf({
  key: objectField(),
  ...namespaceFields(),
  since: field.text(since?.description ?? ''),
  until: field.text(until?.description ?? ''),
  all: field.flag(all?.description ?? ''),
  limit: field.count(limit?.description ?? ''),
});

export const whyCapability: Capability<'keyspace', ShapeType<typeof input>, Story> = {
  title: l10n.t('Why Is This Unhealthy?'),
  description: l10n.t(
    'Says what is wrong with one Kubernetes object, and which change of what it depends on came before that.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: async (source, { key, since, until, all, limit }, context) => {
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
    // A namespace is as well as its objects.
    const namespace = object.what === 'namespace' ? object.name : undefined;
    const state = wholeObject(decodeValue(focus, stored.value));
    const story = await readStory(source, { since, until, all, limit, namespace }, context, focus);
    const objects = new ObjectReader(source.reader, context.signal);
    const list: List = path => objects.list(`${registryOfKey(focus, source.etcdPrefixes)}/${path}/`, story.until);
    const focusState = until === undefined ? (waitingState(state) ?? (await drainState(state, list))) : undefined;
    const budgets = focusState === 'cordoned' ? await list('poddisruptionbudgets') : undefined;
    const nameOf = ({ metadata }: JsonObject) => `${textAt(metadata, 'namespace')}/${textAt(metadata, 'name')}`;
    return {
      isFocusUnread: !state,
      focusState,
      blockingBudgets: budgets?.length ? budgets.filter(waitingState).map(nameOf) : undefined,
      ...story,
      focus: objectText({ ...object, kind: kindOfKey(object) }),
    };
  },
  report: wholeStory,
  // What is missing of the history is named, and is no failure of the object.
  fails: ({ harms, lines, isFocusUnread }) =>
    isFocusUnread === true ||
    harms.some(({ isOver }) => !isOver) ||
    lines.some(({ cause }) => cause.neededBy || isStoppedController(cause)),
  formats: whatChangedCapability.formats,
};

/** Returns a state that is no harm, but can be what somebody is waiting for. */
function waitingState(object: JsonObject | undefined): Story['focusState'] {
  const count = (...path: string[]) => numberAt(object, ...path) ?? 0;
  switch (object?.kind) {
    case 'PodDisruptionBudget':
      return count('status', 'expectedPods') > 0 && !count('status', 'disruptionsAllowed') ? 'blocking' : undefined;
    case 'Deployment':
      return count('status', 'updatedReplicas') < count('spec', 'replicas') ? 'rollingOut' : undefined;
    default:
      return object?.kind === 'Node' && fieldAt(object, ['spec', 'unschedulable']) ? 'cordoned' : undefined;
  }
}

type List = (directory: string) => Promise<readonly JsonObject[]>;

/** etcd has no trace of a refused eviction, but it has the conditions for one. A drain ignores DaemonSets. */
async function drainState(workload: JsonObject | undefined, list: List): Promise<Story['focusState']> {
  const selects = (owner: JsonObject | undefined, of: JsonObject | undefined) =>
    matchesSelector(fieldAt(owner, ['spec', 'selector']), podLabelsOf(of));
  const namespace = textAt(workload, 'metadata', 'namespace');
  const isEvicted = workload?.kind === 'Deployment' || workload?.kind === 'StatefulSet';
  const budgets = isEvicted ? await list(`poddisruptionbudgets/${namespace}`) : [];
  if (!budgets.some(each => waitingState(each) && selects(each, workload))) {
    return undefined;
  }
  const cordoned = (await list('minions')).filter(waitingState).map(node => textAt(node, 'metadata', 'name'));
  const pods = (await list(`pods/${namespace}`)).filter(pod => selects(workload, pod));
  return pods.some(pod => cordoned.includes(textAt(pod, 'spec', 'nodeName'))) ? 'blocksDrain' : undefined;
}
