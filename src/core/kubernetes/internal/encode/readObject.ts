/**
 * Reads the object of a text as the API server would read it into the Go struct of its kind, and returns it in the form
 * in which `decodeMessage` returns a stored object. The two are equal exactly if they have the same content.
 */

import { getOrCreate } from '../../../base/collections';
import { exact } from '../../../base/plainScalar';
import type { EditProblemCode, ExpectedType } from '../../../formats/editError';
import { childOf, type JsonObject, type JsonValue, setProperty } from '../../../formats/json';
import { nearestName } from '../../../formats/nearestName';
import type { ProblemList } from '../../../formats/problemList';
import { isNull, type MapNode, type TextNode, valueOfTextNode } from '../../../formats/textNode';
import { canonicalQuantity } from '../../quantity';
import type { FieldType, MessageType } from '../../schema';
import { emptyList, isZero, onlyField, printAbsent, zeroOf } from '../protobuf/goTime';
import { canonicalDuration, canonicalMicroTime, canonicalTime } from './readTime';

type MutableObject = Record<string, JsonValue>;

/** Fields that every object has in addition to those of its message. */
export const typeMetaNames: readonly string[] = ['apiVersion', 'kind'];

/**
 * @param before the stored object. Parts of it that the schema table does not explain may stay: a malformed quantity,
 *   or in JSON a field of a newer Kubernetes.
 * @param otherNames names that are allowed at the top level in addition to the fields of the message.
 * @returns the object's message fields. Use the result only if nothing was added to `problems`.
 */
export function readObject(
  type: MessageType,
  node: MapNode,
  before: JsonValue | undefined,
  problems: ProblemList,
  otherNames: readonly string[] = typeMetaNames,
): JsonObject {
  return new ObjectReader(problems).object(type, node, before, otherNames);
}

class ObjectReader {
  constructor(private readonly problems: ProblemList) {}

  object(
    type: MessageType,
    node: MapNode,
    before: JsonValue | undefined,
    otherNames: readonly string[] = [],
  ): MutableObject {
    const object: MutableObject = {};
    const fields = fieldsByName(type);
    for (const { name, range, value } of node.entries) {
      const field = fields.get(name);
      if (field !== undefined) {
        this.problems.within(name, () => this.field(field, value, childOf(before, name), object));
      } else if (!otherNames.includes(name) && childOf(before, name) === undefined) {
        const suggestion = this.problems.hasRoom ? nearestName(name, [...fields.keys()]) : undefined;
        this.problems.add('unknownField', range, { name, ...(suggestion !== undefined && { suggestion }) });
      }
    }
    printAbsent(type, object);
    return object;
  }

  private field(field: FieldType, node: TextNode, before: JsonValue | undefined, object: MutableObject): void {
    if (isNull(node)) {
      // encoding/json ignores null, so the field keeps its zero value. A pointer to a zero time is also printed as
      // null: if one is stored, null means that pointer.
      if (before === null && field.isPointer) {
        object[field.name] = null;
      }
      return;
    }
    const value = this.fieldValue(field, node, before) ?? emptyList(field);
    if (value !== undefined && !(field.omitsZero && isZero(value))) {
      setProperty(object, field.name, value);
    }
  }

  private fieldValue(field: FieldType, node: TextNode, before: JsonValue | undefined): JsonValue | undefined {
    if (field.shape === 'list') {
      return this.list(field, node, before);
    }
    return field.shape === 'map' ? this.map(field, node, before) : this.value(field, node, before);
  }

  /** Returns undefined for an empty list, which protobuf cannot distinguish from an absent one. */
  private list(field: FieldType, node: TextNode, before: JsonValue | undefined): JsonValue | undefined {
    if (node.kind !== 'list') {
      return this.wrong(node, 'list');
    }
    const list = node.items.map((item, index) =>
      this.problems.within(index, () => this.element(field, item, childOf(before, index))),
    );
    return list.length === 0 ? undefined : list;
  }

  private map(field: FieldType, node: TextNode, before: JsonValue | undefined): JsonValue | undefined {
    if (node.kind !== 'map') {
      return this.wrong(node, 'object');
    }
    const map: MutableObject = {};
    for (const { name, value } of node.entries) {
      this.problems.within(name, () => setProperty(map, name, this.element(field, value, childOf(before, name))));
    }
    return node.entries.length === 0 ? undefined : map;
  }

  private element(field: FieldType, node: TextNode, before: JsonValue | undefined): JsonValue {
    return (isNull(node) ? undefined : this.value(field, node, before)) ?? zeroOf(field);
  }

  private value(field: FieldType, node: TextNode, before: JsonValue | undefined): JsonValue | undefined {
    if (field.message) {
      return this.message(field.message, node, before);
    }
    if (field.type === 'RawJson') {
      return valueOfTextNode(node);
    }
    if (node.kind !== 'scalar') {
      return this.wrong(node, expectedOf[field.type]);
    }
    return this.scalar(field, node, node.value, before);
  }

