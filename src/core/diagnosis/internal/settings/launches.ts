/** Puts the files of a member together to what etcd gets at its start. */

import { presentItems } from '../../../base/collections';
import type { FoundProblem, SettingsGap } from '../../settingProblem';
import {
  type Assignment,
  type ConfigurationSource,
  type EnvironmentSource,
  evidenceAt,
  insertedValue,
  isEtcdProgram,
  type SettingsSource,
  type UnitSource,
  unknownPart,
  type Word,
} from './settingsSource';
import { splitWords } from './systemdSources';

export interface Launch {
  readonly sources: readonly SettingsSource[];
  /** The arguments; undefined if no file has the command. */
  readonly words: readonly Word[] | undefined;
  /** `isReferenced`: the unit uses it in a command. */
  readonly variables: readonly (Assignment & { readonly isReferenced?: boolean })[];
  /** Absent if etcd reads none, or if that file was not given. */
  readonly configuration?: ConfigurationSource | undefined;
  /** What systemd ignores, or the kubelet refuses. */
  readonly problems: readonly FoundProblem[];
  /** With any gap, a setting that is absent here can still be set. */
  readonly gaps: readonly SettingsGap[];
  readonly version?: string | undefined;
}

/** Returns one launch for each command, and one for each file that no command refers to. */
export function listLaunches(sources: readonly SettingsSource[]): readonly Launch[] {
  const units = sources.filter(source => source.kind === 'unit');
  const mainUnits = units.filter(({ isDropIn }) => !isDropIn);
  const dropIns = units.filter(({ isDropIn }) => isDropIn).sort((a, b) => a.file.localeCompare(b.file));
  const environments = sources.filter(source => source.kind === 'environment');
  const configurations = sources.filter(source => source.kind === 'configuration');
  const unitGroups = mainUnits.length === 1 ? [[...mainUnits, ...dropIns]] : units.map(unit => [unit]);
  const ofPods = sources
    .filter(source => source.kind === 'pod')
    .map((pod): Launch => {
      const gaps = pod.hasOtherVariables ? [{ id: 'value', name: 'envFrom' } as const] : [];
      const { words, variables, version, syntaxError } = pod;
      const problems = presentItems<FoundProblem>([
        syntaxError && { id: 'manifestSyntax', effect: 'refused', name: '', lines: [syntaxError] },
      ]);
      return { sources: [pod], words, variables, problems, gaps, version };
    });
  const ofUnits = unitGroups.flatMap(group => launchUnit(group, environments) ?? []);
  const withCommands = [...ofPods, ...ofUnits].map(launch => addConfiguration(launch, configurations));
  const isUnused = (source: SettingsSource) => !withCommands.some(launch => launch.sources.includes(source));
  // Clients such as Calico have variables with the same prefix.
  const ofMembers = environments.filter(({ variables }) =>
    variables.some(({ name }) => /^ETCD_(?:NAME|DATA_DIR|LISTEN_\w+|INITIAL_\w+)$/.test(name)),
  );
  const alone = { words: undefined, variables: [], problems: [], gaps: [] };
  return [
    ...withCommands.filter(({ words }) => !/^(?:gateway|grpc-proxy)$/.test(words?.[0]?.text ?? '')),
    ...ofMembers.filter(isUnused).map((source): Launch => {
      const gaps = [{ id: 'command', name: source.file } as const];
      return { ...alone, sources: [source], variables: source.variables, gaps };
    }),
    ...configurations.filter(isUnused).map(source => ({ ...alone, sources: [source], configuration: source })),
  ];
}

/** Returns the path of the configuration file that etcd is told to read. */
export function findConfigurationPath({ words = [], variables }: Launch): string | undefined {
  const index = words.findLastIndex(({ text }) => /^--?config-file(?:=|$)/.test(text));
  const flag = words[index]?.text;
  const ofFlag = flag?.includes('=') ? flag.slice(flag.indexOf('=') + 1) : flag && words[index + 1]?.text;
  return ofFlag || variables.findLast(({ name }) => name === 'ETCD_CONFIG_FILE')?.value || undefined;
}

