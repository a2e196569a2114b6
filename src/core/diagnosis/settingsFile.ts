/** Reads the settings of a member from a manifest, a unit, an environment file, a configuration file or a command. */
import { hasEtcdSettings } from '../operations/etcdFlags';
import type { Evidence } from './evidence';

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
  /** True if it has more settings than are kept. */
  readonly isCut?: boolean;
}

const maxParts = 9;
const maxSettings = 300;
/** Characters. `--initial-cluster` is the longest setting. */
const maxLine = 8000;
const maxEvidenceCharacters = 300;

/** Returns false for an empty value, and for one that a shell, systemd or Kubernetes expands. */
export function isLiteralSetting(value: string): boolean {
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

/** Returns true if a text can have more members or settings than {@link readSettings} has returned. */
export function areSettingsCut(parts: readonly (SettingsFile | undefined)[]): boolean {
  return parts.length >= maxParts || parts.some(part => part?.isCut);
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
  const settings = collectSettings(file, relevant);
  const kind = inferKind(text, isUnit, settings);
  if (kind === 'environment' && !settings.some(({ form }) => form === 'variable')) {
    return undefined;
  }
  const killed = relevant.find(([, line]) => /reason"?: +"?OOMKilled/i.test(line));
  return {
    file,
    kind,
    settings: settings.filter(({ form }) => form !== 'field' || kind === 'configuration'),
    version: /\bimage"?: \S{0,200}etcd[\w-]{0,20}:v?(3\.\d+\.\d+)/.exec(text)?.[1],
    user: /^User=(\w[\w-]{0,31})$/m.exec(text)?.[1],
    environmentFile: /^EnvironmentFile=-?(\/[\w./-]{1,200})$/m.exec(text)?.[1],
    outOfMemory: killed && quoteLine(file, ...killed),
    isCut: settings.length >= maxSettings,
  };
}

type AddSetting = (form: Setting['form'], name: string, value: string) => void;

function collectSettings(file: string, lines: readonly (readonly [number, string])[]): SettingsFile['settings'] {
  const settings: SettingsFile['settings'][number][] = [];
  let section = '';
  let variable = '';
  for (const [number, line] of lines) {
    const add: AddSetting = (form, name, value) => {
      if (settings.length < maxSettings) {
        settings.push({ name, value, form, evidence: quoteLine(file, number, line) });
      }
    };
    variable = readVariable(line, variable, add);
    section = readField(line, section, add);
    for (const flag of line.includes('--') ? flagsIn(line) : []) {
      add('flag', ...flag);
    }
  }
  return settings;
}

/** Returns the variable whose value can follow: a manifest has the name in one line and the value in the next. */
function readVariable(line: string, variable: string, add: AddSetting): string {
  const [, name, value] = /(?<![\w${(])(ETCD_[A-Z_\d]+)(?:=|: )["']?([^\s"']*)/.exec(line) ?? [];
  const listed = variable && /^[\s"]*value"?: ["']?([^\s"']*)/.exec(line)?.[1];
  if (name !== undefined || listed) {
    add('variable', flagName(name ?? variable), value ?? (listed || ''));
  }
  return /\bname"?: "?(ETCD_\w+)/.exec(line)?.[1] ?? '';
}

/** Returns the top-level field to which the line belongs. */
function readField(line: string, previousSection: string, add: AddSetting): string {
  const [, indent, key, content] = /^( {0,4})([a-z][a-z-]{2,60}):(?: +["']?([^\s"'#]*))?/.exec(line) ?? [];
  const section = indent === '' ? (key ?? '') : previousSection;
  if (key !== undefined && content && (indent === '' || section.endsWith('-transport-security'))) {
    add('field', section.startsWith('peer-transport') ? `peer-${key}` : key, content);
  }
  return section;
}

function inferKind(text: string, isUnit: boolean, settings: SettingsFile['settings']): SettingsFile['kind'] {
  const has = (form: Setting['form']) =>
    settings.some(each => each.form === form && /^(?:data-dir|.*-urls|initial-cluster)$/.test(each.name));
  const isManifest = /\bkind"?: "?(?:Pod|StatefulSet)\b/.test(text);
  if (isManifest) {
    return 'manifest';
  }
  if (isUnit) {
    return 'unit';
  }
  if (has('flag')) {
    return 'command';
  }
  return has('field') ? 'configuration' : 'environment';
}

function quoteLine(file: string, line: number, text: string): Evidence {
  return { file, line, text: text.trim().slice(0, maxEvidenceCharacters), time: 0 };
}
