/** Applies the table of etcdctl's settings to the options and variables of a command. */

import { type Command, Option } from 'commander';
import { parseTypedDuration } from '#core/base/typedDuration';
import { describeUnused } from '#sources/etcdctl/givenCluster';
import {
  collectSettings,
  type Flags,
  type GivenSetting,
  type GivenSettings,
  isNeutral,
  noEffectText,
  readUser,
  reviewSettings,
  SettingError,
} from '#sources/etcdctl/givenSettings';
import { flagName, type SettingName, settingNames, settingRules } from '#sources/etcdctl/settingTable';

/** The flags of etcdctl, and the options that decide whether its variables apply. */
interface EtcdctlOptions extends Flags {
  readonly connection?: readonly string[];
  readonly ssh?: readonly string[];
  readonly kubeContext?: string;
  readonly usesKubectl?: boolean;
  readonly ignoresVariables?: boolean;
}

const maxSeconds = 86_400;
const defaultCallSeconds = 10;

/** Adds the flags of etcdctl that the help does not list, so that each is answered by name. */
export function addHiddenFlags(program: Command): void {
  for (const name of settingNames) {
    const flag = flagName(name);
    if (!settingRules[name].isOnlyVariable && !program.options.some(({ long }) => long === flag)) {
      program.addOption(new Option(`${flag} <value>`).hideHelp());
    }
  }
}

/** Gives each switch its value. As in etcdctl, the next word is never that value. */
export function spellOutSwitches(words: readonly string[]): readonly string[] {
  const switches = settingNames
    .filter(name => settingRules[name].isSwitch && !settingRules[name].isOnlyVariable)
    .map(flagName);
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return words.map((word, at) => (at < end && switches.includes(word) ? `${word}=true` : word));
}

/** Returns the flags and the variables of etcdctl. */
export function readGiven(options: EtcdctlOptions): GivenSettings {
  const given = collectSettings(options, process.env);
  return options.ignoresVariables ? omit(given, isVariableOfCluster) : given;
}

/** Like {@link readGiven}, for a tunnel. The variables describe a cluster that this machine reaches directly. */
export function readGivenForTunnel(options: EtcdctlOptions): GivenSettings {
  return readGiven({ ...options, ignoresVariables: true });
}

/**
 * Returns a sentence for each setting that has no effect on the cluster of a command.
 * @throws SettingError for a setting that is refused.
 */
export function reviewOptions(options: EtcdctlOptions): readonly string[] {
  const all = collectSettings(options, process.env);
  const source = nameOtherSource(options);
  const isLeftOut = (name: SettingName, setting: GivenSetting) => {
    if (source !== '--connection') {
      return source !== undefined && isVariableOfCluster(name, setting);
    }
    // The password in `user` applies to a connection of that user.
    return isAboutCluster(name) && !(name === 'user' && setting.value.includes(':'));
  };
  const used = omit(all, isLeftOut);
  const notes = [...reviewSettings(used, process.env), ...describeUnused(used)];
  const leftOut = settingNames.flatMap(name => {
    const setting = all[name];
    return setting && !used[name] && !isNeutral(name, setting) ? [setting.origin] : [];
  });
  if (leftOut.length > 0) {
    notes.push(`Not used with ${source}: ${leftOut.join(', ')}.`);
  }
  if (source === undefined && used.password && !used.user) {
    notes.push(noEffectText(used.password.origin, 'It requires --user.'));
  }
  return notes;
}

/** Returns what keeps the variables of etcdctl from naming the cluster, if anything does. */
function nameOtherSource(options: EtcdctlOptions): string | undefined {
  const { connection, ssh, kubeContext, usesKubectl, endpoints, discoverySrv } = options;
  if (connection) {
    return '--connection';
  }
  if (ssh) {
    return '--ssh';
  }
  if (kubeContext !== undefined || (usesKubectl && (endpoints ?? discoverySrv) === undefined)) {
    return 'kubectl';
  }
  return options.ignoresVariables ? 'agents' : undefined;
}

function isAboutCluster(name: SettingName): boolean {
  const rule = settingRules[name];
  return rule.use === 'honored' && rule.about === 'cluster';
}

function isVariableOfCluster(name: SettingName, { isFlag }: GivenSetting): boolean {
  return !isFlag && (isAboutCluster(name) || settingRules[name].use === 'refused');
}

function omit(given: GivenSettings, isOmitted: (name: SettingName, setting: GivenSetting) => boolean): GivenSettings {
  const kept = { ...given };
  for (const name of settingNames) {
    const setting = given[name];
    if (setting && isOmitted(name, setting)) {
      delete kept[name];
    }
  }
  return kept;
}

/**
 * Returns the password for a connection. A password that was given together with a user name applies only to that user.
 */
export function passwordFor({ username }: { readonly username?: string }, options: EtcdctlOptions): string | undefined {
  const given = readUser(readGiven(options));
  return given.username === undefined || given.username === username ? given.password : options.password;
}

/** Returns true if the options or the variables name this user, and also give a password. */
export function hasLoginFor({ username }: { readonly username?: string }, options: EtcdctlOptions): boolean {
  const given = readUser(readGiven(options));
  return given.password !== undefined && given.username !== undefined && given.username === username;
}

/** Returns the time limits of a call and of connecting to a member. @throws SettingError. */
export function readTimeouts(options: EtcdctlOptions): {
  readonly callTimeoutSeconds: number;
  readonly dialTimeoutSeconds: number | undefined;
} {
  const { commandTimeout, dialTimeout } = readGiven(options);
  return {
    callTimeoutSeconds: commandTimeout ? readSeconds(commandTimeout, 0.001) : defaultCallSeconds,
    // For etcdctl, 0 means no limit. Here, every wait has one.
    dialTimeoutSeconds: (dialTimeout && readSeconds(dialTimeout, 0)) || undefined,
  };
}

/** Accepts a duration, or a number of seconds. */
function readSeconds({ value, origin }: GivenSetting, minSeconds: number): number {
  const seconds = (parseTypedDuration(value, 's') ?? Number.NaN) / 1000;
  if (!(seconds >= minSeconds && seconds <= maxSeconds)) {
    throw new SettingError(`${origin} must be a duration of up to a day, such as 30s.`);
  }
  return seconds;
}
