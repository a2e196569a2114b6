/** Writes the keys of a file with the library etcd3, without any check: 128 puts in a transaction, and 16 at once. */
import { readFileSync } from 'node:fs';
import { Etcd3 } from 'etcd3';

async function main(endpoint = '', file = ''): Promise<void> {
  const client = new Etcd3({ hosts: endpoint });
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  const send = async () => {
    while (lines.length > 0) {
      const success = lines.splice(0, 128).map(line => {
        const { key, value } = JSON.parse(line);
        return { request_put: { key: Buffer.from(key), value: Buffer.from(value) } };
      });
      await client.kv.txn({ success });
    }
  };
  await Promise.all(Array.from({ length: 16 }, send));
  client.close();
}

void main(...process.argv.slice(2));
