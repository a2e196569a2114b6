/**
 * CustomResourceDefinitions, as `v1` and as `v1beta1`, in which etcd has them.
 * Source: k8s.io/apiextensions-apiserver, pkg/apis/apiextensions/validation and pkg/apiserver/schema.
 */

import { isJsonObject } from '../../../../formats/json';
import type { Field, ResultType } from '../checkedField';
import { checkAgainstSchema, schemaTypes } from '../customResource';
import { expression } from '../expressionRules';
import {
  allowedIf,
  apply,
  dnsSubdomain,
  exactlyIf,
  fields,
  forbidden,
  forbiddenIf,
  format,
  ifSet,
  immutable,
  keys,
  lowerCase,
  matches,
  maxItems,
  maxLength,
  oneOf,
  onlyIf,
  type Rule,
  type RuleTable,
  refuseRepeated,
  refuseUnlisted,
  required,
  requiredIf,
  sameFor,
  unique,
  when,
  words,
} from '../rules';
import { reviewVersions } from './admissionRules';

const rulesKeyword = 'x-kubernetes-validations';
const isTrue = (schema: Field, name: string) => schema.child(`x-kubernetes-${name}`).is(true);
const isSchema = ({ value }: Field) => isJsonObject(value);

/**
 * Skips rules for zero values. In a schema, these are not removed in advance, because they matter in `default` and
 * `enum`.
 */
const ifNotZero = (...rules: readonly Rule[]) => when(field => !field.is('', false, null), ...rules);

const listKeys: Rule = list => {
  const items = list.sibling('items');
  const names = items.at('properties').items.map(property => property.with(property.name));
  refuseUnlisted(list.items, names, 'items.properties');
  for (const key of list.items) {
    const property = items.at('properties').child(key.text);
    if (
      property.isSet &&
      !property.at('default').isSet &&
      !items.at('required').items.some(name => name.is(key.value))
    ) {
      key.refuse('notFound', { field: 'items.required' });
    }
  }
};

const validDefault: Rule = field => {
  const { value } = field.parent ?? field;
  if (field.isSet && isJsonObject(value)) {
    checkAgainstSchema(value, field.paired(undefined));
  }
};

function ruleExpression(result: ResultType): Rule {
  return field => {
    const schema = field.parent?.parent?.parent?.value;
    expression({ variables: ['self', 'oldSelf'], result, ...(isJsonObject(schema) && { schema }) })(field);
  };
}

