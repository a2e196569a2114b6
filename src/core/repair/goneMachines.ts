/**
 * Whether a machine that is declared gone can still be running. The survivors can be the ones that are cut off, so this
 * machine asks too.
 */
import { isLoopback } from '../base/localAddresses';
import type { Peer } from '../nodes/nodeSetup';
import { hostOfUrl, peerPortOfUrl } from '../nodes/urlParts';

/** Only a timeout or "no route to host" is `silent`. A machine that refuses a connection or a user `answers`. */
export type MachineAnswer = 'answers' | 'silent' | 'notAsked';

export interface MachineQuestions {
  askSsh(host: string, signal: AbortSignal): Promise<MachineAnswer>;
  askPort(host: string, port: number, signal: AbortSignal): Promise<MachineAnswer>;
}

/**
 * Returns what this machine hears from the machine of a member.
 * @param sshHosts The words with which the user has named it.
 * @param survivors Their peer URLs show whether this machine can reach the network of the members at all.
 */
export async function askGoneMachine(
  gone: Peer,
  sshHosts: readonly string[],
  survivors: readonly Peer[],
  questions: MachineQuestions,
  signal: AbortSignal,
): Promise<MachineAnswer> {
  const askPeer = async ({ peerUrl }: Peer): Promise<MachineAnswer> => {
    const [url = ''] = peerUrl.split(',');
    const host = hostOfUrl(url);
    if (host === '' || isLoopback(host)) {
      return 'notAsked';
    }
    return strongest(await Promise.all([peerPortOfUrl(url), 22].map(port => questions.askPort(host, port, signal))));
  };
  const [throughSsh, atPeerUrl, ofSurvivors] = await Promise.all([
    Promise.all(sshHosts.map(host => questions.askSsh(host, signal))),
    askPeer(gone),
    Promise.all(survivors.map(askPeer)),
  ]);
  const isMeaningless = atPeerUrl === 'silent' && !ofSurvivors.includes('answers');
  return strongest([...throughSsh, isMeaningless ? 'notAsked' : atPeerUrl]);
}

function strongest(answers: readonly MachineAnswer[]): MachineAnswer {
  if (answers.includes('answers')) {
    return 'answers';
  }
  return answers.includes('silent') ? 'silent' : 'notAsked';
}
