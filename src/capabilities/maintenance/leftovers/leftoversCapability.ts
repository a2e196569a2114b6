import * as l10n from '@vscode/l10n';
import { findRegistries } from '#core/health/findRegistries';
import { keyText } from '#core/keyspace/keyText';
import { csvFromRows } from '#report/writers/dataFormats';
import { type Capability, inputOf, jsonFormat, readOptions } from '../../capability';
import { currentStore } from '../../source';
import { isPartlyReadable } from '../../sourceGaps';
import { findLeftoversIn } from '../../values/undecryptable';
import { type LeftoverButton, type LeftoverCheck, leftoverView, searchGaps, uncheckedText } from './leftoverView';

export const leftoversCapability: Capability<'keyspace', object, LeftoverCheck, LeftoverButton> = {
  title: l10n.t('Find Leftovers'),
  description: l10n.t('Finds Kubernetes objects that nobody will clean up, and namespaces that cannot be deleted.'),
  needs: 'keyspace',
  effect: 'reads',
  input: inputOf({}),
  run: async (source, _input, context) => {
    const { configuration, reader } = source;
    const { name } = configuration;
    const store = currentStore(source);
    const { found: registries, isComplete } = await findRegistries(reader);
    const options = { ...readOptions(context), registries, ...(store && { time: Date.now() }) };
    const report = await findLeftoversIn(source, context.atRest, options);
    if (report.encrypted.count > 0) {
      context.completeness?.omit(uncheckedText(report.encrypted.count));
    }
    const check = {
      name,
      report,
      time: Date.now(),
      isPartial: isPartlyReadable(source),
      registries,
      hasOtherRegistries: !isComplete,
      isCurrent: store !== undefined,
    };
    context.completeness?.omit(...searchGaps(check));
    return check;
  },
  report: leftoverView,
  formats: [
    {
      ending: 'csv',
      description: l10n.t('the first objects of each finding'),
      write: check => csvFromRows(objectRows(check)),
    },
    jsonFormat(l10n.t('all leftovers, with the first keys of each')),
  ],
};

/** Returns the first objects of each finding. */
function objectRows({ report: { leftovers, terminating } }: LeftoverCheck): readonly (readonly string[])[] {
  return [
    ['key', 'finding', 'cause'],
    ...terminating.flatMap(({ name, keys }) => keys.map(key => [keyText(key), 'terminatingNamespace', name])),
    ...leftovers.flatMap(({ reason, cause, keys }) => keys.map(key => [keyText(key), reason, cause])),
  ];
}
