/** Finds the rules of the messages of built-in kinds, and applies them to an object. */

import { getOrCreate } from '../../../base/collections';
import type { MessageType } from '../../schema';
import { fieldsByName } from '../encode/readObject';
import type { Field } from './checkedField';
import { accessRules } from './kinds/accessRules';
import { admissionRules } from './kinds/admissionRules';
import { clusterRules } from './kinds/clusterRules';
import { containerRules } from './kinds/containerRules';
import { definitionRules } from './kinds/definitionRules';
import { deviceRules } from './kinds/deviceRules';
import { metadataRules } from './kinds/metadataRules';
import { networkRules } from './kinds/networkRules';
import { podRules } from './kinds/podRules';
import { storageRules } from './kinds/storageRules';
import { workloadRules } from './kinds/workloadRules';
import { applyEntries, type Rule, type RuleEntry, type RuleTable, required, words } from './rules';

export const ruleTables: readonly RuleTable[] = [
  metadataRules,
  containerRules,
  podRules,
  workloadRules,
  storageRules,
  networkRules,
  clusterRules,
  accessRules,
  admissionRules,
  deviceRules,
  definitionRules,
];

const byName = new Map<string, RuleEntry[]>();
for (const [names, rules] of ruleTables.flatMap(table => Object.entries(table))) {
  for (const name of words(names)) {
    byName.set(name, [...(byName.get(name) ?? []), ...Object.entries(rules)]);
  }
}

/** Returns `apps.Deployment` for `apps.v1.Deployment`. */
export const tableName = (message: string): string => message.replace(/\.v\w+\./, '.');

/** Versions that are no longer served, and whose rules differ from those of today. */
const formerVersions =
  /^(?:apps|autoscaling|batch|discovery|events|flowcontrol|rbac|node)\.v\d[ab]|^\w+\.v1beta1\.(?:Ingress|\w+WebhookConfiguration|CertificateSigningRequest)$|^resource\.v1alpha3\.Resource(?:Claim|Slice)/;

/** Returns the name of a kind in the rule tables; undefined if they have no rules for it. */
export function checkedName(message: string): string | undefined {
  return byName.has(tableName(message)) && !formerVersions.test(message) ? tableName(message) : undefined;
}

const byType = new Map<MessageType, readonly RuleEntry[]>();

/** Returns the rules of a message and of those that are inline in it, for the fields that its version has. */
function rulesOf(type: MessageType): readonly RuleEntry[] {
  return getOrCreate(byType, type, () => {
    const known = fieldsByName(type);
    return [
      ...(byName.get(tableName(type.name)) ?? []).filter(
        ([path]) => path === '.' || known.has(path.split('.')[0] ?? ''),
      ),
      ...type.fields.flatMap(field => (field?.isInline && field.message ? rulesOf(field.message) : [])),
    ];
  });
}

/** Applies the rules of a kind that is stored as JSON, and so has no protobuf message. */
export function checkEntries(name: string, object: Field): void {
  applyEntries(byName.get(name) ?? [], object);
}

/** The API server validates neither the status in an update of the object, nor the selector of a metric. */
function isIgnored(type: MessageType, { name, parent, root }: Field): boolean {
  return name === 'status' ? parent === root : name === 'selector' && type.name.endsWith('.MetricIdentifier');
}

export function checkMessage(type: MessageType, object: Field): void {
  applyEntries(rulesOf(type), object);
  const known = fieldsByName(type);
  for (const field of object.items) {
    const { message, shape } = known.get(String(field.name)) ?? {};
    if (message?.json === 'object' && !isIgnored(type, field)) {
      for (const item of shape === 'single' ? [field] : field.items) {
        checkMessage(message, item);
      }
    }
  }
}

export interface FieldFacts {
  /** True if the API server refuses the message without the field. A field with a default is not required. */
  readonly isRequired: boolean;
  /** The values of an enumeration; for a list, those of its elements. */
  readonly values: readonly string[] | undefined;
}

/** Returns the facts about a field that hold wherever its message is used. */
export function fieldFacts(type: MessageType, name: string): FieldFacts {
  const rulesAt = (path: string): Rule[] => rulesOf(type).flatMap(([each, rules]) => (each === path ? rules : []));
  return {
    isRequired: rulesAt(name).includes(required),
    values: [...rulesAt(name), ...rulesAt(`${name}.*`)].find(({ values }) => values)?.values,
  };
}
