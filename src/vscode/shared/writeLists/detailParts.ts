/** The parts of the details of a write that Watch and History share. */
import { keyText } from '#core/keyspace/keyText';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import type { ValueChange } from '#core/values/describeChange';
import type { DetailsView, FieldView } from '#protocol/watch';
import { placeText } from '#report/changeWords';

/** The maximum number of fields that the details list. */
export const maxDetailFields = 100;
/** The maximum number of bytes of the key that the details show. */
const maxKeyBytes = 1000;
const maxValueLength = 200;

/** Returns the key of a write and its changed fields. */
export function keyAndFields(
  key: Uint8Array,
  change: ValueChange | undefined,
): Pick<DetailsView, 'key' | 'fields' | 'omitted'> {
  const { fields = [], omitted = 0 } = change?.what === 'fields' ? change : {};
  return { key: keyText(key.subarray(0, maxKeyBytes)), fields: fields.map(fieldView), omitted };
}

function fieldView(field: FieldChange): FieldView {
  const { what, before, after } = field;
  return {
    path: placeText(field).slice(0, 500),
    what,
    ...(before !== undefined && { before: short(before) }),
    ...(after !== undefined && { after: short(after) }),
  };
}

function short(text: string): string {
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text;
}
