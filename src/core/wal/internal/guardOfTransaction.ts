import { type LoggedCompare, type LoggedRequest, type Span, spanEquals } from './loggedRequest';

/**
 * Returns the compare of a request as the Kubernetes API server makes it: a transaction that writes one key if it is
 * unchanged, and nothing otherwise (k8s.io/apiserver, storage/etcd3/store.go and compact.go). Its result follows from
 * the next one for the same key.
 */
export function guardOf(request: LoggedRequest, bytes: Uint8Array): LoggedCompare | undefined {
  if (request.kind !== 'transaction') {
    return undefined;
  }
  const { compares, success, failure } = request;
  const [write] = success;
  const compare = compares.find(({ target }) => target === 'mod' || target === 'version');
  const isGuarded =
    success.length === 1 &&
    (write?.kind === 'put' || (write?.kind === 'delete' && isEmpty(write.rangeEnd))) &&
    compares.every(
      each =>
        // etcdscope itself also compares the value, which one revision of a key always has.
        (each === compare || each.target === 'value') &&
        each.result === 'equal' &&
        isEmpty(each.rangeEnd) &&
        spanEquals(bytes, each.key, bytes.subarray(write.key.start, write.key.end)),
    ) &&
    failure.every(({ kind }) => kind === 'read');
  return isGuarded ? compare : undefined;
}

function isEmpty({ start, end }: Span): boolean {
  return start === end;
}
