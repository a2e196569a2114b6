/**
 * Reads what the rules need from a value. Most writes only change a status, and are classified without decoding them.
 */

import { ProblemError } from '../../base/decodingProblem';
import { equalJson, fieldAt, type JsonObject, type JsonValue, listAt, objectAt, textAt } from '../../formats/json';
import type { DecodedValue } from '../../kubernetes/decodedValue';
import { FieldSelection, selectFields } from '../../kubernetes/fieldSelection';
import { managedFieldsBytes } from '../../kubernetes/managedFieldsBytes';
import { hasEnvelope, readerInsideEnvelope } from '../../kubernetes/objectEnvelope';
import type { DecodingCheck } from '../../kubernetes/schema';
import { wholeObject } from '../../kubernetes/shownValue';
import { type WireReader, wireType } from '../../protobuf/wireReader';
import { decodePartly } from '../../values/decodeValue';

const fieldsWithoutContent: ReadonlySet<string> = new Set(['metadata', 'status', 'apiVersion']);

/** The maximum size of a value to decode, in bytes. It is the default limit of etcd. */
const maxDecoded = 1.5 * 1024 * 1024;

/** It takes longest, because it lists the fields of a manager in JSON. */
const ownedFields = 'metadata.managedFields.fieldsV1';

/** The fields that the rules read. Those that compare two values, or search one, need nearly all of them. */
export const fieldsFor = {
  managers: FieldSelection.all,
  object: FieldSelection.all.without('metadata.managedFields'),
  comparison: FieldSelection.all.without(ownedFields, 'status'),
  state: FieldSelection.all.without(ownedFields, 'spec.template', 'spec.containers', 'spec.volumes'),
  metadata: selectFields('metadata').without(ownedFields),
  lease: selectFields('spec.renewTime', 'spec.holderIdentity'),
} satisfies Record<string, FieldSelection>;

export function decodedIn(
  value: Uint8Array | undefined,
  fields: FieldSelection,
  check?: DecodingCheck,
): DecodedValue | undefined {
  return value && value.length <= maxDecoded ? decodePartly(value, fields, check) : undefined;
}

/** Returns undefined for a value that is missing, encrypted, or no object. */
export function objectIn(value: Uint8Array | undefined, fields = fieldsFor.object): JsonObject | undefined {
  return wholeObject(decodedIn(value, fields));
}

/**
 * Returns a reason if it is a single word, as the reasons of Kubernetes are. Free text is dropped, because it can quote
 * secrets.
 */
export function reasonIn(text: string | undefined): string | undefined {
  return text !== undefined && /^[A-Za-z]{1,60}$/.test(text) ? text : undefined;
}

/** Returns the most important part that differs, apart from the status and from what the API server maintains. */
export function changedPart(before: JsonObject, after: JsonObject): 'content' | 'labels' | 'annotations' | undefined {
  const names = [...Object.keys(before), ...Object.keys(after)];
  if (names.some(name => !fieldsWithoutContent.has(name) && !equalJson(before[name], after[name]))) {
    return 'content';
  }
  return (['labels', 'annotations'] as const).find(
    name => !equalJson(fieldAt(before, ['metadata', name]), fieldAt(after, ['metadata', name])),
  );
}

interface Sections {
  readonly bytes: Buffer;
  /** The start and end offsets of each section. `metadata` ends before managedFields. */
  readonly metadata: readonly [number, number];
  readonly spec: readonly [number, number];
  readonly status: readonly [number, number];
}

/** Finds the fields 1 to 3 of an object in protobuf. Undefined if it has others. */
function sectionsOf(value: Uint8Array): Sections | undefined {
  try {
    return hasEnvelope(value) ? readSections(value) : undefined;
  } catch (error) {
    if (error instanceof ProblemError) {
      return undefined;
    }
    throw error;
  }
}

function section(reader: WireReader, number: number): readonly [number, number] | undefined {
  return reader.tag() === (number << 3) + wireType.bytes ? [reader.lengthDelimited(), reader.position] : undefined;
}

