/**
 * The option `--field-selector` of kubectl (kubernetes.io/docs/concepts/overview/working-with-objects/field-selectors).
 */
import { EtcdscopeError } from '../base/errors';
import { fieldAt, type JsonValue } from './json';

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
      'type',
    ],
    secrets: ['type'],
    services: ['spec.clusterIP', 'spec.type'],
    namespaces: ['status.phase'],
    nodes: ['spec.unschedulable'],
    certificatesigningrequests: ['spec.signerName'],
  }),
);

/** An object omits these fields if they are false. */
const flags: ReadonlySet<string> = new Set(['spec.hostNetwork', 'spec.unschedulable']);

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
    const path = field.split('.');
    const unset = flags.has(field) ? 'false' : '';
    return (object: JsonValue) => (String(fieldAt(object, path) ?? unset) === wanted) === (operator !== '!=');
  });
  return object => tests.every(test => test(object));
}
