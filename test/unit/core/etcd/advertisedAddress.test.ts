import assert from 'node:assert/strict';
import { usualMetricsAddresses } from '#core/etcd/advertisedAddress';
import { parseEndpoints } from '#core/etcd/endpoint';
import type { Transport } from '#core/etcd/transport';

describe('the usual addresses of metrics', () => {
  const ssh = { routeTo: () => assert.fail(), close: () => undefined };
  const kubectl = { ...ssh, isPerMember: true };
  const cases: readonly (readonly [string, Transport | undefined, readonly string[]])[] = [
    ['https://127.0.0.1:2379', undefined, ['http://127.0.0.1:2381', 'https://127.0.0.1:2383']],
    ['http://[fd00::1]:2379', undefined, ['http://[fd00::1]:2381']],
    ['https://10.0.0.1:2379', undefined, ['https://10.0.0.1:2383']],
    ['https://10.0.0.1:2379', ssh, ['http://127.0.0.1:2381', 'https://10.0.0.1:2383']],
    ['https://10.0.0.1:2379', kubectl, ['http://10.0.0.1:2381', 'https://10.0.0.1:2383']],
    ['http://10.0.0.1:4001', undefined, []],
    ['unix:///run/etcd.sock', undefined, []],
  ];

  it('are on port 2381 or 2383, and unencrypted on a network only if the connection is', () => {
    for (const [url, transport, expected] of cases) {
      const own = parseEndpoints([url], false);
      const found = usualMetricsAddresses(own[0] ?? assert.fail(), own, transport);
      assert.deepEqual(
        found.map(each => each.url),
        expected,
        url,
      );
    }
  });
});
