/** Pods, Secrets and port forwards through the kubectl program, with the user's own kubeconfig and its plugins. */
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdPods } from '#core/connections/connectionConfiguration';
import { type JsonValue, listAt } from '#core/formats/json';
import {
  checkedName,
  type Invocation,
  type ProgramTools,
  programError,
  readJson,
  readOutput,
  superviseProgram,
  textOrEmpty,
} from './tunnelPrograms';
import type { Forwarder } from './tunnels';

/**
 * The characters that we accept in a context. kubectl has no rules for them, and EKS and OpenShift use colons and
 * slashes.
 */
const contextGrammar = /^\w[\w.:/@+= -]*$/;
/** RFC 1123, as Kubernetes requires it of namespaces, pods and Secrets. */
export const nameGrammar = /^[a-z\d][a-z\d.-]{0,252}$/;
const selectorGrammar = /^\w[\w./=!,() -]*$/;
const referenceGrammar = /^(secret|configmap)\/([a-z\d][a-z\d.-]{0,252})\/([\w.-]+)$/;

const maxItems = 10_000;

const reasons: Invocation['reasons'] = [
  [/context was not found|context ".*" does not exist/, 'noContext'],
  [/Unauthorized|You must be logged in|getting credentials/, 'signIn'],
  [/\bforbidden\b/i, 'forbidden'],
  [/\(NotFound\)|pod is not running/, 'noPod'],
  [/no such host/, 'hostNotFound'],
  [/Unable to connect to the server|connection to the server .* was refused/, 'unreachable'],
];

/** A context and a namespace. Without a namespace, it means all namespaces. */
export type Scope = { readonly context: string; readonly namespace?: string | undefined };

/**
 * Returns a call of kubectl in a context and a namespace.
 * @param ownReasons The messages of this call, which count before those that every call can have.
 */
export function invocation(
  { context, namespace }: Scope,
  args: readonly string[],
  ownReasons: Invocation['reasons'] = [],
): Invocation {
  const scope = [
    `--context=${checkedName('kubectl', context, contextGrammar)}`,
    namespace === undefined ? '--all-namespaces' : `--namespace=${checkedName('kubectl', namespace, nameGrammar)}`,
  ];
  const [verb = '', ...rest] = args;
  return {
    program: 'kubectl',
    target: context,
    reasons: [...ownReasons, ...reasons],
    args: () => [verb, ...scope, ...rest],
  };
}

/** Returns the contexts of the user's kubeconfig. Connects to none of them. */
export async function listContexts(tools: ProgramTools, signal: AbortSignal): Promise<readonly string[]> {
  const args = () => ['config', 'get-contexts', '--output=name'];
  const output = await readOutput({ program: 'kubectl', target: 'kubeconfig', reasons, args }, tools, signal);
  return output.split(/\r?\n/, maxItems).filter(name => contextGrammar.test(name));
}

/** Returns the current context of the user's kubeconfig; empty if it has none. */
export async function currentContext(tools: ProgramTools, signal: AbortSignal): Promise<string> {
  const args = () => ['config', 'view', '--output=jsonpath={.current-context}'];
  return (await readOutput({ program: 'kubectl', target: 'kubeconfig', reasons, args }, tools, signal)).trim();
}

