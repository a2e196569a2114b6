const megabyte = 1024 * 1024;
/** A new file of the log begins after 64 MB. */
const megabytes = 64;
const writers = 4;

/**
 * Writes to the log of an etcd until it begins a new file. The transactions fail, so that nothing else changes: etcd
 * logs their values nevertheless.
 */
export async function fillLogFile(endpoint: string): Promise<void> {
  const key = Buffer.from('/never-written').toString('base64');
  const body = JSON.stringify({
    compare: [{ key, target: 'VERSION', version: '5' }],
    success: [{ request_put: { key, value: Buffer.alloc(megabyte, 'a long value ').toString('base64') } }],
  });
  const write = async () => {
    for (let written = 0; written < megabytes; written += writers) {
      const response = await fetch(`${endpoint}/v3/kv/txn`, { method: 'POST', body });
      if (!response.ok) {
        throw new Error(await response.text());
      }
      await response.arrayBuffer();
    }
  };
  await Promise.all(Array.from({ length: writers }, write));
}
