import * as l10n from '@vscode/l10n';
import type { ShapeType } from '#core/base/shape';
import { parseLabelSelector } from '#core/kubernetes/labelSelectors';
import { field, inputOf, inTerminal } from '../capability';
import { atField } from '../keyContent';
import { limitField, pageFields } from '../listed';
import { namespaceFields, objectField, rangeFields } from '../nameFields';
import type { Named } from '../search/shared/resolveName';
import type { TableRequest } from './shared/objectTables';

const maxSelectorLength = 2000;

const flag = (description: string) => inTerminal(field.flag(description));
const option = (description: string) => inTerminal(field.text(description));
const revision = (description: string) => inTerminal(field.count(description));

export const getInput = inputOf({
  key: objectField(),
  ...rangeFields(l10n.t('Further names, as in pod web-1 web-2. Or the key before which a range of keys ends.')),
  ...namespaceFields(),
  selector: field.text(
    l10n.t('Only objects with these labels: app=web,tier!=db.'),
    (value): value is string =>
      typeof value === 'string' && value.length <= maxSelectorLength && parseLabelSelector(value) !== undefined,
  ),
  at: atField(),
  ...pageFields(),
  limit: limitField(l10n.t('The maximum number of rows or keys.')),
  showManagedFields: field.flag(l10n.t('Includes metadata.managedFields.')),
  watch: flag(l10n.t('Prints the table, and then a line for each change.')),
  fieldSelector: option(l10n.t('Only objects with these fields: status.phase!=Running.')),
  sortBy: option(l10n.t('For objects, a JSONPath. For a range of keys: KEY, VALUE, CREATE, MODIFY or VERSION.')),
  noHeaders: flag(l10n.t('Omits the first line of a table.')),
  showLabels: flag(l10n.t('Adds the labels to a table.')),
  template: option(l10n.t('The text after -o jsonpath= or -o custom-columns=.')),
  prefix: flag(l10n.t('Prints all keys that begin with the key, each with its value.')),
  keysOnly: flag(l10n.t('Prints only the keys.')),
  printValueOnly: flag(l10n.t('Prints only the values, exactly as they are stored.')),
  countOnly: flag(l10n.t('Prints only the number of keys.')),
  hex: flag(l10n.t('Prints each byte of the keys and values in hexadecimal.')),
  order: inTerminal(field.choice(l10n.t('The order of a range of keys.'), 'ASCEND', 'DESCEND')),
  minCreateRev: revision(l10n.t('Only keys that were created at this revision or later.')),
  maxCreateRev: revision(l10n.t('Only keys that were created at this revision or earlier.')),
  minModRev: revision(l10n.t('Only keys that were last written at this revision or later.')),
  maxModRev: revision(l10n.t('Only keys that were last written at this revision or earlier.')),
});
export type GetInput = ShapeType<typeof getInput>;

export function tableRequest(input: GetInput, { key, directories = [key] }: Named): TableRequest {
  const { at, selector, limit, skip } = input;
  return { directories, at, limit, skip, selector: selector === undefined ? undefined : parseLabelSelector(selector) };
}

type Name = keyof GetInput;

/** These make `get` print keys with their values, as etcdctl does. */
export const rangeOptions: readonly Name[] = [
  'prefix',
  'rangeEnd',
  'keysOnly',
  'printValueOnly',
  'countOnly',
  'hex',
  'order',
  'minCreateRev',
  'maxCreateRev',
  'minModRev',
  'maxModRev',
];
