import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { Shape } from '#core/base/shape';
import { findRegistries } from '#core/health/findRegistries';
import { removedVersionsCheckedOn } from '#core/inspection/removedVersions.generated';
import { storedVersions } from '#core/inspection/storedVersions';
import type { ObjectsButton } from '#report/foundObjects';
import { numberText } from '#report/messageText';
import { csvFromRows } from '#report/writers/dataFormats';
import { argument, type Capability, field, inputOf, jsonFormat, readOptions, required } from '../../capability';
import { currentStore } from '../../source';
import { isPartlyReadable } from '../../sourceGaps';
import { nodeRelease } from './nodeRelease';
import type { UpgradeCheck } from './upgradeConcerns';
import { checkGaps, upgradeView } from './upgradeView';

/** Such as `1.37`. */
const minorRelease: Shape<string> = (value): value is string => typeof value === 'string' && /^1\.\d{1,3}$/.test(value);

export const kubernetesUpgradeCapability: Capability<
  'keyspace',
  { readonly release: string },
  UpgradeCheck,
  ObjectsButton
> = {
  title: l10n.t('Check Kubernetes Upgrade'),
  description: l10n.t('Finds the objects that are stored in an API version which a release of Kubernetes cannot read.'),
  needs: 'keyspace',
  effect: 'reads',
  input: inputOf({
    release: argument(
      required(field.text(l10n.t('The minor release of Kubernetes to upgrade to, such as 1.38.'), minorRelease)),
    ),
  }),
  run: async (source, { release }, context) => {
    const { configuration, reader } = source;
    const { name } = configuration;
    const store = currentStore(source);
    const { found: registries, isComplete } = await findRegistries(reader);
    const current = await nodeRelease(reader, registries);
    const prefixes = registries.map(registry => bytesFromText(`${registry}/`));
    const stored = await storedVersions(reader, { ...readOptions(context), release, prefixes });
    const unchecked = stored.resources.reduce((sum, { unknown }) => sum + unknown.count, 0);
    if (unchecked > 0) {
      context.completeness?.omit(l10n.t('Not checked: {count} objects.', { count: numberText(unchecked) }));
    }
    const check = {
      name,
      stored,
      checkedOn: removedVersionsCheckedOn,
      time: Date.now(),
      isPartial: isPartlyReadable(source),
      hasOtherRegistries: !isComplete,
      isCurrent: store !== undefined,
      current,
    };
    context.completeness?.omit(...checkGaps(check));
    return check;
  },
  report: upgradeView,
  formats: [
    {
      ending: 'csv',
      description: l10n.t('a line for each resource and API version'),
      write: check => csvFromRows(versionRows(check)),
    },
    jsonFormat(l10n.t('all API versions, with the first keys of each')),
  ],
};

/** Returns the lines of the CSV file. */
function versionRows({ stored }: UpgradeCheck): readonly (readonly string[])[] {
  const rows = stored.resources.flatMap(({ resource, versions, unknown }) =>
    presentItems([
      ...versions.map(({ apiVersion, count, removedIn = '', unreadableIn = '' }) => [
        resource,
        apiVersion,
        String(count),
        removedIn,
        unreadableIn,
      ]),
      unknown.count > 0 && [resource, '', String(unknown.count), '', ''],
    ]),
  );
  return [['resource', 'stored as', 'objects', 'no longer served in', 'no longer readable in'], ...rows];
}
