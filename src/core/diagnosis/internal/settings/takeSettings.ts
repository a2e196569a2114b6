/**
 * Takes the settings from flags, variables or the configuration file, as one release of etcd does (etcd-io/etcd,
 * server/etcdmain/config.go and pkg/flags/flag.go).
 */

import { presentItems } from '../../../base/collections';
import type { Evidence } from '../../evidence';
import type { FoundProblem, SettingProblemId } from '../../settingProblem';
import { flagName } from '../../settingsFile';
import { fitsInteger, isGoDuration, parseGoBool, parseGoInteger } from './goValues';
import { findConfigurationPath, type Launch } from './launches';
import {
  type ConfigurationSource,
  evidenceAt,
  type Field,
  type FieldValue,
  knownValue,
  type Place,
  unknownPart,
  type Word,
} from './settingsSource';
import {
  flagForKey,
  flagTable,
  gatesOfFlags,
  keyForFlag,
  keyTable,
  type Release,
  type SettingType,
  variableForFlag,
} from './settingTables';

export interface GivenSetting {
  /** Such as `--data-dir`, `ETCD_DATA_DIR` or `data-dir`. */
  readonly written: string;
  /** As a flag would have it; undefined if it is unknown, or if it has the wrong type. */
  readonly value: string | undefined;
  readonly evidence: Evidence;
}

export interface GivenSettings {
  readonly release: Release;
  readonly form: 'flag' | 'variable' | 'file';
  /** By the name of the flag. */
  readonly values: ReadonlyMap<string, GivenSetting>;
  /** True if a setting that is absent has its default. */
  readonly isComplete: boolean;
  /** The flags that misspelled ones probably stand for. That these are absent is no second mistake. */
  readonly meant?: ReadonlySet<string>;
}

/** etcd reads these outside of its flags. */
const otherVariables = /^ETCD_(?:UNSUPPORTED_ARCH|CLIENT_DEBUG|VERIFY|VERSION)$/;

interface TakenSettings {
  readonly given: GivenSettings;
  /** The flags that a configuration file overrides. etcd still refuses those that it cannot parse. */
  readonly flags?: GivenSettings;
  readonly problems: readonly FoundProblem[];
}

export function takeSettings(launch: Launch, release: Release): TakenSettings {
  const flags = new SettingsReader(release);
  flags.readWords(launch.words ?? []);
  const { configuration } = launch;
  if (!configuration && findConfigurationPath(launch) === undefined) {
    const form = flags.values.size > 0 ? 'flag' : 'variable';
    flags.readVariables(launch);
    const isComplete = launch.gaps.length === 0 && flags.isComplete;
    return { given: { release, form, values: flags.values, isComplete, meant: flags.meant }, problems: flags.problems };
  }
  const file = new SettingsReader(release);
  if (configuration) {
    file.readConfiguration(configuration);
  }
  const isComplete = configuration !== undefined && file.isComplete;
  return {
    given: { release, form: 'file', values: file.values, isComplete },
    flags: { release, form: 'flag', values: flags.values, isComplete: false },
    problems: [...flags.problems, ...file.problems, ...listOverridden(launch, flags.values, file.values)],
  };
}

/** Returns the flags and variables beside a configuration file, unless the file has the same value. */
function listOverridden(
  { variables, configuration }: Launch,
  flags: GivenSettings['values'],
  ofFile: GivenSettings['values'],
): readonly FoundProblem[] {
  const ofVariables = variables
    .filter(({ name, value, isReferenced }) => name.startsWith('ETCD_') && value !== '' && !isReferenced)
    .map(each => {
      const setting = { written: each.name, value: knownValue(each.value), evidence: evidenceAt(each, each.name) };
      return [flagName(each.name), setting] as const;
    });
  return [...flags, ...ofVariables]
    .filter(([name]) => name !== 'config-file' && flagTable.isInAnyRelease(name))
    .filter(([name, { value }]) => value === undefined || ofFile.get(name)?.value !== value)
    .map(([name, { written, evidence }]) => ({
      id: 'besideFile',
      effect: 'ignored',
      name: written,
      detail: keyForFlag(name),
      lines: [evidence],
      // The units of packages set these two, and the file usually has its own.
      isCommon: /^ETCD_(?:NAME|DATA_DIR)$/.test(written) && (!configuration || ofFile.has(name)),
    }));
}

class SettingsReader {
  readonly values = new Map<string, GivenSetting>();
  readonly problems: FoundProblem[] = [];
  readonly meant = new Set<string>();
  isComplete = true;

