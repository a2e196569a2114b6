/** Finds webhooks that the API server must call, but whose Services lead nowhere. */

import { bytesFromText } from '../../base/bytes';
import type { CallOptions } from '../../base/keyValue';
import { yieldIfDue } from '../../base/yieldIfDue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { readKey } from '../../keyspace/readKey';
import { walkValues } from '../../keyspace/walkValues';
import { decodeValue } from '../../kubernetes/decodeValue';
import { type JsonValue, listAt, objectAt, objectsAt, textAt } from '../../kubernetes/json';

/** All texts are from the cluster. */
export interface DeadWebhook {
  /** The resource and the name of the object that registers it, as kubectl takes them. */
  readonly resource: string;
  readonly name: string;
  /** `NAMESPACE/NAME`. */
  readonly service: string;
  /** As an APIService names it. */
  readonly reason: 'ServiceNotFound' | 'MissingEndpoints';
}

const directories = [
  'validatingwebhookconfigurations',
  'mutatingwebhookconfigurations',
  'apiextensions.k8s.io/customresourcedefinitions',
];
/** A cluster can have a thousand definitions of up to a megabyte. */
const maxBytes = 32 * 1024 * 1024;
const maxServices = 50;
const maxFound = 20;
const maxCharacters = 253;

/**
 * Returns up to 20 of them. That there are none proves nothing, because a Service with endpoints can fail too.
 * @param registry The prefix of an API server, with a trailing slash.
 * @throws what the reader throws.
 */
export async function deadWebhooks(
  reader: KeyspaceReader,
  registry: string,
  options: CallOptions,
): Promise<readonly DeadWebhook[]> {
  const reasons = new Map<string, DeadWebhook['reason'] | undefined>();
  const found: DeadWebhook[] = [];
  let bytes = 0;
  for (const directory of directories) {
    for await (const { keyValues } of walkValues(reader, [bytesFromText(`${registry}${directory}/`)], options)) {
      for (const { key, value } of keyValues) {
        await yieldIfDue();
        bytes += value.length;
        const { object } = decodeValue(key, value);
        for (const service of requiredServices(object)) {
          if (!reasons.has(service) && reasons.size < maxServices) {
            reasons.set(service, await whyUnreachable(reader, registry, service, options));
          }
          const reason = reasons.get(service);
          const name = textAt(object, 'metadata', 'name')?.slice(0, maxCharacters) ?? '';
          found.push(...(reason ? [{ resource: directory.split('/').at(-1) ?? '', name, service, reason }] : []));
        }
        if (bytes > maxBytes || found.length >= maxFound) {
          return found.slice(0, maxFound);
        }
      }
    }
  }
  return found;
}

function requiredServices(object: JsonValue | undefined): ReadonlySet<string> {
  const conversion = listAt(object, 'spec', 'versions').length > 1 ? objectAt(object, 'spec', 'conversion') : {};
  const clients = [
    ...objectsAt(object, 'webhooks')
      .filter(hook => hook.failurePolicy === 'Fail' && listAt(hook, 'rules').length > 0)
      .map(hook => hook.clientConfig),
    // Definitions are stored as v1beta1, which has the first of these fields.
    conversion.webhookClientConfig,
    objectAt(conversion, 'webhook').clientConfig,
  ];
  const names = clients.map(client =>
    ['namespace', 'name'].map(field => textAt(client, 'service', field)?.slice(0, maxCharacters)),
  );
  return new Set(names.filter(parts => parts.every(Boolean)).map(parts => parts.join('/')));
}

async function whyUnreachable(
  reader: KeyspaceReader,
  registry: string,
  service: string,
  options: CallOptions,
): Promise<DeadWebhook['reason'] | undefined> {
  const read = (directory: string) =>
    readKey(reader, bytesFromText(`${registry}services/${directory}/${service}`), options);
  const [specification, endpoints] = await Promise.all([read('specs'), read('endpoints')]);
  if (!specification) {
    return 'ServiceNotFound';
  }
  const object = endpoints && decodeValue(endpoints.key, endpoints.value).object;
  return object && objectsAt(object, 'subsets').every(subset => listAt(subset, 'addresses').length === 0)
    ? 'MissingEndpoints'
    : undefined;
}
