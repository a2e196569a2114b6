import * as l10n from '@vscode/l10n';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { SettingError } from '#sources/etcdctl/givenSettings';
import { parseEndpoint, type Scheme, schemeOf, splitEndpoints, usesTls } from '#sources/settings/endpointInput';
import { endpointProblemText } from '#sources/settings/endpointProblemText';
import type { Reach } from '#sources/tunnels/nodeFinder';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import { type CommandCluster, isCommand, readCommand } from './foundClusters';
import { askText } from './quickInputs';
import { type Answer, mapAnswer, type StepPlace } from './stepSequence';

/** API servers whose etcd only their providers can reach: Amazon EKS and Azure AKS. Those of GKE have no names. */
const managedApiServer = /\.(eks\.amazonaws\.com(\.cn)?|azmk8s\.io)(:\d+)?\/?$/i;

/** Milliseconds to wait for a server to show whether it uses TLS. */
const detectionTimeout = 3000;
/**
 * The maximum number of endpoints that are probed for TLS. One answer is enough, and etcd recommends at most seven
 * members.
 */
const maxProbed = 8;

/**
 * Asks for endpoints. They can be entered as `host:port`, as for etcdctl. The result always has `https://` or
 * `http://`, depending on what the servers use. A pasted command line of etcdctl or kube-apiserver also gives the
 * certificates and the user.
 * @param typed What the user has already entered.
 */
export async function askEndpoints(place: StepPlace, current: Reach, typed = ''): Promise<Answer<Reach>> {
  const { endpoints, ssh, kubectl, tls } = current;
  // Behind a tunnel, an address is not that of this machine, which must not dial it to detect TLS.
  const isRemote = (ssh ?? kubectl ?? tls?.source) !== undefined;
  const assumed = isRemote ? assumeScheme(current) : undefined;
  let pasted: CommandCluster | undefined;
  const complete = async (text: string) => {
    if (!isCommand(text)) {
      return withScheme(text, assumed);
    }
    try {
      pasted = await readCommand(text);
    } catch (error) {
      return { problem: error instanceof SettingError ? error.message : errorSentence(error, { all: [] }) };
    }
    const urls = pasted.draft.endpoints.join();
    const problem = endpointsProblem(urls);
    return problem === undefined ? withScheme(urls, assumed) : { problem };
  };
  const answer = await askText({
    ...place,
    value: typed || endpoints.join(', '),
    isAccepted: typed !== '',
    prompt: l10n.t(
      'Client addresses of the members, separated by commas. One is enough. If you enter all of them, the connection keeps working when a member fails.',
    ),
    placeholder: tls?.source === 'talosctl' ? '10.0.0.1, 10.0.0.2' : '127.0.0.1:2379',
    validate: text => (isCommand(text) ? undefined : endpointsProblem(text)),
    complete,
  });
  const { draft, notes = [] } = pasted ?? {};
  if (typeof answer === 'object' && notes.length > 0) {
    void showInformationMessage(notes.join(' '));
  }
  return mapAnswer(answer, text => ({
    ssh,
    kubectl,
    tls,
    ...(current.username && { username: current.username }),
    ...draft,
    // A command line for these endpoints runs on the host.
    ...(ssh !== undefined && draft?.tls?.caFile && { tls: { source: 'ssh', ...draft.tls } }),
    endpoints: splitEndpoints(text),
  }));
}

function assumeScheme({ endpoints, tls }: Reach): Scheme {
  return endpoints.length === 0 || tls?.source || usesTls(endpoints) ? 'https' : 'http';
}

function endpointsProblem(text: string): string | undefined {
  const parts = splitEndpoints(text);
  if (parts.length === 0) {
    return l10n.t('Enter at least one endpoint, such as {0}.', '127.0.0.1:2379');
  }
  for (const part of parts) {
    if (managedApiServer.test(part)) {
      return l10n.t(
        '{0} is an API server. The provider of this cluster keeps its etcd, and nobody else can connect to it.',
        shortened(part),
      );
    }
    const result = parseEndpoint(part, 'https');
    if ('problem' in result) {
      return endpointProblemText(result.problem, shortened(part));
    }
  }
  return new Set(writtenSchemes(parts)).size > 1
    ? l10n.t('Use either https:// or http:// for all endpoints.')
    : undefined;
}

/** Adds a scheme to endpoints without one: that of another endpoint, or the one that the servers use. */
async function withScheme(
  text: string,
  assumed: Scheme | undefined,
): Promise<{ readonly value: string } | { readonly problem: string }> {
  const parts = splitEndpoints(text);
  const [written] = writtenSchemes(parts);
  let scheme: Scheme | undefined;
  try {
    if (written === undefined) {
      scheme = assumed ?? (await detectedScheme(parts));
    } else {
      scheme = written === 'https' ? 'https' : 'http';
    }
  } catch (error) {
    return { problem: errorSentence(error, { all: [] }) };
  }
  if (scheme === undefined) {
    const [first = ''] = parts;
    return {
      problem: l10n.t(
        '{0} does not answer, so TLS cannot be detected. Begin with https:// if the cluster uses TLS, otherwise with http://.',
        shortened(first),
      ),
    };
  }
  const endpoints = parts.map(part => parseEndpoint(part, scheme));
  const urls = new Set(endpoints.flatMap(result => ('endpoint' in result ? [result.endpoint] : [])));
  return { value: [...urls].join(', ') };
}

function writtenSchemes(parts: readonly string[]): readonly string[] {
  return parts.map(schemeOf).filter(scheme => scheme !== undefined);
}

/**
 * Returns `https` if any of the endpoints uses TLS, so that a wrong answer from one of them cannot cause a password to
 * be sent unencrypted.
 */
async function detectedScheme(parts: readonly string[]): Promise<Scheme | undefined> {
  const { detectTls } = await import('#core/etcd/detectTls');
  const answers = await Promise.all(
    parts.slice(0, maxProbed).map(part => detectTls(part, { timeoutMilliseconds: detectionTimeout })),
  );
  if (answers.includes(true)) {
    return 'https';
  }
  return answers.includes(false) ? 'http' : undefined;
}
