/** Reads the settings of a member from a manifest, a unit, an environment file, a configuration file or a command. */
import { hasEtcdSettings } from '../../operations/etcdUpgrade/etcdFlags';
import type { Evidence } from '../evidence';

export interface Setting {
  readonly value: string;
  readonly form: 'flag' | 'variable' | 'field';
  readonly evidence: Evidence;
}

export interface SettingsFile {
  readonly file: string;
  readonly kind: 'manifest' | 'unit' | 'environment' | 'configuration' | 'command';
  /** By the name of the flag, such as `data-dir`. A name can occur in several forms. */
  readonly settings: readonly (Setting & { readonly name: string })[];
  /** The version in the name of an image. */
  readonly version?: string | undefined;
  /** `User` and `EnvironmentFile` of a unit. */
  readonly user?: string | undefined;
  readonly environmentFile?: string | undefined;
  /** The line in which the status of a Pod says that it ran out of memory. */
  readonly outOfMemory?: Evidence | undefined;
}

const [maxParts, maxSettings] = [9, 300];
/** Characters. `--initial-cluster` is the longest setting. */
const maxLine = 8000;

/** Returns false for an empty value, and for one that a shell, systemd or Kubernetes expands. */
export function isLiteral(value: string): boolean {
  return value !== '' && !/[$%{]/.test(value);
}

/** Returns the flag for a variable such as `ETCD_DATA_DIR`, or for words such as `data dir`. */
export function flagName(name: string): string {
  return name
    .replace(/^ETCD_/, '')
    .replaceAll(/[_ ]/g, '-')
    .toLowerCase();
}

/** Returns the flags of a command with their values. A flag without a value is `true`. */
export function flagsIn(command: string): (readonly [name: string, value: string])[] {
  const flag = /(?<![\w-])--?([a-z][a-z\d-]{2,60})(?:=["']?([^\s"'\\]*)| +["']?([^\s"'\\-][^\s"'\\]*))?/g;
  return Array.from(
    command.matchAll(flag),
    ([, name = '', joined, apart]) => [name, joined ?? apart ?? 'true'] as const,
  );
}

/** Returns the settings of each member in a text, into which several units or manifests can have been pasted. */
export function readSettings(file: string, lines: ReadonlyMap<number, string>): readonly SettingsFile[] {
  const parts = [new Map<number, string>()];
  let hasName = false;
  for (const [number, line] of lines) {
    if (hasName && /^(?:\[Unit\]|apiVersion: )/.test(line) && parts.length < maxParts) {
      parts.push(new Map());
      hasName = false;
    }
    hasName ||= line.includes('--name');
    parts.at(-1)?.set(number, line);
  }
  return parts.flatMap(part => readPart(file, part) ?? []);
}

/** Returns undefined if the lines are no settings of etcd. */
function readPart(file: string, lines: ReadonlyMap<number, string>): SettingsFile | undefined {
  // The usage that etcd prints after an error, and the commands of its tools, have flags too.
  const relevant = [...lines].filter(
    ([, line]) => line.length < maxLine && !/^\s*#|etcd(?:ctl|utl)|--[\w-]+ '/.test(line),
  );
  const text = relevant.map(([, line]) => line).join('\n');
  const isUnit = /^(?:\[Service\]|ExecStart=)/m.test(text);
  if (!hasEtcdSettings(text) && !(isUnit && /^ExecStart=\S*etcd\b/m.test(text))) {
    return undefined;
  }
  const settings: SettingsFile['settings'][number][] = [];
  let [section, variable] = ['', ''];
  const evidenceAt = (line: number, shown: string) => ({ file, line, text: shown.trim().slice(0, 300), time: 0 });
  for (const [number, line] of relevant) {
    const add = (form: Setting['form'], name: string, value = '') =>
      settings.length < maxSettings && settings.push({ name, value, form, evidence: evidenceAt(number, line) });
    const [, name, value] = /(?<![\w${(])(ETCD_[A-Z_\d]+)(?:=|: )["']?([^\s"']*)/.exec(line) ?? [];
    const [, indent, key, content] = /^( {0,4})([a-z][a-z-]{2,60}):(?: +["']?([^\s"'#]*))?/.exec(line) ?? [];
    const listed = variable && /^[\s"]*value"?: ["']?([^\s"']*)/.exec(line)?.[1];
    if (name !== undefined || listed) {
      add('variable', flagName(name ?? variable), value ?? (listed || ''));
    }
    variable = /\bname"?: "?(ETCD_\w+)/.exec(line)?.[1] ?? '';
    section = indent === '' ? (key ?? '') : section;
    if (key !== undefined && content && (indent === '' || section.endsWith('-transport-security'))) {
      add('field', section.startsWith('peer-transport') ? `peer-${key}` : key, content);
    }
    for (const flag of line.includes('--') ? flagsIn(line) : []) {
      add('flag', ...flag);
    }
  }
  const has = (form: Setting['form']) =>
    settings.some(each => each.form === form && /^(?:data-dir|.*-urls|initial-cluster)$/.test(each.name));
  const isManifest = /\bkind"?: "?(?:Pod|StatefulSet)\b/.test(text);
  const kind = isManifest
    ? 'manifest'
    : isUnit
      ? 'unit'
      : has('flag')
        ? 'command'
        : has('field')
          ? 'configuration'
          : 'environment';
  const killed = relevant.find(([, line]) => /reason"?: +"?OOMKilled/i.test(line));
  return kind === 'environment' && !settings.some(({ form }) => form === 'variable')
    ? undefined
    : {
        file,
        kind,
        settings: settings.filter(({ form }) => form !== 'field' || kind === 'configuration'),
        version: /\bimage"?: \S{0,200}etcd[\w-]{0,20}:v?(3\.\d+\.\d+)/.exec(text)?.[1],
        user: /^User=(\w[\w-]{0,31})$/m.exec(text)?.[1],
        environmentFile: /^EnvironmentFile=-?(\/[\w./-]{1,200})$/m.exec(text)?.[1],
        outOfMemory: killed && evidenceAt(...killed),
      };
}