const anySchema = fields({
  type: ifNotZero(oneOf(schemaTypes)),
  ...sameFor(
    '',
    '$ref id patternProperties definitions dependencies additionalItems uniqueItems',
    ifNotZero(forbidden),
  ),
  additionalProperties: when(field => !field.is(true), forbiddenIf('properties')),
  items: ifSet(allowedIf(isSchema)),
  pattern: allowedIf(({ text }) => !/(?<!\\)\(\?<?[=!]/.test(text)),
  'x-kubernetes-preserve-unknown-fields': allowedIf(field => field.is(true)),
  'x-kubernetes-embedded-resource': ifNotZero(onlyIf('type', 'object')),
  'x-kubernetes-list-type': [oneOf('atomic set map'), onlyIf('type', 'array')],
  'x-kubernetes-list-map-keys': [exactlyIf('x-kubernetes-list-type', 'map'), unique(), listKeys],
  'x-kubernetes-map-type': [oneOf('granular atomic'), onlyIf('type', 'object')],
  'x-kubernetes-validations.*': fields({
    rule: [required, ruleExpression('bool')],
    messageExpression: ruleExpression('string'),
    reason: oneOf('FieldValueInvalid FieldValueForbidden FieldValueRequired FieldValueDuplicate'),
  }),
  default: validDefault,
});

/** Outside of `allOf`, `anyOf`, `oneOf` and `not`, a schema says what type each field has. */
const structural: Rule = schema => {
  if (!isTrue(schema, 'int-or-string') && !isTrue(schema, 'preserve-unknown-fields')) {
    required(schema.at('type'));
  }
  requiredIf('type', 'array')(schema.at('items'));
  if (!isTrue(schema, 'int-or-string') && schema.at('type').text === '' && schema.child(rulesKeyword).isSet) {
    schema.child(rulesKeyword).refuse('onlyWith', { when: 'type' });
  }
};

function checkSchema(schema: Field, isStructural: boolean): void {
  if (isSchema(schema)) {
    apply(isStructural ? [anySchema, structural] : anySchema, schema);
    for (const inner of words('properties.* items additionalProperties').flatMap(path => schema.all(path))) {
      checkSchema(inner, isStructural);
    }
    for (const inner of words('allOf.* anyOf.* oneOf.* not').flatMap(path => schema.all(path))) {
      checkSchema(inner, false);
    }
  }
}

const isV1 = (field: Field) => field.root.at('apiVersion').text.endsWith('/v1');

/** Definitions from before v1 keep unknown fields, and need no structural schema. */
const prunes = (field: Field) => isV1(field) || field.root.at('spec.preserveUnknownFields').is(false);

const oneStorageVersion: Rule = list => {
  const stored = list.all('*.storage').filter(field => field.is(true));
  if (list.isSet && stored.length === 0) {
    list.refuse('needsOne', { fields: ['storage: true'] });
  }
  refuseRepeated(stored);
  const names = new Set(list.all('*.name').map(({ value }) => value));
  const used = list.root.at('status.storedVersions');
  if (list.isSet && used.with(used.stored).items.some(({ value }) => !names.has(value))) {
    list.refuse('mismatch', { field: 'status.storedVersions' });
  }
};

const definitionName: Rule = spec => {
  const name = spec.root.at('metadata.name');
  const plural = spec.at('names.plural');
  const group = spec.at('group');
  if (name.isSet && !name.is(`${plural.text}.${group.text}`)) {
    (name.text.startsWith(`${plural.text}.`) ? group : plural).refuse('mismatch', { field: 'metadata.name' });
  }
};

const resourceName = format('letterLabel');
const kindName = format('letterLabel', lowerCase);
const jsonPath = [required, matches(/^\./)];

export const definitionRules: RuleTable = {
  'apiextensions.CustomResourceDefinition': {
    spec: [required, definitionName],
    ...sameFor('spec.', 'group scope names.plural names.kind', immutable),
  },
  'apiextensions.CustomResourceDefinitionSpec': {
    group: [required, dnsSubdomain, matches(/\./)],
    names: required,
    scope: [when(isV1, required), oneOf('Namespaced Cluster')],
    versions: [when(isV1, required), unique('name'), oneStorageVersion],
    'versions.*.schema': when(isV1, required),
    validation: when(
      field => prunes(field) && !field.sibling('versions').items.every(each => each.at('schema').isSet),
      required,
    ),
  },
  'apiextensions.CustomResourceDefinitionNames': {
    plural: [required, resourceName],
    singular: resourceName,
    kind: [required, kindName],
    listKind: [kindName, allowedIf(field => !field.is(field.sibling('kind').value))],
    'shortNames.*': resourceName,
    'categories.*': resourceName,
  },
  'apiextensions.CustomResourceDefinitionVersion': {
    name: [required, resourceName],
    deprecationWarning: [onlyIf('deprecated', 'true'), maxLength(256)],
    selectableFields: [maxItems(8), unique('jsonPath')],
  },
  'apiextensions.CustomResourceValidation': {
    openAPIV3Schema: [required, schema => checkSchema(schema, prunes(schema))],
    'openAPIV3Schema.type': oneOf('object'),
    'openAPIV3Schema.nullable': forbidden,
    'openAPIV3Schema.properties.metadata.type': oneOf('object'),
    'openAPIV3Schema.properties.metadata.properties': when(prunes, keys(oneOf('name generateName'))),
    ...sameFor('openAPIV3Schema.properties.', 'apiVersion.type kind.type', oneOf('string')),
  },
  'apiextensions.CustomResourceColumnDefinition': {
    name: required,
    type: [required, oneOf('string integer number boolean date')],
    format: oneOf('int32 int64 float double byte date date-time password'),
    jsonPath,
    JSONPath: jsonPath,
  },
  'apiextensions.SelectableField': { jsonPath },
  'apiextensions.CustomResourceSubresourceScale': {
    specReplicasPath: [required, matches(/^\.spec\./)],
    statusReplicasPath: [required, matches(/^\.status\./)],
    labelSelectorPath: when(({ text }) => text !== '', matches(/^\.(?:spec|status)\./)),
  },
  'apiextensions.CustomResourceConversion': {
    strategy: [required, oneOf('None Webhook')],
    webhook: exactlyIf('strategy', 'Webhook'),
    webhookClientConfig: exactlyIf('strategy', 'Webhook'),
    conversionReviewVersions: reviewVersions,
  },
  'apiextensions.WebhookConversion': { clientConfig: required, conversionReviewVersions: [required, reviewVersions] },
};
