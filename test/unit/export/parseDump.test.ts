import assert from 'node:assert/strict';
import { readDumpedKeys } from '#capabilities/browse/pastedValues';
import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import { isEtcdscopeError } from '#core/base/errors';
import { formatLeaseId } from '#core/base/keyValue';
import { listLeaseIds } from '#core/base/leaseId';
import type { DumpFormat } from '#core/inspection/keyDump';
import { type DumpStream, parseDump } from '#core/inspection/parseDump';
import { keyRecord } from '#core/keyspace/keyRecord';
import { fileFormatOf } from '#core/snapshot/fileFormat';

/** Returns the format and the keys, or the code and the facts of the error. */
async function read(text: string, stated?: DumpFormat): Promise<string> {
  const bytes = bytesFromText(text);
  const whole = await readFile(bytes, stated);
  // A large file arrives in parts, which can end anywhere.
  for (const length of bytes.length < 2000 ? [1, 7] : []) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / length) }, (_, index) =>
      bytes.subarray(index * length, (index + 1) * length),
    );
    assert.equal(await readFile({ start: bytes, size: bytes.length, chunks }, stated), whole, `in parts of ${length}`);
  }
  return whole;
}

async function readFile(file: Uint8Array | DumpStream, stated: DumpFormat | undefined): Promise<string> {
  try {
    const { format, keys, isIncomplete, hasRoundedLeases } = await parseDump(file, { format: stated });
    const entries = keys.map(
      ({ key, value, lease }) => `${latin1FromBytes(key)}=${latin1FromBytes(value)}${lease ? `@${lease}` : ''}`,
    );
    return [format, ...entries, isIncomplete && 'incomplete', hasRoundedLeases && 'rounded'].filter(Boolean).join(' ');
  } catch (error) {
    assert.ok(isEtcdscopeError(error), String(error));
    const { format, reason, line, from } = error.facts;
    return [error.code, format, reason, line, from].filter(Boolean).join(' ');
  }
}

const entry = '{"key":"L2E=","create_revision":2,"mod_revision":2,"version":1,"value":"MQ=="';

describe('the marks of an export', () => {
  const first = '{"key":"/a","value":"1","exportVersion":2,"exportedPrefix":"/"}\n';
  const middle = '{"key":"/b","value":"2"}\n';
  const last = '{"key":"/c","value":"3","exportedKeys":3}\n';
  const only = '{"key":"/d","value":"4","exportVersion":2,"exportedKeys":1}\n';
  const whole = first + middle + last;
  const cases: Readonly<Record<string, readonly [text: string, expected: string, stated?: DumpFormat]>> = {
    'one key': [only, 'jsonl /d=4'],
    'sorted lines': [last + first + middle, 'jsonl /c=3 /a=1 /b=2'],
    'two exports': [whole + only, 'jsonl /a=1 /b=2 /c=3 /d=4'],
    'an added key': [`${whole}{"key":"/e","value":"5"}`, 'jsonl /a=1 /b=2 /c=3 /e=5'],
    'an array from jq -s': [JSON.stringify([JSON.parse(only)], undefined, 2), 'jsonl /d=4'],
    'a compaction': [only.replace('}', ',"incomplete":["why"]}'), 'jsonl /d=4 incomplete'],
    'a cut export before a whole one': [first + middle + only, 'dump.partial noEnd'],
    'a filtered export before a whole one': [first + last + only, 'dump.partial missingKeys'],
    'a stated format': [first, 'dump.partial noEnd', 'jsonl'],
    'a later version': [only.replace(':2', ':3,"new":1'), 'dump.invalid jsonl laterVersion 1'],
    'a later version in a stated format': [only.replace(':2', ':3,"new":1'), 'jsonl /d=4', 'jsonl'],
    'a count that is no number': [only.replace(':1', ':null'), 'dump.invalid jsonl mark 1'],
    'a map with their names': ['{"exportVersion":"x"}', 'map exportVersion=x'],
  };
  for (const [name, [text, expected, stated]] of Object.entries(cases)) {
    it(`are read with ${name}`, async () => assert.equal(await read(text, stated), expected));
  }

  it('show a cut at any byte', async () => {
    for (let length = 0; length < whole.trimEnd().length; length++) {
      assert.match(await read(whole.slice(0, length)), /^dump\./, `${length} bytes`);
    }
  });
});

