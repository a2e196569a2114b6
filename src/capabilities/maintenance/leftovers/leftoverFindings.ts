import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { Leftover, LeftoverReason, TerminatingNamespace } from '#core/inspection/leftoverReport';
import {
  clearStatusCommand,
  finalizeCommand,
  isSafeForKubectl,
  listCommand,
  namedByKubectl,
  objectCommands,
} from '#core/kubernetes/kubectlCommands';
import { describeStoredKey } from '#core/kubernetes/registryObjects';
import { type EtcdPrefixes, resourceNameOf } from '#core/kubernetes/registryPath';
import { hideCredentials } from '#core/secrets/secretText';
import { atLimitAdvice, counted, keyItems } from '#report/foundObjects';
import { namesOf } from '#report/keyInput';
import { nameText, numberText, quotedText } from '#report/messageText';
import { type Prose, paragraph, type ReportFinding } from '#report/reportView';
import { unavailableApiAdvice, unavailableApiText } from '#report/unavailableApiText';
import type { Level } from '#report/verdict';
import { undecryptableAdvice, undecryptableText } from '../../values/undecryptable';

type Finding = Omit<ReportFinding, 'action'>;

export const levelOf: Readonly<Record<LeftoverReason, Level>> = {
  corrupted: 'bad',
  undecryptable: 'bad',
  versionGone: 'bad',
  sharedAddress: 'warning',
  namespaceGone: 'warning',
  definitionGone: 'warning',
  tooLarge: 'warning',
  stuckDeletion: 'warning',
  ownerGone: 'information',
  neverExpires: 'information',
  nodeGone: 'information',
};

export function leftoverFinding(leftover: Leftover): Finding {
  const { title, text, command } = textsOf(leftover);
  const isStuck = leftover.reason === 'stuckDeletion';
  return {
    level: levelOf[leftover.reason],
    title,
    items: keyItems(leftover),
    paragraphs: isStuck
      ? [...blockerParagraphs(leftover), ...finalizerParagraphs([leftover.cause])]
      : [paragraph(text ?? '')],
    commands: listLeftoverCommands(leftover, command),
  };
}

function listLeftoverCommands(leftover: Leftover, command: string | undefined): Finding['commands'] {
  if (leftover.reason === 'stuckDeletion') {
    // Removing the protection of a claim that is in use can lose its data.
    return editCommands(leftover.usingPods ? [] : [leftover]);
  }
  return command === undefined ? [] : [command];
}

function blockerParagraphs({ usingPods, podsWithoutNode, cause, resource }: Leftover): Finding['paragraphs'] {
  const blockers = [
    usingPods && l10n.t('Still used by: {0}.', namesOf(usingPods)),
    podsWithoutNode && l10n.t('No Node object was found for: {0}.', namesOf(podsWithoutNode)),
  ].flatMap(text => (text ? { text: [text] } : []));
  return cause === '' ? [...blockers, paragraph(withoutFinalizerText(resource))] : blockers;
}

function withoutFinalizerText(resource: string): string {
  return resource === 'pods'
    ? l10n.t(
        'A deleted Pod remains until its node confirms that its containers have ended. If the node no longer exists, `kubectl delete pod --force` removes the Pod.',
      )
    : l10n.t('No finalizer is left, as after an edit in etcd. Run `kubectl delete` once more to remove the object.');
}

