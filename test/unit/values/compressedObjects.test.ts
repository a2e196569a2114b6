import assert from 'node:assert/strict';
import { deflateRawSync } from 'node:zlib';
import { decodeOutput } from '#capabilities/browse/index';
import { detailsOfValue } from '#capabilities/keys/shared/objectDetails';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { searchValues } from '#core/inspection/searchValues';
import { readKey } from '#core/keyspace/readKey';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { isReadableAtRest } from '#core/values/atRestLabel';
import { decompressObject } from '#core/values/compressedStorage';
import { concealValue } from '#core/values/concealValue';
import { decodeValue } from '#core/values/decodeValue';
import { findValuesToHide } from '#core/values/hideValues';
import { maskValue } from '#core/values/maskValue';
import { decodeContent } from '#core/values/unpackValue';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { replaceUids } from '#core/writes/replaceUids';
import { plainCodec } from '#core/writes/valueCodec';
import { runCommandLine } from '#test/support/commandLine';
import {
  asStored,
  buildFrame,
  compressedRecording,
  decryptRecorded,
  deflateFrame,
  isFrame,
  openRecording,
  readRecordedObjects,
  recordedPassword,
  unframe,
} from '#test/support/compressedCluster';
import { MemoryReader } from '#test/support/memoryReader';
import { renderValue } from '#vscode/values/opening/renderDocument';

const key = bytesFromText('/registry/deployments/shop/web');
const secretKey = bytesFromText('/registry/secrets/shop/legacy');
const secretSpellings = new RegExp(`${recordedPassword}|${btoa(recordedPassword).replace(/.=*$/, '')}`);

describe('the objects that a real API server has compressed', () => {
  let store: SnapshotStore;
  const read = async (name: Uint8Array) => (await readKey(store, name))?.value ?? assert.fail('No such key');
  const run = (...words: string[]) => runCommandLine([...words, '--snapshot', compressedRecording.snapshot]);
  const withKeys = ['--encryption-configuration', compressedRecording.encryption];

  before(async () => {
    store = await openRecording();
  });
  after(() => store?.close());

  it('decode to what kubectl has printed, in each format and inside each encryption', async () => {
    const forms = new Set<string>();
    for (const [name, printed] of Object.entries(readRecordedObjects())) {
      const value = await read(bytesFromText(name));
      const { plaintext, provider, isCompressed } = await decryptRecorded(bytesFromText(name), value);
      const { object, format } = decodeValue(key, isFrame(value) ? value : plaintext);
      assert.deepEqual(object, asStored(printed), name);
      assert.equal(isCompressed, true, name);
      forms.add(`${provider} ${format}`);
    }
    const formats = ['kubernetes-protobuf', 'json', 'cbor'];
    const all = ['identity', 'aescbc', 'aesgcm', 'secretbox'].flatMap(each => formats.map(name => `${each} ${name}`));
    assert.deepEqual([...forms].sort(), all.sort());
  });

  it('are corrupted if any byte after their prefix changes, or if they are cut off', async () => {
    const frame = await read(key);
    for (let at = 4; at < frame.length; at++) {
      const changed = frame.map((byte, index) => (index === at ? byte ^ 1 : byte));
      assert.equal(decodeValue(key, changed).problem?.code, 'badChecksum');
      assert.equal(decodeValue(key, frame.subarray(0, at)).problem?.code, 'badChecksum');
    }
  });

  it('hide the data of a Secret, also under a different key', async () => {
    const frame = await read(secretKey);
    assert.match(Buffer.from(unframe(frame)).toString(), secretSpellings);
    const corrupted = buildFrame(0, unframe(frame)).subarray(0, -1);
    for (const name of [secretKey, bytesFromText('/copies/one')]) {
      for (const value of [frame, buildFrame(0, unframe(frame)), corrupted]) {
        const concealed = concealValue(name, value, undefined, { replacement: () => '(hidden)' });
        assert.doesNotMatch(Buffer.from(decompressObject(concealed)).toString(), secretSpellings);
      }
      assert.equal(findValuesToHide(name, decodeContent(name, frame, undefined), undefined), 'fields');
      assert.equal(maskValue(name, frame, undefined).kind, 'secret');
    }
    assert.equal(findValuesToHide(secretKey, decodeValue(secretKey, corrupted), undefined), 'whole');
  });

  it('count as plaintext without encryption, also behind the label of an encrypted value', async () => {
    const frame = await read(secretKey);
    assert.equal(detailsOfValue(secretKey, frame, undefined)?.isPlaintextSecret, true);
    assert.equal(isReadableAtRest(Buffer.concat([Buffer.from('k8s:enc:aescbc:v1:key1:'), frame])), true);
    const { code, stdout } = await run('audit', '--all');
    assert.equal(code, 1);
    assert.match(stdout, /Not encrypted: 2 of 3 Secrets/);
  });

  it('are searched, and show no lines of a Secret or of what is encrypted', async () => {
    const { stdout } = await run('search', 'marmalade', '--in', 'values', ...withKeys, '-o', 'json');
    const found = [...new Set(stdout.match(/\/registry\/[\w./-]+/g))].sort();
    const custom = ['boxes', 'cbcs', 'gcms', 'plains'].flatMap(name =>
      ['cbor', 'json'].map(format => `/registry/example.com/${name}/shop/${format}`),
    );
    assert.deepEqual(found, ['/registry/configmaps/shop/main', ...custom]);
    assert.match(stdout, /backend: marmalade/);
    assert.doesNotMatch(stdout, /proxy_pass/);
    const ofSecrets = await run('search', 'tangerine', '--in', 'values', ...withKeys);
    assert.match(ofSecrets.stdout, /secrets\/shop\/legacy/);
    assert.doesNotMatch(ofSecrets.stdout, secretSpellings);
  });

  it('are listed and explained', async () => {
    assert.match((await run('get', 'deploy', '-n', 'shop')).stdout, /^web +2\/2 +2 +2 /m);
    assert.match((await run('history', 'deploy/web', '-n', 'shop')).stdout, /web:1 → web:2/);
  });

  it('are decoded from the output of etcdctl', async () => {
    const output = Buffer.concat([key, Buffer.from('\n'), await read(key), Buffer.from('\n')]);
    const { text, problem } = await decodeOutput(output, 'yaml', {}, undefined);
    assert.deepEqual([problem, /image: web:2/.test(text)], [undefined, true]);
  });

  it('get new uids in a restore', async () => {
    const frame = await read(key);
    const uid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/.exec(Buffer.from(unframe(frame)).toString())?.[0] ?? '';
    const next = '0b0e7d52-3f4c-4a0e-9d55-0c1f6a2b7e11';
    const expected = Buffer.from(unframe(frame)).toString('latin1').replaceAll(uid, next);
    assert.equal(Buffer.from(replaceUids(frame, new Map([[uid, next]]))).toString('latin1'), expected);
    assert.equal(replaceUids(frame, new Map([[next, uid]])), frame);
  });

  it('stay compressed only in a resource that has compressed objects', async () => {
    const frame = await read(key);
    const writes = new CompressedWrites({ reader: store, codec: plainCodec });
    const adapt = (name: string) => writes.adapt({ key: bytesFromText(name), value: frame });
    assert.equal(await adapt('/registry/deployments/other/web'), frame);
    assert.equal(await adapt('/copies/web'), frame);
    assert.deepEqual(Buffer.from(await adapt('/registry/limitranges/other/web')), unframe(frame));
  });
});

