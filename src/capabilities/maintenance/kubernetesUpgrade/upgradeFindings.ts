import * as l10n from '@vscode/l10n';
import { batchesOf, presentItems } from '#core/base/collections';
import { savingToNewFile, usesPowerShell } from '#core/base/localShell';
import { shellWord } from '#core/base/shellQuoting';
import { minorNumberOf } from '#core/base/version';
import { isUnknownKubernetesRelease, newestKubernetesRelease } from '#core/inspection/kubernetesReleases';
import type { FoundObjects } from '#core/inspection/leftoverReport';
import type { CustomResourceVersions } from '#core/inspection/storedVersions';
import { objectCommands } from '#core/kubernetes/kubectlCommands';
import { isResourceName } from '#core/kubernetes/registryObjects';
import { giveKeysText } from '#report/encryptionAdvice';
import { counted, keyItems, maxNamed } from '#report/foundObjects';
import { shownKey } from '#report/keyInput';
import { andMore, numberText } from '#report/messageText';
import { type Prose, paragraph, type ReportFinding } from '#report/reportView';
import { rewriteCommands } from '#report/rewriteCommands';
import { type Removed, together, type UpgradeCheck, type VersionGroup } from './upgradeConcerns';

type Finding = Omit<ReportFinding, 'action'>;

export function unreadableFinding(group: VersionGroup, { stored, current }: UpgradeCheck): Finding {
  const [{ unreadableIn = '', replacement }] = group;
  const { release } = stored;
  const isAlreadyUnreadable = current !== undefined && minorNumberOf(current) >= minorNumberOf(unreadableIn);
  const whenUnreadable =
    replacement === undefined
      ? l10n.t('`kubectl` can no longer read them. Save their values if you need them, and delete the keys here.')
      : l10n.t(
          '`kubectl` can no longer read them. Open them here, change `apiVersion` to `{version}`, adapt the fields that have changed, and save.',
          { version: replacement },
        );
  const beforeUpgrade =
    replacement === undefined
      ? l10n.t(
          'Save the objects and delete them: they cannot be converted to a newer version. After the upgrade, create them again if Kubernetes {release} serves a newer version of the resource. Check again before you upgrade: an object with finalizers stays until these are removed.',
          { release },
        )
      : l10n.t('Rewrite the objects. The API server then stores them in a newer version, such as `{version}`.', {
          version: replacement,
        });
  const advice = isAlreadyUnreadable
    ? paragraph(whenUnreadable, l10n.t('What to do'))
    : paragraph(beforeUpgrade, l10n.t('Before the upgrade'));
  const commands = replacement === undefined ? deletionBlocks(group, stored.revision) : migrationBlocks(group, current);
  return {
    level: 'bad',
    ...subjectOf(group),
    paragraphs: presentItems([
      paragraph(
        l10n.t('The API server of Kubernetes {release} and later cannot read them.', { release: unreadableIn }),
      ),
      current === undefined &&
        paragraph(whenUnreadable, l10n.t('If the cluster already runs Kubernetes {0} or later', unreadableIn)),
      advice,
    ]),
    commands: isAlreadyUnreadable ? [] : commands,
  };
}

export function outdatedFinding(group: VersionGroup, { stored, current }: UpgradeCheck): Finding {
  // Whether a release that the tables lack still reads them is unknown.
  const release = isUnknownKubernetesRelease(stored.release) ? newestKubernetesRelease : stored.release;
  const text = l10n.t(
    'Kubernetes {release} no longer serves their API version. It still reads such objects, and stores them in a newer version when they are next written. You can rewrite them now, so that every later release can read them.',
    { release },
  );
  return {
    level: 'information',
    ...subjectOf(group),
    paragraphs: [paragraph(text)],
    commands: migrationBlocks(group, current),
  };
}

export function unknownFinding(concerns: readonly FoundObjects[]): Finding {
  const { count } = together(concerns);
  const items = concerns
    .slice(0, maxNamed)
    .map((concern): Prose => [{ code: concern.resource }, `: ${numberText(concern.count)}`]);
  const rest = concerns.length - items.length;
  const text = l10n.t(
    'They cannot be decoded, or are encrypted at rest with a key that this connection does not have. If they are encrypted, {0}, and check again.',
    giveKeysText(),
  );
  return {
    level: 'warning',
    title: counted(count, l10n.t('1 object has no readable API version'), count =>
      l10n.t('{count} objects have no readable API version', { count }),
    ),
    items: rest > 0 ? [...items, [l10n.t('and {count} more resources', { count: numberText(rest) })]] : items,
    paragraphs: [paragraph(text)],
    commands: [],
  };
}

export function undefinedFinding(group: VersionGroup): Finding {
  const text = l10n.t(
    'Their CustomResourceDefinition no longer has their API version, so every list of the resource fails. Add the version to the definition again, rewrite the objects, then remove it.',
  );
  return {
    level: 'bad',
    ...subjectOf(group),
    paragraphs: [paragraph(text)],
    commands: blocksOf(group.flatMap(({ resource }) => rewriteCommands(resource))),
  };
}

