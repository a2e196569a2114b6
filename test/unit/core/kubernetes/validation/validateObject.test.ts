import assert from 'node:assert/strict';
import type { JsonObject, JsonValue } from '#core/formats/json';
import { pathText } from '#core/formats/json';
import { fieldsByName } from '#core/kubernetes/internal/encode/readObject';
import { fieldFacts, ruleTables, tableName } from '#core/kubernetes/internal/validation/messageRules';
import { validateObject } from '#core/kubernetes/internal/validation/validateObject';
import type { Validation } from '#core/kubernetes/refusal';
import { findKind, findMessage, knownKinds, type MessageType } from '#core/kubernetes/schema';
import { validateInThread } from '#core/values/textThread';
import { answeredObjects, edited } from '#test/support/serverAnswers';

const noLimit = 3_600_000;

const linesOf = ({ refusals, unchecked }: Validation) => [
  ...refusals.map(({ path, code }) => `${pathText(path)} ${code}`),
  ...unchecked.map(({ path, reason }) => `${pathText(path)} unchecked ${reason}`),
];

const check = async (object: JsonObject, stored?: JsonObject, definition?: JsonObject) =>
  linesOf(await validateObject(object, stored, definition, noLimit));

const objectOf = (apiVersion: string, kind: string, rest: JsonObject) => ({
  apiVersion,
  kind,
  metadata: { name: 'a' },
  ...rest,
});
const podTemplate = (...containers: JsonObject[]) =>
  objectOf('v1', 'PodTemplate', { template: { spec: { containers } } });

