/**
 * Checks a message without building its object. It accepts only what an API server writes. For anything else, the
 * decoder decides, so the two need to agree only about what is intact.
 */

import { latin1FromBytes } from '../../../base/bytes';
import { maxNesting } from '../../../base/decodingProblem';
import { wireType } from '../../../protobuf/wireReader';
import { maxMessages } from '../../decodeMessage';
import { canonicalQuantity } from '../../quantity';
import type { DecodingCheck, FieldType, MessageType } from '../../schema';

/** Well below the limit of the decoder. */
const maxDepth = maxNesting / 2;

/**
 * What follows a tag. It is an enum, because the bundle then has numbers in the loop that reads every field of a
 * cluster.
 */
enum Rule {
  Refuse,
  Bytes,
  Number,
  Seconds,
  Message,
  Quantity,
  Json,
}

/** A message type as tables, by tag. */
interface Rules {
  readonly rules: Uint8Array;
  /** True if it must have no other fields than those in `rules`. */
  readonly isClosed: boolean;
  /** For each {@link Rule.Message}. */
  readonly messages: (Rules | undefined)[];
}

/** How many more messages the current object can have. No caller awaits between setting and using it. */
let messagesLeft = 0;

/** Returns true if `decodeMessage` certainly finds no problem in a range of bytes. */
export function isIntact(
  type: MessageType,
  bytes: Uint8Array,
  start: number,
  end: number,
  check: DecodingCheck,
): boolean {
  messagesLeft = maxMessages;
  return isMessage(rulesOfType(type), bytes, start, end, 0, check === 'everything');
}

function isMessage(
  { rules, isClosed, messages }: Rules,
  bytes: Uint8Array,
  start: number,
  end: number,
  depth: number,
  checksJson: boolean,
): boolean {
  if (depth >= maxDepth || --messagesLeft <= 0) {
    return false;
  }
  let at = start;
  while (at + 1 < end) {
    let tag = bytes[at++] as number;
    if (tag >= 0x80) {
      const high = bytes[at++] as number;
      if (high >= 0x80 || at === end) {
        return false;
      }
      tag += (high - 1) << 7;
    }
    const isListed = tag < rules.length;
    if (!isListed && isClosed) {
      return false;
    }
    const rule = isListed ? (rules[tag] as Rule) : ruleOfUnknownField(tag);
    // Most fields are short strings.
    if (rule === Rule.Bytes && (bytes[at] as number) < 0x80) {
      at += 1 + (bytes[at] as number);
      continue;
    }
    if (rule === Rule.Number || rule === Rule.Seconds) {
      // Five bytes reach until the year 3058.
      at = endOfVarint(bytes, at, Math.min(end, at + (rule === Rule.Seconds ? 5 : 10)));
      if (at < 0) {
        return false;
      }
      continue;
    }
    let length = bytes[at++] as number;
    for (let shift = 7; length >>> shift !== 0 && shift < 28 && at < end; shift += 7) {
      length += ((bytes[at++] as number) - 1) << shift;
    }
    // A length that ends too early has kept the bit that announces its next byte.
    if ((bytes[at - 1] as number) >= 0x80 || length > end - at) {
      return false;
    }
    const contentEnd = at + length;
    switch (rule) {
      case Rule.Bytes:
        break;
      case Rule.Message:
        if (!isMessage(messages[tag] as Rules, bytes, at, contentEnd, depth + 1, checksJson)) {
          return false;
        }
        break;
      case Rule.Quantity:
        if (!isQuantity(bytes, at, contentEnd)) {
          return false;
        }
        break;
      case Rule.Json:
        if (checksJson && !isFieldSet(bytes, at, contentEnd)) {
          return false;
        }
        break;
      default:
        return false;
    }
    at = contentEnd;
  }
  return at === end;
}

/** Returns the offset after a varint; -1 if it does not end before `limit`. */
function endOfVarint(bytes: Uint8Array, start: number, limit: number): number {
  for (let at = start; at < limit; at++) {
    if ((bytes[at] as number) < 0x80) {
      return at + 1;
    }
  }
  return -1;
}

function ruleOfUnknownField(tag: number): Rule {
  // No field has the number 0.
  if (tag < 8) {
    return Rule.Refuse;
  }
  if ((tag & 7) === wireType.bytes) {
    return Rule.Bytes;
  }
  return (tag & 7) === wireType.varint ? Rule.Number : Rule.Refuse;
}

const rulesByType = new Map<MessageType, Rules>();