  constructor(private readonly release: Release) {}

  /** Follows Go's package flag, but continues after an error. */
  readWords(words: readonly Word[]): void {
    const rest = [...words];
    let previous = '';
    for (let word = rest.shift(); word; word = rest.shift()) {
      const [, name, joined] = /^--?([^=-][^=]*)(?:=(.*))?$/s.exec(word.text) ?? [];
      if (knownValue(name ?? word.text) === undefined) {
        this.isComplete = false;
      } else if (name !== undefined) {
        previous = `--${name}`;
        this.readFlag(word, name, joined, rest);
      } else if (word.text !== '--' || rest.length > 0) {
        // The word can be the rest of a password.
        const shown = /^(?:true|false|\\|-+[a-z-]*)$/.test(word.text) ? word.text : '…';
        this.report('strayWord', 'refused', previous, word, { text: `${previous} ${shown}`.trim() });
        this.isComplete = false;
      }
    }
  }

  private readFlag(word: Word, name: string, joined: string | undefined, rest: Word[]): void {
    const written = `--${name}`;
    const type = flagTable.typeIn(this.release, name);
    if (type === undefined) {
      if (joined === undefined && !rest[0]?.text.startsWith('-')) {
        rest.shift();
      }
      this.reportUnknownFlag(word, name);
      return;
    }
    if (type === 'obsolete') {
      this.report('obsolete', 'ignored', written, word);
      return;
    }
    const value = joined ?? (type === 'bool' ? 'true' : rest.shift()?.text);
    if (value === undefined) {
      this.report('missingValue', 'refused', written, word);
    } else {
      this.setText(name, type, written, value, word);
    }
  }

  private reportUnknownFlag(word: Word, name: string): void {
    const meant = flagTable.suggest(name);
    if (meant === undefined) {
      this.isComplete &&= flagTable.isInAnyRelease(name);
    } else {
      this.meant.add(meant);
    }
    this.report('unknownFlag', 'refused', `--${name}`, word, { detail: meant });
  }

  readVariables({ variables, words }: Launch): void {
    const ofFlags = new Map(this.values);
    for (const variable of variables.filter(({ name }) => name.startsWith('ETCD_') && !otherVariables.test(name))) {
      const { name: written, value } = variable;
      const name = flagName(written);
      const type = variableForFlag(name) === written ? flagTable.typeIn(this.release, name) : undefined;
      const flag = type && ofFlags.get(name);
      if (flag) {
        const lines = [flag.evidence, evidenceAt(variable, written)];
        this.problems.push({ id: 'shadowed', effect: 'refused', name: written, detail: flag.written, lines });
      } else if (type === 'obsolete') {
        this.report('obsolete', 'ignored', written, variable);
      } else if (type !== undefined && value !== '') {
        this.setText(name, type, written, value, variable);
      } else if (type === undefined && value !== '' && !variable.isReferenced) {
        const meant = variableForFlag(name) === written ? flagTable.suggest(name) : name;
        const isOfOtherRelease = flagTable.isInAnyRelease(name) && meant === undefined;
        this.report('unknownVariable', 'ignored', written, variable, {
          detail: meant && variableForFlag(meant),
          // Without the command, a script can be what reads it.
          isCommon: isOfOtherRelease ? /^(?:false|off)$/.test(value) : !words && !meant,
        });
      }
    }
  }

  readConfiguration({ fields, syntaxError }: ConfigurationSource): void {
    if (syntaxError) {
      this.problems.push({ id: 'syntax', effect: 'refused', name: '', lines: [syntaxError] });
      this.isComplete = false;
    }
    for (const field of fields) {
      // Go's package json ignores the case of keys.
      const key = field.key.toLowerCase();
      if (key.endsWith('<<')) {
        this.isComplete = false;
      } else if (!field.section || keyTable.typeIn(this.release, field.section.toLowerCase()) === 'section') {
        this.readField(field, key);
      }
    }
  }

