import { isRecord } from '#core/base/collections';
import { isLaterVersion } from '#core/base/storedFormats';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { type ConfigurationProblem, parseEntry } from './connectionEntry';

export interface ParsedConnections {
  /** In the order of the setting, with unique ids. */
  readonly connections: readonly ConnectionConfiguration[];
  /** What can be read of the entries that are ignored. Their ids are not unique. */
  readonly ignored: readonly ConnectionConfiguration[];
  readonly problems: readonly ConfigurationProblem[];
  /** The index of each connection in the setting, by id. */
  readonly positions: ReadonlyMap<string, number>;
}

const root = 'connections';

/** Maximum length of an id in characters. */
const maxIdLength = 63;

/**
 * Reads the setting `etcdscope.connections`, whatever its content. Never throws: entries that cannot be used are
 * reported as problems, and the other entries are used.
 */
export function parseConnections(setting: unknown): ParsedConnections {
  const list = setting ?? [];
  if (!Array.isArray(list)) {
    const kind = isLaterVersion('connections', list) ? 'laterVersion' : 'notAList';
    const problem: ConfigurationProblem = { path: root, kind, isIgnored: true };
    // It can be a single entry, or entries by their names.
    const meant = parseConnections(isRecord(setting) ? [setting, ...Object.values(setting)] : []);
    return {
      connections: [],
      ignored: [...meant.connections, ...meant.ignored],
      problems: [problem],
      positions: new Map(),
    };
  }
  const entries: readonly unknown[] = list;
  const parsed = entries.map((entry, index) => parseEntry(entry, `${root}[${index}]`));
  const problems = parsed.map(entry => [...entry.problems]);

  // Ids in the setting come first, so that an id generated from a name never takes one of them.
  const written = new Map<string, number>();
  parsed.forEach(({ fields }, index) => {
    if (fields?.id === undefined) {
      return;
    }
    if (written.has(fields.id)) {
      problems[index]?.push({ path: `${root}[${index}].id`, kind: 'duplicateId', isIgnored: true });
    } else {
      written.set(fields.id, index);
    }
  });

  const connections: ConnectionConfiguration[] = [];
  const ignored: ConnectionConfiguration[] = [];
  const positions = new Map<string, number>();
  parsed.forEach(({ fields, remains = fields }, index) => {
    if (fields === undefined || problems[index]?.some(problem => problem.isIgnored)) {
      const entry = entries[index];
      // A list can be inside the list.
      const inner = parseConnections(Array.isArray(entry) ? entry.filter(isRecord) : []);
      ignored.push(...inner.connections, ...inner.ignored);
      if (remains) {
        ignored.push({ ...remains, id: remains.id ?? makeConnectionId(remains.name, () => false) });
      }
      return;
    }
    const id = fields.id ?? makeConnectionId(fields.name, taken => written.has(taken) || positions.has(taken));
    connections.push({ ...fields, id });
    positions.set(id, index);
  });
  const named = problems.flatMap((found, index) => {
    const entry = entries[index];
    const name = isRecord(entry) && typeof entry.name === 'string' ? entry.name.trim() : '';
    return found.map(problem => (name === '' ? problem : { ...problem, name }));
  });
  return { connections, ignored, problems: named, positions };
}

/** Returns an id made from the letters and digits of a name, with a number if the id is already taken. */
export function makeConnectionId(name: string, isTaken: (id: string) => boolean): string {
  const slug = name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/\p{Mark}+/gu, '')
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '');
  const base = slug === '' ? 'etcd' : slug;
  let id = base.slice(0, maxIdLength);
  for (let number = 2; isTaken(id); number++) {
    const ending = `-${number}`;
    id = `${base.slice(0, maxIdLength - ending.length)}${ending}`;
  }
  return id;
}
