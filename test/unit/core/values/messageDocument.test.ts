import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { isEditError } from '#core/formats/editError';
import { type MessageType, matchesMessagePrefix } from '#core/formats/messageType';
import { readSchemaFile } from '#core/formats/readSchemaFile';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { encodeMessageText, hasShortText, readableChange, textOfMessage } from '#core/values/messageDocument';
import { encodeMessageTextInThread, readSchemaFileInThread, textOfMessageInThread } from '#core/values/textThread';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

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

    it('do not replace a value that has got an unknown field in the meantime', () => {
      assert.throws(
        () => encodeMessageText('id: 8', type, hex('0807 a00601')),
        error => isEditError(error) && error.problems[0]?.code === 'lostField',
      );
    });

    it('are not unpacked if they are a block of Snappy by chance', () => {
      const { text = '', mayBePacked } = textOfMessage(hex('081c 1206 616263646566'), type) ?? {};
      assert.match(text, /^id: "28"$/m);
      assert.equal(mayBePacked, true);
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

    it('never lose a part if one field is edited @slow', () => {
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
      assert.deepEqual(problemsOf('placed: 2026-02-30T00:00:00Z'), ['1 badTime placed google.protobuf.Timestamp']);
      assert.deepEqual(problemsOf('placed: 2028-02-29T23:00:00-05:00'), []);
    });

    it('are read and written in a thread if they are large', async () => {
      const text = orderText.replace('card', 'card'.repeat(2000));
      assert.deepEqual(await textOfMessageInThread(await encodeMessageTextInThread(text, type), type), { text });
    });

    it('have their changes described by the names of their fields', () => {
      const change = { key: bytesFromText('/orders/1'), before: hex('0807'), after: hex('0807 1801') };
      assert.deepEqual(describeChange(readableChange(change, type), registryPrefixes).change, {
        what: 'fields',
        fields: [{ path: 'state', what: 'changed', before: 'NEW', after: 'PAID' }],
        omitted: 0,
        isPlain: true,
      });
      const hidden = { ...change, after: hex('0807 1801 a00601') };
      assert.equal(readableChange(hidden, type), hidden);
    });
  });
}

describe('files with protobuf types', () => {
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });
  const read = async (name: string, text: string) => {
    await writeFile(join(folder, name), text);
    return readSchemaFileInThread(join(folder, name));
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

  it('can extend their own messages', async () => {
    const { schema } = await read(
      'extended.proto',
      'syntax = "proto2"; message A { optional int32 a = 1; extensions 9; } extend A { optional int32 b = 9; }',
    );
    assert.equal(textOfMessage(hex('0801 4801'), { name: 'A', schema })?.lostField, '9');
  });

  describe('with unusual values', () => {
    let type: MessageType;
    before(async () => {
      const { schema } = await read(
        'unusual.proto',
        `syntax = "proto3";
        ${['any', 'field_mask', 'struct'].map(name => `import "google/protobuf/${name}.proto";`).join('')}
        message A {
          string text = 1; double number = 2; google.protobuf.Value value = 3; google.protobuf.Any any = 5;
          google.protobuf.FieldMask mask = 6; map<string, bool> flags = 7; uint64 large = 8;
          B b = 9; repeated A children = 11;
        }
        message B { string user_id = 1; string userId = 2; }`,
      );
      type = { name: 'A', schema };
    });

    it('keep negative zero and large numbers', () => {
      const values = ['11 0000000000000080', '1a09 11 dabc047e3ac51a44', '1a09 11 00c84e676dc1ab43'].map(hex);
      assert.deepEqual(
        values.map(value => encodeMessageText(textOfMessage(value, type)?.text ?? '', type)),
        values,
      );
      assert.deepEqual(encodeMessageText('value: 1000000000000000000', type), values[2]);
      assert.deepEqual(encodeMessageText('large: 9223372036854775808', type), hex('40 80808080808080808001'));
    });

    it('take the keys of maps as they are written', () => {
      assert.deepEqual(
        encodeMessageText('flags: {no: true, 010: true, 1.10: true}', type),
        encodeMessageText('flags: {"no": true, "010": true, "1.10": true}', type),
      );
    });

    it('are read-only if their text omits or changes something', () => {
      const lost = {
        '2a03 120161': 'any.value',
        '3205 0a03612c62': 'mask.paths',
        '1a02 0803': 'value.null_value',
        '2a00 2a00': 'any',
        '4a06 0a0161 120162': 'b.1',
      };
      assert.deepEqual(
        Object.keys(lost).map(value => textOfMessage(hex(value), type)?.lostField),
        Object.values(lost),
      );
    });

    it('are messages also if their bytes are a text', () => {
      // A line feed is field 1, a space the length 32, and a quote field 4.
      const json = JSON.stringify({ a: 'b'.repeat(24) });
      assert.ok(textOfMessage(bytesFromText(`\n ${json}`), type)?.text.includes('text: '));
      assert.equal(textOfMessage(bytesFromText(`\n ${json}" ${json}`), type)?.lostField, '4');
    });

    it('are not read directly, or not at all, if a few bytes have a long text', () => {
      const children = (count: number) => hex('5a00'.repeat(count));
      assert.deepEqual([hasShortText(children(10), type), hasShortText(children(1500), type)], [true, false]);
      assert.equal(textOfMessage(children(200_000), type), undefined);
    });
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
    const matching = (prefix: string) => keys.filter(key => matchesMessagePrefix(bytesFromText(key), prefix));
    assert.deepEqual(matching('/shop/*/orders/'), ['/shop/qa/orders/1']);
    assert.deepEqual(matching('/shop/*/ord'), ['/shop/qa/orders/1', '/shop/qa/orders']);
    assert.deepEqual(matching('/shop/q*'), []);
    assert.deepEqual(matching(''), keys);
  });
});