/** Returns objects by their names, as JSON of any shape. */
export async function getObjects(
  scope: Scope,
  kind: string,
  names: readonly string[],
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly JsonValue[]> {
  const args = ['get', '--output=json', '--', kind, ...names.map(name => checkedName('kubectl', name, nameGrammar))];
  const found = await readJson(invocation(scope, args), tools, signal);
  return names.length === 1 ? [found] : listAt(found, 'items');
}

/**
 * Returns the names of the Pods with a container named etcd, by namespace. It asks for columns, because the JSON of a
 * large cluster has hundreds of megabytes.
 */
export async function listEtcdPods(
  scope: Scope,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const columns = '--output=custom-columns=A:.metadata.namespace,B:.metadata.name,C:.spec.containers[*].name';
  const output = await readOutput(invocation(scope, ['get', columns, '--no-headers', 'pods']), tools, signal);
  const pods = new Map<string, string[]>();
  for (const line of output.split('\n')) {
    const [namespace = '', name = '', containers = ''] = line.split(/\s+/, 3);
    if (containers.split(',').includes('etcd') && nameGrammar.test(namespace) && nameGrammar.test(name)) {
      getOrCreate(pods, namespace, () => []).push(name);
    }
  }
  return pods;
}

/** Returns the last lines of the container `etcd` of a Pod, each with its time. */
export function readPodLog(
  scope: Scope,
  pod: string,
  { isPrevious, maxLines }: { readonly isPrevious: boolean; readonly maxLines: number },
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<string> {
  const options = ['--container=etcd', '--timestamps', `--tail=${maxLines}`, `--previous=${isPrevious}`];
  return readOutput(
    invocation(scope, ['logs', ...options, '--', checkedName('kubectl', pod, nameGrammar)]),
    tools,
    signal,
  );
}

/** Returns the Pods of a connection, as JSON of any shape. */
export async function listPods(
  scope: EtcdPods,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly JsonValue[]> {
  const selector = `--selector=${checkedName('kubectl', scope.selector, selectorGrammar)}`;
  return listAt(await readJson(invocation(scope, ['get', '--output=json', selector, 'pods']), tools, signal), 'items');
}

/** Returns the content of `secret/NAME/KEY` or `configmap/NAME/KEY`, for each reference. */
export async function readReferences(
  pods: EtcdPods,
  references: readonly string[],
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const objects = new Map<string, Promise<readonly JsonValue[]>>();
  const contents: string[] = [];
  for (const reference of references) {
    const [, kind = '', name = '', key = ''] =
      referenceGrammar.exec(checkedName('kubectl', reference, referenceGrammar)) ?? [];
    const notFound = programError({ program: 'kubectl', target: pods.context }, 'notFound', reference);
    const read = () => getObjects(pods, kind, [name], tools, signal);
    const found = await getOrCreate(objects, `${kind}/${name}`, read).catch(error => {
      throw error.facts?.reason === 'noPod' ? notFound : error;
    });
    const content = textOrEmpty(found[0], 'data', key);
    if (content === '') {
      throw notFound;
    }
    contents.push(kind === 'secret' ? Buffer.from(content, 'base64').toString() : content);
  }
  return contents;
}

/**
 * Returns the client URL that the member in a pod advertises, which its certificate contains. Undefined if the pod does
 * not show it.
 */
export function advertisedUrlOf(pod: JsonValue | undefined): string | undefined {
  const containers = listAt(pod, 'spec', 'containers');
  const variables = new Map<string, string>();
  // Kubernetes replaces $(NAME), and a shell in the container ${NAME}.
  const expanded = (text: string) =>
    text
      .slice(0, 1000)
      .replace(/\$[({](\w+)[)}]/g, (all, name) => variables.get(name) ?? all)
      .slice(0, 1000);
  for (const variable of containers.flatMap(container => listAt(container, 'env'))) {
    const field = textOrEmpty(variable, 'valueFrom', 'fieldRef', 'fieldPath').split('.', 2);
    variables.set(
      textOrEmpty(variable, 'name'),
      expanded(textOrEmpty(variable, 'value') || textOrEmpty(pod, ...field)),
    );
  }
  const words = containers.flatMap(container => [...listAt(container, 'command'), ...listAt(container, 'args')]);
  const command = words.filter(word => typeof word === 'string').join(' ');
  return [
    textOrEmpty(pod, 'metadata', 'annotations', 'kubeadm.kubernetes.io/etcd.advertise-client-urls'),
    /--advertise-client-urls[= ]"?([^\s"]+)/.exec(command)?.[1] ?? '',
    variables.get('ETCD_ADVERTISE_CLIENT_URLS') ?? '',
  ]
    .flatMap(urls => expanded(urls).split(','))
    .find(url => /^https?:\/\/[\w.:[\]-]+:\d+$/.test(url));
}

export function kubectlForwarder(pods: EtcdPods, tools: ProgramTools): Forwarder {
  const destination = { program: 'kubectl', target: pods.context } as const;
  return {
    ...destination,
    forward: async ({ url, host, port }, listener, signal) => {
      // The Pod is looked up for each start of the tunnel, because Pods are replaced.
      const running = (await listPods(pods, tools, signal)).filter(
        pod => textOrEmpty(pod, 'status', 'phase') === 'Running',
      );
      const nameOf = (pod: JsonValue | undefined) => textOrEmpty(pod, 'metadata', 'name');
      const pod =
        running.find(each => host.split('.')[0] === nameOf(each)) ??
        running.find(each => advertisedUrlOf(each) === url) ??
        running.find(each => textOrEmpty(each, 'status', 'podIP') === host);
      if (pod === undefined) {
        throw programError(destination, 'noPod');
      }
      const name = checkedName('kubectl', nameOf(pod), nameGrammar);
      let output = '';
      const call: Invocation = {
        ...invocation(pods, ['port-forward', '--address=127.0.0.1', '--', `pod/${name}`, `:${port}`]),
        onOutput: text => {
          output = (output + text).slice(-1000);
          const local = /^Forwarding from 127\.0\.0\.1:(\d+) /m.exec(output)?.[1];
          if (local !== undefined) {
            output = '';
            listener.onReady({ host: '127.0.0.1', port: Number(local) });
          }
        },
        onMessage: line => {
          if (/error occurred forwarding.*connection refused/i.test(line)) {
            listener.onRefused(new EtcdscopeError('connection.refused', destination));
          }
        },
      };
      await superviseProgram(call, tools, signal);
    },
  };
}
