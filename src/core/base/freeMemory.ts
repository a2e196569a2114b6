import { MessageChannel } from 'node:worker_threads';

const { port1: nowhere, port2 } = new MessageChannel();
port2.close();

/**
 * Frees the memory of an array at once, instead of at the next garbage collection. The array must not be used
 * afterwards.
 */
export function free({ buffer, byteLength }: ArrayBufferView): void {
  // A much larger buffer can be shared with other arrays, so it is not freed.
  if (buffer instanceof ArrayBuffer && buffer.byteLength < 2 * byteLength) {
    // Transferring the buffer to a closed port releases it immediately.
    nowhere.postMessage(buffer, [buffer]);
  }
}