describe('validation of built-in kinds', () => {
  it('has rules only for messages and fields that exist', () => {
    const messages = new Map<string, Set<MessageType>>();
    const collect = (type: MessageType | undefined): void => {
      const versions = messages.get(tableName(type?.name ?? '')) ?? new Set();
      if (type && !versions.has(type)) {
        messages.set(tableName(type.name), versions.add(type));
        for (const field of type.fields) {
          collect(field?.message);
        }
      }
    };
    for (const { apiVersion, kind } of knownKinds()) {
      collect(findKind(apiVersion, kind));
    }
    const has = (type: MessageType | undefined, [name, ...rest]: string[]): boolean => {
      const field = type && fieldsByName(type).get(name ?? '');
      // What follows a map is the name of an entry.
      return !name || (field !== undefined && has(field.message, field.shape === 'single' ? rest : rest.slice(1)));
    };
    const unknown = ruleTables
      .flatMap(table => Object.entries(table))
      .flatMap(([names, rules]) =>
        ['.', ...Object.keys(rules)].flatMap(path => {
          const exists = (name: string) => [...(messages.get(name) ?? [])].some(type => has(type, path.split('.')));
          const all = names.split(' ');
          return (path === '.' ? all.every(exists) : all.some(exists)) ? [] : `${names} ${path}`;
        }),
      );
    // An APIService has no message.
    assert.deepEqual(
      unknown.filter(name => !name.startsWith('apiregistration.')),
      [],
    );
  });

  it('is quiet about what was stored, even if it has moved, but not about a second one', async () => {
    const bad = { name: 'a', image: 'a', imagePullPolicy: 'Often' };
    const good = { name: 'b', image: 'b' };
    assert.deepEqual(await check(podTemplate(good, bad), podTemplate(bad)), []);
    assert.deepEqual(await check(podTemplate(bad, { ...bad, name: 'b' }), podTemplate(bad)), [
      'template.spec.containers[1].imagePullPolicy notSupported',
    ]);
  });

  const containers: readonly (readonly [JsonObject, string])[] = [
    [{ resources: { limits: { memory: '1Gi' }, requests: { memory: '1100M' } } }, 'resources.requests.memory exceeds'],
    [{ resources: { limits: { gpu: 1 } } }, 'resources.limits.gpu format'],
    [
      { env: [{ name: 'A', value: 'a', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }] },
      'env[0].valueFrom forbidden',
    ],
    [{ livenessProbe: { periodSeconds: 5 } }, 'livenessProbe needsOne'],
    [{ readinessProbe: { httpGet: { port: '8080' } } }, 'readinessProbe.httpGet.port format'],
    [{ volumeMounts: [{ name: 'data', mountPath: '/data' }] }, 'volumeMounts[0].name notFound'],
  ];
  for (const [fields, expected] of containers) {
    it(`finds ${expected}`, async () => {
      assert.deepEqual(await check(podTemplate({ name: 'a', image: 'a', ...fields })), [
        `template.spec.containers[0].${expected}`,
      ]);
    });
  }

  it('knows the entries of Secrets by their type, and sealed ones', async () => {
    const secret = objectOf('v1', 'Secret', {
      type: 'kubernetes.io/tls',
      immutable: true,
      data: { 'tls.crt': 'YQ==', 'tls.key': 'YQ==' },
    });
    assert.deepEqual(await check(edited(secret, ['data', 'tls.key'], undefined), secret), [
      'data["tls.key"] immutable',
      'data["tls.key"] required',
    ]);
  });

  it('reads the schedules of CronJobs', async () => {
    const cronJob = answeredObjects().find(({ kind }) => kind === 'CronJob') ?? {};
    const accepts = async (schedule: string) =>
      (await check(edited(cronJob, ['spec', 'schedule'], schedule))).length === 0;
    const schedules = ['*/5 1-3,7 ? JAN-mar sat', '@every 1h', '60 * * * *', '* * * * 7', '*/0 * * * *', '* * * *'];
    assert.deepEqual(await Promise.all(schedules.map(accepts)), [true, true, false, false, false, false]);
  });

  it('says what it has not checked', async () => {
    const node = objectOf('v1', 'Node', {});
    assert.deepEqual(await check({ ...node, status: { phase: 'x' } }, node), ['status unchecked status']);
    assert.deepEqual(await check(objectOf('apps/v1beta1', 'Deployment', {})), [' unchecked kind']);
    assert.deepEqual(await check(objectOf('example.com/v1', 'Thing', {})), [' unchecked definition']);
  });

  it('survives values of any type in any field @slow', async () => {
    const wrong: readonly JsonValue[] = [null, 'constructor', 1n << 62n, [null, [], 1], { a: {} }];
    let count = 0;
    const pathsIn = (value: JsonValue | undefined): (string | number)[][] =>
      Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([name, inner]) =>
        [[], ...pathsIn(inner)].map(rest => [Array.isArray(value) ? Number(name) : name, ...rest]),
      );
    for (const object of answeredObjects()) {
      for (const path of pathsIn(object).filter(() => count++ % 7 === 0)) {
        const lines = await check(edited(object, path, wrong[(count + path.length) % wrong.length]), object);
        assert.ok(!lines.includes(' unchecked limit'), `${object.kind} ${pathText(path)}`);
      }
    }
    assert.ok(count > 3000);
    assert.deepEqual(await check(podTemplate({ name: 'a', image: { toString: 1 } })), [' unchecked limit']);
  });

  it('knows required fields and enumerations, also of inline messages', () => {
    const factsOf = (message: string, name: string) => fieldFacts(findMessage(message) as MessageType, name);
    assert.deepEqual(factsOf('core.v1.EphemeralContainer', 'name'), { isRequired: true, values: undefined });
    assert.deepEqual(factsOf('core.v1.ServiceSpec', 'ipFamilies'), { isRequired: false, values: ['IPv4', 'IPv6'] });
  });

  const expressions = {
    'object.spec.all(k, v, v > variables.limit) && [?object.?a].size() > .5': 'unchecked expression',
    "authorizer.path('/a{b').check('get').allowed() && object.`a-b` in {'a': 1}": 'unchecked expression',
    'object.spec.replicas <': 'expression',
    'objekt.spec.paused': 'expression',
    'variables.other': 'expression',
    "'yes'": 'expression',
  };
  for (const [expression, expected] of Object.entries(expressions)) {
    it(`reads the expression ${expression}`, async () => {
      const spec = { variables: [{ name: 'limit', expression: '1' }], validations: [{ expression: 'true' }] };
      const policy = objectOf('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicy', { spec });
      assert.deepEqual(await check(edited(policy, ['spec', 'validations', 0, 'expression'], expression), policy), [
        `spec.validations[0].expression ${expected}`,
      ]);
    });
  }
});

