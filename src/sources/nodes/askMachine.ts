/** Asks from this machine whether a different one is on. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { throwIfAborted, throwIfUnexpected } from '#core/base/errors';
import type { MachineAnswer } from '#core/repair/goneMachines';
import { runOnHost, sshSilence } from '../tunnels/ssh';
import type { ProgramTools } from '../tunnels/tunnelPrograms';

/** These failures of ssh come from a machine that is on. */
const answers = ['signIn', 'cannotAsk', 'noexec', 'declined', 'hostKeyChanged', 'hostKeyUnknown'];
const sshRefusal = /Connection (?:refused|reset|closed by (?!UNKNOWN))/;

/** @throws EtcdscopeError `cancelled`. */
export async function askSsh(host: string, programs: ProgramTools, signal: AbortSignal): Promise<MachineAnswer> {
  const lines: string[] = [];
  try {
    // A question for a password would already prove that it answers.
    await runOnHost(host, '', { ...programs, isUnattended: true, log: line => lines.push(line) }, signal);
    return 'answers';
  } catch (error) {
    throwIfUnexpected(error);
    throwIfAborted(signal);
    if (answers.includes(String(error.facts.reason)) || lines.some(line => sshRefusal.test(line))) {
      return 'answers';
    }
    return lines.some(line => sshSilence.test(line)) ? 'silent' : 'notAsked';
  }
}

/** Milliseconds. Linux reports a neighbor that is off after three seconds. */
const maxSilence = 5000;

/** @throws EtcdscopeError `cancelled`. */
export async function askPort(host: string, port: number, signal: AbortSignal): Promise<MachineAnswer> {
  // A peer URL comes from the cluster, and can have any number.
  if (port < 1 || port > 65_535) {
    return 'notAsked';
  }
  const socket = connect({ host, port, autoSelectFamily: false });
  // A name server that does not answer says nothing about the machine.
  let timeoutCode = 'EAI_AGAIN';
  socket.on('connectionAttempt', () => {
    timeoutCode = 'ETIMEDOUT';
  });
  const timer = setTimeout(() => socket.destroy(Object.assign(new Error(), { code: timeoutCode })), maxSilence);
  try {
    await once(socket, 'connect', { signal });
    return 'answers';
  } catch (error) {
    throwIfAborted(signal);
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ECONNREFUSED') {
      return 'answers';
    }
    return ['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN'].includes(code) ? 'silent' : 'notAsked';
  } finally {
    clearTimeout(timer);
    socket.on('error', () => undefined).destroy();
  }
}
