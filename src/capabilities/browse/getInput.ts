import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import { parseLabelSelector } from '#core/kubernetes/labelSelectors';
import { field, inputOf } from '../capability';
import { atField } from '../keyContent';
import { limitField, pageFields } from '../listed';
import { namespaceFields, objectField } from '../nameFields';
import type { Named } from '../search/shared/resolveName';
import type { TableRequest } from './shared/objectTables';

const maxSelectorLength = 2000;

export const getInput = inputOf({
  key: objectField(),
  ...namespaceFields(),
  selector: field.text(
    l10n.t('Only objects with these labels: app=web,tier!=db.'),
    (value): value is string =>
      typeof value === 'string' && value.length <= maxSelectorLength && parseLabelSelector(value) !== undefined,
  ),
  at: atField(),
  ...pageFields(),
  limit: limitField(l10n.t('The maximum number of rows of a table. Default: all in a terminal, and 100 for an agent.')),
  watch: field.flag(l10n.t('In a terminal: prints the table, and then a line for each change.')),
  showManagedFields: field.flag(l10n.t('Includes metadata.managedFields.')),
});
export type GetInput = ShapeType<typeof getInput>;

/** @throws EtcdscopeError `input.notOneObject`, because a script must not get more objects than it has asked for. */
export function refusePage({ key, limit, skip }: GetInput): void {
  if (limit !== undefined || skip !== undefined) {
    throw new EtcdscopeError('input.notOneObject', { name: key, reason: 'page' });
  }
}

export function tableRequest(
  { at, selector, limit, skip }: GetInput,
  { key, directories = [key] }: Named,
): TableRequest {
  return { directories, at, limit, skip, selector: selector === undefined ? undefined : parseLabelSelector(selector) };
}
