/** Reads the fields of an EncryptionConfiguration, with the checks of an API server. */
import type { ConfigurationProblemCode } from '../../configurationError';
import type { ConfigurationEntry, EncryptionConfiguration, EncryptionProvider } from '../../encryptionConfiguration';
import { groupResourceFrom, groupResourceText } from '../../encryptionConfiguration';
import type { ConfigurationNode, ConfigurationProblems } from './configurationNode';
import { ConfigurationReader } from './configurationReader';
import { readProvider } from './readProviders';

const currentKind = 'EncryptionConfiguration';

/** The values of `apiVersion` for each kind (k8s.io/apiserver, pkg/apis/apiserver/v1/register.go). */
const apiVersions: ReadonlyMap<string, readonly string[]> = new Map([
  [currentKind, ['apiserver.config.k8s.io/v1']],
  ['EncryptionConfig', ['v1', '/v1']],
]);

/**
 * @param hasType False for a configuration whose `apiVersion` and `kind` are added by the program that writes the file.
 * @throws {ConfigurationError}
 */
export function readEntries(
  root: ConfigurationNode,
  problems: ConfigurationProblems,
  hasType = true,
): EncryptionConfiguration {
  const reader = new ConfigurationReader(problems);
  const fields = reader.object(root, ['apiVersion', 'kind', 'resources']);
  problems.throwIfAny();
  if (hasType) {
    checkType(reader, root, fields?.get('kind'), fields?.get('apiVersion'));
  }
  const kmsNames = new Set<string>();
  const entries = reader
    .items(root, fields?.get('resources'), 'resources')
    .map(node => readEntry(reader, node, kmsNames));
  checkResources(
    problems,
    entries.map(({ named }) => named),
  );
  problems.throwIfAny();
  return { entries: entries.map(({ entry }) => entry) };
}

function checkType(
  reader: ConfigurationReader,
  root: ConfigurationNode,
  kindNode: ConfigurationNode | undefined,
  versionNode: ConfigurationNode | undefined,
): void {
  const kind = reader.requiredText(root, kindNode, 'kind');
  const version = reader.requiredText(root, versionNode, 'apiVersion');
  if (kind === undefined || kindNode === undefined) {
    return;
  }
  const versions = apiVersions.get(kind);
  if (versions === undefined) {
    reader.problems.add('wrongKind', kindNode, { expected: currentKind });
  } else if (version !== undefined && versionNode && !versions.includes(version)) {
    reader.problems.add('wrongApiVersion', versionNode, { expected: versions[0] });
  }
}

interface ReadEntry {
  readonly entry: ConfigurationEntry;
  readonly named: readonly NamedResource[];
}

function readEntry(reader: ConfigurationReader, node: ConfigurationNode, kmsNames: Set<string>): ReadEntry {
  const fields = reader.object(node, ['resources', 'providers']);
  if (!fields) {
    return { entry: { resources: [], providers: [] }, named: [] };
  }
  const named = reader.items(node, fields.get('resources'), 'resources').flatMap((item): NamedResource[] => {
    // An API server accepts an empty item, which matches no resource.
    const text = item.value.kind === 'null' ? '' : reader.text(item);
    return text === undefined ? [] : [{ node: item, text }];
  });
  const providers = reader
    .items(node, fields.get('providers'), 'providers')
    .map(item => readProvider(reader, item, kmsNames))
    .filter((provider): provider is EncryptionProvider => provider !== undefined);
  const resources = named.map(({ text }) => text).filter(text => text !== '');
  return { entry: { resources, providers }, named };
}

/**
 * A resource name in the file. The checks below follow the API server (validation_encryption.go;
 * encryptionconfig/config.go for resources that a wildcard masks).
 */
interface NamedResource {
  readonly node: ConfigurationNode;
  readonly text: string;
}

/** Stored, but not served by an API. */
const notServed: readonly string[] = ['apiserveripinfo', 'serviceipallocations', 'servicenodeportallocations'];
const goneGroups: readonly string[] = ['events.k8s.io', 'extensions'];

/** @param lists the resources of each entry, in the order of the file. */
function checkResources(problems: ConfigurationProblems, lists: readonly (readonly NamedResource[])[]): void {
  /**
   * The wildcards so far, by the group that they cover. Later entries must not name a resource that one of them covers.
   */
  const wildcards = new Map<string, NamedResource>();
  for (const list of lists) {
    const counts = countNames(list);
    for (const resource of list) {
      const code = wrongName(resource.text) ?? wrongBeside(resource, counts);
      if (code) {
        problems.add(code, resource.node);
        continue;
      }
      const named = groupResourceFrom(resource.text);
      const mask = wildcards.get(named.group) ?? wildcards.get('*');
      if (mask) {
        problems.add('maskedResource', resource.node, { other: mask.node.path });
      } else if (named.resource === '*') {
        wildcards.set(named.group, resource);
      }
    }
  }
}

function wrongName(text: string): ConfigurationProblemCode | undefined {
  const { resource, group } = groupResourceFrom(text);
  if (text.toLowerCase() !== text) {
    return 'capitalLetters';
  }
  if (text === '*') {
    return 'bareStar';
  }
  if (notServed.includes(text)) {
    return 'notServed';
  }
  if (goneGroups.includes(group)) {
    return 'goneGroup';
  }
  return group === '*' && resource !== '*' ? 'acrossGroups' : undefined;
}

interface NameCounts {
  readonly all: number;
  readonly byGroup: ReadonlyMap<string, number>;
  readonly byName: ReadonlyMap<string, number>;
}

function countNames(list: readonly NamedResource[]): NameCounts {
  const byGroup = new Map<string, number>();
  const byName = new Map<string, number>();
  for (const named of list.map(({ text }) => groupResourceFrom(text))) {
    const name = groupResourceText(named);
    byGroup.set(named.group, (byGroup.get(named.group) ?? 0) + 1);
    byName.set(name, (byName.get(name) ?? 0) + 1);
  }
  return { all: list.length, byGroup, byName };
}

/**
 * Checks a name against its own list, where the order does not matter: of two overlapping names, either can come first.
 */
function wrongBeside(
  { text }: NamedResource,
  { all, byGroup, byName }: NameCounts,
): ConfigurationProblemCode | undefined {
  const { resource, group } = groupResourceFrom(text);
  if ((byName.get(groupResourceText({ resource, group })) ?? 0) > 1) {
    return 'duplicateResource';
  }
  const covered = group === '*' ? all : (byGroup.get(group) ?? 0);
  return resource === '*' && covered > 1 ? 'overlappingResources' : undefined;
}
