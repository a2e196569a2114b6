/** Finds webhooks that the API server must call, but whose Services lead nowhere. */

import { bytesFromText } from '../../../base/bytes';
import { yieldIfDue } from '../../../base/eventLoop';
import type { CallOptions } from '../../../base/keyValue';
import { type JsonValue, listAt, objectAt, objectsAt, textAt } from '../../../formats/json';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { readKey } from '../../../keyspace/readKey';
import { walkValues } from '../../../keyspace/walkValues';
import { decodeValue } from '../../../values/decodeValue';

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

export interface WebhookFacts {
  readonly dead: readonly DeadWebhook[];
  /**
   * The names of the objects that require a webhook at a URL. Only the API server can try it: etcdscope never connects
   * there.
   */
  readonly byUrl: readonly string[];
  /** False if a limit ended the search. */
  readonly isWhole: boolean;
}

const directories = [
  'validatingwebhookconfigurations',
  'mutatingwebhookconfigurations',
  'apiextensions.k8s.io/customresourcedefinitions',
];
/** A cluster can have a thousand definitions of up to a megabyte. */
const maxBytes = 32 * 1024 * 1024;
const maxServices = 50;
const maxRegistries = 8;
const maxFound = 20;
const maxCharacters = 253;

/**
 * Returns up to 20 of them. That there are none proves nothing, because a Service with endpoints can fail too.
 * @param registries The prefixes of the API servers, with a trailing slash.
 * @throws what the reader throws.
 */
export async function deadWebhooks(
  reader: KeyspaceReader,
  registries: readonly string[],
  options: CallOptions,
): Promise<WebhookFacts> {
  const reasons = new Map<string, DeadWebhook['reason'] | undefined>();
  const found: DeadWebhook[] = [];
  const byUrl: string[] = [];
  let hasAllServices = true;
  const inspectObject = async (registry: string, resource: string, object: JsonValue | undefined) => {
    const name = textAt(object, 'metadata', 'name')?.slice(0, maxCharacters) ?? '';
    const clients = requiredClients(object);
    if (byUrl.length < maxFound && clients.some(client => textAt(client, 'url'))) {
      byUrl.push(name);
    }
    for (const service of servicesOf(clients)) {
      const id = registry + service;
      if (!reasons.has(id) && reasons.size < maxServices) {
        reasons.set(id, await whyUnreachable(reader, registry, service, options));
      }
      hasAllServices &&= reasons.has(id);
      const reason = reasons.get(id);
      if (reason) {
        found.push({ resource, name, service, reason });
      }
    }
  };
  let bytes = 0;
  const places = registries
    .slice(0, maxRegistries)
    .flatMap(registry => directories.map(directory => ({ registry, directory })));
  for (const { registry, directory } of places) {
    const resource = directory.split('/').at(-1) ?? '';
    for await (const { keyValues } of walkValues(reader, [bytesFromText(`${registry}${directory}/`)], options)) {
      for (const { key, value } of keyValues) {
        await yieldIfDue();
        bytes += value.length;
        await inspectObject(registry, resource, decodeValue(key, value).object);
        if (bytes > maxBytes || found.length > maxFound) {
          return { dead: found.slice(0, maxFound), byUrl, isWhole: false };
        }
      }
    }
  }
  return { dead: found, byUrl, isWhole: hasAllServices && registries.length <= maxRegistries };
}

function requiredClients(object: JsonValue | undefined): readonly (JsonValue | undefined)[] {
  const conversion = listAt(object, 'spec', 'versions').length > 1 ? objectAt(object, 'spec', 'conversion') : {};
  return [
    ...objectsAt(object, 'webhooks')
      .filter(hook => hook.failurePolicy === 'Fail' && listAt(hook, 'rules').length > 0)
      .map(hook => hook.clientConfig),
    // Definitions are stored as v1beta1, which has the first of these fields.
    conversion.webhookClientConfig,
    objectAt(conversion, 'webhook').clientConfig,
  ];
}

function servicesOf(clients: readonly (JsonValue | undefined)[]): ReadonlySet<string> {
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
