import assert from 'node:assert/strict';
import { chooseColumns, columnTitle, listValueCells } from '#capabilities/browse/shared/valueColumns';
import { readValueRow } from '#capabilities/browse/shared/valueRows';
import { detailsOfPlainKey } from '#capabilities/keys/shared/objectDetails';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';

function store(key: string, value: object) {
  const revisions = { createRevision: 1n, modRevision: 1n, version: 1n, lease: 0n };
  return { key: bytesFromText(key), value: bytesFromText(JSON.stringify(value)), ...revisions };
}

/** Returns the titles of the default columns, and the cells of the first row. */
function showTable(create: (id: number) => object): Record<string, string | undefined> {
  const rows = [1, 2, 3].map(id => ({
    name: `${id}`,
    value: readValueRow(store(`/a/${id}`, create(id)), registryPrefixes),
  }));
  const columns = chooseColumns(rows);
  const cells = listValueCells(rows[0]?.value ?? assert.fail(), columns);
  return Object.fromEntries([...columns.map(columnTitle), 'VALUE'].map((title, index) => [title, cells[index]]));
}

const registration = (id: number) => ({
  name: 'cart',
  version: 'latest',
  endpoints: [
    { name: 'Cart.Add', request: { name: 'Request', values: Array(9).fill({ name: 'id', type: 'string' }) } },
  ],
  nodes: [{ address: `10.2.0.${id}:41001` }],
});

describe('the default columns of a table', () => {
  it('include the address within a list, which is all that tells the instances of a service apart', () => {
    assert.equal(showTable(registration)['nodes.address'], '10.2.0.1:41001');
  });

  it('omit ids that repeat the key, times, secrets and constant fields', () => {
    const upstream = (id: number) => ({
      id: `${id}`,
      create_time: id,
      pass_host: 'pass',
      token: `t${id}`,
      nodes: { [`h${id}:80`]: 1 },
    });
    assert.deepEqual(showTable(upstream), { nodes: '{"h1:80":1}', VALUE: '' });
  });

  it('are the start of the value if the rows have no field in common', () => {
    assert.deepEqual(
      showTable(id => ({ [`field${id}`]: id })),
      { VALUE: '{"field1":1}' },
    );
  });
});

describe('the row of a key that ends with an id', () => {
  const nameOf = (key: string, value: object) => detailsOfPlainKey(store(key, value), registryPrefixes)?.valueName;

  it('shows the name in its value, or the address if the key already has the name', () => {
    assert.equal(nameOf('/routes/512873645159596655', registration(1)), 'cart');
    assert.equal(nameOf('/services/cart/7c9e6679-7425-40de-944b-e07fc1f90ae7', registration(1)), '10.2.0.1:41001');
    assert.equal(nameOf('/services/cart', registration(1)), undefined);
  });

  it('shows no secret', () => {
    assert.equal(nameOf('/db/1', { url: 'postgres://shop:swordfish@db/shop' }), undefined);
    assert.equal(nameOf('/tokens/1', { name: 'swordfish' }), undefined);
  });
});
