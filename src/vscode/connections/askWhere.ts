/** Asks where a cluster runs, and discovers its endpoints and certificates. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import { toSshField } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { listContexts, listEtcdPods, nameGrammar } from '#sources/tunnels/kubectl';
import { type FoundEtcd, findOnHost, type Reach } from '#sources/tunnels/nodeFinder';
import { type FoundPods, findInNamespace } from '#sources/tunnels/podFinder';
import { onFirstHost, splitHosts } from '#sources/tunnels/severalHosts';
import { configuredHosts, sshHostGrammar } from '#sources/tunnels/ssh';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import {
  createQuickPick,
  showErrorMessage,
  showInformationMessage,
  withCancellableProgress,
} from '../shared/dialogs/dialogs';
import { askEndpoints } from './askEndpoints';
import { describeTls } from './certificatesForm';
import type { FoundCluster } from './foundClusters';
import { askChoice, askText, askTrimmedText, type Choice } from './quickInputs';
import { type Answer, mapAnswer, type StepPlace } from './stepSequence';

type Where = FoundCluster | 'direct' | 'ssh' | 'kubectl' | 'talos' | 'managed';

const nowhere = { ssh: undefined, kubectl: undefined, tls: undefined };

/** Asks how the cluster is reached. The user can choose a row, or directly type endpoints or a command line. */
export async function askWhere(
  place: StepPlace,
  current: Reach,
  programs: ProgramTools,
  found: readonly FoundCluster[] = [],
): Promise<Answer<Reach>> {
  const inner = { ...place, canGoBack: true };
  // Certificates on this machine are kept when the user chooses a different route.
  const kept: Reach = { ...nowhere, endpoints: current.endpoints, ...(!current.tls?.source && { tls: current.tls }) };
  for (;;) {
    let typed = '';
    const where = await askChoice<Where>({
      ...place,
      placeholder: l10n.t('Where is your etcd? Choose, enter host:port, or paste an etcdctl command'),
      choices: [
        ...found.map(cluster => ({
          ...row(cluster, sourceName(cluster), 'sparkle', describeFound(cluster)),
          description: cluster.draft.endpoints.join(', '),
        })),
        {
          ...row(
            'direct',
            l10n.t('Reachable from Here'),
            'globe',
            l10n.t('Endpoints, or a pasted command line of etcdctl or kube-apiserver'),
          ),
          alwaysShow: true,
        },
        row(
          'ssh',
          l10n.t('Through ssh'),
          'remote',
          l10n.t('kubeadm, kubespray, k3s, RKE2, k0s: a control plane node, or a bastion'),
        ),
        row(
          'kubectl',
          l10n.t('Through kubectl'),
          'cloud',
          l10n.t('kubeadm, kind, minikube, OpenShift, or an etcd that runs in pods'),
        ),
        row('talos', l10n.t('Talos Linux'), 'server', l10n.t('Reachable from here, with certificates from talosctl')),
        row('managed', l10n.t('EKS, GKE or AKS'), 'circle-slash', l10n.t('Not reachable: the provider keeps it')),
      ],
      onText: text => {
        // The start of the row's name only selects the row.
        typed = l10n.t('Reachable from Here').toLowerCase().startsWith(text.toLowerCase()) ? '' : text;
      },
    });
    if (where === undefined || where === 'back') {
      return where;
    }
    if (where.value === 'managed') {
      if (await offerSample()) {
        return undefined;
      }
      continue;
    }
    const answer = await askRoute(inner, where.value, kept, typed, programs);
    if (answer !== 'back') {
      return mapAnswer(answer, reach => ({ ...nowhere, ...reach }));
    }
  }
}

function askRoute(
  place: StepPlace,
  where: Exclude<Where, 'managed'>,
  kept: Reach,
  typed: string,
  programs: ProgramTools,
): Promise<Answer<Reach>> {
  switch (where) {
    case 'direct':
      return askEndpoints(place, kept, typed);
    case 'ssh':
      return askThroughSsh(place, kept, programs);
    case 'kubectl':
      return askThroughKubectl(place, kept, programs);
    case 'talos':
      return askEndpoints(place, { ...kept, tls: { source: 'talosctl' } });
    default:
      return askAboutFound(place, where);
  }
}

/** Explains that a managed cluster cannot be reached. Returns true if the user opens the sample cluster instead. */
async function offerSample(): Promise<boolean> {
  const explore = l10n.t('Explore a Sample Cluster');
  const answer = await showInformationMessage(
    l10n.t('The provider of a managed cluster keeps its etcd, and nobody else can connect to it.'),
    { modal: true, detail: l10n.t('An etcd that you run in pods of such a cluster is reachable through kubectl.') },
    explore,
  );
  if (answer === explore) {
    void vscode.commands.executeCommand(commands.openSample);
  }
  return answer === explore;
}

