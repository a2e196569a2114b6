import { startDataId } from '#protocol/contract';

/** Returns the start-up data, which the extension writes into the page. */
export function readStartData<T>(): T {
  return JSON.parse(document.getElementById(startDataId)?.textContent ?? 'null') as T;
}
