import assert from 'node:assert/strict';
import { editorStorage, memoryStorage } from '#test/support/memoryStorage';
import { ConnectionSecrets } from '#vscode/shared/connections/connectionSecrets';

const one = 'http://10.0.0.1:2379';
const two = 'http://10.0.0.2:2379';
const owner = { id: 'cluster', endpoints: [one, two], username: 'root', tls: { keyFile: '/client.key' } };

describe('the secrets of connections', () => {
  it('belong to the id, the endpoints and the user', async () => {
    const secrets = new ConnectionSecrets(editorStorage(), 'here');
    await secrets.store(owner, 'password', 'stored');
    secrets.remember({ ...owner, id: 'other' }, 'password', 'remembered');
    const passwordOf = (change: object) => secrets.get({ ...owner, ...change }, 'password');
    assert.equal(await passwordOf({}), 'stored');
    assert.equal(await passwordOf({ id: 'other' }), 'remembered');
    assert.equal(await passwordOf({ endpoints: [two, one, two] }), 'stored', 'order and repetitions do not matter');
    assert.equal(await passwordOf({ tls: undefined }), 'stored');

    assert.equal(await passwordOf({ id: 'third' }), undefined);
    assert.equal(await passwordOf({ username: 'admin' }), undefined);
    assert.equal(await passwordOf({ endpoints: [one] }), undefined);
    assert.equal(await passwordOf({ endpoints: [one, two, 'http://10.0.0.3:2379'] }), undefined);
    assert.equal(await passwordOf({ id: 'other', endpoints: [one] }), undefined);
  });

  it('belong to the hosts, in any order', async () => {
    const secrets = new ConnectionSecrets(editorStorage(), 'here');
    await secrets.store({ ...owner, ssh: ['cp1', 'cp2'] }, 'credentials', 'stored');
    assert.equal(await secrets.get({ ...owner, ssh: ['cp2', 'cp1'] }, 'credentials'), 'stored');
    for (const ssh of [undefined, 'cp1', ['cp1', 'cp2', 'other']]) {
      assert.equal(await secrets.get({ ...owner, ssh }, 'credentials'), undefined);
    }
  });

  it('include the passphrase of one key file', async () => {
    const secrets = new ConnectionSecrets(editorStorage(), 'here');
    await secrets.store(owner, 'passphrase', 'stored');
    assert.equal(await secrets.get(owner, 'passphrase'), 'stored');
    assert.equal(await secrets.get({ ...owner, tls: { keyFile: '/other.key' } }, 'passphrase'), undefined);
    assert.equal(await secrets.get(owner, 'password'), undefined);
  });

  it('go with their connection', async () => {
    const storage = memoryStorage();
    const secrets = new ConnectionSecrets(editorStorage(memoryStorage(), storage), 'here');
    await secrets.store(owner, 'password', 'stored');
    await secrets.store(owner, 'passphrase', 'stored');
    await secrets.remove(owner);
    assert.deepEqual(storage.keys(), []);
  });

  it('are removed once no connection on the machine has their endpoints and user', async () => {
    const storage = memoryStorage();
    const memory = memoryStorage();
    const secrets = new ConnectionSecrets(editorStorage(memory, storage), 'here');
    const moved = { ...owner, endpoints: [one] };
    const elsewhere = { ...owner, id: 'elsewhere' };
    await secrets.store(owner, 'password', 'stored');
    await secrets.store(moved, 'password', 'stored, too');
    const there = new ConnectionSecrets(editorStorage(memory, storage), 'there');
    await there.store(elsewhere, 'password', 'of another machine');

    // The next window.
    const later = new ConnectionSecrets(editorStorage(memory, storage), 'here');
    await later.removeUnused([moved]);
    assert.equal(await later.get(owner, 'password'), undefined);
    assert.equal(await later.get(moved, 'password'), 'stored, too');
    assert.equal(await there.get(elsewhere, 'password'), 'of another machine');
    await later.removeUnused([]);
    assert.equal(storage.keys().length, 1);
  });

  it('are neither given to nor removed by the same connection on a different machine', async () => {
    const storage = memoryStorage();
    const memory = memoryStorage();
    const here = new ConnectionSecrets(editorStorage(memory, storage), 'here');
    const there = new ConnectionSecrets(editorStorage(memory, storage), Promise.resolve('there'));
    await here.store(owner, 'password', 'of here');
    assert.equal(await there.get(owner, 'password'), undefined);
    await there.store(owner, 'password', 'of there');
    await there.removeUnused([]);
    await there.remove(owner);
    assert.equal(await here.get(owner, 'password'), 'of here');
  });
});
