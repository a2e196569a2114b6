/** Fetches the logs of Pods, and what ports say without credentials. */

import { throwUnless } from '#core/base/errors';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { probePort } from '#core/diagnosis/probePort';
import { settleAsFact } from '#core/health/fact';
import { maxLogLines } from '../nodes/probeScript';
import { getObjects, listEtcdPods, readPodLog, type Scope } from '../tunnels/kubectl';
import { onlyOf, type ProgramTools } from '../tunnels/tunnelPrograms';

export type Fetched = { readonly name: string; readonly text: string } | DiagnosticFile;

const maxPods = 9;
/** The time limit of finding out whether a port uses TLS, in milliseconds. */
const maxDetection = 1500;

/**
 * Fetches the logs of the current and of the stopped container of each Pod of etcd.
 * @throws EtcdscopeError as `listEtcdPods`.
 */
export async function* podDiagnostics(
  scope: Scope,
  tools: ProgramTools,
  signal: AbortSignal,
): AsyncGenerator<Fetched, void> {
  const destination = { program: 'kubectl', target: scope.context } as const;
  const namespaces = await listEtcdPods(scope, tools, signal);
  const [namespace, pods] = onlyOf([...namespaces], [...namespaces.keys()], destination);
  const place = { context: scope.context, namespace };
  yield* pods.slice(maxPods).map(name => ({ name, kind: 'unread', reason: 'tooMany' }) as const);
  for (const pod of pods.slice(0, maxPods)) {
    const [object] = await getObjects(place, 'pods', [pod], tools, signal);
    yield {
      name: `${pod}/pod.json`,
      text: JSON.stringify(
        object,
        (name, value) => (name === 'managedFields' || name === 'annotations' ? undefined : value),
        2,
      ),
    };
    for (const isPrevious of [true, false]) {
      const name = `${pod}/${isPrevious ? 'previous' : 'current'}.log`;
      try {
        const text = await readPodLog(place, pod, { isPrevious, maxLines: maxLogLines }, tools, signal);
        yield { name, text };
        // No member is asked here, so an alarm in the older lines would go unnoticed.
        if (!isPrevious && text.split('\n').length > maxLogLines) {
          yield { name, kind: 'unread', reason: 'tooMany' };
        }
      } catch (error) {
        throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
        // A container that has never restarted has no previous log.
        if (!isPrevious) {
          yield { name, kind: 'unread', reason: 'unreadable', error };
        }
      }
    }
  }
}

/** Asks each endpoint, and the port after it, which is the peer port by convention. */
export async function endpointDiagnostics(
  endpoints: readonly string[],
  signal: AbortSignal,
): Promise<readonly DiagnosticFile[]> {
  const urls = endpoints.filter(url => /^https?:\/\/.*:\d+$/.test(url) && URL.canParse(url)).slice(0, maxPods);
  const probe = async (name: string, url: string, side: 'client' | 'peer') =>
    ({ name, kind: 'port', answer: await probePort(url, side, signal) }) as const;
  const probePeer = async (url: string) => probe(`${url} (peer port)`, await guessPeerUrl(url, signal), 'peer');
  return Promise.all(urls.flatMap(url => [probe(url, url, 'client'), probePeer(url)]));
}

/** Peers can use TLS although clients do not. The member would log plaintext on that port as a fault of a peer. */
async function guessPeerUrl(clientUrl: string, signal: AbortSignal): Promise<string> {
  const url = clientUrl.replace(/\d+$/, port => String((Number(port) % 65_535) + 1));
  if (url.startsWith('https:')) {
    return url;
  }
  const { detectTls } = await import('#core/etcd/detectTls');
  const address = url.slice('http://'.length);
  const { value: isSecure } = await settleAsFact(detectTls(address, { timeoutMilliseconds: maxDetection, signal }));
  return isSecure ? `https://${address}` : url;
}