  private message(type: MessageType, node: TextNode, before: JsonValue | undefined): JsonValue | undefined {
    if (type.json === 'object') {
      // The API server adds these to the claim templates of a StatefulSet, and protobuf does not store them.
      const otherNames = type.name === 'core.v1.PersistentVolumeClaim' ? typeMetaNames : [];
      return node.kind === 'map' ? this.object(type, node, before, otherNames) : this.wrong(node, 'object');
    }
    for (const field of type.fields) {
      if (field && takes(field, node)) {
        const value = this.fieldValue(field, node, before);
        return value === undefined ? undefined : onlyField(type, { [field.name]: value });
      }
    }
    if (type.json === 'list') {
      return this.wrong(node, 'list');
    }
    const isOrList = type.fields.some(field => field?.shape === 'list');
    return this.wrong(node, isOrList ? 'objectOrList' : 'objectOrBoolean');
  }

  private scalar(
    field: FieldType,
    node: TextNode,
    value: null | boolean | number | bigint | string,
    before: JsonValue | undefined,
  ): JsonValue | undefined {
    const { type } = field;
    switch (type) {
      case 'string':
        return typeof value === 'string' ? value : this.wrong(node, 'string');
      case 'bool':
        return typeof value === 'boolean' ? value : this.wrong(node, 'boolean');
      case 'int32':
        return this.wholeNumber(node, value, 32);
      case 'int64':
        return this.wholeNumber(node, value, 64);
      case 'double':
        return typeof value === 'number' || typeof value === 'bigint' ? Number(value) : this.wrong(node, 'number');
      case 'IntOrString':
        return typeof value === 'string' ? value : this.wholeNumber(node, value, 32, 'numberOrString');
      case 'Quantity':
        return this.quantity(node, value, before);
      default:
        return typeof value === 'string' ? this.parsedText(type, node, value) : this.wrong(node, expectedOf[type]);
    }
  }

  private wholeNumber(
    node: TextNode,
    value: JsonValue,
    bits: 32 | 64,
    expected: ExpectedType = 'wholeNumber',
  ): JsonValue | undefined {
    if (typeof value !== 'bigint' && !(typeof value === 'number' && Number.isInteger(value))) {
      return this.wrong(node, expected);
    }
    const whole = BigInt(value);
    return BigInt.asIntN(bits, whole) === whole ? exact(whole) : this.refuse('outOfRange', node);
  }

  private quantity(node: TextNode, value: JsonValue, before: JsonValue | undefined): JsonValue | undefined {
    if (typeof value === 'boolean') {
      return this.wrong(node, 'quantity');
    }
    const text = String(value);
    return canonicalQuantity(text) ?? (text === before ? text : this.refuse('badQuantity', node));
  }

  /** Reads the types that are strings in JSON. */
  private parsedText(type: FieldType['type'], node: TextNode, text: string): JsonValue | undefined {
    switch (type) {
      case 'bytes':
        return isGoBase64(text) ? Buffer.from(text, 'base64').toString('base64') : this.refuse('badBase64', node);
      case 'Time':
      case 'MicroTime': {
        const time = type === 'Time' ? canonicalTime(text) : canonicalMicroTime(text);
        return time === undefined ? this.refuse('badTime', node) : time;
      }
      default:
        return canonicalDuration(text) ?? this.refuse('badDuration', node);
    }
  }

  private wrong(node: TextNode, expected: ExpectedType): undefined {
    this.problems.add('wrongType', node, { expected });
  }

  private refuse(code: EditProblemCode, node: TextNode): undefined {
    this.problems.add(code, node);
  }
}

/** Go's encoding/base64 ignores line breaks and requires the padding. */
export function isGoBase64(text: string): boolean {
  const digits = text.replace(/[\r\n]/g, '');
  return digits.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(digits);
}

const expectedOf: Readonly<Record<FieldType['type'], ExpectedType>> = {
  string: 'string',
  bytes: 'base64',
  bool: 'boolean',
  int32: 'wholeNumber',
  int64: 'wholeNumber',
  double: 'number',
  Time: 'time',
  MicroTime: 'time',
  Duration: 'duration',
  Quantity: 'quantity',
  IntOrString: 'numberOrString',
  RawJson: 'object',
  message: 'object',
};

/**
 * Returns true if the shape of a node matches this field. Used for messages whose JSON is the value of one of their
 * fields.
 */
function takes(field: FieldType, node: TextNode): boolean {
  if (field.shape === 'list') {
    return node.kind === 'list';
  }
  return field.message || field.shape === 'map'
    ? node.kind === 'map'
    : node.kind === 'scalar' && typeof node.value === 'boolean';
}

const fieldsOf = new WeakMap<MessageType, ReadonlyMap<string, FieldType>>();

/** Returns every field of a message by its JSON name, including those of inline messages. */
export function fieldsByName(type: MessageType): ReadonlyMap<string, FieldType> {
  return getOrCreate(fieldsOf, type, () => {
    const found = new Map<string, FieldType>();
    for (const field of type.fields) {
      if (field?.isInline && field.message) {
        for (const [name, inner] of fieldsByName(field.message)) {
          found.set(name, inner);
        }
      } else if (field) {
        found.set(field.name, field);
      }
    }
    return found;
  });
}