/** @param isWhole False if some objects could not be read, so that the namespace may have more of them. */
export function terminatingFinding(
  namespace: TerminatingNamespace,
  isWhole: boolean,
  etcdPrefixes: EtcdPrefixes,
): Finding {
  const { name, since, finalizers, messages, count, keys, isStuck, waiting } = namespace;
  // As in RFC 3339: 2026-05-06T14:12:09Z.
  const facts = { name: nameText(name), since: nameText(since.slice(0, 16)).replace('T', ' ') };
  const reported = messages
    .slice(0, maxMessages)
    .map(
      (message): Prose => [
        l10n.t('Reported by Kubernetes: {message}', { message: quotedText(hideCredentials(message)) }),
      ],
    );
  const isWaiting = (key: Uint8Array) => waiting.some(leftover => leftover.keys.some(other => equalBytes(key, other)));
  const untouched = keys.filter(key => !isWaiting(key));
  const untouchedCount = count - waiting.reduce((sum, leftover) => sum + leftover.count, 0);
  const deletion = objectCommands({ keys: untouched, count: untouchedCount }, 'delete');
  const unconverted = unconvertedResources(namespace, etcdPrefixes);
  const [api] = namespace.apis ?? [];
  if (api) {
    const { text, commands } = unavailableApiAdvice(namespace.apis ?? []);
    const names = { ...facts, api: nameText(api.name), why: unavailableApiText(api) };
    return {
      level: 'warning',
      title: l10n.t('The deletion of the namespace {name} waits for the APIService {api}: {why}', names),
      items: [...reported, ...(count > 0 ? keyItems(namespace) : [])],
      paragraphs: [
        paragraph(`${l10n.t('So will that of every other namespace.')} ${text}`),
        ...finalizerParagraphs([...waiting.map(({ cause }) => cause), ...finalizers]),
      ],
      commands,
    };
  }
  return {
    level: isStuck ? 'warning' : 'information',
    title: isStuck
      ? l10n.t('The namespace {name} was deleted at {since} UTC, but still exists', facts)
      : l10n.t('The namespace {name} is being deleted, which began at {since} UTC', facts),
    items: count > 0 ? [...reported, ...keyItems(namespace)] : [],
    paragraphs: isStuck
      ? [
          paragraph(
            unconverted
              ? l10n.t(
                  'The API server cannot read the custom resources in it, because their conversion webhook does not answer. `kubectl get` and `kubectl delete` fail for the same reason. Start the webhook again. If it is gone for good, for example because it was in this namespace, turn the conversion off with the command below. After that, Kubernetes completes the deletion.',
                )
              : stateText(namespace, { isWhole, untouched: untouchedCount }),
          ),
          ...waiting.flatMap(blockerParagraphs),
          ...finalizerParagraphs([...waiting.map(({ cause }) => cause), ...finalizers]),
        ]
      : [{ text: [l10n.t('This can take a few minutes. Search again later.')] }],
    // Until it is stuck, Kubernetes does all of this.
    commands: isStuck ? listUnblockingCommands(namespace, isWhole, unconverted, deletion) : [],
  };
}

function listUnblockingCommands(
  namespace: TerminatingNamespace,
  isWhole: boolean,
  unconverted: readonly string[] | undefined,
  deletion: string | undefined,
): Finding['commands'] {
  if (unconverted) {
    return unconverted.map(conversionCommand);
  }
  const { name, count, keys, waiting } = namespace;
  if (count > 0 || !isWhole) {
    return [listCommand(keys, name), deletion, ...editCommands(waiting.filter(({ usingPods }) => !usingPods))].filter(
      command => command !== undefined,
    );
  }
  return emptyNamespaceCommands(namespace);
}

const maxMessages = 5;

/**
 * Returns the custom resources that the API server cannot convert, as far as their objects show their names. Undefined
 * if it reported no such problem (k8s.io/apiextensions-apiserver, pkg/apiserver/conversion/webhook_converter.go).
 */
