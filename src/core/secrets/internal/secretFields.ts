/**
 * Judges a field or an element of a list by its name and its neighbors. Answers for agents and descriptions of changes
 * both ask this.
 */

import { getOrCreate } from '../../base/collections';
import { isJsonObject, type JsonObject, type JsonValue } from '../../formats/json';
import { isSecretName, refersToSecret } from '../secretNames';
import { credentialsIn } from './credentials';

/** Fields of Kubernetes whose names suggest a secret, but which only refer to one. */
const references =
  /^(secretName|secretRef|secretKeyRef|imagePullSecrets|automountServiceAccountToken|serviceAccountToken)$/;
/** All fields of an object that refers to a Secret. */
const referenceFields = /^(name|secretName|namespace|kind|group|apiGroup|key|optional|items|defaultMode)$/;

/**
 * The two halves of a pair: `name` and `value` of a variable, `path` of a patch, `default` of a parameter,
 * `parameterKey` and `parameterValue`.
 */
const pairedName = /^(?:name|key|path|type|\w{1,40}(?:Name|Key))$/i;
const pairedValue = /^(?:val|values?|default|content|\w{1,40}Value)$/i;

/** Returns true if the value of a field is secret, whatever it contains. */
export function isSecretField(object: JsonObject, name: string, isKubernetes: boolean): boolean {
  const field = object[name];
  const marks = (text: string) => isSecretName(text) && !describesSecret(text, field);
  if (marks(name)) {
    const isNamed = references.test(name) && (typeof field !== 'string' || name !== 'serviceAccountToken');
    return !(isKubernetes && (isNamed || isReference(name, field)));
  }
  const names = pairedValue.test(name) ? firstNames(object) : [];
  return names.some(each => pairedName.test(each) && typeof object[each] === 'string' && marks(object[each]));
}

function describesSecret(name: string, field: JsonValue | undefined): boolean {
  return (typeof field === 'string' || typeof field === 'number') && refersToSecret(name, String(field));
}

/** A larger object is no pair. */
const maxPairFields = 20;
const knownNames = new WeakMap<JsonObject, readonly string[]>();

/** The result is kept, because an object can have thousands of fields that ask for it. */
function firstNames(object: JsonObject): readonly string[] {
  return getOrCreate(knownNames, object, () => Object.keys(object).slice(0, maxPairFields));
}

/**
 * Returns the words before a field in a command: a container has the program in `command`, and its options in `args`.
 */
export function wordsBefore({ command }: JsonObject, name: string): readonly JsonValue[] {
  return name === 'args' && command !== undefined ? [command].flat().slice(0, maxArguments) : [];
}

/** The limits of a list that is read as a command: its elements, and the characters of each. */
const maxArguments = 200;
const maxArgument = 500;

/**
 * Returns a test for the secret elements of a list: what follows a secret option, and the credentials of the command
 * that it is.
 */
export function secretElements(
  list: readonly JsonValue[],
  start: readonly JsonValue[] = [],
): (index: number) => boolean {
  const isOption = (each: JsonValue | undefined): each is string => typeof each === 'string' && /^-[\w-]/.test(each);
  const words = list.length <= maxArguments && list.some(isOption) ? [...start, ...list] : [];
  const command = words.filter(each => typeof each === 'string' && each.length <= maxArgument).join(' ');
  const credentials = credentialsIn(command).filter(each => each !== '');
  return index => {
    const before = list[index - 1];
    const element = String(typeof list[index] === 'object' ? '' : list[index]);
    const followsOption = isOption(before) && /^[\w-]{2,80}$/.test(before) && isSecretName(before);
    return (
      (followsOption && !refersToSecret(before, element)) ||
      credentials.some(each => (each.length >= minCopied ? element.includes(each) : element === each))
    );
  };
}

/** Characters. A shorter credential is also a part of other arguments. */
const minCopied = 6;

/**
 * Returns true for an object that names a Secret, or a list of them. Beside a `name`, a `key` can be the credential
 * itself.
 */
function isReference(name: string, value: JsonValue | undefined): boolean {
  return [value]
    .flat()
    .every(
      each =>
        isJsonObject(each) &&
        ('name' in each || 'secretName' in each) &&
        (name.endsWith('Ref') || !('key' in each)) &&
        Object.keys(each).every(field => referenceFields.test(field)),
    );
}
