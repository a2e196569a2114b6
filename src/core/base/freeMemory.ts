import { MessageChannel } from 'node:worker_threads';

const { port1: nowhere, port2 } = new MessageChannel();
port2.close();

/** Frees the memory of an array at once, instead of at the next garbage collection. The array must not be used afterwards. */
export function free({ buffer, byteLength }: ArrayBufferView): void {
  // Other bytes can be in the same memory if it is much larger.
  if (buffer instanceof ArrayBuffer && buffer.byteLength < 2 * byteLength) {
    // A transferred buffer belongs to its receiver, and there is none.
    nowhere.postMessage(buffer, [buffer]);
  }
}