function rulesOfType(type: MessageType): Rules {
  const known = rulesByType.get(type);
  if (known) {
    return known;
  }
  const rules = createRules(type.fields.length);
  // It is stored before its fields are added, because messages can contain themselves.
  rulesByType.set(type, rules);
  for (const [number, field] of type.fields.entries()) {
    if (field) {
      setRule(rules, number, field.shape === 'map' ? smallMessage(Rule.Bytes, ruleOfValue(field)) : ruleOfValue(field));
    }
  }
  return rules;
}

/** Returns the rules of a message in which all fields are unknown. */
function createRules(numbers: number): Rules {
  const rules = Uint8Array.from({ length: 8 * numbers }, (_, tag) => ruleOfUnknownField(tag));
  return { rules, isClosed: false, messages: Array.from(rules, () => undefined) };
}

function setRule({ rules, messages }: Rules, number: number, rule: Rule | Rules): void {
  const isVarint = rule === Rule.Number || rule === Rule.Seconds;
  const tag = 8 * number + (isVarint ? wireType.varint : wireType.bytes);
  rules.fill(Rule.Refuse, 8 * number, 8 * number + 8);
  if (typeof rule === 'number') {
    rules[tag] = rule;
  } else {
    rules[tag] = Rule.Message;
    messages[tag] = rule;
  }
}

/** @param fields From the number 1 on. */
function smallMessage(...fields: readonly (Rule | Rules)[]): Rules {
  const rules = createRules(fields.length + 1);
  for (const [index, rule] of fields.entries()) {
    setRule(rules, index + 1, rule);
  }
  return rules;
}

/** A quantity or a JSON text is the only field of its message. */
const rulesOfSpecialTypes = {
  time: smallMessage(Rule.Seconds, Rule.Number),
  numbers: smallMessage(),
  quantity: { ...smallMessage(Rule.Quantity), isClosed: true },
  json: { ...smallMessage(Rule.Json), isClosed: true },
};

function ruleOfValue({ type, message }: FieldType): Rule | Rules {
  switch (type) {
    case 'string':
    case 'bytes':
      return Rule.Bytes;
    case 'bool':
    case 'int32':
    case 'int64':
      return Rule.Number;
    case 'Time':
    case 'MicroTime':
      return rulesOfSpecialTypes.time;
    case 'Duration':
    case 'IntOrString':
      return rulesOfSpecialTypes.numbers;
    case 'Quantity':
      return rulesOfSpecialTypes.quantity;
    case 'RawJson':
      return rulesOfSpecialTypes.json;
    default:
      return message ? rulesOfType(message) : Rule.Refuse;
  }
}

const maxQuantityBytes = 20;

function isQuantity(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start > maxQuantityBytes) {
    return false;
  }
  let at = start;
  while (at < end && (bytes[at] as number) >= 0x30 /* 0 */ && (bytes[at] as number) <= 0x39 /* 9 */) {
    at++;
  }
  if (at > start && isUsualSuffix(bytes, at, end)) {
    return true;
  }
  return canonicalQuantity(latin1FromBytes(bytes.subarray(start, end))) !== undefined;
}

/** Returns true for none, `m`, `Mi` and `Gi`, which nearly all quantities have. These need no string. */
function isUsualSuffix(bytes: Uint8Array, start: number, end: number): boolean {
  const first = bytes[start];
  switch (end - start) {
    case 0:
      return true;
    case 1:
      return first === 0x6d;
    case 2:
      return (first === 0x4d || first === 0x47) && bytes[start + 1] === 0x69;
    default:
      return false;
  }
}

/** The fields of a Pod in a CronJob have 13 levels. */
const maxFieldSetDepth = 16;
/** The expression needs memory for each name. */
const maxFieldSetBytes = 256 * 1024;
const fieldSet = new RegExp(`^${fieldSetPattern(maxFieldSetDepth)}$`);

function fieldSetPattern(depth: number): string {
  if (depth === 0) {
    return '{}';
  }
  const letters = String.raw`[^"\\\0-\x1f]*`;
  const name = String.raw`"${letters}(?:\\"${letters})*"`;
  return `{(?:${name}:${fieldSetPattern(depth - 1)}(?:,(?=")|(?=})))*}`;
}

/**
 * Returns true for JSON of only nested objects, as in managedFields (metav1.FieldsV1), whose names escape nothing but
 * quotes. These are half of a cluster's bytes, and an expression reads them in two thirds of the time of a loop.
 */
function isFieldSet(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start <= maxFieldSetBytes && fieldSet.test(latin1FromBytes(bytes.subarray(start, end)));
}
