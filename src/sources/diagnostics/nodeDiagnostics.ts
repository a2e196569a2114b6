/** What the probe of a node gives to a diagnosis. */

import { EtcdscopeError } from '#core/base/errors';
import { profileHasMember } from '#core/nodes/nodeProfile';
import { readProfile } from '../nodes/readProfile';
import { type ProbeOptions, type ProbeOutput, runProbe } from '../nodes/runProbe';
import { sshSilence } from '../tunnels/ssh';
import { programError } from '../tunnels/tunnelPrograms';
import type { MemberRoute } from './askMembers';
import { isDataDirectory } from './localDiagnostics';
import type { Fetched } from './remoteDiagnostics';

/**
 * @param host For ssh; undefined for this machine.
 * @param routes Receives the way to the member of the node.
 * @throws EtcdscopeError as `runProbe`, and with the reasons `noSudo` and `nothingFound`.
 */
export async function* nodeDiagnostics(
  host: string | undefined,
  routes: MemberRoute[],
  { programs, signal }: ProbeOptions,
): AsyncGenerator<Fetched, void> {
  const given = host?.replace(/^.*@/, '');
  let message: string | undefined;
  const log = (line: string) => {
    message ??= sshSilence.exec(line)?.[0];
    programs.log?.(line);
  };
  let output: ProbeOutput;
  try {
    output = await runProbe(host, 'logs', { programs: { ...programs, log }, signal });
  } catch (error) {
    if (given === undefined || message === undefined || signal.aborted) {
      throw error;
    }
    yield { name: given, kind: 'silentHost', message: `ssh: ${message}` };
    return;
  }
  const { profile: probed, texts } = readProfile(output);
  const profile = { ...probed, sshHost: host };
  const name = given ?? profile.hostname;
  if (profileHasMember(profile)) {
    yield { name: `${name}/`, kind: 'node', profile };
    routes.push({ name: `${name}/status`, endpoint: profile.endpoint, host, profile });
  } else {
    yield { name: `${name}/`, kind: 'emptyNode', profile };
  }
  yield* texts.map(({ path, text }) => ({ name: name + path, text }));
  const path = `${profile.dataDirectory}/member`;
  if (host === undefined && profile.isRunning === false && (await isDataDirectory(path))) {
    yield { name: name + profile.dataDirectory, kind: 'dataDirectory', path };
  }
  const destination = { program: 'ssh', target: host ?? name } as const;
  if (!profile.isComplete) {
    throw new EtcdscopeError('connection.tunnelRefused', { ...destination, reason: 'noSudo', sudo: output.refusal });
  }
  if (texts.length === 0 && !profileHasMember(profile)) {
    throw programError(destination, 'nothingFound');
  }
}