function row<const T>(value: T, label: string, icon: string, detail?: string): Choice<T> {
  return { value, label, iconPath: new vscode.ThemeIcon(icon), ...(detail && { detail }) };
}

function foundRow<T extends FoundEtcd>(found: T, label: string, note?: string): Choice<T> {
  const { endpoints, tls, kubectl } = found.reach;
  const detail = note ?? tls?.keyFile ?? kubectl?.passwordFrom ?? l10n.t('Without a client certificate');
  const description = presentItems([endpoints.join(', '), found.prefix || undefined]).join(' · ');
  return { ...row(found, shortened(label), 'sparkle', shortened(detail)), description: shortened(description) };
}

function describeFound({ draft: { tls }, notes }: FoundCluster): string | undefined {
  return notes?.join(' ') ?? (tls && describeTls(tls));
}

function sourceName({ source }: FoundCluster): string {
  return source === 'kubeadm' ? l10n.t('etcd of this control plane node') : l10n.t('The cluster that etcdctl uses');
}

async function askAboutFound(place: StepPlace, { draft, copyCommand }: FoundCluster): Promise<Answer<Reach>> {
  // Only root can read the keys of kubeadm, and VS Code rarely runs as root.
  if (copyCommand !== undefined) {
    const copy = l10n.t('Copy Command');
    const detail = l10n.t(
      'Run this command in a terminal, then continue here. It copies the files for you:\n\n{0}',
      copyCommand,
    );
    const message = l10n.t('Only root can read the client key of this etcd.');
    if ((await showInformationMessage(message, { modal: true, detail }, copy)) === copy) {
      await vscode.env.clipboard.writeText(copyCommand);
    }
  }
  return askEndpoints(place, draft);
}

async function askThroughSsh(
  place: StepPlace,
  kept: Reach,
  programs: ProgramTools,
  nodes: readonly string[] = [],
): Promise<Answer<Reach>> {
  const hosts = [...new Set([...nodes.filter(node => sshHostGrammar.test(node)), ...(await configuredHosts())])];
  for (let host = ''; ; ) {
    const answer = await askHost(place, hosts, host);
    if (answer === undefined || answer === 'back') {
      return answer;
    }
    host = answer.value;
    // An account that may only forward ports cannot run the search, and the user then enters the endpoints.
    const named = splitHosts(host);
    const ssh = toSshField(named);
    const found = await search(host, signal => onFirstHost(named, each => findOnHost(each, programs, signal)), 'ended');
    if (found === undefined) {
      continue;
    }
    const chosen = await askChoice<FoundEtcd | 'enter'>({
      ...place,
      placeholder:
        found === 'ended' || found.length === 0
          ? l10n.t('No etcd was found on {0}', host)
          : l10n.t("Choose an etcd that was found on '{0}'", host),
      choices: [
        ...(found === 'ended' ? [] : found).map(each => foundRow(each, each.system)),
        row(
          'enter',
          l10n.t('Enter Endpoints…'),
          'edit',
          l10n.t("The addresses that you would use in a shell on '{0}'", host),
        ),
      ],
    });
    const reach =
      typeof chosen === 'object' && chosen.value === 'enter'
        ? await askEndpoints(place, { ...kept, ssh })
        : mapAnswer(chosen, each => ({ ...(each as FoundEtcd).reach, ssh }));
    if (reach !== 'back') {
      return reach;
    }
  }
}

async function askHost(place: StepPlace, hosts: readonly string[], current: string): Promise<Answer<string>> {
  let typed = '';
  if (hosts.length > 0) {
    const answer = await askChoice<string>({
      ...place,
      placeholder: l10n.t('Choose a host, or enter one or several such as admin@10.0.0.1'),
      choices: [
        ...hosts.map(host => row(host, host, 'remote')),
        { ...row('', l10n.t('Enter a Host'), 'edit'), alwaysShow: true },
      ],
      active: current || undefined,
      onText: text => {
        typed = text;
      },
    });
    if (typeof answer !== 'object' || answer.value !== '') {
      return answer;
    }
  }
  return askTrimmedText({
    ...place,
    value: typed || current,
    isAccepted: typed !== '',
    prompt: l10n.t(
      'A control plane node or a bastion. For k0s, enter all controllers, with spaces between them. Jump hosts and keys are taken from your ssh configuration.',
    ),
    placeholder: 'admin@10.0.0.1',
    validate: text => {
      const named = splitHosts(text);
      const isValid = named.length > 0 && named.every(host => sshHostGrammar.test(host));
      return isValid ? undefined : l10n.t('Enter {0}.', '[user@]host[:port]');
    },
  });
}

