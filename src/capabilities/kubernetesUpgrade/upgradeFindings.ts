import * as l10n from '@vscode/l10n';
import type { CustomResourceVersions, StoredVersion } from '../../core/inspection';
import { isResourceName } from '../../core/kubernetes/registryObjects';
import { shellWord } from '../../report/etcdctlCommand';
import { type FoundObjects, keyItems, maxNamed } from '../../report/foundObjects';
import { numberText } from '../../report/numberText';
import { type Prose, prose, type ReportFinding } from '../../report/reportView';
import { rewriteCommands } from '../../report/rewriteCommands';
import { deleteCommands, migrationCommands, minorOf } from './upgradeCommands';
import { type Removed, together, type UpgradeCheck } from './upgradeConcerns';

type Finding = Omit<ReportFinding, 'action'>;

export function unreadableFinding(found: Removed, { stored, current }: UpgradeCheck): Finding {
  const { resource, unreadableIn = '', replacement } = found;
  const { release } = stored;
  const isAlreadyUnreadable = current !== undefined && minorOf(current) >= minorOf(unreadableIn);
  const paragraph = (label: string, text: string) => ({ label, text: prose(text) });
  const before = l10n.t('Before the upgrade');
  const now = l10n.t('What to do');
  const advice = isAlreadyUnreadable
    ? replacement === undefined
      ? paragraph(
          now,
          l10n.t('`kubectl` can no longer read them. Save their values if you need them, and delete the keys here.'),
        )
      : paragraph(
          now,
          l10n.t(
            '`kubectl` can no longer read them. Open them here, change `apiVersion` to `{version}`, adapt the fields that have changed, and save.',
            { version: replacement },
          ),
        )
    : replacement === undefined
      ? paragraph(
          before,
          l10n.t(
            'Save the objects and delete them: they cannot be converted to a newer version. After the upgrade, create them again in a version that Kubernetes {release} serves. Check again before you upgrade: an object with finalizers stays until these are removed.',
            { release },
          ),
        )
      : paragraph(
          before,
          l10n.t('Rewrite the objects. The API server then stores them in a newer version, such as `{version}`.', {
            version: replacement,
          }),
        );
  const commands = replacement === undefined ? deleteCommands(found) : migrationCommands(resource, current);
  return {
    level: 'bad',
    title: storedAs(found),
    items: keyItems(found),
    paragraphs: [
      {
        text: prose(
          l10n.t('The API server of Kubernetes {release} and later cannot read this API version.', {
            release: unreadableIn,
          }),
        ),
      },
      advice,
    ],
    commands: isAlreadyUnreadable ? [] : commands,
  };
}

export function outdatedFinding(found: Removed, { current }: UpgradeCheck): Finding {
  return {
    level: 'information',
    title: storedAs(found),
    items: keyItems(found),
    paragraphs: [
      {
        text: prose(
          l10n.t(
            'Kubernetes serves this API version only before {release}. Newer releases still read such objects, and store them in a newer version when they are next written. You can rewrite them now, so that every later release can read them.',
            { release: found.removedIn ?? '' },
          ),
        ),
      },
    ],
    commands: migrationCommands(found.resource, current),
  };
}

export function unknownFinding(concerns: readonly FoundObjects[]): Finding {
  const { count } = together(concerns);
  const items = concerns
    .slice(0, maxNamed)
    .map(
      (concern): Prose => [{ code: concern.resource }, `: ${l10n.t('{count}', { count: numberText(concern.count) })}`],
    );
  const rest = concerns.length - items.length;
  return {
    level: 'warning',
    title:
      count === 1
        ? l10n.t('1 object has no readable API version')
        : l10n.t('{count} objects have no readable API version', { count: numberText(count) }),
    items: rest > 0 ? [...items, [l10n.t('and {count} more resources', { count: numberText(rest) })]] : items,
    paragraphs: [
      {
        text: prose(
          l10n.t(
            'They cannot be decoded, or are encrypted at rest with a key that this connection does not have. If they are encrypted, set the EncryptionConfiguration of the connection and check again.',
          ),
        ),
      },
    ],
    commands: [],
  };
}

export function undefinedFinding(found: FoundObjects & StoredVersion): Finding {
  return {
    level: 'bad',
    title: storedAs(found),
    items: keyItems(found),
    paragraphs: [
      {
        text: prose(
          l10n.t(
            'The CustomResourceDefinition no longer has this API version, so every list of the resource fails. Add the version to the definition again, rewrite the objects, then remove it.',
          ),
        ),
      },
    ],
    commands: rewriteCommands(found.resource),
  };
}

export function unservedFinding(found: FoundObjects & StoredVersion, { current }: UpgradeCheck): Finding {
  return {
    level: 'information',
    title: storedAs(found),
    items: keyItems(found),
    paragraphs: [
      {
        text: prose(
          l10n.t(
            'The CustomResourceDefinition no longer serves this API version. Rewrite the objects before a new release of the definition removes it.',
          ),
        ),
      },
    ],
    commands: migrationCommands(found.resource, current),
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

function storedAs({ resource, count, apiVersion }: FoundObjects & StoredVersion): string {
  return count === 1
    ? l10n.t('{resource}: 1 object is stored as {version}', { resource, version: apiVersion })
    : l10n.t('{resource}: {count} objects are stored as {version}', {
        resource,
        count: numberText(count),
        version: apiVersion,
      });
}
