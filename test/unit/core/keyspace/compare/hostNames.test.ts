import assert from 'node:assert/strict';
import { hostNamesIn } from '#core/keyspace/hostNames';

describe('the names of hosts in a value', () => {
  for (const [text, expected] of [
    ['{"url":"postgres://shop:secret@db.staging.internal:5432/shop"}', ['db.staging.internal']],
    ['smtp://mail.prod.shop.internal:587', ['mail.prod.shop.internal']],
    ['http://orders:8080/v1.2.beta and http://orders/', ['orders']],
    ['hosts: kafka-1.qa.internal:9092,kafka-2.qa.internal:9092', ['kafka-1.qa.internal', 'kafka-2.qa.internal']],
    ['listen 10.0.3.12:80; version 1.2.3', ['10.0.3.12']],
    ['admin@mail.shop.example', ['mail.shop.example']],
    ['config.prod.yaml /etc/app.d/a.b.c app.pool', []],
    ['https://user:p@ss@host/', ['host']],
    ['', []],
  ] as const) {
    it(`are ${expected.join(', ') || 'none'} in ${text}`, () => assert.deepEqual(hostNamesIn(text), expected));
  }
});
