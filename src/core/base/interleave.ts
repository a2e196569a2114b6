/**
 * Yields the items of several sources as they arrive, each with the index of its source. Ends when all have ended, or
 * with the first error. It does not wait for the sources when it ends: the caller must end those that are still
 * waiting, for example with a signal.
 */
export async function* interleave<Item>(
  sources: readonly AsyncIterable<Item>[],
): AsyncGenerator<{ readonly index: number; readonly item: Item }, void, undefined> {
  const iterators = sources.map(source => source[Symbol.asyncIterator]());
  // `Promise.race` would add a listener to a silent source for each item of the others, without a bound.
  const arrived: { readonly index: number; readonly result: Promise<IteratorResult<Item>> }[] = [];
  let wake = () => {};
  const ask = (index: number) => {
    const result = (iterators[index] as AsyncIterator<Item>).next();
    const arrive = () => {
      arrived.push({ index, result });
      wake();
    };
    result.then(arrive, arrive);
  };
  for (const index of iterators.keys()) {
    ask(index);
  }
  try {
    for (let open = iterators.length; open > 0; ) {
      const next = arrived.shift();
      if (!next) {
        await new Promise<void>(resolve => {
          wake = resolve;
        });
        continue;
      }
      const { done, value } = await next.result;
      if (done) {
        open--;
      } else {
        yield { index: next.index, item: value };
        ask(next.index);
      }
    }
  } finally {
    for (const iterator of iterators) {
      iterator.return?.().catch(() => undefined);
    }
  }
}