export function unservedFinding(group: VersionGroup, { current }: UpgradeCheck): Finding {
  const text = l10n.t(
    'Their CustomResourceDefinition no longer serves their API version. Rewrite the objects before a new release of the definition removes it.',
  );
  return {
    level: 'information',
    ...subjectOf(group),
    paragraphs: [paragraph(text)],
    commands: migrationBlocks(group, current),
  };
}

export function unusedFinding(
  { resource, definition, unusedVersions }: CustomResourceVersions,
  { isCurrent }: UpgradeCheck,
): Finding {
  const left = definition.storedVersions.filter(name => !unusedVersions.includes(name));
  // kubectl also reads YAML, which needs no double quotes: PowerShell before 7.3 would remove them.
  const patch = `status: {storedVersions: [${left.join(', ')}]}`;
  const isNamed = isResourceName(resource) && left.length > 0 && left.every(name => /^[a-z][a-z\d]*$/.test(name));
  return {
    level: 'good',
    title: l10n.t('{resource}: no object is stored as {versions}', { resource, versions: unusedVersions.join(', ') }),
    items: [],
    paragraphs: [],
    commands:
      isCurrent && isNamed
        ? [
            `kubectl patch customresourcedefinitions ${resource} --subresource=status --type=merge --patch ${shellWord(patch)}`,
          ]
        : [],
  };
}

/** The number of keys that are named for each version of a group. */
const maxKeys = 3;

function subjectOf(group: VersionGroup): Pick<Finding, 'title' | 'items'> {
  if (group.length === 1) {
    return { title: storedAs(group[0]), items: keyItems(group[0]) };
  }
  return {
    title: l10n.t('{count} objects are stored in old API versions', { count: numberText(together(group).count) }),
    items: group.map(found => [
      `${storedAs(found)}:`,
      ...found.keys.slice(0, maxKeys).flatMap((key): Prose => [' ', { code: shownKey(key) }]),
      ...andMore(found.count - maxKeys).map(text => ` ${text}`),
    ]),
  };
}

function migrationBlocks(group: VersionGroup, current: string | undefined): readonly string[] {
  return blocksOf(group.flatMap(({ resource }) => migrationCommands(resource, current)));
}

/** Saving and deleting stay separate: a pasted block continues after a command that fails. */
function deletionBlocks(group: VersionGroup, revision: bigint): readonly string[] {
  const pairs = group.map(removed => deleteCommands(removed, revision));
  return [...blocksOf(pairs.flatMap(pair => pair.slice(0, 1))), ...blocksOf(pairs.flatMap(pair => pair.slice(1)))];
}

/** In characters. A tab cuts off longer texts than 4,000. */
const maxBlock = 3000;

/** Joins commands, so that they can be copied at once. */
function blocksOf(commands: readonly string[]): readonly string[] {
  // Each command is followed by a line break, except the last one.
  const limits = { maxItems: commands.length, maxSize: maxBlock + 1, sizeOf: (command: string) => command.length + 1 };
  return batchesOf([...new Set(commands)], limits).map(batch => batch.join('\n'));
}

function storedAs({ resource, count, apiVersion: version }: Removed): string {
  return counted(count, l10n.t('{resource}: 1 object is stored as {version}', { resource, version }), count =>
    l10n.t('{resource}: {count} objects are stored as {version}', { resource, count, version }),
  );
}

/** The first release with StorageVersionMigration in its stable form (Kubernetes' changelog of 1.37). */
const firstWithMigration = 37;

/**
 * Returns the commands that make the API server store all objects of a resource again, in the version that it prefers.
 */
function migrationCommands(resource: string, current: string | undefined): readonly string[] {
  const rewrite = rewriteCommands(resource);
  if (rewrite.length === 0 || minorNumberOf(current) < firstWithMigration) {
    return rewrite;
  }
  const [plural = '', ...group] = resource.split('.');
  const lines = presentItems([
    'apiVersion: storagemigration.k8s.io/v1',
    'kind: StorageVersionMigration',
    'metadata:',
    `  generateName: ${plural}-`,
    'spec:',
    '  resource:',
    group.length > 0 && `    group: ${group.join('.')}`,
    `    resource: ${plural}`,
  ]);
  return usesPowerShell()
    ? [`${lines.map(line => `'${line}'`).join(', ')} | kubectl create -f -`]
    : [["kubectl create -f - <<'EOF'", ...lines, 'EOF'].join('\n')];
}

/**
 * Returns the commands that save the objects of a version and delete them, each by its name: the API server converts
 * all objects of a resource to any version that it serves, so that `--all` would delete those of other versions, too.
 * None if a name or the group does not fit, because the key may have been written by anybody.
 * @param revision Names the file, so that the commands of a later check do not replace the only copy of deleted objects.
 */
function deleteCommands({ resource, apiVersion, keys, count }: Removed, revision: bigint): readonly string[] {
  const [plural = '', ...rest] = resource.split('.');
  const [group = '', version = ''] = apiVersion.split('/');
  const type = `${plural}.${version}.${group}`;
  const deletion = objectCommands({ keys, count }, 'delete', () => type);
  const saving = savingToNewFile(
    `kubectl get ${type} --all-namespaces -o yaml`,
    `${plural}-${version}-${revision}.yaml`,
  );
  return deletion !== undefined && group === rest.join('.') && /^v\d+(alpha\d+|beta\d+)?$/.test(version)
    ? [saving, deletion]
    : [];
}
