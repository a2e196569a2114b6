import { connectUnverified } from '../connectTls';
import { requestAddressOf, type Target } from '../transport';
import { directRequest, SecureAgent } from './members/httpGet';

export interface ReachOptions {
  /** Called when the TCP connection is established. */
  readonly onAccepted?: (() => void) | undefined;
  readonly timeoutMilliseconds: number;
  readonly signal?: AbortSignal;
}

/** Bytes. The answers that are recognized have a few hundred. */
const maxBytes = 4096;

/**
 * Returns true if the server is an API server of Kubernetes, whose address people often take for that of etcd. Sends no
 * credentials, so it asks for the version, which every API server returns, or refuses with a `Status` object
 * (k8s.io/apimachinery, pkg/apis/meta/v1).
 */
export function isApiServer(target: Target, { timeoutMilliseconds, signal }: ReachOptions): Promise<boolean> {
  return new Promise(resolve => {
    const end = (answer: boolean) => {
      clearTimeout(timer);
      call.destroy();
      resolve(answer);
    };
    // Nothing secret is sent or trusted.
    const call = directRequest({
      ...requestAddressOf(target),
      path: '/version',
      agent: new SecureAgent(),
      connect: () => connectUnverified({ target, tls: {} }),
      signal,
    });
    const timer = setTimeout(() => end(false), timeoutMilliseconds);
    call.on('error', () => end(false));
    call.once('response', response => {
      let text = '';
      response.on('data', (bytes: Buffer) => {
        text += bytes.toString('latin1');
        if (text.length > maxBytes) {
          end(false);
        }
      });
      response.once('error', () => end(false));
      response.once('end', () => end(/"gitVersion"\s*:/.test(text) || /"kind"\s*:\s*"Status"/.test(text)));
    });
    call.end();
  });
}
