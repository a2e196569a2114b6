import * as l10n from '@vscode/l10n';
import { keyText } from '#core/keyspace/keyText';
import { reserveVolumeCommand } from '#core/kubernetes/kubectlCommands';
import type { ManifestList, OmissionReason } from '#core/kubernetes/manifests';
import { atRevision, firstTexts, nameText, numberText } from '#report/messageText';

const maxNamespaces = 20;
const maxVolumes = 100;

export interface ManifestOrigin {
  /** The name of the connection. */
  readonly connection: string;
  /** Absent for the current revision. */
  readonly revision: bigint | undefined;
  readonly hasSecrets: boolean;
  /** Keys whose values can no longer be read, to be made by hand. */
  readonly withoutValue: readonly Uint8Array[];
  /** Why objects can be missing. */
  readonly gaps?: readonly string[] | undefined;
}

/**
 * Returns the comments at the start of the file: where the objects come from, what is missing, and how to apply them.
 */
export function headerOf(
  list: ManifestList,
  { connection, revision, hasSecrets, withoutValue, gaps = [] }: ManifestOrigin,
): string {
  const source = revision === undefined ? connection : atRevision(connection, revision);
  const count = hasSecrets ? list.count : list.count - list.secrets;
  const lines = [
    count === 1 ? l10n.t('1 object from {0}', source) : l10n.t('{0} objects from {1}', numberText(count), source),
    ...new Set([...gaps, ...omissionLines(list.omitted)]),
    ...withoutValue.map(key => `  ${keyText(key)}`),
    !hasSecrets && list.secrets > 0 && l10n.t('Not included: Secrets ({0}).', numberText(list.secrets)),
    list.namespaces.length > 0 && l10n.t('These namespaces must exist first: {0}.', namesOf(list.namespaces)),
    ...preparationLines(list),
    l10n.t('Read this file, then run: {0}', `kubectl apply ${list.isLarge ? '--server-side ' : ''}-f FILE`),
    list.definesKinds && l10n.t('Run it twice: kubectl knows the new kinds only after their definitions were applied.'),
    list.isLarge && l10n.t('Without --server-side, an object would be too large for the annotation that kubectl adds.'),
  ].filter(line => line !== false);
  // A name from the cluster must not end the comment.
  return lines.map(line => `# ${line.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ')}\n`).join('');
}

/** Returns what `kubectl apply` alone does not bring back. */
export function preparationLines({ volumes, servicesWithNewAddresses: services }: ManifestList): readonly string[] {
  return [
    ...(volumes.length > 0
      ? [
          l10n.t(
            'A new claim stays Pending while its volume is Released. Check with kubectl get persistentvolumes, and run this for each Released volume:',
          ),
          ...firstTexts(
            volumes,
            maxVolumes,
            name => `  ${reserveVolumeCommand(name) ?? l10n.t('The name of this volume is in its claim.')}`,
          ),
          l10n.t('If a volume no longer exists, remove volumeName from its claim to get a new, empty one.'),
        ]
      : []),
    services.length > 0 &&
      l10n.t(
        'These Services get new cluster IPs or node ports: {0}. Their comments have the former ones.',
        namesOf(services.map(nameText)),
      ),
  ].filter(line => line !== false);
}

function namesOf(names: readonly string[]): string {
  const shown = names.slice(0, maxNamespaces).join(', ');
  return names.length > maxNamespaces ? `${shown}, …` : shown;
}

/** Returns a sentence for each reason why values were left out. */
export function omissionLines(omitted: ReadonlyMap<OmissionReason, number>): readonly string[] {
  return [...omitted].map(([reason, count]) => omissionTexts()[reason](numberText(count)));
}

/** Like {@link omissionLines}, for the objects that would be needed, but could not be exported. */
export function lossLines(omitted: ReadonlyMap<OmissionReason, number>): readonly string[] {
  return omissionLines(
    new Map([...omitted].filter(([reason, count]) => count > 0 && !['made', 'finished', 'noObject'].includes(reason))),
  );
}

function omissionTexts(): Readonly<Record<OmissionReason, (count: string) => string>> {
  return {
    made: count =>
      l10n.t(
        'Not included: objects that Kubernetes makes itself, such as Events and the Pods of a Deployment ({0}).',
        count,
      ),
    finished: count =>
      l10n.t('Not included: Jobs and Pods that are finished, because they would run again ({0}).', count),
    encrypted: count =>
      l10n.t(
        'NOT INCLUDED: objects that are encrypted at rest with a key that this connection does not have ({0}).',
        count,
      ),
    damaged: count => l10n.t('NOT INCLUDED: objects that cannot be decoded ({0}).', count),
    deceptive: count =>
      l10n.t('NOT INCLUDED: objects that do not match their key, or that kubectl would take for a list ({0}).', count),
    compacted: count => l10n.t('NOT INCLUDED: objects whose last values are no longer available ({0}).', count),
    unknownKind: count =>
      l10n.t('NOT INCLUDED: objects whose kind this version of the extension does not know ({0}).', count),
    noObject: count => l10n.t('Not included: keys that have no Kubernetes object ({0}).', count),
  };
}
