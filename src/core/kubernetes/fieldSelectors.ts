/**
 * The option `--field-selector` of kubectl. Source: AddFieldLabelConversionFunc in pkg/apis of Kubernetes 1.38, and the
 * functions for selectable fields in pkg/registry.
 */
import { EtcdscopeError } from '../base/errors';
import { fieldAt, type JsonValue } from '../formats/json';

/** The fields of each resource, besides name and namespace. Any other one is refused: a typo would match everything. */
const selectableFields: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    pods: [
      'spec.nodeName',
      'spec.restartPolicy',
      'spec.schedulerName',
      'spec.serviceAccountName',
      'spec.hostNetwork',
      'status.phase',
      'status.podIP',
      'status.nominatedNodeName',
    ],
    events: [
      'involvedObject.kind',
      'involvedObject.namespace',
      'involvedObject.name',
      'involvedObject.uid',
      'involvedObject.apiVersion',
      'involvedObject.resourceVersion',
      'involvedObject.fieldPath',
      'reason',
      'reportingComponent',
      'source',
      'type',
    ],
    secrets: ['type'],
    services: ['spec.clusterIP', 'spec.type'],
    namespaces: ['status.phase'],
    nodes: ['spec.unschedulable'],
    replicationcontrollers: ['status.replicas'],
    jobs: ['status.successful'],
    certificatesigningrequests: ['spec.signerName'],
    clustertrustbundles: ['spec.signerName'],
    podcertificaterequests: ['spec.signerName', 'spec.podName', 'spec.nodeName'],
    resourceslices: ['spec.nodeName', 'spec.driver', 'spec.pool.name'],
  }),
);

/** Returns a field as the API server compares it. An object omits flags that are false, and counts that are 0. */
function readField(object: JsonValue, field: string): string {
  const at = (path: string) => fieldAt(object, path.split('.'));
  switch (field) {
    case 'spec.hostNetwork':
    case 'spec.unschedulable':
      return String(at(field) ?? false);
    case 'status.replicas':
      return String(at(field) ?? 0);
    case 'status.successful':
      return String(at('status.succeeded') ?? 0);
    case 'source':
      return String(at('source.component') || at('reportingComponent') || '');
    default:
      return String(at(field) ?? '');
  }
}

/**
 * Returns the test for a selector such as `status.phase!=Running,spec.nodeName=worker-1`.
 * @param resource Such as `pods`.
 * @throws EtcdscopeError `input.badOption`.
 */
export function compileFieldSelector(selector: string, resource: string): (object: JsonValue) => boolean {
  const fields = ['metadata.name', 'metadata.namespace', ...(selectableFields.get(resource) ?? [])];
  const tests = selector.split(',').map(term => {
    const [, field = '', operator, wanted] = /^([\w.]+)(!=|==?)([^=\\]*)$/.exec(term) ?? [];
    if (!fields.includes(field)) {
      throw new EtcdscopeError('input.badOption', { reason: 'field', name: term, found: fields.join(', ') });
    }
    return (object: JsonValue) => (readField(object, field) === wanted) === (operator !== '!=');
  });
  return object => tests.every(test => test(object));
}
