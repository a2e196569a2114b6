/**
 * Asks a port what it says without credentials. A member without a quorum answers on its peer port, but not on its
 * client port.
 */
import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect as connectTcp } from 'node:net';
import { presentItems } from '../base/collections';
import { throwIfAborted } from '../base/errors';
import { connectUnverified } from '../etcd/connectTls';

export interface PortAnswer {
  readonly url: string;
  readonly side: 'client' | 'peer';
  /** `silent`: it accepts a connection, but says nothing. `noAnswer`: not even that. */
  readonly state: 'answers' | 'silent' | 'refused' | 'noAnswer';
  /** It is not verified, so anybody on the network path can have sent it. */
  readonly certificate?: X509Certificate | undefined;
  readonly version?: string | undefined;
}

const timeoutMilliseconds = 3000;
const maxAnswer = 4096;

/**
 * Sends nothing but a request for `/version`.
 * @param url With `http` or `https`, and a port.
 * @throws EtcdscopeError `cancelled`.
 */
export async function probePort(url: string, side: PortAnswer['side'], cancel?: AbortSignal): Promise<PortAnswer> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, '');
  // Inside `AbortSignal.any`, a signal of `AbortSignal.timeout` can be collected as garbage before it fires.
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), timeoutMilliseconds);
  const signal = AbortSignal.any(presentItems([limit.signal, cancel]));
  const isSecure = protocol === 'https:';
  const target = { url, isSecure, host, port: Number(port) || (isSecure ? 443 : 80) };
  const tcp = connectTcp({ host, port: target.port }).on('error', () => undefined);
  let socket: Socket = tcp;
  let state: PortAnswer['state'] = 'noAnswer';
  let certificate: X509Certificate | undefined;
  let text = '';
  try {
    await once(tcp, 'connect', { signal });
    state = 'silent';
    if (isSecure) {
      const tls = connectUnverified({ target, tls: {}, socket: tcp });
      socket = tls.on('error', () => undefined);
      await once(tls, 'secureConnect', { signal });
      state = 'answers';
      certificate = tls.getPeerX509Certificate();
    }
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString('latin1', 0, maxAnswer);
      state = 'answers';
      if (text.length > maxAnswer) {
        socket.destroy();
      }
    });
    socket.write(`GET /version HTTP/1.0\r\nHost: ${hostname}\r\n\r\n`);
    await once(socket, 'close', { signal });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ECONNREFUSED') {
      state = 'refused';
    } else if (state === 'silent' && code !== 'ABORT_ERR') {
      state = 'answers';
    }
  } finally {
    clearTimeout(timer);
    socket.destroy();
    tcp.destroy();
  }
  throwIfAborted(cancel);
  return { url, side, state, certificate, version: /"etcdserver":"([\w.-]{1,30})"/.exec(text)?.[1] };
}
