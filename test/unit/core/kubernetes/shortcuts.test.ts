/** Each way of reading less is compared with the complete decoding. `ETCDSCOPE_MUTATIONS` makes the run longer. */

import assert from 'node:assert/strict';
import { emptyBytes } from '#core/base/bytes';
import { maxNesting } from '#core/base/decodingProblem';
import { isJsonObject, type JsonValue } from '#core/formats/json';
import { parseJson } from '#core/formats/parseJson';
import { summarizeObject } from '#core/inspection/internal/leftovers/objectFacts';
import { findBuiltInTable, summarizeRow } from '#core/kubernetes/builtInTables';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { FieldSelection, skippedField } from '#core/kubernetes/fieldSelection';
import { hasEnvelope } from '#core/kubernetes/objectEnvelope';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { findKind, type MessageType } from '#core/kubernetes/schema';
import { wholeObject } from '#core/kubernetes/shownValue';
import { writeOrigin } from '#core/kubernetes/writeOrigin';
import { corruptedAt } from '#core/values/corruptedValue';
import { decodeForTable, decodePartly, decodeValue } from '#core/values/decodeValue';
import { matchValues } from '#core/values/internal/search/matchValues';
import { fieldsThatMatch } from '#core/values/matchFields';
import { parseFieldQuery } from '#core/values/valueQuery';
import { decodeCreated } from '#core/why/internal/objectChanges';
import { decodedIn, fieldsFor } from '#core/why/internal/writtenObject';
import { storedKeys } from '#test/support/kubernetesA';
import { seededRandom } from '#test/support/seededRandom';

const mutations = Number(process.env.ETCDSCOPE_MUTATIONS ?? 3000);

/** Returns a value that fails if it is asked for a field that the narrowed type skips. */
function refusingSkipped(
  value: JsonValue | undefined,
  type: MessageType | undefined,
  narrowed: MessageType | undefined,
): JsonValue | undefined {
  if (Array.isArray(value)) {
    return value.map(each => refusingSkipped(each, type, narrowed) ?? null);
  }
  if (!isJsonObject(value) || !type || !narrowed || type === narrowed) {
    return value;
  }
  const read = (name: string | symbol) => {
    const number = type.fields.findIndex(field => field?.name === name);
    assert.notEqual(narrowed.fields[number], skippedField, `${type.name}.${String(name)}`);
    return refusingSkipped(value[String(name)], type.fields[number]?.message, narrowed.fields[number]?.message);
  };
  return new Proxy(value, {
    get: (_, name) => read(name),
    getOwnPropertyDescriptor: (_, name) =>
      read(name) === undefined ? undefined : Reflect.getOwnPropertyDescriptor(value, name),
  });
}

describe('reading less of a value', function () {
  this.timeout(20 * mutations);
  const real = storedKeys()
    .map(({ value }) => value)
    .filter(value => hasEnvelope(value) && value.length < 12_000);
  const whole = (value: Uint8Array) => decodeValue(value, value);

  function* values(): Generator<Uint8Array> {
    yield* real;
    const random = seededRandom(59);
    for (let count = 0; count < mutations; count++) {
      const value = random.pick(real).slice();
      const at = 4 + random.below(value.length - 4);
      value[at] = count % 2 === 0 ? random.below(256) : (value[at] as number) ^ (1 << random.below(8));
      yield count % 50 === 0 ? value.subarray(0, at) : value;
    }
  }

  it('builds no object for what is only checked, in any real Pod', () => {
    const pods = real
      .map(value => decodePartly(value, FieldSelection.none, 'everything'))
      .filter(({ kind }) => kind === 'Pod');
    assert.deepEqual(
      [...new Set(pods.map(({ object }) => JSON.stringify(object)))],
      ['{"apiVersion":"v1","kind":"Pod"}'],
    );
  });

  it('finds the same problems and the same facts for leftovers', () => {
    for (const value of values()) {
      const keyValue = { key: emptyBytes, value, lease: 0n, version: 1n, modRevision: 1n, createRevision: 1n };
      assert.deepEqual(decodePartly(value, FieldSelection.none, 'everything').problem, whole(value).problem);
      assert.deepEqual(summarizeObject(keyValue, value), summarizeObject(keyValue, value, whole));
    }
  });

  it('makes the same rows of tables', () => {
    const layoutsByKind = new Map(
      storedKeys().flatMap(({ key, value }) => {
        const described = describeRegistryKey(key, undefined);
        const layouts = described && findBuiltInTable(described);
        return layouts ? [[whole(value).kind, [layouts.narrow, layouts.wide]] as const] : [];
      }),
    );
    for (const value of values()) {
      const { kind, object, problem } = whole(value);
      for (const layout of object && !problem ? (layoutsByKind.get(kind) ?? []) : []) {
        const part = decodeForTable(layout.fields, value).object ?? null;
        assert.deepEqual(summarizeRow(layout, part), summarizeRow(layout, object ?? null));
      }
    }
  });

  it('selects every field that a table reads, also those that no recorded object has', () => {
    for (const { key, value } of storedKeys()) {
      const described = describeRegistryKey(key, undefined);
      const { apiVersion = '', kind = '', object } = whole(value);
      const type = findKind(apiVersion, kind);
      const layouts = type && described && findBuiltInTable(described);
      for (const layout of layouts ? [layouts.narrow, layouts.wide] : []) {
        summarizeRow(layout, refusingSkipped(object, type, type && layout.fields.narrow(type)) ?? null);
      }
    }
  });

  it('finds the same fields, and reports corrupted objects as not searched', () => {
    const queries = [
      'spec.replicas > 1',
      'spec.volumes.configMap.name ~ a',
      'metadata.labels.app.kubernetes.io/name = web',
      'spec.extra.scopes ~ a',
      'status.replicas = 0',
    ].map(text => parseFieldQuery(text) ?? assert.fail());
    for (const value of values()) {
      const decoded = whole(value);
      for (const query of queries) {
        const [found] = matchValues([value], query, { maxMilliseconds: 1000, maxParsed: 0, maxUnpacked: 1e6 });
        assert.equal(found?.count, fieldsThatMatch(decoded.object ?? null, query).length);
        assert.ok(
          found.count > 0 ||
            found.isNotText ||
            corruptedAt(decoded) === undefined ||
            decoded.problem?.code === 'badJson',
        );
      }
    }
  });

  it('finds the same new objects for What Changed, with the same writers', () => {
    const place = { registry: '/registry', resource: 'deployments', name: 'web', what: 'workload' } as const;
    const factsOf = (after: DecodedValue | undefined) => [
      // Nothing reads `fieldsV1`, which the complete decoder adds where it takes over.
      JSON.stringify(wholeObject(after)?.metadata, (name, field) => (name === 'fieldsV1' ? undefined : field)),
      writeOrigin({ after, isNew: true }),
    ];
    for (const value of values()) {
      assert.deepEqual(factsOf(decodeCreated(place, value)), factsOf(decodedIn(value, fieldsFor.comparison)));
    }
  });

  it('limits the nesting of JSON, whatever brackets its strings have', () => {
    const nested = (depth: number) => `${'["]",'.repeat(depth)}1${']'.repeat(depth)}`;
    assert.deepEqual(parseJson(nested(maxNesting)), JSON.parse(nested(maxNesting)));
    assert.throws(() => parseJson(nested(maxNesting + 1)), { code: 'tooDeep' });
    // A long text is refused before its end is read.
    assert.throws(() => parseJson(`${nested(maxNesting + 1).padEnd(300_000)}x`), { code: 'tooDeep' });
  });
});
