/** Writes a decoded value as YAML or JSON. */

import type { JsonValue } from '../formats/json';
import { renderHex, structureLines } from '../formats/renderHex';
import { writeJson } from '../formats/writeJson';
import { writeYaml } from '../formats/writeYaml';
import { readWireStructure } from '../protobuf/wireStructure';
import type { DecodedValue, UnknownField } from './decodedValue';
import { explainPackedFields } from './internal/render/packedNotes';
import { withoutMetadataField } from './objectCopies';

/** What to omit when a value is rendered as text. */
export interface RenderOptions {
  /** Omits `metadata.managedFields`, which are longer than the rest of most objects. */
  readonly hideManagedFields?: boolean;
}

/**
 * Returns the value as a YAML document. Everything that is not part of the object is in comments, so that the text is
 * always valid YAML: fields without a name, problems, and the bytes of a value that contains no object. Text that is
 * not an object is returned unchanged.
 */
export function renderYaml(decoded: DecodedValue, options: RenderOptions = {}): string {
  const { object, text } = decoded;
  if (object === undefined && text !== undefined) {
    return text;
  }
  const notes = [...problemNotes(decoded), ...nameless(decoded), ...explainPackedFields(object)];
  if (object === undefined && decoded.structure === undefined) {
    notes.push(...renderHex(decoded.value).trimEnd().split('\n'));
  }
  const comments = notes.map(note => (note === '' ? '#\n' : `# ${note}\n`)).join('');
  return object === undefined ? comments : writeYaml(shown(object, options)) + comments;
}

/**
 * Returns the value as a JSON document. It contains only the object, because JSON has no comments. If there is no
 * object, returns the result of {@link renderYaml}.
 */
export function renderJson(decoded: DecodedValue, options: RenderOptions = {}): string {
  return decoded.object === undefined ? renderYaml(decoded, options) : writeJson(shown(decoded.object, options));
}

function shown(object: JsonValue, { hideManagedFields = false }: RenderOptions): JsonValue {
  return hideManagedFields ? withoutMetadataField(object, 'managedFields') : object;
}

function problemNotes({ problem, object, atRest }: DecodedValue): string[] {
  if (problem) {
    const part = object === undefined ? 'This value cannot be decoded' : 'A part of this value cannot be decoded';
    return [`${part}: ${problem.code} at byte ${problem.offset}.`];
  }
  if (atRest) {
    const { provider, version, keyName } = atRest;
    return [`Encrypted at rest: provider ${provider}, version ${version}, key ${JSON.stringify(keyName)}.`];
  }
  return [];
}

function nameless({ object, structure, unknownFields, value }: DecodedValue): string[] {
  if (structure !== undefined && structure.length > 0) {
    const what =
      object === undefined
        ? 'Protobuf fields, by number and wire type; their names are unknown.'
        : 'This kind is unknown here: its fields beside metadata, by number and wire type.';
    return [what, ...structureLines(structure)];
  }
  return unknownFields === undefined
    ? []
    : [
        'Fields that are unknown here, by place, number and wire type. A newer Kubernetes may have written them.',
      ].concat(unknownFields.flatMap(field => unknownLines(field, value)));
}

function unknownLines({ path, start, end }: UnknownField, value: Uint8Array): string[] {
  return [path === '' ? '(object)' : path, ...structureLines(readWireStructure(value, start, end).fields, '  ')];
}
