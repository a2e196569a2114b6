import { connect } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { addressOf, type Target } from '../../transport';
import type { TlsMaterial } from '../tlsMaterial';
import { HttpReader } from './httpGet';

/** The answer of etcd has about 60 bytes. */
const maxBytes = 4096;

/**
 * Returns the version that etcd reports at `/version`; undefined if something else answers.
 * @throws the errors of the connection.
 */
export async function versionOverHttp(
  target: Target,
  tls: TlsMaterial,
  signal: AbortSignal,
): Promise<string | undefined> {
  const reader = new HttpReader(tls);
  try {
    const text = await reader.get(target, '/version', { maxBytes, signal }).then(
      ({ body }) => body.toString('latin1'),
      // Without TLS, a port cannot negotiate its protocol, and some speak only HTTP/2.
      error => (target.isSecure ? Promise.reject(error) : overHttp2(target, signal)),
    );
    return /"etcdserver"\s*:\s*"(\d[\w.-]{1,40})"/.exec(text)?.[1];
  } finally {
    reader.close();
  }
}

async function overHttp2(target: Target, signal: AbortSignal): Promise<string> {
  const session = connect('http://localhost', { createConnection: () => connectTcp(addressOf(target)) });
  // The request reports the same error.
  session.on('error', () => undefined);
  try {
    let text = '';
    for await (const bytes of session.request({ ':path': '/version', ':authority': target.host }, { signal })) {
      text += bytes.toString('latin1');
      if (text.length > maxBytes) {
        break;
      }
    }
    return text;
  } finally {
    session.destroy();
  }
}