function addConfiguration(launch: Launch, configurations: readonly ConfigurationSource[]): Launch {
  const path = findConfigurationPath(launch);
  if (path === undefined) {
    return launch;
  }
  const configuration = findNamed(path, configurations, true);
  return configuration
    ? { ...launch, configuration, sources: [...launch.sources, configuration] }
    : { ...launch, gaps: [...launch.gaps, missingFile(path)] };
}

function missingFile(path: string): SettingsGap {
  return { id: 'file', name: path.replaceAll(unknownPart, '…') };
}

/** @param takesOnlyOne True if the only candidate counts whatever its name, because people rename their copies. */
function findNamed<Source extends SettingsSource>(
  path: string,
  candidates: readonly Source[],
  takesOnlyOne: boolean,
): Source | undefined {
  const baseName = (name: string) => name.slice(name.lastIndexOf('/') + 1);
  const named = candidates.filter(({ file }) => baseName(file) === baseName(path));
  const [only, second] = named.length === 0 && takesOnlyOne ? candidates : named;
  return second ? undefined : only;
}

/** Returns the lines with a name since the last one without a value, which resets the list. */
function listCurrent(directives: readonly Assignment[], name: string): readonly Assignment[] {
  const all = directives.filter(each => each.name === name);
  return all.slice(all.findLastIndex(({ value }) => value === '') + 1);
}

/** Returns undefined if the unit starts a shell or a container, which can do anything with its words. */
function launchUnit(units: readonly UnitSource[], environments: readonly EnvironmentSource[]): Launch | undefined {
  const directives = units.flatMap(unit => unit.directives);
  const [command, secondCommand] = listCurrent(directives, 'ExecStart');
  const [program, ...written] = command ? splitWords(command) : [];
  if (secondCommand || (program && !isEtcdProgram(program.text.replace(/^[-+!]+/, '')))) {
    return undefined;
  }
  const paths = listCurrent(directives, 'EnvironmentFile').map(({ value }) => value.trim().replace(/^-/, ''));
  const found = paths.map(path => findNamed(path, environments, paths.length === 1));
  const files = presentItems(found);
  const gaps = paths.filter((_, index) => !found[index]).map(missingFile);
  const ofUnit = listCurrent(directives, 'Environment')
    .flatMap(splitWords)
    .flatMap(({ file, line, text }) => {
      const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
      // A file overrides these.
      return name === undefined ? [] : { file, line, name, value: gaps.length > 0 ? unknownPart : value };
    });
  const ofFiles = files.flatMap(({ variables }) => variables);
  const assigned = [...ofUnit, ...ofFiles.filter(({ isExported }) => !isExported)];
  const variables = new Map(assigned.map(variable => [variable.name, variable]));
  const referenced = new Set(directives.flatMap(({ value }) => value.match(/(?<=\$\{?)\w+/g) ?? []));
  const detached = directives.filter(({ name }) => /^(?:-|ETCD_)/.test(name));
  return {
    sources: [...units, ...files],
    words: command && written.flatMap(word => expandWord(word, variables)),
    variables: [...variables.values()].map(each => ({ ...each, isReferenced: referenced.has(each.name) })),
    problems: [
      ...detached.map(line => ignoredLine('detachedLine', line)),
      ...ofFiles
        .filter(each => each.isExported && each.name.startsWith('ETCD_'))
        .map(line => ignoredLine('exported', line)),
    ],
    gaps: command ? gaps : [...gaps, { id: 'command', name: units[0]?.file ?? '' }],
  };
}

function ignoredLine(id: 'detachedLine' | 'exported', line: Assignment): FoundProblem {
  return { id, effect: 'ignored', name: line.name, lines: [evidenceAt(line, line.name)] };
}

/** `$NAME` as a whole word becomes any number of words, and `${NAME}` a part of one. */
function expandWord(word: Word, variables: ReadonlyMap<string, Assignment>): readonly Word[] {
  const name = /^\$(\w+)$/.exec(word.text)?.[1];
  if (name !== undefined) {
    const variable = variables.get(name);
    return splitWords({ ...(variable ?? word), value: insertedValue(variable?.value) });
  }
  const text = word.text.replaceAll(/\$\{(\w+)\}/g, (_, inner) => insertedValue(variables.get(inner)?.value));
  return [{ ...word, text }];
}
