import * as l10n from '@vscode/l10n';
import { describeStoredKey } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { AddressConflict } from '#core/restoration/addressConflicts';
import type { Obstacles } from '#core/restoration/restoreObstacles';
import type { ReturningVolumeState } from '#core/restoration/returningObject';
import { giveKeysText } from '#report/encryptionAdvice';
import { namesOf } from '#report/keyInput';
import { keysText, nameText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';

export interface RestoreObstacleTexts {
  /** For the question before a restoration, the most serious first. */
  readonly lines: readonly string[];
  /** Keys that the user can leave out, because others use their addresses. */
  readonly conflicting: readonly Uint8Array[];
}

/** Describes what will not be as it was. */
export function restoreObstacleTexts(obstacles: Obstacles, etcdPrefixes: EtcdPrefixes): RestoreObstacleTexts {
  const { required, ownersUnknown, conflicts, jobs, cronJobs, unknown, isComplete } = obstacles;
  const hosts = conflicts.filter(({ address }) => address.kind === 'host');
  const addresses = conflicts.filter(({ address }) => address.kind !== 'host');
  const lines = [
    ...volumeLines(obstacles),
    required.length > 0 &&
      l10n.t(
        '⚠ ALSO NEEDED, but missing in the cluster: {0}. Restoring a namespace or a definition also restores its objects.',
        namesOf(required),
      ),
    ownersUnknown.length > 0 &&
      l10n.t(
        '⚠ Kubernetes may DELETE these again, and operators replace them with new passwords, because they cannot be decrypted: {0}. To prevent that, first {1}.',
        namesOf(ownersUnknown),
        giveKeysText(),
      ),
    addresses.length > 0 &&
      l10n.t(
        '⚠ ADDRESSES IN USE by other Services, such as {0}: {1}. To get new ones, leave these Services out, use {2}, and remove nodePort from the file.',
        exampleText(addresses, etcdPrefixes),
        namesOf(keysOf(addresses)),
        nameCommand('manifests'),
      ),
    hosts.length > 0 &&
      l10n.t(
        '⚠ HOSTS IN USE by other Ingresses, such as {0}: {1}.',
        exampleText(hosts, etcdPrefixes),
        namesOf(keysOf(hosts)),
      ),
    !isComplete &&
      l10n.t('More addresses can be in use. Not all Services and Ingresses of the cluster could be checked.'),
    jobs.length > 0 && l10n.t('Unfinished Jobs that RUN AGAIN: {0}.', namesOf(jobs)),
    cronJobs.length > 0 && l10n.t('CronJobs that start at once if they have missed a run: {0}.', namesOf(cronJobs)),
    unknown.length > 0 &&
      l10n.t('Not checked for conflicts, because etcdscope cannot read a value: {0}.', namesOf(unknown)),
  ];
  return { lines: lines.filter(line => line !== false), conflicting: keysOf(conflicts) };
}

function volumeLines({ claims }: Obstacles): readonly (string | false)[] {
  const keysWith = (...states: readonly ReturningVolumeState[]) =>
    claims.filter(({ state }) => states.includes(state)).map(({ key }) => key);
  const gone = keysWith('gone');
  const taken = keysWith('taken');
  const doubtful = keysWith('doubtful');
  const replaced = keysWith('replaced');
  const kept = keysWith('kept', 'free', 'returns');
  return [
    gone.length > 0 &&
      l10n.t(
        '⚠ DATA NOT RESTORED, because the volumes were deleted: {0}. These claims get new, EMPTY volumes. If the storage still exists, cancel, and restore the PersistentVolumes as well.',
        namesOf(gone),
      ),
    taken.length > 0 &&
      l10n.t(
        '⚠ DATA NOT RESTORED, because other claims have the volumes now: {0}. These claims get new, EMPTY volumes.',
        namesOf(taken),
      ),
    doubtful.length > 0 &&
      l10n.t(
        '⚠ DATA MAY BE LOST, because the volumes have the reclaim policy Delete: {0}. If the storage is gone, their Pods cannot start.',
        namesOf(doubtful),
      ),
    replaced.length > 0 &&
      l10n.t(
        '⚠ DATA NOT RESTORED, because these claims exist, and keep their current volumes: {0}.',
        namesOf(replaced),
      ),
    kept.length > 0 && l10n.t('Volume claims that get their data back: {0}.', keysText(kept.length)),
  ];
}

/** Returns the keys that return, each once. */
function keysOf(conflicts: readonly AddressConflict[]): readonly Uint8Array[] {
  return [...new Set(conflicts.map(({ key }) => key))];
}

/** Returns a text such as "port 30443 by shop/api". */
function exampleText(conflicts: readonly AddressConflict[], etcdPrefixes: EtcdPrefixes): string {
  const { address, holder } = conflicts[0] as AddressConflict;
  const { namespace, name } = describeStoredKey(holder, etcdPrefixes) ?? {};
  const what = address.kind === 'nodePort' ? l10n.t('port {0}', address.text) : nameText(address.text);
  return l10n.t('{0} by {1}', what, nameText(`${namespace}/${name}`));
}