function readSections(value: Uint8Array): Sections | undefined {
  const reader = readerInsideEnvelope(value);
  const start = reader.position;
  const managed = managedFieldsBytes(reader);
  reader.position = start;
  const metadata = section(reader, 1);
  const spec = section(reader, 2);
  const status = section(reader, 3);
  const bytes = Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return metadata && spec && status && !reader.hasMore
    ? { bytes, metadata: [metadata[0], metadata[1] - managed], spec, status }
    : undefined;
}

/**
 * Returns true if only the third field differs, which is the status of Pods, nodes and workloads. Also returns false if
 * the values would have to be decoded.
 */
export function differsOnlyInStatus(before: Uint8Array, after: Uint8Array): boolean {
  const a = sectionsOf(before);
  const b = sectionsOf(after);
  return (
    a !== undefined &&
    b !== undefined &&
    a.bytes.compare(b.bytes, ...b.metadata, ...a.metadata) === 0 &&
    a.bytes.compare(b.bytes, ...b.spec, ...a.spec) === 0
  );
}

export interface Readiness {
  readonly isReady: boolean;
  /** True for a Pod or a Job that has done its work. */
  readonly isFinished: boolean;
  /** True if the status of a Pod can name a problem, so that it is worth decoding. */
  readonly hasReason: boolean;
}

const podProblem = /BackOff|ErrImage|InvalidImageName|Error|OOMKilled|Evicted|Unschedulable|SchedulingGated|CannotRun/;
/** In protobuf: a condition begins with its type and its status, and the status of a Pod with its phase. */
const ready = '\n\x05Ready\x12\x04True';
const succeeded = '\n\x09Succeeded';
const complete = '\n\x08Complete\x12\x04True';

export function readinessOf(value: Uint8Array): Readiness {
  const sections = sectionsOf(value);
  if (sections) {
    const status = sections.bytes.toString('latin1', ...sections.status);
    const isReady = status.includes(ready);
    const isFinished = !isReady && (status.startsWith(succeeded) || status.includes(complete));
    return {
      isReady,
      isFinished,
      hasReason: status.includes('DisruptionTarget') || (!isReady && podProblem.test(status)),
    };
  }
  const object = objectIn(value);
  const isFinished =
    textAt(object, 'status', 'phase') === 'Succeeded' || conditionOf(object, 'Complete', 'True') !== undefined;
  const isReady = conditionOf(object, 'Ready', 'True') !== undefined;
  return {
    isReady,
    isFinished,
    hasReason: !(isReady || isFinished) || conditionOf(object, 'DisruptionTarget') !== undefined,
  };
}

/** Returns true if a container of a Pod has failed before, even if it is ready now. */
export function hasFailed(value: Uint8Array): boolean {
  const sections = sectionsOf(value);
  return sections !== undefined && podProblem.test(sections.bytes.toString('latin1', ...sections.status));
}

/** Returns a condition in the status of an object, optionally only if it has a certain status. */
export function conditionOf(object: JsonObject | undefined, type: string, status?: string): JsonValue | undefined {
  return listAt(object, 'status', 'conditions').find(
    each => textAt(each, 'type') === type && (status === undefined || textAt(each, 'status') === status),
  );
}

/** Returns the labels of a Pod, or those that a workload gives to its Pods. */
export function podLabelsOf(object: JsonObject | undefined): JsonValue | undefined {
  return fieldAt(object, [...(object?.kind === 'Pod' ? [] : ['spec', 'template']), 'metadata', 'labels']);
}

/** Returns true for a short value that is specific enough to be recognized in a message, such as a host or a path. */
export function isAddress(value: JsonValue): value is string {
  return typeof value === 'string' && /^[\w.:/-]{8,200}$/.test(value) && /[a-z][.:/]|\d\.\d+\.\d+\./.test(value);
}

/** Returns JSON in which large integers can be rounded: it is only searched and compared. */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value ?? null, (_, each) => (typeof each === 'bigint' ? Number(each) : each));
}

/** Returns the selector of a Service as a label selector, or none: an empty one selects no Pod. */
export function serviceSelectors(service: JsonValue | undefined): JsonValue[] {
  const matchLabels = objectAt(service, 'spec', 'selector');
  return Object.keys(matchLabels).length > 0 ? [{ matchLabels }] : [];
}