describe('the frame of a compressed object', () => {
  const maxSize = 1472 * 1024;
  const objectOfSize = (size: number) => {
    const empty = '{"apiVersion":"v1","kind":"ConfigMap","data":{"a":""}}';
    return bytesFromText(empty.replace('""', `"${'a'.repeat(size - empty.length)}"`));
  };
  const object = objectOfSize(100);
  const stream = deflateRawSync(object);

  it('is read up to the size that an API server unpacks', () => {
    for (const size of [54, 63, 64, 127, 128, 16_383, 16_384, maxSize]) {
      assert.deepEqual(decompressObject(deflateFrame(objectOfSize(size))), objectOfSize(size));
    }
    assert.equal(decodeValue(key, buildFrame(0, objectOfSize(maxSize + 1))).kind, 'ConfigMap');
  });

  const invalid = {
    'a larger object': () => deflateFrame(objectOfSize(maxSize + 1)),
    'a length that is too small': () => deflateFrame(object, 99),
    'a length that is too large': () => deflateFrame(object, 101),
    'a small length before 64 MiB': () => deflateFrame(Buffer.alloc(2 ** 26), 100),
    'a length of 4 GiB': () => deflateFrame(object, 2 ** 32 - 1),
    'a length of zero': () => deflateFrame(Uint8Array.of()),
    'a padded length': () => buildFrame(1, Uint8Array.of(0x80 | 100, 0), stream),
    'no length': () => buildFrame(1),
    'a stream that is cut off': () => buildFrame(1, Uint8Array.of(100), stream.subarray(0, -1)),
    'bytes after the stream': () => buildFrame(1, Uint8Array.of(100), stream, Uint8Array.of(0)),
    'another frame inside': () => deflateFrame(deflateFrame(object)),
    'an encrypted value inside': () => buildFrame(0, bytesFromText('k8s:enc:aescbc:v1:key1:')),
  };
  for (const [name, build] of Object.entries(invalid)) {
    it(`is rejected with ${name}`, () => {
      const frame = build();
      assert.equal(decodeValue(key, frame).problem?.code, 'badCompression');
      assert.equal(decompressObject(frame), frame);
    });
  }

  for (const [frame, sentence] of [
    [deflateFrame(object).subarray(0, -1), /do not match its checksum/],
    [deflateFrame(object, 99), /does not unpack to an object of the declared size/],
    [buildFrame(2, object), /a newer API server may be able to read it/],
  ] as const) {
    it(`opens as a read-only document that says ${sentence.source}`, async () => {
      const form = { language: 'yaml', hideManagedFields: true } as const;
      const { content, isEditable } = await renderValue(key, decodeValue(key, frame), form, undefined);
      assert.match(textFromBytes(content)?.replaceAll('\n', ' ') ?? '', sentence);
      assert.equal(isEditable, false);
    });
  }

  it('does not end a search, although a page unpacks to many times its size', async () => {
    const value = deflateFrame(objectOfSize(600_000));
    const names = ['a', 'b', 'c', 'd', 'e'].map(name => `/registry/configmaps/shop/${name}`);
    const reader = new MemoryReader();
    reader.put(...names.map(name => [name, value] as const));
    const found: string[] = [];
    for await (const match of searchValues(reader, { kind: 'text', text: 'aaaa' })) {
      found.push(textFromBytes(match.key) ?? '');
    }
    assert.deepEqual(found, names);
  });
});