  private readField(field: Field, key: string): void {
    const { value } = field;
    // A name with a dot is no key of a section.
    const type = key.includes('.') && !field.section ? undefined : keyTable.typeIn(this.release, key);
    if (type === undefined) {
      this.reportUnknownKey(field, key);
      return;
    }
    // Since 3.6, etcd reads these a second time, and does not expect them to be empty.
    const refusesNull =
      (this.release.minor >= 6 && key === 'peer-transport-security') ||
      (this.release.minor === 6 && gatesOfFlags.has(key));
    if (value.type === 'null' && !refusesNull) {
      return;
    }
    const text = convertField(value, type);
    const evidence = evidenceAt(field, `${field.key}: ${shownValue(key, field.written)}`.trim());
    if (text === undefined) {
      const detail = type === 'duration' ? 'nanoseconds' : type;
      this.problems.push({ id: 'wrongType', effect: 'refused', name: field.key, detail, lines: [evidence] });
    }
    if (type !== 'section' && type !== 'any') {
      this.set(flagForKey(key), { written: field.key, value: text === undefined ? text : knownValue(text), evidence });
    }
  }

  private reportUnknownKey(field: Field, key: string): void {
    const isOfOtherRelease = keyTable.isInAnyRelease(key);
    const ownName = key.slice(key.indexOf('.') + 1);
    const moved = isOfOtherRelease ? undefined : (keyForFlag(flagForKey(key)) ?? keyForFlag(flagName(ownName)));
    if (moved) {
      this.report('misplacedKey', 'ignored', field.key, field, { detail: moved });
    } else {
      const isCommon = isOfOtherRelease && /^(?:|false|off)$/.test(field.written) && field.value.type !== 'list';
      this.report('unknownKey', 'ignored', field.key, field, { detail: keyTable.suggest(key), isCommon });
    }
  }

  private setText(name: string, type: SettingType, written: string, text: string, place: Place): void {
    const value = knownValue(text);
    const evidence = evidenceAt(place, `${written}=${shownValue(name, text)}`);
    const isValid = value === undefined || isTextOfType(value, type);
    if (!isValid) {
      this.problems.push({ id: 'wrongType', effect: 'refused', name: written, detail: type, lines: [evidence] });
    }
    this.set(name, { written, value: isValid ? value : undefined, evidence });
  }

  private set(name: string, setting: GivenSetting): void {
    const earlier = this.values.get(name);
    // Feature gates of several flags add up.
    const isAdded = earlier && name === 'feature-gates' && setting.written.startsWith('-');
    if (earlier && !isAdded && earlier.value !== setting.value) {
      const lines = [earlier.evidence, setting.evidence];
      this.problems.push({ id: 'repeated', effect: 'ignored', name: setting.written, lines });
    }
    const value = isAdded
      ? knownValue(`${earlier.value ?? unknownPart},${setting.value ?? unknownPart}`)
      : setting.value;
    this.values.set(name, { ...setting, value });
  }

  /** Quotes only the name: the value of a setting that etcd does not know can be anything. */
  private report(
    id: SettingProblemId,
    effect: FoundProblem['effect'],
    name: string,
    place: Place,
    { text = name, ...rest }: Pick<FoundProblem, 'detail' | 'isCommon'> & { readonly text?: string } = {},
  ): void {
    this.problems.push({ id, effect, name, lines: [evidenceAt(place, text)], ...rest });
  }
}

function shownValue(name: string, text: string): string {
  return /password|token$|^discovery(?:-user)?$/.test(name) ? '…' : text;
}

function isTextOfType(text: string, type: SettingType): boolean {
  switch (type) {
    case 'bool':
      return parseGoBool(text) !== undefined;
    case 'duration':
      return isGoDuration(text);
    case 'int':
    case 'uint':
    case 'uint32': {
      const number = type !== 'int' && /^[+-]/.test(text) ? undefined : parseGoInteger(text);
      return number !== undefined && fitsInteger(number, type);
    }
    default:
      return true;
  }
}

/** Returns a value as a flag would have it; undefined if etcd refuses its type. etcd converts no number to a string. */
function convertField(value: FieldValue, type: SettingType): string | undefined {
  if (value.type === 'other' || type === 'any') {
    return unknownPart;
  }
  switch (value.type) {
    case 'text':
    case 'bool':
      return value.type === type ? value.text : undefined;
    case 'integer':
      if (type === 'duration') {
        return fitsInteger(BigInt(value.text), 'int') ? `${value.text}ns` : undefined;
      }
      return /int/.test(type) && isTextOfType(value.text, type) ? value.text : undefined;
    case 'list': {
      const items = value.items.map(item => (item.type === 'null' ? '' : convertField(item, 'text')));
      return type === 'list' && !items.includes(undefined) ? presentItems(items).join(',') : undefined;
    }
    default:
      return value.type === 'map' && type === 'section' ? '' : undefined;
  }
}