describe('validation of custom resources', () => {
  const thing = (spec: JsonValue) => objectOf('example.com/v1', 'Thing', { spec });
  const definitionOf = (spec: JsonObject) => ({
    spec: {
      group: 'example.com',
      versions: [{ name: 'v1', schema: { openAPIV3Schema: { type: 'object', properties: { spec } } } }],
    },
  });
  const ruled = (rule: string, schema: JsonObject = {}, more: JsonObject = {}) => ({
    ...schema,
    'x-kubernetes-validations': [{ rule, ...more }],
  });
  const object = (properties: JsonObject) => ({ type: 'object', properties });
  const keyed = (items: JsonObject) => ({
    type: 'array',
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['name'],
    items: { ...object({ name: {}, size: {} }), ...items },
  });

  /** A schema, a value that it accepts, one that it does not, the finding, and the stored value. */
  const cases: readonly (readonly [JsonObject, JsonValue, JsonValue, string, JsonValue?])[] = [
    [{ type: 'integer' }, 1n << 60n, 1.5, 'spec wrongType'],
    [{ 'x-kubernetes-int-or-string': true }, '1%', true, 'spec wrongType'],
    [{ type: 'number', maximum: 1, exclusiveMaximum: true }, 0.9, 1, 'spec tooLarge'],
    [{ multipleOf: 0.1 }, 0.3, 0.35, 'spec multipleOf'],
    [{ maxLength: 1 }, '😀', 'ab', 'spec tooLong'],
    [{ pattern: '(?i)^[[:alpha:]\\d-_]+\\:\\z' }, 'a-B_:', 'a b:', 'spec pattern'],
    [{ format: 'date-time' }, '2024-02-29T23:59:59.5+01:00', '2023-02-29T00:00:00Z', 'spec format'],
    [{ ...object({ a: { default: 1 }, b: {} }), required: ['a', 'b'] }, { b: 1 }, { b: null }, 'spec.b required'],
    [object({ a: {} }), { a: 1 }, { constructor: 1 }, 'spec.constructor unknownField'],
    [
      { ...object({ a: {}, b: {} }), oneOf: [{ required: ['a'] }, { required: ['b'] }] },
      { a: 1 },
      { a: 1, b: 1 },
      'spec alternatives',
    ],
    [keyed({}), [{ name: 'a' }, { name: 'b' }], [{ name: 'a' }, { name: 'a' }], 'spec[1].name duplicate'],
    [ruled('self % 2 == 1', { type: 'integer' }), 3, 4, 'spec rule'],
    [ruled('has(self[0].a)', { items: object({ a: {}, b: {} }) }), [{ a: 1 }], [{ b: 1 }], 'spec rule'],
    [ruled('self / 2.0 < 1.0', { type: 'number' }), 1, 2, 'spec rule'],
    [
      ruled('self.?a__dash__b.orValue(7) > 5', object({ 'a-b': {} }), { fieldPath: '.a-b' }),
      {},
      { 'a-b': 1 },
      'spec.a-b rule',
    ],
    [ruled("self.__namespace__.matches('^(?i)a')", object({ namespace: {} })), { namespace: 'A' }, {}, 'spec rule'],
    [ruled("quantity(self).isLessThan(quantity('1Gi'))"), '1G', '2G', 'spec rule'],
    [ruled("self <= duration('1h')", { format: 'duration' }), '60m', '61m', 'spec rule', '60m'],
    [ruled('sets.contains([1, 2], self) && self.isSorted()'), [1, 2], [2, 1], 'spec rule'],
    [ruled('self == oldSelf', { 'x-kubernetes-list-type': 'set' }), ['b', 'a'], ['a'], 'spec rule', ['a', 'b']],
    [ruled('oldSelf.hasValue() || self < 2', {}, { optionalOldSelf: true }), 1, 2, 'spec rule'],
    [
      keyed(ruled('self.size >= oldSelf.size')),
      [
        { name: 'new', size: 0 },
        { name: 'a', size: 6 },
      ],
      [
        { name: 'new', size: 9 },
        { name: 'a', size: 4 },
      ],
      'spec[1] rule',
      [{ name: 'a', size: 5 }],
    ],
    [ruled("self == 'a' || self.unknown()"), 'a', 'b', 'spec unchecked expression', 'a'],
    [{ pattern: 'a(?i:b)(?U)' }, 'a', 'b', 'spec unchecked pattern', 'a'],
  ];
  for (const [schema, accepted, refused, expected, stored] of cases) {
    it(`applies ${JSON.stringify(schema)}`, async () => {
      const before = stored === undefined ? undefined : thing(stored);
      const definition = definitionOf(schema);
      assert.deepEqual(await check(thing(accepted), before, definition), []);
      assert.equal((await check(thing(refused), before, definition))[0], expected);
      assert.deepEqual(await check(thing(refused), thing(refused), definition), []);
    });
  }

  it('ends a pattern or a rule that would never end', async () => {
    const slowRule = ruled([...'abcdefgh'].reduce((inner, name) => `self.all(${name}, ${inner})`, 'true'));
    for (const [schema, value] of [
      [{ pattern: '^(a+)+$' }, `${'a'.repeat(100)}!`],
      [slowRule, Array(100).fill(1)],
    ] as const) {
      assert.deepEqual(linesOf(await validateObject(thing(value), undefined, definitionOf(schema), 50)), [
        ' unchecked limit',
      ]);
    }
  });

  it('runs in the thread', async () => {
    const validation = await validateInThread(thing(2), thing(1), definitionOf(ruled('self == oldSelf')));
    // On a machine that stalls for seconds, the limit is the right answer.
    assert.match(linesOf(validation).join(), /spec rule| unchecked limit/);
  });
});
