/**
 * Tunnels and scripts through the ssh program, with the user's own configuration: agents, jump hosts and security keys.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { readRegularFile } from '#core/base/regularFile';
import {
  checkedName,
  type Invocation,
  type ProgramTools,
  programError,
  readOutput,
  superviseProgram,
} from './tunnelPrograms';
import type { Forwarder } from './tunnels';

/** `[user@]host[:port]`, with an IPv6 address in brackets. */
export const sshHostGrammar = /^(\w[\w.@-]*@)?(\w[\w.-]*|\[[\da-fA-F:]+\])(?::(\d{1,5}))?$/;
/** A name or an address, as the member list can have it. */
export const memberHostGrammar = /^[\w:][\w.:-]*$/;

const maxAttempts = 4;

/**
 * A session that does nothing. Without one, sshd delays small packets (Nagle's algorithm), and calls take 40 ms longer:
 * see `npm run bench -- reach`.
 */
const idleCommand = 'echo etcdscope && cat';
/**
 * How long to wait for the output of that session, in milliseconds. A host can force a different command, which prints
 * nothing.
 */
const sessionMilliseconds = 5000;

/** The messages of OpenSSH (sshconnect.c, sshconnect2.c, channels.c). */
const reasons: Invocation['reasons'] = [
  [/REMOTE HOST IDENTIFICATION HAS CHANGED/, 'hostKeyChanged'],
  [/^Host key verification failed/, 'hostKeyUnknown'],
  [/Permission denied \(|Too many authentication failures/, 'signIn'],
  [/Could not resolve hostname/, 'hostNotFound'],
  [/connect to host|stdio forwarding failed|banner exchange|kex_exchange_identification/, 'unreachable'],
];

/** What OpenSSH prints if no packet returns. A machine that refuses the connection is on. */
export const sshSilence =
  /connect(?: to host .*| failed): (?:Connection timed out|Operation timed out|No route to host|Host is down)/;

/** Returns the arguments that every ssh process ends with. */
function sshArguments(host: string, { isUnattended }: ProgramTools): readonly string[] {
  const [, user = '', name = '', port] = sshHostGrammar.exec(checkedName('ssh', host, sshHostGrammar)) ?? [];
  const options = presentItems([
    // A shared connection would keep the forward after this process has ended.
    'ControlPath=none',
    'RemoteCommand=none',
    'ConnectTimeout=20',
    'ServerAliveInterval=15',
    // The user's own forwards for this host fail for every tunnel but the first, which must not end ssh.
    'ExitOnForwardFailure=no',
    isUnattended && 'BatchMode=yes',
  ]);
  // ssh gets no terminal, and forwards neither the agent nor the display.
  const flags = ['-T', '-a', '-x', ...options.flatMap(option => ['-o', option]), ...(port ? ['-p', port] : [])];
  return [...flags, '--', user + name.replace(/^\[|\]$/g, '')];
}

/**
 * Returns a forwarder that uses ssh.
 * @param usesPorts True to listen on TCP ports, because OpenSSH for Windows cannot forward from a Unix socket.
 */
export function sshForwarder(host: string, tools: ProgramTools, usesPorts = process.platform === 'win32'): Forwarder {
  const destination = { program: 'ssh', target: host } as const;
  let hasSession = true;
  /**
   * Runs ssh once. Returns true if it must be run again: its port was taken, or the account may not start a session.
   */
  const attempt = async (...[endpoint, listener, signal]: Parameters<Forwarder['forward']>): Promise<boolean> => {
    const member = endpoint.socketPath ?? `[${checkedName('ssh', endpoint.host, memberHostGrammar)}]:${endpoint.port}`;
    const port = usesPorts ? await freePort() : undefined;
    const taken = new AbortController();
    const usesSession = hasSession;
    let path = '';
    let isListening = false;
    let isRunning = false;
    let isReady = false;
    let timer: NodeJS.Timeout | undefined;
    const ready = () => {
      if (!isReady && !taken.signal.aborted) {
        isReady = true;
        listener.onReady(port ? { host: '127.0.0.1', port } : { path });
      }
    };
    const call: Invocation = {
      ...destination,
      reasons,
      isInputOpen: true,
      args: folder => {
        path = join(folder, 'etcd');
        // ssh reports that it listens only with -v. Probing the port instead could reach a different program.
        const args = ['-v', '-L', `${port ? `127.0.0.1:${port}` : path}:${member}`, ...sshArguments(host, tools)];
        return usesSession ? [...args, idleCommand] : ['-N', ...args];
      },
      onOutput: text => {
        isRunning ||= text.includes('etcdscope');
        if (isRunning && timer) {
          ready();
        }
      },
      onMessage: line => {
        isListening ||= line.includes(`listening on ${port ? `127.0.0.1 port ${port}.` : `path ${path}.`}`);
        const refusal = /^channel \d+: open failed: (.*)/.exec(line)?.[1];
        if (line.endsWith(`cannot listen to port: ${port}`)) {
          taken.abort();
        } else if (isListening && line === 'debug1: Entering interactive session.') {
          timer ??= setTimeout(ready, usesSession && !isRunning ? sessionMilliseconds : 0);
        } else if (refusal?.startsWith('administratively prohibited')) {
          listener.onRefused(programError(destination, 'noForwarding'));
        } else if (refusal !== undefined) {
          const code = refusal.includes('refused') ? 'connection.refused' : 'connection.unreachable';
          listener.onRefused(new EtcdscopeError(code, destination));
        }
      },
    };
    const failure = await superviseProgram(call, tools, AbortSignal.any([signal, taken.signal])).catch(error => error);
    clearTimeout(timer);
    const isSessionRefused = usesSession && timer !== undefined && !isRunning && !taken.signal.aborted;
    hasSession &&= !isSessionRefused;
    const isRepeated = !signal.aborted && !isReady && (taken.signal.aborted || isSessionRefused);
    if (failure && !isRepeated) {
      throw failure;
    }
    return isRepeated;
  };
  return {
    ...destination,
    forward: async (...args) => {
      for (let attempts = 1; await attempt(...args); attempts++) {
        if (attempts === maxAttempts) {
          throw programError(destination, 'portTaken');
        }
      }
    },
  };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/**
 * Runs a POSIX script on a host, and returns its output. The script is sent as input to `sh`, so that the user's login
 * shell does not parse it.
 */
export function runOnHost(host: string, script: string, tools: ProgramTools, signal: AbortSignal): Promise<string> {
  return readOutput({ ...shellCall(host, tools), input: `${script}\nexit 0\n` }, tools, signal);
}

/** Returns the call of ssh that starts `sh` on a host. */
export function shellCall(host: string, tools: ProgramTools): Invocation {
  const args = () => ['-o', 'ClearAllForwardings=yes', ...sshArguments(host, tools), 'sh'];
  return { program: 'ssh', target: host, reasons, args };
}

/** Returns the hosts that the user's ssh configuration names, without patterns and without those of included files. */
export async function configuredHosts(file = join(homedir(), '.ssh', 'config')): Promise<readonly string[]> {
  const text = await readRegularFile(file, 1024 * 1024).then(String, () => '');
  const names = text.split('\n').flatMap(line => /^host[\s=]([^#]*)/i.exec(line.trim())?.[1]?.split(/[\s="]+/) ?? []);
  return [...new Set(names.filter(name => name.length < 256 && sshHostGrammar.test(name)))];
}
