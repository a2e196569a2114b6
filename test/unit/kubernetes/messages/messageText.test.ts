import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bytesFromText, emptyBytes } from '../../../../src/core/base/bytes';
import { hasCode } from '../../../../src/core/base/errors';
import { describeChange, isEditError } from '../../../../src/core/kubernetes';
import { encodeMessageText, readableChange, textOfMessage } from '../../../../src/core/kubernetes/messages/messageText';
import { type MessageType, matchesPrefix } from '../../../../src/core/kubernetes/messages/messageType';
import { readSchemaFile } from '../../../../src/core/kubernetes/messages/readSchemaFile';
import { encodeMessageTextInThread, textOfMessageInThread } from '../../../../src/core/kubernetes/thread';
import { repositoryRoot } from '../../../support/repositoryRoot';
import { seededRandom } from '../../../support/seededRandom';

const fixtures = join(repositoryRoot, 'test/fixtures/protobuf');
const order = new Uint8Array(readFileSync(join(fixtures, 'order.bin')));
const hex = (text: string) => new Uint8Array(Buffer.from(text.replaceAll(' ', ''), 'hex'));
const orderText = `
archived: false
callback_url: https://staging.example.com/paid
express: false
extra:
  '@type': type.googleapis.com/shop.v1.Customer
  name: Ada
gifts:
  "-3":
    count: 0
    sku: card
id: "18446744073709551615"
items:
- count: 2
  price:
    cents: "-1250"
    currency: NOK
    rates:
    - 7
    - 19
  sku: "007"
- count: 0
  sku: ""
labels:
  __proto__: "yes"
limit: "5"
notes:
  door: 4
placed: "2026-01-01T00:00:00.000000001Z"
signature: AP8=
state: "ON"
store: 0
timeout: 90s
weights:
- 0.1
- 1e+300
- Infinity
`;

for (const file of ['shop/v1/order.proto', 'order.binpb']) {
  describe(`protobuf messages with the types of ${file}`, () => {
    let type: MessageType;
    before(async () => {
      type = { name: 'shop.v1.Order', schema: (await readSchemaFile(join(fixtures, file))).schema };
    });
    const problemsOf = (text: string) => {
      try {
        encodeMessageText(text, type);
      } catch (error) {
        assert.ok(isEditError(error));
        return error.problems.map(each =>
          [each.line, each.code, each.path, each.suggestion ?? each.declared].join(' ').trim(),
        );
      }
      return [];
    };

    it('are shown with the names of their fields, also if they are packed', () => {
      assert.deepEqual(textOfMessage(order, type), { text: orderText });
      assert.deepEqual(textOfMessage(gzipSync(order), type), { text: orderText });
    });

    it('are encoded as protoc does it', () => {
      assert.deepEqual(encodeMessageText(orderText, type), order);
    });

    it('keep their bytes if the text describes the same message', () => {
      // Field 3 before field 1, and a default value that is written.
      const stored = hex('1801 0807 5000');
      assert.equal(encodeMessageText('state: PAID\nid: 7 # same', type, stored), stored);
      assert.deepEqual(encodeMessageText('state: PAID\nid: 8', type, stored), hex('0808 1801'));
    });

    it('name the first field that saving would lose, at any depth', () => {
      assert.equal(textOfMessage(hex('0807 a00601'), type)?.lostField, '100');
      assert.equal(textOfMessage(hex('2202 4801'), type)?.lostField, 'items.9');
      assert.equal(textOfMessage(hex('3206 0801 1202 4801'), type)?.lostField, 'gifts.value.9');
      const customer = Buffer.from('/shop.v1.Customer').toString('hex');
      const host = Buffer.from('type.googleapis.com').toString('hex');
      assert.equal(textOfMessage(hex(`7a13 0a11${customer}`), type)?.lostField, 'extra.type_url');
      assert.equal(textOfMessage(hex(`7a2a 0a24${host}${customer} 1202 4801`), type)?.lostField, 'extra.value.9');
    });

    it('are not shown if the bytes contradict the type, or are something else', () => {
      const others = {
        'a string for a number': hex('0a0100'),
        'a number of 64 bits for one of 32': hex('2206 108080808010'),
        'a string that is not UTF-8': hex('1201ff'),
        'a boolean of 2': hex('5002'),
        'no required field': hex('2202 1a00'),
        'the end is missing': order.subarray(0, -1),
        text: bytesFromText('hi'),
        JSON: bytesFromText('{"id": 1}'),
      };
      assert.deepEqual(
        Object.entries(others).filter(([, value]) => textOfMessage(value, type)),
        [],
      );
    });

    it('never lose a part if one field is edited', () => {
      const random = seededRandom(38);
      let editable = 0;
      for (let round = 0; round < 1500; round++) {
        const value = order.slice();
        value[random.below(value.length)] = random.below(256);
        const { text, lostField } = textOfMessage(value, type) ?? {};
        if (text !== undefined && lostField === undefined) {
          editable++;
          const edited = text.replace(/^archived: (\w+)/m, (_, was) => `archived: ${was === 'false'}`);
          assert.equal(textOfMessage(encodeMessageText(edited, type, value), type)?.text, edited);
        }
      }
      assert.ok(editable > 300, `${editable}`);
    });

    it('are refused with the place of each problem, and without its value', () => {
      const text = `id: -1
callbak_url: secret
state: secret
items:
- sku: 7
  price: {currency: EUR}
labels: [secret]
address: here
store: 4
signature: "%"
placed: secret
timeout: 1h
`;
      assert.deepEqual(problemsOf(text), [
        '1 notOfType id uint64',
        '2 unknownField callbak_url callback_url',
        '3 notInEnum state NEW, PAID, ON',
        '5 wrongType items[0].sku',
        '6 missingField items[0].price.cents',
        '7 wrongType labels',
        '9 excludedField store address',
        '10 badBase64 signature',
        '11 badTime placed google.protobuf.Timestamp',
        '12 notOfType timeout google.protobuf.Duration',
      ]);
      assert.deepEqual(problemsOf('id: 1\nid: 2'), ['2 duplicateKey id']);
      assert.deepEqual(problemsOf('gifts: {a: {}}'), ['1 notOfType  shop.v1.Order']);
      assert.deepEqual(problemsOf(''), ['1 notOfType  shop.v1.Order']);
      assert.deepEqual(problemsOf('id: 18446744073709551615'), []);
    });

    it('are read and written in a thread if they are large', async () => {
      const text = orderText.replace('card', 'card'.repeat(2000));
      assert.deepEqual(await textOfMessageInThread(await encodeMessageTextInThread(text, type), type), { text });
    });

    it('have their changes described by the names of their fields', () => {
      const change = { key: bytesFromText('/orders/1'), before: hex('0807'), after: hex('0807 1801') };
      assert.deepEqual(describeChange(readableChange(change, type)).change, {
        what: 'fields',
        fields: [{ path: 'state', what: 'changed', before: 'NEW', after: 'PAID' }],
        omitted: 0,
      });
      const hidden = { ...change, after: hex('0807 1801 a00601') };
      assert.equal(readableChange(hidden, type), hidden);
    });
  });
}

