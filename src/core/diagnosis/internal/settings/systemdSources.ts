/** Reads units and environment files by the rules of systemd.syntax(7), systemd.service(5) and systemd.exec(5). */

import {
  type Assignment,
  type EnvironmentSource,
  type Place,
  type UnitSource,
  unknownPart,
  type Word,
} from './settingsSource';

/** Returns the lines without comments. A line that ends with a backslash contains the next one, after a line feed. */
function joinLines(file: string, text: string): readonly Word[] {
  const lines: Word[] = [];
  let open: Word | undefined;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const isComment = /^\s*[#;]/.test(line);
    const own = isComment ? '' : line.replace(/\\$/, '');
    const joined = open ? { ...open, text: `${open.text}\n${own}` } : { file, line: index + 1, text: own.trimStart() };
    open = (isComment ? open : line.endsWith('\\')) ? joined : undefined;
    if (!open && joined.text.trim() !== '') {
      lines.push(joined);
    }
  }
  return open ? [...lines, open] : lines;
}

/** Returns undefined unless the whole text is one unit, with or without its drop-in files. */
export function readUnit(file: string, text: string): UnitSource | undefined {
  const directives: Assignment[] = [];
  const hasFileName = /\.(?:service|conf)$/.test(file);
  let section = '';
  for (const line of joinLines(file, text)) {
    const header = /^\[([\w-]+)\]$/.exec(line.text.trim())?.[1];
    const [, name, value = ''] = /^(-[\w-]+|\w[\w-]*(?=[ \t]*=))[ \t]*=?(.*)$/s.exec(line.text) ?? [];
    // In a paste, the variables can be those of the next file.
    const isForeign = name === undefined || section === '' || (name.startsWith('ETCD_') && !hasFileName);
    if (header !== undefined) {
      section = header;
    } else if (isForeign) {
      return undefined;
    } else if (section === 'Service') {
      directives.push({ file, line: line.line, name, value: value.trimEnd() });
    }
  }
  const firstCommand = directives.find(({ name }) => name === 'ExecStart');
  return directives.length > 0 ? { kind: 'unit', file, isDropIn: !firstCommand?.value, directives } : undefined;
}

/** Returns undefined unless the whole text consists of variables. */
export function readEnvironment(file: string, text: string): EnvironmentSource | undefined {
  const variables: EnvironmentSource['variables'][number][] = [];
  for (const line of joinLines(file, text)) {
    const [, prefix, name, rest = ''] = /^(export +)?(\w+)[ \t]*=(.*)$/s.exec(line.text) ?? [];
    if (name === undefined) {
      return undefined;
    }
    const written = rest.replaceAll('\n', '').trim();
    const value = /^(["'])(.*)\1$/.exec(written)?.[2] ?? written;
    // systemd, a shell and Docker each read these characters in their own way.
    const isPlain = !/[$`\\"']|\s#|\{\{/.test(value);
    variables.push({ file, line: line.line, name, value: isPlain ? value : unknownPart, isExported: Boolean(prefix) });
  }
  return variables.some(({ name }) => name.startsWith('ETCD_')) ? { kind: 'environment', file, variables } : undefined;
}

/** Splits a value at spaces outside of quotes. A specifier such as `%H` is unknown. */
export function splitWords({ file, line, value }: Place & { readonly value: string }): readonly Word[] {
  const words: Word[] = [];
  let current = line;
  for (const [match] of value.matchAll(/\n|(?:"[^"]*"|'[^']*'|[^\s"'])+/g)) {
    if (match !== '\n') {
      const text = match
        .replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2')
        .replaceAll('\n', ' ')
        .replaceAll(/%.|\\.|\{\{/g, found => (found === '%%' ? '%' : unknownPart));
      words.push({ file, line: current, text });
    }
    current += match.split('\n').length - 1;
  }
  return words;
}
