/** Generates configuration files in YAML, TOML and properties, and edits of them. */

import { parse as parseToml } from 'smol-toml';
import { parse as parseYaml } from 'yaml';
import type { SeededRandom } from './seededRandom';

export const fileFormats = ['yaml', 'toml', 'properties'] as const;
export type TestedFormat = (typeof fileFormats)[number];

/** A line of a section. One without a name is a comment, or is empty. */
export interface Entry {
  readonly name?: string;
  readonly value?: string | number | boolean;
  readonly comment?: string;
}

export interface Section {
  readonly name: string;
  readonly entries: readonly Entry[];
}

export function writeFile(format: TestedFormat, sections: readonly Section[]): string {
  const headings = {
    yaml: (name: string) => [`${name}:`],
    toml: (name: string) => [`[${name}]`],
    properties: () => [],
  };
  const lines = sections.flatMap(({ name, entries }) => [
    ...headings[format](name),
    ...entries.flatMap(entry => writeEntry(format, name, entry)),
    '',
  ]);
  return lines.join('\n');
}

function writeEntry(format: TestedFormat, section: string, { name, value, comment }: Entry): readonly string[] {
  const remark = comment === undefined ? '' : `# ${comment}`;
  if (name === undefined) {
    return [remark];
  }
  if (format === 'properties') {
    // A comment after a value would be a part of it.
    return [remark, `${section}.${name}=${value}`].filter(line => line !== '');
  }
  const text = JSON.stringify(value);
  return [`${format === 'yaml' ? `  ${name}: ${text}` : `${name} = ${text}`} ${remark}`.trimEnd()];
}

/** Returns the values by `section.name`, as the usual parser of the format reads them; undefined if it refuses. */
export function parseFile(format: TestedFormat, text: string): ReadonlyMap<string, string> | undefined {
  if (format === 'properties') {
    return new Map(Array.from(text.matchAll(/^([^#=\n]+)=(.*)$/gm), ([, name = '', value = '']) => [name, value]));
  }
  try {
    const root: object = (format === 'yaml' ? parseYaml(text, { logLevel: 'error' }) : parseToml(text)) ?? {};
    return new Map(
      Object.entries(root).flatMap(([section, fields]) =>
        Object.entries(fields ?? {}).map(([name, value]) => [`${section}.${name}`, String(value)]),
      ),
    );
  } catch {
    return undefined;
  }
}

/** Few names and values, so that lines repeat, and that two edits often meet. */
const names = ['enabled', 'host', 'port', 'min', 'max', 'timeout', 'retries', 'level'];
const values = [true, false, 1, 5, 'info', 'auto'];

export function generateFile(random: SeededRandom): readonly Section[] {
  return ['server', 'database', 'cache', 'logging', 'mail'].slice(0, 2 + random.below(4)).map(name => ({
    name,
    entries: names
      .filter((_, index) => index === 0 || random.below(2) === 0)
      .flatMap((field): Entry[] => {
        const entry = { name: field, value: random.pick(values) };
        return random.below(6) === 0 ? [{ comment: `about ${field}` }, entry] : [entry];
      }),
  }));
}

/** Returns a file with one to three changes. @param author Is a part of each new comment and section. */
export function editFile(random: SeededRandom, file: readonly Section[], author: string): readonly Section[] {
  let edited = file;
  for (let count = 1 + random.below(3); count > 0; count--) {
    const at = random.below(edited.length);
    const section = edited[at] as Section;
    const mark = `${author}${count}`;
    const kind = random.below(14);
    if (kind === 0) {
      edited = edited.toSpliced(at + random.below(2), 0, { name: mark, entries: [{ name: 'enabled', value: true }] });
    } else if (kind === 1 && edited.length > 1) {
      edited = edited.toSpliced(at, 1);
    } else {
      edited = edited.with(at, { ...section, entries: editEntries(random, section.entries, mark) });
    }
  }
  return edited;
}

function editEntries(random: SeededRandom, entries: readonly Entry[], mark: string): readonly Entry[] {
  const at = random.below(entries.length);
  const entry = entries[at];
  const value = random.pick([...values, mark]);
  const missing = names.filter(name => entries.every(each => each.name !== name));
  const insert = (added: Entry) => entries.toSpliced(random.below(entries.length + 1), 0, added);
  switch (random.below(6)) {
    case 0:
      return insert({ comment: `note of ${mark}` });
    case 1:
      return missing.length > 0 ? insert({ name: random.pick(missing), value }) : insert({});
    case 2:
      return entries.some(each => each !== entry && each.name) ? entries.toSpliced(at, 1) : entries;
    default:
      return entry?.name ? entries.with(at, { ...entry, value }) : insert({});
  }
}
