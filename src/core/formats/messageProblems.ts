/**
 * Finds the places at which a text is not a message of a type. The library stops at the first one, has no positions,
 * and quotes values.
 */

import {
  type DescField,
  type DescMessage,
  fromJson,
  type JsonValue as LibraryValue,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf';
import { FeatureSet_FieldPresence, hasCustomJsonRepresentation } from '@bufbuild/protobuf/wkt';
import { presentItems } from '../base/collections';
import { nearestName } from './nearestName';
import type { ProblemList } from './problemList';
import { isNull, type MapNode, type TextNode } from './textNode';

/** Maximum number of names of an enum in a problem. */
const maxListed = 12;

/** Returns the value of a node as the library takes it: integers that a double cannot hold are strings. */
export function libraryValue(node: TextNode): LibraryValue {
  switch (node.kind) {
    case 'scalar':
      return typeof node.value === 'bigint' ? integerValue(node.value) : node.value;
    case 'list':
      return node.items.map(libraryValue);
    case 'map':
      return Object.fromEntries(node.entries.map(({ name, value }) => [name, libraryValue(value)]));
  }
}

function integerValue(value: bigint): number | string {
  const rounded = Number(value);
  return Number.isFinite(rounded) && BigInt(rounded) === value ? rounded : String(value);
}

/** Returns true for a time on a day such as February 30, which the library reads as a day in the next month. */
function isAfterEndOfMonth(node: TextNode): boolean {
  const day = node.kind === 'scalar' ? String(node.value).slice(0, 'YYYY-MM-DD'.length) : '';
  return !new Date(day).toJSON()?.startsWith(day);
}

/** Adds to `problems` why a node is not a message of a type. */
export function findMessageProblems(
  root: TextNode,
  rootType: DescMessage,
  registry: Registry,
  problems: ProblemList,
): void {
  const isRead = (type: DescMessage, value: LibraryValue) => {
    try {
      fromJson(type, value, { registry });
      return true;
    } catch {
      return false;
    }
  };

  const checkMessage = (node: TextNode, type: DescMessage) => {
    const isTime = type.typeName === 'google.protobuf.Timestamp';
    if (node.kind === 'map' && !hasCustomJsonRepresentation(type)) {
      checkFields(node, type);
    } else if (problems.hasRoom && (!isRead(type, libraryValue(node)) || (isTime && isAfterEndOfMonth(node)))) {
      problems.add(isTime ? 'badTime' : 'notOfType', node, { declared: type.typeName });
    }
  };

  const checkFields = (node: MapNode, { fields }: DescMessage) => {
    const set = new Set<DescField>();
    for (const { name, range, value } of node.entries) {
      const field = fields.find(each => each.name === name || each.jsonName === name);
      const rival = field?.oneof?.fields.find(each => set.has(each));
      if (!field) {
        const suggestion = problems.hasRoom
          ? nearestName(
              name,
              fields.map(each => each.name),
            )
          : undefined;
        problems.add('unknownField', range, { name, ...(suggestion && { suggestion }) });
      } else if (set.has(field)) {
        problems.add('duplicateKey', range, { name });
      } else if (rival && !isNull(value)) {
        problems.add('excludedField', range, { name, declared: rival.name });
      } else if (!isNull(value)) {
        set.add(field);
        problems.within(name, () => checkField(value, field));
      }
    }
    for (const { name } of fields.filter(
      each => each.presence === FeatureSet_FieldPresence.LEGACY_REQUIRED && !set.has(each),
    )) {
      problems.add('missingField', { start: node.start, end: node.start }, { name });
    }
  };

  const checkField = (node: TextNode, field: DescField) => {
    if (field.fieldKind === 'list' && node.kind === 'list') {
      for (const [index, item] of node.items.entries()) {
        problems.within(index, () => checkItem(item, field, value => [value]));
      }
    } else if (field.fieldKind === 'map' && node.kind === 'map') {
      for (const { name, value: item } of node.entries) {
        problems.within(name, () => checkItem(item, field, value => ({ [name]: value })));
      }
    } else if (field.fieldKind === 'list' || field.fieldKind === 'map') {
      problems.add('wrongType', node, { expected: field.fieldKind === 'list' ? 'list' : 'object' });
    } else {
      checkItem(node, field, value => value);
    }
  };

  /** @param asField returns the value of a field that has only this item. */
  const checkItem = (node: TextNode, field: DescField, asField: (item: LibraryValue) => LibraryValue) => {
    if (field.message) {
      checkMessage(node, field.message);
    } else if (problems.hasRoom && !isRead(field.parent, { [field.name]: asField(libraryValue(node)) })) {
      const names = field.enum?.values.map(({ name }) => name);
      if (names) {
        problems.add('notInEnum', node, {
          declared: presentItems([...names.slice(0, maxListed), names.length > maxListed && '…']).join(', '),
        });
      } else if (field.scalar === ScalarType.STRING) {
        problems.add('wrongType', node, { expected: 'string' });
      } else if (field.scalar === ScalarType.BYTES) {
        problems.add('badBase64', node);
      } else {
        problems.add('notOfType', node, { declared: ScalarType[field.scalar as ScalarType].toLowerCase() });
      }
    }
  };

  checkMessage(root, rootType);
}