describe('files with protobuf types', () => {
  let folder: string;
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcdscope-proto-'));
  });
  after(() => rm(folder, { recursive: true }));
  const read = async (name: string, text: string) => {
    await writeFile(join(folder, name), text);
    return readSchemaFile(join(folder, name));
  };

  it('list their messages and those of their imports', async () => {
    const { messageNames, paths } = await readSchemaFile(join(fixtures, 'shop/v1/order.proto'));
    assert.deepEqual([...messageNames].sort(), [
      'common.Money',
      'shop.v1.Customer',
      'shop.v1.Order',
      'shop.v1.Order.Item',
    ]);
    assert.deepEqual(paths, [join(fixtures, 'shop/v1/order.proto'), join(fixtures, 'common/money.proto')]);
  });

  it('need no imports that define options, services, or fields that a value does not have', async () => {
    const { schema, missingImports } = await read(
      'ring.proto',
      `syntax = "proto3";
      import "ring.proto";
      import "vendor/options.proto";
      import "google/protobuf/descriptor.proto";
      option (vendor.fast) = true;
      extend google.protobuf.FieldOptions { bool mine = 5000; }
      service Rings { rpc Get(vendor.Request) returns (Ring); }
      message Ring { string name = 1 [(vendor.nullable) = false]; oneof owner { vendor.User user = 2; } }`,
    );
    assert.deepEqual(missingImports, ['vendor/options.proto']);
    assert.deepEqual(textOfMessage(emptyBytes, { name: 'Ring', schema }), { text: '\nname: ""\n' });
    assert.equal(textOfMessage(hex('1200'), { name: 'Ring', schema })?.lostField, '2');
  });

  it('show floats with the digits that were written', async () => {
    const { schema } = await read(
      'floats.proto',
      `syntax = "proto3";
      import "google/protobuf/any.proto";
      import "google/protobuf/wrappers.proto";
      message Part { float share = 1; }
      message Mix {
        google.protobuf.Any any = 1; double exact = 2; repeated float list = 3; map<string, Part> parts = 4;
        google.protobuf.FloatValue wrapped = 5;
      }`,
    );
    const type = { name: 'Mix', schema };
    const text = `
any:
  '@type': type.googleapis.com/Part
  share: 0.7
exact: 0.10000000149011612
list:
- 0.1
- 1.0000001
- 3.4028234663852886e+38
- NaN
parts:
  a:
    share: 0.3
wrapped: 0.2
`;
    const bytes = encodeMessageText(text, type);
    assert.equal(textOfMessage(bytes, type)?.text, text);
  });

  it('are refused with a reason that does not quote them', async () => {
    const factsOf = (reading: Promise<unknown>) =>
      reading.then(
        assert.fail as () => never,
        error => hasCode(error, 'file.unreadable') && [error.facts.reason, error.facts.line],
      );
    assert.deepEqual(await factsOf(read('a.proto', 'syntax = "proto3";\nsecret')), ['notProto', '2']);
    assert.deepEqual(await factsOf(read('a.binpb', 'secret')), ['notDescriptors', undefined]);
    assert.deepEqual(await factsOf(readSchemaFile(join(folder, 'none.proto'))), ['ENOENT', undefined]);
  });
});

describe('the prefix of a protobuf type', () => {
  it('can have a star for any one name', () => {
    const keys = ['/shop/qa/orders/1', '/shop/qa/orders', '/shop/orders/1', '/shop/qa/eu/orders/1'];
    const matching = (prefix: string) => keys.filter(key => matchesPrefix(bytesFromText(key), prefix));
    assert.deepEqual(matching('/shop/*/orders/'), ['/shop/qa/orders/1']);
    assert.deepEqual(matching('/shop/*/ord'), ['/shop/qa/orders/1', '/shop/qa/orders']);
    assert.deepEqual(matching('/shop/q*'), []);
    assert.deepEqual(matching(''), keys);
  });
});
