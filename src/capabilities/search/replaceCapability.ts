import * as l10n from '@vscode/l10n';
import { type ShapeType, text } from '#core/base/shape';
import { prefixFromInput } from '#report/keyInput';
import { argument, type Capability, field, inputOf, required } from '../capability';
import { type ClusterChange, changeReport, noChange, refusedChange } from '../clusterChange';
import { writableCluster } from '../keys/shared/changedCluster';
import { skipValidationField } from '../keys/writeGate';
import { prefixOption } from '../nameFields';
import { reviewedReplacement } from './replacementChange';
import { createReplacer, planReplacements } from './shared/planReplacements';
import { skippedSentences } from './shared/skippedValues';

const input = inputOf({
  text: required(argument(field.text(l10n.t('The text to replace. Upper and lower case differ.')))),
  replacement: required(
    argument(field.text(l10n.t('The new text. With --regex, $1 is the first group.'), text(1024 * 1024))),
  ),
  prefix: required(prefixOption()),
  regex: field.flag(l10n.t('The text is a regular expression.')),
  skipValidation: skipValidationField(),
});

export const replaceCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Replace in Values'),
  description: l10n.t('Replaces a text in the values below a prefix. Secrets and encrypted values stay as they are.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (source, { text, replacement, prefix, regex = false, skipValidation }, context) => {
    const { signal } = context;
    if (text === '') {
      return refusedChange(l10n.t('Nothing was written: the text to replace is empty.'));
    }
    const cluster = await writableCluster(source, context);
    const { reader, configuration, etcdPrefixes } = cluster;
    const wanted = {
      connectionId: configuration.id,
      changes: [
        { query: { kind: regex ? 'regularExpression' : 'text', text, isCaseSensitive: true } as const, replacement },
      ],
      source: { prefix: prefixFromInput(prefix) },
    };
    const planned = await planReplacements(reader, wanted, { signal });
    if (planned.count === 0) {
      const skipped = skippedSentences(planned.kept);
      return (skipped.length > 0 ? refusedChange : noChange)(l10n.t('There is nothing to replace.'), ...skipped);
    }
    const replacer = await createReplacer(wanted, etcdPrefixes);
    return reviewedReplacement(
      cluster,
      { planned, wanted, replacer, reader: async () => reader },
      { signal, skipValidation },
    );
  },
  report: change => changeReport(replaceCapability.title, change),
};
