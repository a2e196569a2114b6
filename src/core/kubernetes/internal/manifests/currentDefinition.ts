/**
 * API servers store CustomResourceDefinitions in the form of apiextensions.k8s.io/v1beta1, which they no longer serve
 * since Kubernetes 1.22. Source: k8s.io/apiextensions-apiserver, pkg/apis/apiextensions/v1/conversion.go and
 * defaults.go.
 */

import { type JsonObject, objectAt, objectsAt } from '../../../formats/json';
import { withField, withoutFields } from '../../objectCopies';

/** Fields that v1beta1 has once for all versions, and v1 for each. */
const fieldsOfVersions = ['additionalPrinterColumns', 'subresources', 'validation', 'selectableFields'];

/** Returns a CustomResourceDefinition in the form of v1. */
export function currentDefinition(object: JsonObject): JsonObject {
  if (object.apiVersion !== 'apiextensions.k8s.io/v1beta1') {
    return object;
  }
  const spec = objectAt(object, 'spec');
  const stored = objectsAt(spec, 'versions');
  const named = stored.length > 0 ? stored : [{ name: spec.version ?? '', served: true, storage: true }];
  const current = withField(
    withField(
      withoutFields(spec, 'version', ...fieldsOfVersions),
      'versions',
      named.map(version => versionOf(version, spec)),
    ),
    'conversion',
    conversionOf(objectAt(spec, 'conversion')),
  );
  // v1 has no such setting for the whole definition, only inside each schema.
  return { ...object, apiVersion: 'apiextensions.k8s.io/v1', spec: withoutFields(current, 'preserveUnknownFields') };
}

function versionOf(version: JsonObject, spec: JsonObject): JsonObject {
  const columns = [objectsAt(version, 'additionalPrinterColumns'), objectsAt(spec, 'additionalPrinterColumns')].find(
    list => list.length > 0,
  );
  const schema = 'schema' in version ? objectAt(version, 'schema') : objectAt(spec, 'validation');
  const subresources = version.subresources ?? spec.subresources;
  const selectable = version.selectableFields ?? spec.selectableFields;
  const root = 'openAPIV3Schema' in schema ? objectAt(schema, 'openAPIV3Schema') : { type: 'object' };
  return {
    ...withoutFields(version, 'additionalPrinterColumns'),
    schema: { openAPIV3Schema: spec.preserveUnknownFields === true ? { ...root, [keepsUnknownFields]: true } : root },
    ...(subresources !== undefined && { subresources }),
    ...(selectable !== undefined && { selectableFields: selectable }),
    ...(columns && { additionalPrinterColumns: columns.map(columnOf) }),
  };
}

const keepsUnknownFields = 'x-kubernetes-preserve-unknown-fields';

function columnOf(column: JsonObject): JsonObject {
  const { JSONPath: path, ...others } = column;
  return path === undefined ? column : { ...others, jsonPath: path };
}

function conversionOf(conversion: JsonObject): JsonObject {
  const { webhookClientConfig: clientConfig, conversionReviewVersions, ...others } = conversion;
  return clientConfig === undefined
    ? withoutFields(conversion, 'conversionReviewVersions')
    : { ...others, webhook: { clientConfig, conversionReviewVersions: conversionReviewVersions ?? ['v1beta1'] } };
}
