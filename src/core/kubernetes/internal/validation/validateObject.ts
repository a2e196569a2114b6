import { withTimeLimit } from '../../../base/textPattern';
import { equalJson, type JsonObject, pathText } from '../../../formats/json';
import { withoutFields } from '../../objectCopies';
import type { Refusal, Validation } from '../../refusal';
import { findKind } from '../../schema';
import { asDecoded } from './asDecoded';
import { Field, type Finding, type Findings, maxFindings, newFindings } from './checkedField';
import { checkAgainstSchema, checkScale, definedVersion, withSchemaDefaults } from './customResource';
import { objectMetadata } from './kinds/metadataRules';
import { checkEntries, checkedName, checkMessage } from './messageRules';

/** The time limit for the fields of one object, and again for its expressions. Real objects take a few milliseconds. */
const maxMilliseconds = { builtIn: 10_000, custom: 2000 };

/** How the objects of a kind are checked. */
interface Checker {
  /** Returns an object as the API server sees it when it begins to validate. */
  prepare(object: JsonObject): JsonObject;
  check(object: Field): void;
  /** True if the API server ignores the status in an update of the object. */
  readonly ignoresStatus: boolean;
}

function checkerOf(root: JsonObject, definition: JsonObject | undefined): Checker {
  const [apiVersion = '', kind = ''] = [root.apiVersion, root.kind].map(each => (typeof each === 'string' ? each : ''));
  const type = findKind(apiVersion, kind);
  const name = checkedName(type?.name ?? `${apiVersion}.${kind}`.replace(/^(apiregistration)\.k8s\.io\//, '$1.'));
  const version = definition && !type ? definedVersion(definition, apiVersion) : undefined;
  const metadata = objectMetadata(version ? 'custom' : name);
  return {
    ignoresStatus: version ? version.subresources.status !== undefined : name !== undefined,
    prepare(object) {
      if (type) {
        return asDecoded(type, object);
      }
      return version ? (withSchemaDefaults(version.schema, object) as JsonObject) : object;
    },
    check(object) {
      metadata(object.at('metadata'));
      if (version) {
        checkAgainstSchema(version.schema, object, { prunes: version.prunes, isPaired: true });
        checkScale(version, object);
      } else if (name === undefined) {
        object.skip(type ? 'kind' : 'definition');
      } else if (type) {
        checkMessage(type, object);
      } else {
        checkEntries(name, object);
      }
    },
  };
}

/**
 * Runs a job. Returns false if it exceeds the time limit or the stack, or fails on a value that cannot be converted to
 * a string.
 */
function completes(job: () => void, milliseconds: number): boolean {
  try {
    return withTimeLimit(() => [job()], milliseconds) !== undefined;
  } catch (error) {
    if (error instanceof RangeError || error instanceof TypeError) {
      return false;
    }
    throw error;
  }
}

async function collectFindings(
  checker: Checker,
  object: JsonObject,
  stored: JsonObject | undefined,
  milliseconds: number,
): Promise<Findings & { readonly isComplete: boolean }> {
  const findings = newFindings();
  let isComplete = completes(() => {
    const before = stored && checker.prepare(stored);
    const edited = object === stored && before ? before : checker.prepare(object);
    const root = new Field(findings, edited, before);
    if (checker.ignoresStatus && root.at('status').isChanged) {
      root.at('status').skip('status');
    }
    const status: JsonObject = before?.status === undefined ? {} : { status: before.status };
    checker.check(checker.ignoresStatus ? root.with({ ...withoutFields(edited, 'status'), ...status }) : root);
  }, milliseconds);
  if (isComplete && findings.celJobs.length > 0) {
    const cel = await import('./cel');
    isComplete = completes(() => findings.celJobs.map(job => job(cel)), milliseconds);
  }
  return { ...findings, isComplete: isComplete && findings.refusals.length < maxFindings };
}

/**
 * Returns what an API server would refuse about an object, except for what it would also refuse about the stored one.
 * Values of a wrong type in built-in kinds, and a changed name or uid, are left to `encodeEdit`. Can take seconds for a
 * hostile definition: outside of a thread, call `validateInThread`.
 *
 * @param stored undefined for a new object.
 * @param definition the CustomResourceDefinition of a custom resource, as `v1` or as `v1beta1`, in which etcd has it.
 * @param milliseconds the limit of each step.
 */
export async function validateObject(
  object: JsonObject,
  stored?: JsonObject,
  definition?: JsonObject,
  milliseconds = definition ? maxMilliseconds.custom : maxMilliseconds.builtIn,
): Promise<Validation> {
  const checker = checkerOf(object, definition);
  const { refusals, unchecked, isComplete } = await collectFindings(checker, object, stored, milliseconds);
  const before =
    stored && refusals.length > 0 ? await collectFindings(checker, stored, stored, milliseconds) : undefined;
  const candidates = before?.isComplete === false ? refusals.filter(({ field }) => field.isChanged) : refusals;
  return {
    refusals: distinct(newRefusals(candidates, before?.refusals ?? []), ({ code, facts }) =>
      code === 'rule' ? facts.message : code,
    ),
    unchecked: distinct(isComplete ? unchecked : [...unchecked, { path: [], reason: 'limit' }], ({ reason }) => reason),
  };
}

/**
 * Returns the refusals that the stored object does not have for the same value. An element of a list may have moved.
 */
function newRefusals(found: readonly Finding[], stored: readonly Finding[]): Refusal[] {
  const keyOf = ({ path, code }: Refusal) => code + pathText(path.map(part => (typeof part === 'number' ? 0 : part)));
  const remaining = stored.map(({ refusal, field }) => ({ key: keyOf(refusal), value: field.value }));
  return found.flatMap(({ refusal, field }) => {
    const key = keyOf(refusal);
    const index = remaining.findIndex(each => each.key === key && equalJson(each.value, field.value));
    if (index < 0) {
      return [refusal];
    }
    remaining.splice(index, 1);
    return [];
  });
}

/** Keeps one finding of each kind for each field. */
function distinct<Item extends Pick<Refusal, 'path'>>(items: readonly Item[], sortOf: (item: Item) => string): Item[] {
  return [...new Map(items.map(item => [JSON.stringify([item.path, sortOf(item)]), item])).values()];
}
