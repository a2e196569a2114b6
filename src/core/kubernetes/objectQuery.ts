/**
 * Reads a search as kubectl would read its arguments: `svc`, `cm app-config`, `deploy/web -n shop`.
 */
import { presentItems } from '../base/collections';
import { pluralOfKind } from './objectKinds';
import type { RegistryKey } from './registryPath';
import { knownResources } from './registryPath';

const kubectlVerbs: ReadonlySet<string> = new Set(['get', 'describe', 'edit', 'delete']);

const kubectlNames: ReadonlySet<string> = new Set(['kubectl', 'k', 'oc']);

/** The short names that `kubectl api-resources` lists for Kubernetes and for OpenShift, as `short=resource`. */
const shortNames = new Map(
  `po=pods svc=services cm=configmaps ns=namespaces no=nodes ep=endpoints ev=events sa=serviceaccounts rc=replicationcontrollers
  pv=persistentvolumes pvc=persistentvolumeclaims limits=limitranges quota=resourcequotas deploy=deployments rs=replicasets
  ds=daemonsets sts=statefulsets cj=cronjobs hpa=horizontalpodautoscalers ing=ingresses netpol=networkpolicies ip=ipaddresses
  pdb=poddisruptionbudgets psp=podsecuritypolicies pc=priorityclasses sc=storageclasses vac=volumeattributesclasses
  csr=certificatesigningrequests crd=customresourcedefinitions crds=customresourcedefinitions dc=deploymentconfigs bc=buildconfigs
  is=imagestreams`
    .split(/\s+/)
    .map(row => row.split('=') as [string, string]),
);

/** Returns the short names of a built-in resource: `svc` for `services`. */
export function listShortNames(resource: string): readonly string[] {
  return [...shortNames.keys()].filter(name => shortNames.get(name) === resource);
}

export const builtInResources: ReadonlySet<string> = new Set([
  ...[...knownResources].map(([directory, { resource = directory }]) => resource),
  ...shortNames.values(),
]);

/** One interpretation of the words: one of them names resources, and the others are parts of a namespace or a name. */
export interface KindReading {
  isKindOf(object: Pick<RegistryKey, 'resource' | 'group'>): boolean;
  /** True if Kubernetes itself has the resource. Any other word can be the kind of a custom resource. */
  readonly isBuiltIn: boolean;
  readonly otherWords: readonly string[];
  /** The key of each object of the kind contains one of these, such as `/minions/`. */
  readonly directories: readonly string[];
}

export interface ObjectQuery {
  /** The words in lowercase, without the command and its options. */
  readonly words: readonly string[];
  /** The same words as they were typed. The names of roles can have capital letters. */
  readonly typedWords: readonly string[];
  /** The offset of the first word in the text. */
  readonly start: number;
  readonly namespace: string | undefined;
  /** True if there was a command or an option, so that the text is certainly meant for kubectl. */
  readonly hasSyntax: boolean;
  readonly readings: readonly KindReading[];
}

/** Only the first words are tried as a kind, because each interpretation copies all other words. */
const maxKindWords = 8;

export function parseObjectQuery(text: string): ObjectQuery {
  const matches = [...text.matchAll(/[^ ]+/g)];
  const tokens = matches.map(([token]) => token);
  const isCommand = kubectlNames.has(tokens[0] ?? '') && kubectlVerbs.has(tokens[1] ?? '');
  const typedWords: string[] = [];
  let start: number | undefined;
  let namespace: string | undefined;
  for (let at = isCommand ? 2 : 0; at < tokens.length; at++) {
    const token = tokens[at] as string;
    const [, option, attached] = /^(-n|--namespace|-o|--output)(?:=(.+))?$/.exec(token) ?? [];
    const value = option && (attached ?? tokens[++at]);
    if (value) {
      namespace = option.includes('-n') ? value.toLowerCase() : namespace;
    } else if (token !== '-A' && token !== '--all-namespaces') {
      typedWords.push(token);
      start ??= matches[at]?.index;
    }
  }
  const words = typedWords.map(word => word.toLowerCase());
  const readings = words.slice(0, maxKindWords).map((_, index) => readingOf(words, index));
  return { words, typedWords, start: start ?? 0, namespace, hasSyntax: words.length < tokens.length, readings };
}

/** Reads one word as `kind`, `kind.group` or `kind,kind`, each optionally followed by `/name`. */
function readingOf(words: readonly string[], index: number): KindReading {
  const [list = '', ...name] = (words[index] as string).split('/');
  const kinds = list.split(',').map(each => {
    const [kind = '', ...group] = each.split('.');
    const resources = kind ? [kind, pluralOfKind(kind), shortNames.get(kind) ?? kind] : [];
    // A short name is not that of a custom resource with the same plural, such as the services of Knative.
    const groups = shortNames.has(kind) && group.length === 0 ? /^[^.]*$|\.(k8s|openshift)\.io$/ : /^/;
    // Both groups of Events are stored in one place.
    return { resources, groups, group: group.join('.').replace(/^events\.k8s\.io$/, '') };
  });
  const named = kinds.flatMap(({ resources }) => resources);
  const renamed = [...knownResources].filter(([, { resource }]) => resource !== undefined && named.includes(resource));
  return {
    directories: [...new Set([...named, ...renamed.map(([path]) => path.split('/').at(-1))])].map(each => `/${each}/`),
    isKindOf: ({ resource, group = '' }) =>
      kinds.some(each => each.resources.includes(resource) && group.startsWith(each.group) && each.groups.test(group)),
    isBuiltIn: kinds.some(({ resources }) => resources.some(resource => builtInResources.has(resource))),
    otherWords: presentItems([...words.filter((_, at) => at !== index), name.length > 0 && name.join('/')]),
  };
}
