/** The keys of a made-up shop's own programs: routes of a gateway, configuration files and service registrations. */

import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';

const services = ['cart', 'catalog', 'checkout', 'payments'];
const actions = [
  ['list', '', 'GET'],
  ['details', '/*', 'GET'],
  ['update', '/*/edit', 'POST'],
] as const;

/** Returns a route in the format of Apache APISIX, whose ids are generated numbers. */
export function createRoute(index: number): { readonly key: string; readonly value: string } {
  const id = String(512_873_645_159_596_000n + BigInt(index) * 7919n);
  const round = Math.floor(index / (services.length * actions.length));
  const service = `${services[Math.floor(index / actions.length) % services.length]}${round || ''}`;
  const [action, path, method] = actions[index % actions.length] ?? actions[0];
  const route = {
    id,
    create_time: 1_790_000_000 + index * 61,
    update_time: 1_790_100_000 + index * 97,
    name: `${service}-${action}`,
    uri: `/api/${service}${path}`,
    methods: [method],
    priority: 0,
    plugins: method === 'POST' ? { 'limit-count': { count: 100, time_window: 60, rejected_code: 429 } } : {},
    upstream: { type: 'roundrobin', scheme: 'http', nodes: { [`${service}.shop.svc:8080`]: 1 } },
    status: index % 7 === 5 ? 0 : 1,
  };
  return { key: `/gateway/routes/${id}`, value: JSON.stringify(route) };
}

export function createCheckoutFile(stage: string, maxConnections: number, level: string): string {
  return `# Settings of the checkout service
server:
  port: 8080

database:
  host: db.${stage}.shop.example
  user: checkout
  password: made-up-for-${stage}
  pool:
    min: 5
    max: ${maxConnections}

logging:
  level: ${level}
`;
}

const searchFile = `[index]
shards = 3
refresh = "5s"

[ranking]
fields = ["title", "brand", "description"]
`;

/** Seconds. A real registration is renewed every few seconds, but nothing renews these. */
const registrationTime = 24 * 3600;

/** Writes the keys, and then changes two of them, so that they have a history. */
export async function writeApplicationKeys(store: EtcdStore): Promise<void> {
  const put = (key: string, value: string, lease = 0n) =>
    store.put(bytesFromText(key), bytesFromText(value), { lease });
  for (let index = 0; index < services.length * actions.length; index++) {
    const { key, value } = createRoute(index);
    await put(key, value);
  }
  for (const stage of ['staging', 'prod']) {
    await put(`/config/${stage}/checkout.yaml`, createCheckoutFile(stage, 50, stage === 'prod' ? 'info' : 'debug'));
    await put(`/config/${stage}/mail.properties`, `mail.host=smtp.${stage}.shop.example\nmail.port=587\n`);
    await put(`/config/${stage}/search.toml`, searchFile);
    await put(`/config/${stage}/maintenance`, 'false');
  }
  for (const [index, name] of [...services, 'checkout'].entries()) {
    const id = `7c9e667${index}-7425-40de-944b-e07fc1f90ae7`;
    const registration = { id, name, version: `v1.${4 + index}.0`, endpoints: [`grpc://10.0.3.${11 + index}:9000`] };
    await put(`/services/${name}/${id}`, JSON.stringify(registration), await store.leases.grant(registrationTime));
  }
  await put('/config/prod/checkout.yaml', createCheckoutFile('prod', 80, 'info'));
  const { key, value } = createRoute(0);
  await put(key, value.replace('"priority":0', '"priority":10'));
}