async function askThroughKubectl(place: StepPlace, kept: Reach, programs: ProgramTools): Promise<Answer<Reach>> {
  const contexts = await search('kubeconfig', signal => listContexts(programs, signal));
  while (contexts) {
    const context = await askChoice<string>({
      ...place,
      placeholder: contexts.length > 0 ? l10n.t('Choose a context') : l10n.t('Your kubeconfig has no context'),
      choices: contexts.map(name => row(name, name, 'cloud')),
    });
    if (context === undefined || context === 'back') {
      return context;
    }
    const pods = await askPods(place, context.value, programs);
    const reach =
      typeof pods === 'object' && pods.value.nodes
        ? await askAboutNodes(place, kept, programs, pods.value)
        : mapAnswer(pods, each => each.reach);
    if (reach !== 'back') {
      return reach;
    }
  }
  return 'back';
}

async function askPods(place: StepPlace, context: string, programs: ProgramTools): Promise<Answer<FoundPods>> {
  let pods = await search(context, signal => listEtcdPods({ context }, programs, signal), 'forbidden');
  if (pods === 'forbidden') {
    const answer = await askText({
      ...place,
      prompt: l10n.t('You cannot list the pods of all namespaces. Enter the namespace of etcd.'),
      validate: text => (nameGrammar.test(text) ? undefined : l10n.t('Enter the name of a namespace.')),
    });
    if (answer === undefined || answer === 'back') {
      return answer;
    }
    pods = await search(context, signal => listEtcdPods({ context, namespace: answer.value }, programs, signal));
  }
  if (typeof pods !== 'object') {
    return 'back';
  }
  const namespaces = [...pods].map(entry => ({
    label: entry[0],
    description: shortened(entry[1].join(', ')),
    value: entry,
  }));
  const chosen =
    (namespaces.length === 1 && namespaces[0]) ||
    (await askChoice<[string, readonly string[]]>({
      ...place,
      placeholder:
        namespaces.length > 0
          ? l10n.t('Choose a namespace')
          : l10n.t('No pod runs etcd. k3s and k0s require ssh; cloud providers keep their etcd private'),
      choices: namespaces,
    }));
  if (chosen === undefined || chosen === 'back') {
    return chosen;
  }
  const [namespace, names] = chosen.value;
  const found = await search(namespace, signal => findInNamespace({ context, namespace }, names, programs, signal));
  if (found === undefined) {
    return 'back';
  }
  const onNodes = l10n.t('Only the nodes have the certificates');
  return askChoice<FoundPods>({
    ...place,
    placeholder: l10n.t("Choose an etcd that was found in the namespace '{0}'", namespace),
    choices: found.map(each => foundRow(each, `${each.name} (${each.system})`, each.nodes && onNodes)),
  });
}

async function askAboutNodes(
  place: StepPlace,
  kept: Reach,
  programs: ProgramTools,
  { reach, nodes }: FoundPods,
): Promise<Answer<Reach>> {
  const podRow = row(
    'pod',
    l10n.t('Through a Short-Lived Pod'),
    'cloud',
    l10n.t('Requires only kubectl. You are asked before the Pod is created'),
  );
  const answer = await askChoice<'pod' | 'ssh' | 'files'>({
    ...place,
    placeholder: l10n.t('Only the nodes have the certificates of this etcd'),
    choices: presentItems([
      reach.tls?.source === 'pod' && podRow,
      row('ssh', l10n.t('Through ssh'), 'remote', l10n.t('Connects through a node, and reads the certificates there')),
      row('files', l10n.t('Through kubectl'), 'cloud', l10n.t('With copies of the certificates on this machine')),
    ]),
  });
  return typeof answer === 'object' && answer.value === 'ssh'
    ? askThroughSsh(place, kept, programs, nodes)
    : mapAnswer(answer, way => (way === 'pod' ? reach : { ...reach, tls: kept.tls }));
}

/**
 * Runs a search with progress. Returns undefined if it was canceled, or if it failed and the error was shown.
 * @param expected A reason of failure that is returned to the caller instead of being shown.
 */
async function search<T, const Reason extends string = never>(
  target: string,
  find: (signal: AbortSignal) => Promise<T>,
  expected?: Reason,
): Promise<T | NoInfer<Reason> | undefined> {
  const placeholder = l10n.t('Searching {0}…', target);
  // Without an open picker, what the user types ahead would go into the active document.
  const waiting = Object.assign(createQuickPick(), { placeholder, busy: true, ignoreFocusOut: true });
  waiting.show();
  try {
    return await withCancellableProgress(placeholder, (_, signal) => find(signal)).finally(() => waiting.dispose());
  } catch (error) {
    const reason = hasCode(error, 'connection.tunnelDown', 'connection.tunnelRefused') && error.facts.reason;
    if (reason === expected) {
      return expected;
    }
    if (reason !== 'declined' && !hasCode(error, 'cancelled')) {
      const detail = errorSentence(error, { all: [] });
      await showErrorMessage(l10n.t('Could not search {0}.', target), { modal: true, detail });
    }
    return undefined;
  }
}
