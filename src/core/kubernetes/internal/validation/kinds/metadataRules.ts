/** What all kinds share. Source: k8s.io/apimachinery, pkg/api/validation and pkg/apis/meta/v1/validation. */

import type { StringFormatName } from '../../../stringFormats';
import type { Field } from '../checkedField';
import {
  dnsLabel,
  exactlyIf,
  fields,
  format,
  ifSet,
  immutable,
  keys,
  labelValue,
  lowerCase,
  notNegative,
  oneOf,
  qualifiedName,
  type Rule,
  type RuleTable,
  refuseRepeated,
  required,
  when,
  words,
} from '../rules';

export const labels: Rule = map => {
  for (const entry of map.items) {
    qualifiedName(entry.with(entry.name));
    labelValue(entry);
  }
};

/** Limits the bytes of a whole map. */
export function maxTotal(max: number, sizeOf: (entry: Field) => number): Rule {
  return map =>
    map.items.reduce((sum, entry) => sum + sizeOf(entry), 0) > max ? map.refuse('tooLong', { max }) : undefined;
}

export const entrySize = ({ name, text }: Field) => Buffer.byteLength(`${name}${text}`);

export const annotations = [keys(format('qualifiedName', lowerCase)), maxTotal(256 * 1024, entrySize)];

const oneController: Rule = owners =>
  refuseRepeated(owners.all('*.controller').filter(controller => controller.is(true)));

const finalizers: Rule = list => {
  const names = list.items.map(({ text }) => text);
  if (names.includes('orphan') && names.includes('foregroundDeletion')) {
    list.refuse('onlyOne', { fields: ['orphan', 'foregroundDeletion'] });
  }
  if (list.sibling('deletionTimestamp').stored) {
    list.addedItems[0]?.refuse('forbidden', { when: 'deletionTimestamp' });
  }
};

/** Returns a rule that accepts one of the standard names, or a name with a domain prefix. */
export function standardOrPrefixed(names: string): Rule {
  const standard = words(names);
  return when(field => !field.is(...standard), format('prefixedName'));
}

export const builtInFinalizer = standardOrPrefixed('kubernetes orphan foregroundDeletion');

/** The kinds whose names are not DNS subdomains. */
const nameFormats: readonly (readonly [StringFormatName, RegExp])[] = [
  ['dnsLabel', /^(?:core\.(?:Namespace|Service)|apps\.StatefulSet)$/],
  [
    'pathSegment',
    /^(?:rbac|certificates|policy|apiregistration|apiserverinternal)\.|\.(?:Event|IPAddress|CSIDriver|LeaseCandidate|PersistentVolume|PersistentVolumeClaim)$/,
  ],
];

const groupsWithPrefixedFinalizers = /^(?:core|apps|autoscaling|batch|discovery|networking|rbac|storage)\./;

/**
 * Returns the rules for the metadata of an object. The metadata of a template has fewer rules.
 * @param kind The name of the kind in the tables, `custom` for a custom resource, or undefined if the kind is unknown.
 */
export function objectMetadata(kind: string | undefined): Rule {
  return fields({
    name: format(kind ? (nameFormats.find(([, kinds]) => kinds.test(kind))?.[0] ?? 'dnsSubdomain') : 'pathSegment'),
    namespace: when(({ text }) => text !== '', dnsLabel),
    generation: notNegative,
    labels,
    annotations,
    finalizers,
    'finalizers.*': groupsWithPrefixedFinalizers.test(kind ?? '') ? builtInFinalizer : qualifiedName,
    ownerReferences: oneController,
    'ownerReferences.*.apiVersion': [required, format('apiVersion')],
    'ownerReferences.*.kind': required,
    'ownerReferences.*.name': required,
    'ownerReferences.*.uid': required,
    // Only a deletion sets these two fields. If an edit removes them, the API server keeps the stored values.
    deletionTimestamp: when(({ isSet, stored }) => isSet && stored === undefined, immutable),
    deletionGracePeriodSeconds: ifSet(immutable),
  });
}

export const metadataRules: RuleTable = {
  'meta.LabelSelector': { matchLabels: labels },
  'meta.LabelSelectorRequirement': {
    key: [required, qualifiedName],
    operator: [required, oneOf('In NotIn Exists DoesNotExist')],
    values: exactlyIf('operator', 'In NotIn'),
    'values.*': labelValue,
  },
};