describe('the reader of keys in files', () => {
  const cases: readonly (readonly [text: string, expected: string, stated?: DumpFormat])[] = [
    ['{"key":"/a","value":"1","lease":"-5","ttl":9}\n{"incomplete":["why"]}\n', 'jsonl /a=1@-5 incomplete'],
    [
      `{"header":{"revision":2},"kvs":[${entry},"lease":7587900056943267169}],"count":1}`,
      'etcdctl /a=1@7587900056943267169',
    ],
    [`{"header":{},"kvs":[${entry}}],"more":true,"count":2}`, 'etcdctl /a=1 incomplete'],
    [`[${entry},"lease":7587900056943267000}]`, 'etcdctl /a=1@7587900056943267000 rounded'],
    [`${entry},"lease":"12"}`, 'etcdctl /a=1@12'],
    ['{"header":{"revision":2}}', 'etcdctl'],
    [
      '{"/a":1.10,"/b":true,"/c":12345678901234567890,"__proto__":""}',
      'map /a=1.10 /b=true /c=12345678901234567890 __proto__=',
    ],
    ['# note\n/a: 010\n/b: no\n/c: |\n  x\n"/d": !!str null\n', 'map /a=010 /b=no /c=x\n /d=null'],
    ['{"user":"root"}', 'map user=root'],
    ['{"key":"/app/foo","value":"true"}\n', 'jsonl /app/foo=true'],
    ['{"key":"L2E=","value":"MQ=="}\n', 'dump.ambiguous base64'],
    ['{"key":"L2E=","value":"MQ=="}\n', 'jsonl L2E==MQ==', 'jsonl'],
    ['{"key":"L2E=","value":"only this is decoded"}\n', 'dump.ambiguous base64'],
    ['{"L2E=":"decoded","/wAB/g==":"MQ=="}', 'dump.ambiguous encodedMap'],
    ['{\n"key": "a",\n"value": "b"}', 'dump.ambiguous singleObject'],
    ['{\n"key": "a",\n"value": "b"}', 'map key=a value=b', 'map'],
    ['{"key":"L2E=","mod_revision":2}', 'dump.ambiguous noValues'],
    ['{"key":"/app/foo","mod_revision":2,"value":"true"}', 'dump.ambiguous decoded'],
    ['[{"key":"a/b","flags":0,"value":"MQ=="}]', 'dump.invalid json unknownField 1'],
    [`${entry}}\n{"key":"/b","valueBase64":"MQ=="}`, 'dump.invalid etcdctl unknownField 2'],
    [`${entry}}\n{"key":"L2I=","mod_revision":3,"value":"on"}`, 'dump.invalid etcdctl notBase64 2'],
    ['{"key":"/a","value":"1"}\n\n{"key":"/a","value":"2"}', 'dump.invalid jsonl duplicateKey 3 1'],
    ['{"key":"/a","value":"1"}\n{"key":"/b","value":{"c":1}}', 'dump.invalid jsonl nested 2'],
    ['{"key":"/a","value":"1"}\n{"key":"/b","value":"\\ud800"}', 'dump.invalid jsonl notString 2'],
    ['{"key":"/a","value":"1"}\n{"key":"/b","value":"1","ttl":60}', 'dump.invalid jsonl lease 2'],
    ['{"key":"/a","value":"1"}\n{"key":"/b","val', 'dump.invalid json syntax 2'],
    ['{"/a":"1",\n"/a":"2"}', 'dump.invalid map duplicateKey 2 1'],
    ['{"/a":"1",\n"top":{"k":"v"}}', 'dump.invalid map nested 2'],
    ['{"":"1"}', 'dump.invalid map noKey 1'],
    ['[1]', 'dump.invalid json noKey 1'],
    ['/a: 1\n/b:\n', 'dump.invalid yaml noValue 2'],
    ['/a: 1\n/b:\n  c: 2\n', 'dump.invalid yaml nested 2'],
    ['/a: 1\n/b: !!binary MQ==\n', 'dump.invalid yaml notString 2'],
    ['/a: 1\n---\n/b: 2\n', 'dump.invalid yaml severalMaps 2'],
    ['# A comment\n---\napiVersion: v1\nkind: Pod\n', 'dump.unsupported objects'],
    ['/a\n1\n', 'dump.unsupported text'],
    [' \n', 'dump.unsupported empty'],
  ];
  for (const [text, expected, stated] of cases) {
    it(`reads ${JSON.stringify(text).slice(0, 70)} as ${expected.split('\n')[0]}`, async () => {
      assert.equal(await read(text, stated), expected);
    });
  }

  it('needs no question for an export whose keys and values look like base64', async () => {
    const line = keyRecord({ key: bytesFromText('L2E='), value: bytesFromText('MQ=='), lease: 0n });
    assert.equal(await read(`${line}\n`), 'jsonl L2E==MQ==');
  });

  it('has formats that a command for snapshots recognizes', () => {
    for (const text of ['{"header":{', `${entry}}`, '[\n{\n"key": "', '{"key":"/a"', '{\n"/a": "1"}', '/a: 1\n']) {
      assert.equal(fileFormatOf(bytesFromText(text)), 'dump', text);
    }
  });
});

describe('the ID of a lease', () => {
  it('is read from each form in which the tools of etcd print it', () => {
    for (const id of [0x694d77aa9e38260fn, 16n, 2n ** 63n - 1n, -5n, -(2n ** 63n)]) {
      const hex = formatLeaseId(id);
      for (const text of [hex, hex.toUpperCase(), id.toString(16), hex.replace(/^-?/, '$&0x'), String(id)]) {
        assert.ok(listLeaseIds(text).includes(id), text);
      }
    }
  });

  it('has two meanings only if it has no letter, no padding and no 0x', () => {
    assert.deepEqual(['10', '0000000000000010', '0x10', '1a', '7', '9223372036854775808', 'g', ''].map(listLeaseIds), [
      [16n, 10n],
      [16n],
      [16n],
      [26n],
      [7n],
      [],
      [],
      [],
    ]);
  });
});

describe('a flat map in YAML', () => {
  it('can end with an empty document', async () => {
    assert.equal(await read('/a: 1\n---\n'), 'map /a=1');
  });
});

describe('the input of decode', () => {
  it('is an export also with sorted fields', async () => {
    const sorted = '{"exportVersion":2,"exportedKeys":1,"key":"/a","value":"1"}\n';
    const keys = await readDumpedKeys(Buffer.from(sorted));
    assert.deepEqual(
      keys?.map(({ key }) => latin1FromBytes(key)),
      ['/a'],
    );
  });

  it('is refused with its line if it is a damaged export or response, but not if it can be a value', async () => {
    for (const text of ['{"key":"/a","value":"1","exportVersion":2}\n{"key"', '{"header":{"cluster_id":1},"kvs":[{']) {
      await assert.rejects(readDumpedKeys(Buffer.from(text)), { code: 'dump.invalid' });
    }
    assert.equal(await readDumpedKeys(Buffer.from('{"key":1')), undefined);
  });
});