function unconvertedResources(
  { key, messages, keys }: TerminatingNamespace,
  etcdPrefixes: EtcdPrefixes,
): readonly string[] | undefined {
  const groups = messages.flatMap(text => /conversion webhook for ([a-z0-9.-]+)\//.exec(text)?.[1] ?? []);
  const described =
    namedByKubectl(key) === undefined ? [] : keys.flatMap(each => describeStoredKey(each, etcdPrefixes) ?? []);
  const resources = new Set(described.map(resourceNameOf));
  return groups.length === 0
    ? undefined
    : [...resources].filter(name => isSafeForKubectl(name) && groups.some(group => name.endsWith(`.${group}`)));
}

function conversionCommand(resource: string): string {
  // YAML without quotes, which every shell passes on unchanged. kubectl would take a text that begins with a brace for
  // JSON.
  return `kubectl patch customresourcedefinitions ${resource} --type=merge --patch 'spec: {conversion: {strategy: None, webhook: null}}'`;
}

/** @param untouched The number of objects whose deletion has not begun. */
function stateText(
  { count, finalizers, isFinalized }: TerminatingNamespace,
  { isWhole, untouched }: { readonly isWhole: boolean; readonly untouched: number },
): string {
  if (isFinalized && finalizers.length === 0) {
    return l10n.t(
      'No finalizer is left, so Kubernetes does not continue. Delete the objects that are still in it. Then run `kubectl delete namespace` once more.',
    );
  }
  if (untouched > 0) {
    return l10n.t(
      'kube-controller-manager deletes the objects in it first, and has not begun with all of them: check that it runs, and its log. You can also delete them yourself.',
    );
  }
  if (count > 0) {
    return l10n.t('kube-controller-manager completes the deletion when the last object in it is gone.');
  }
  if (!isWhole) {
    return l10n.t('Whether it still has objects is unknown, because not all keys could be read.');
  }
  return finalizers.length > 0
    ? l10n.t('No object is left in it, but the namespace itself waits for finalizers.')
    : l10n.t(
        'No object is left in it. kube-controller-manager completes the deletion when all aggregated APIs respond: check that it runs, and the column AVAILABLE of the first command. The second one completes the deletion without it. If an aggregated API has objects in the namespace, these remain.',
      );
}

/**
 * The second one does what kube-controller-manager does at the end (k8s.io/kubernetes,
 * pkg/controller/namespace/deletion).
 */
function emptyNamespaceCommands({ name, key, finalizers }: TerminatingNamespace): readonly string[] {
  if (finalizers.length > 0) {
    const isNamed = isSafeForKubectl(name) && namedByKubectl(key) !== undefined;
    return isNamed ? [`kubectl edit namespace ${name}`] : [];
  }
  return ['kubectl get apiservices', finalizeCommand(key)].filter(command => command !== undefined);
}

/**
 * Returns a command for each object that waits for a finalizer. Each is to be copied alone, because it opens an editor.
 */
function editCommands(waiting: readonly Leftover[]): readonly string[] {
  return waiting
    .filter(({ cause }) => cause !== '')
    .flatMap(leftover => objectCommands(leftover, 'edit')?.split('\n') ?? [])
    .slice(0, maxMessages);
}

interface Texts {
  readonly title: string;
  /** Absent if it depends on finalizers. */
  readonly text?: string;
  readonly command?: string | undefined;
}

function textsOf(leftover: Leftover): Texts {
  const { reason, count, keys } = leftover;
  const resource = nameText(leftover.resource);
  const cause = nameText(leftover.cause);
  switch (reason) {
    case 'corrupted':
      return {
        title: counted(count, l10n.t('{resource}: 1 object cannot be decoded', { resource }), count =>
          l10n.t('{resource}: {count} objects cannot be decoded', { resource, count }),
        ),
        text: l10n.t(
          'If the API server cannot read such an object either, every list that contains it fails, also those of controllers. Check with `kubectl get` before you change anything. If that fails, show its history and use **Restore…** on an earlier revision soon: Kubernetes compacts the history every 5 minutes, and after that only a snapshot has it. Only if there is no earlier revision and nobody needs the object, use **Delete Key…**. After that, controllers can take up to 30 seconds to see changes to this resource again.',
        ),
        command: objectCommands(leftover, 'get'),
      };
    case 'undecryptable':
      return { title: `${undecryptableText(count)} (${cause})`, text: undecryptableAdvice() };
    case 'versionGone':
      return {
        title: l10n.t('Objects are stored as {0}, which their definition does not have', cause),
        text: l10n.t(
          'The API server cannot list their resource. Add this version to `spec.versions` of the CustomResourceDefinition, with `storage: false`.',
        ),
      };
    case 'sharedAddress':
      return {
        title: l10n.t('{count} Services have the address or node port {cause}', { cause, count: numberText(count) }),
        text: l10n.t(
          'Their traffic can reach the wrong one. `kubectl get ipaddresses` names the owner of an address. Delete the key of the other Service in etcd, and create it again with `kubectl`, without this address. `kubectl delete` would also release the address of the original for some minutes.',
        ),
      };
    case 'namespaceGone':
      return {
        title: counted(count, l10n.t('1 object is in the namespace {cause}, which does not exist', { cause }), count =>
          l10n.t('{count} objects are in the namespace {cause}, which does not exist', { cause, count }),
        ),
        text: l10n.t(
          '`kubectl` still lists and deletes them if you name the namespace, but their controllers can no longer create anything in it. Updates, evictions and token requests fail too. Restore the namespace, or create it again with `kubectl create namespace`.',
        ),
        command: listCommand(keys, leftover.cause),
      };
    case 'definitionGone':
      return {
        title: counted(count, l10n.t('1 object of {cause} has no CustomResourceDefinition', { cause }), count =>
          l10n.t('{count} objects of {cause} have no CustomResourceDefinition', { cause, count }),
        ),
        text: l10n.t(
          'No request to the API server shows them. To manage them with `kubectl`, create the definition again. If an aggregated API server keeps its objects here, they are in use.',
        ),
      };
    case 'tooLarge':
      return {
        title: presentItems([
          l10n.t('{resource}: at the size limit of a request', { resource }),
          leftover.cause ? `(${cause})` : undefined,
        ]).join(' '),
        text: atLimitAdvice(),
        command: keys.flatMap(key => clearStatusCommand(key, leftover.cause.split('.')) ?? []).join('\n') || undefined,
      };
    case 'stuckDeletion':
      return { title: stuckTitle(count, resource, leftover.cause && cause) };
    case 'ownerGone':
      return {
        title: counted(count, l10n.t('{resource}: 1 object has lost its owner ({cause})', { resource, cause }), count =>
          l10n.t('{resource}: {count} objects have lost their owner ({cause})', { resource, cause, count }),
        ),
        text: l10n.t(
          'The garbage collector deletes such objects within a few minutes. If it does not, check the log of kube-controller-manager before you delete anything.',
        ),
        command: objectCommands(leftover, 'delete'),
      };
    case 'neverExpires':
      return {
        title: counted(count, l10n.t('1 Event never expires'), count =>
          l10n.t('{count} Events never expire', { count }),
        ),
        text: l10n.t(
          'A lease usually deletes an Event after an hour. These have no lease, for example because they were copied or restored without it. They only take space.',
        ),
        command: objectCommands(leftover, 'delete'),
      };
    case 'nodeGone':
      return {
        title: counted(count, l10n.t('1 Lease belongs to a node that does not exist'), count =>
          l10n.t('{count} Leases belong to nodes that do not exist', { count }),
        ),
        text: l10n.t('They do no harm and take little space.'),
        command: objectCommands(leftover, 'delete'),
      };
  }
}

function stuckTitle(count: number, resource: string, finalizer: string): string {
  if (finalizer) {
    return counted(
      count,
      l10n.t('{resource}: 1 object cannot be deleted (finalizer {finalizer})', { resource, finalizer }),
      count =>
        l10n.t('{resource}: {count} objects cannot be deleted (finalizer {finalizer})', { resource, finalizer, count }),
    );
  }
  return counted(count, l10n.t('{resource}: 1 object was deleted, but still exists', { resource }), count =>
    l10n.t('{resource}: {count} objects were deleted, but still exist', { resource, count }),
  );
}

/**
 * Returns what each finalizer waits for. The usual ones are those of Kubernetes (kubernetes.io, "Finalizers", "Storage
 * Object in Use Protection", "Garbage Collection").
 * @param lists names with commas between them; empty for objects without a finalizer.
 */
function finalizerParagraphs(lists: readonly string[]): ReportFinding['paragraphs'] {
  const usual: Readonly<Record<string, string>> = {
    'kubernetes.io/pvc-protection': l10n.t(
      'Kubernetes removes it when no Pod uses the claim. If no Pod does, check that kube-controller-manager runs. If you remove it yourself while a Pod uses the claim, that Pod can lose its data.',
    ),
    'kubernetes.io/pv-protection': l10n.t(
      'Kubernetes removes it when the volume is no longer bound to a claim. Delete the claim first.',
    ),
    foregroundDeletion: l10n.t(
      'Objects that belong to it have to be deleted first. Check whether these are waiting as well.',
    ),
    'customresourcecleanup.apiextensions.k8s.io': l10n.t(
      'Custom resources of this definition still exist. Check whether they have finalizers themselves.',
    ),
  };
  const other = l10n.t(
    'The controller that added it removes it after it has cleaned up. Check whether that controller still runs. If it was uninstalled, clean up what it managed, then remove the finalizer yourself.',
  );
  const names = new Set(lists.flatMap(list => (list === '' ? [] : list.split(', '))));
  const paragraphOf = (name: string) => paragraph((Object.hasOwn(usual, name) && usual[name]) || other, nameText(name));
  return [...names].slice(0, maxMessages).map(paragraphOf);
}
