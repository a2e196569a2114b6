/** Notes that the user sees before a value from an earlier revision or a different cluster is restored. */
import * as l10n from '@vscode/l10n';
import { corruptionProblems } from '#core/base/decodingProblem';
import type { KeyValue } from '#core/base/keyValue';
import { isBeingDeleted, isJsonObject, textAt } from '#core/formats/json';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { isKnownKind } from '#core/kubernetes/objectKinds';
import { namesOf } from '#report/keyInput';
import type { Lines } from '../../clusterChange';
import type { ListedDifference } from '../compare/differenceList';

export interface Restoration {
  /** The key and the value to restore. */
  readonly from: KeyValue;
  /** The provider and the key that encrypted the value. */
  readonly encryption?: { readonly provider: string; readonly keyName: string };
  /** The decoded value, decrypted if its connection has the encryption key. */
  readonly decoded: DecodedValue;
  /** The current state of the key in the target cluster; absent if the key does not exist. */
  readonly current: KeyValue | undefined;
  /** True if the key gets its former lease back. */
  readonly keepsLease?: boolean;
  /** True if the key was deleted after the end of the log or snapshot that has the value. */
  readonly isAfterEnd?: boolean;
  /**
   * `ownerless`: the garbage collector would delete the object again. `recreated`: its controller replaces it when it
   * is missing.
   */
  readonly fate?: 'ownerless' | 'recreated' | undefined;
  /** The uids that are written, by the former ones. */
  readonly uids?: ReadonlyMap<string, string>;
  /** True if an API server reads this key. */
  readonly isKubernetes: boolean;
}

/** Returns the warnings for values that need not be the last ones of their keys. */
export function doubtLines(all: readonly ListedDifference[]): Lines {
  const [likely, remnants, superseded] = (['isLikely', 'isRemnant', 'isSuperseded'] as const).map(doubt =>
    namesOf(all.filter(each => each[doubt]).map(({ key }) => key)),
  );
  return [
    all.some(({ isBeforeGap }) => isBeforeGap) &&
      l10n.t(
        'The history after the end of the file was compacted. If a key has existed again in that time, its later value is not restored.',
      ),
    likely &&
      l10n.t(
        '⚠ ESTIMATES, because the log does not prove that etcd stored these values: {keys}. A value can be one that etcd refused. Check them first.',
        { keys: likely },
      ),
    remnants &&
      l10n.t('⚠ CAN BE OUTDATED, because only unused parts of the file still have them: {keys}. Check them first.', {
        keys: remnants,
      }),
    superseded &&
      l10n.t(
        '⚠ CAN BE OUTDATED, because they have existed again since: {keys}. A write-ahead log can have later values.',
        { keys: superseded },
      ),
  ].filter(Boolean);
}

/** Returns the notes. The most serious ones are last, where they are most visible. */
export function restoreNotes(restoration: Restoration): readonly string[] {
  return [
    leaseNote(restoration),
    encryptionNote(restoration),
    ...(restoration.isKubernetes ? kubernetesNotes(restoration) : []),
    restoration.isAfterEnd && l10n.t('The key was deleted after the file was saved: later changes to it are lost.'),
  ].filter(note => typeof note === 'string');
}

function leaseNote({ from, current, keepsLease }: Restoration): string | undefined {
  if (from.lease === 0n) {
    return current?.lease ? l10n.t('The key loses its current lease, and no longer expires.') : undefined;
  }
  if (keepsLease || current?.lease) {
    return l10n.t('The key keeps its lease and is deleted when it expires.');
  }
  return l10n.t('The key had a lease. It is restored without one, so it does not expire.');
}

function encryptionNote({ encryption }: Restoration): string | undefined {
  return (
    encryption &&
    l10n.t(
      'The value is encrypted at rest by {provider} with the key "{keyName}" and is restored as it is. The API server can only read it if it still has this key.',
      { provider: encryption.provider, keyName: encryption.keyName },
    )
  );
}

/** The preview shows the former uid. Other keys are not written, so their references stay as they are. */
function uidNote({ decoded: { object }, current, uids }: Restoration): string | undefined {
  const uid = textAt(object, 'metadata', 'uid');
  if (uid === undefined || !uids?.has(uid)) {
    return undefined;
  }
  return current
    ? l10n.t('It keeps its current uid, which differs from the former one.')
    : l10n.t(
        'It also gets a new uid, because Kubernetes remembers the old one as deleted. References to the old uid in other objects are not updated.',
      );
}

function kubernetesNotes(restoration: Restoration): readonly string[] {
  const { decoded, current, fate } = restoration;
  return [
    l10n.t(
      'This writes directly to etcd, bypassing the API server: no admission, no validation. The object gets a new resourceVersion.',
    ),
    uidNote(restoration),
    isJsonObject(decoded.object) &&
      decoded.object.status !== undefined &&
      l10n.t('Its status is outdated until its controller updates it.'),
    !current &&
      ownsObjects(decoded) &&
      l10n.t(
        'Objects that it owned are not restored. Restore the whole namespace if you need them, or let its controller create them.',
      ),
    isBeingDeleted(decoded.object) &&
      l10n.t('⚠ Its deletion was already requested at this revision: Kubernetes will delete it again.'),
    isUnreadable(decoded) &&
      l10n.t(
        '⚠ The API server cannot decode this value, and every list that contains the object will fail. Choose an earlier revision.',
      ),
    fate === 'recreated' &&
      l10n.t('Its controller creates a replacement when it is missing, so restoring it is rarely useful.'),
    fate === 'ownerless' &&
      l10n.t('⚠ Its owner no longer exists: Kubernetes will delete it again. Restore its owner instead.'),
  ].filter(note => typeof note === 'string');
}

/** Of the built-in kinds, only those of workloads own objects that a person can miss. */
function ownsObjects({ apiVersion = '', kind = '' }: DecodedValue): boolean {
  return /^(?:apps|batch)\//.test(apiVersion) || kind === 'Namespace' || !isKnownKind(kind);
}

function isUnreadable({ format, object, problem }: DecodedValue): boolean {
  if (format === 'encrypted') {
    return false;
  }
  return problem ? corruptionProblems.has(problem.code) : !isJsonObject(object);
}
