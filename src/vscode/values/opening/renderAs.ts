/** Renders a value in a format that is not its default. These documents are read-only. */

import * as l10n from '@vscode/l10n';
import { maxShown, type ObjectForm } from '#capabilities/values/shared/documentFormat';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { renderHex, structureLines } from '#core/formats/renderHex';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { readWireStructure } from '#core/protobuf/wireStructure';
import { binaryLanguage } from '#manifest/ids';
import type { DocumentFormat } from '../../shared/targets/keyUri';
import type { RenderedValue } from './loadedDocument';
import { aboutValue, maxDumped, renderObject } from './renderDocument';

/** Length of `k8s\0`, which precedes the envelope. */
const magicLength = 4;

/** Returns the formats in which a value can be shown. */
export function formatsOf(decoded: DecodedValue): readonly DocumentFormat[] {
  const { format, object, value } = decoded;
  const isObject = object !== undefined && value.length <= maxShown;
  return [
    ...(isObject ? (['yaml', 'json'] as const) : []),
    'hex',
    ...(format === 'kubernetes-protobuf' || format === 'protobuf' ? (['structure'] as const) : []),
  ];
}

/**
 * Renders a value in a format, or as a hex dump if the value no longer has this format since the document was opened.
 */
export async function renderAs(
  decoded: DecodedValue,
  format: DocumentFormat,
  form: ObjectForm,
): Promise<RenderedValue> {
  const about = aboutValue(decoded, false);
  switch (formatsOf(decoded).includes(format) ? format : 'hex') {
    case 'yaml':
    case 'json':
      return { ...about, ...(await renderObject(decoded, { ...form, language: format as 'yaml' | 'json' })) };
    case 'structure':
      return { ...about, content: bytesFromText(structureText(decoded)), language: binaryLanguage };
    case 'hex':
      return { ...about, content: bytesFromText(hexText(decoded)), language: binaryLanguage };
  }
}

function hexText({ value }: DecodedValue): string {
  return renderHex(value, { limit: maxDumped });
}

function structureText({ format, value }: DecodedValue): string {
  const isEnveloped = format === 'kubernetes-protobuf';
  const { fields, problem } = readWireStructure(value, isEnveloped ? magicLength : 0, value.length);
  return presentItems([
    isEnveloped
      ? l10n.t(
          'The fields of this value after its magic number, by number and wire type: the envelope (runtime.Unknown) with the object in field 2.',
        )
      : l10n.t('The fields of this value, by number and wire type.'),
    problem &&
      l10n.t('Incomplete: {problem} at byte {offset}.', { problem: problem.code, offset: String(problem.offset) }),
    '',
    ...structureLines(fields),
    '',
  ]).join('\n');
}
