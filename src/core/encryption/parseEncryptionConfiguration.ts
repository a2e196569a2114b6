import type { ConfigurationProblemCode } from './configurationError';
import type { ConfigurationEntry, EncryptionConfiguration, EncryptionProvider } from './encryptionConfiguration';
import { groupResourceFrom, groupResourceText } from './encryptionConfiguration';
import type { ConfigurationNode } from './internal/configuration/configurationNode';
import { ConfigurationProblems, readConfigurationNode } from './internal/configuration/configurationNode';
import { ConfigurationReader } from './internal/configuration/configurationReader';
import { readProvider } from './internal/configuration/readProviders';

const apiVersion = 'apiserver.config.k8s.io/v1';
const kind = 'EncryptionConfiguration';

/**
 * Parses an EncryptionConfiguration in YAML or JSON.
 *
 * Stricter than an API server in one respect: unknown fields are problems, because they have no effect.
 * @throws {ConfigurationError} with the position of each problem that prevents an API server from starting with the
 * file. Only {@link EncryptionKey} contains secrets, the error does not.
 */
export function parseEncryptionConfiguration(text: string): EncryptionConfiguration {
  const problems = new ConfigurationProblems();
  const root = readConfigurationNode(text, problems);
  const reader = new ConfigurationReader(problems);
  const fields = reader.object(root, ['apiVersion', 'kind', 'resources']);
  problems.throwIfAny();
  const checkType = (name: string, expected: string, code: ConfigurationProblemCode) => {
    const node = fields?.get(name);
    const text = reader.requiredText(root, node, name);
    if (text !== undefined && text !== expected && node) {
      problems.add(code, node, { expected });
    }
  };
  checkType('kind', kind, 'wrongKind');
  checkType('apiVersion', apiVersion, 'wrongApiVersion');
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
    const text = reader.requiredText(item, item, '');
    return text === undefined ? [] : [{ node: item, text }];
  });
  const providers = reader
    .items(node, fields.get('providers'), 'providers')
    .map(item => readProvider(reader, item, kmsNames))
    .filter((provider): provider is EncryptionProvider => provider !== undefined);
  return { entry: { resources: named.map(({ text }) => text), providers }, named };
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
