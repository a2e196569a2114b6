/**
 * Reads the flags and variables of etcdctl, and says which of them have no effect. No text here contains the value of a
 * setting.
 */

import * as l10n from '@vscode/l10n';
import { shortened } from '#report/messageText';
import { flagName, formerVariables, type SettingName, settingNames, settingRules, variableName } from './settingTable';

export type Flags = { readonly [Name in SettingName]?: string | undefined };
export type Variables = Readonly<Record<string, string | undefined>>;

export interface GivenSetting {
  readonly value: string;
  /** The flag or the variable, as the user has written it. */
  readonly origin: string;
  readonly isFlag: boolean;
}

export type GivenSettings = { readonly [Name in SettingName]?: GivenSetting };

/** A setting that is invalid, or that etcdscope refuses. The message names it, and is ready to be shown. */
export class SettingError extends Error {}

/**
 * Returns the settings. A flag overrides its variable, and an empty variable is not set (etcd-io/etcd,
 * pkg/flags/flag.go).
 */
export function collectSettings(flags: Flags, variables: Variables): GivenSettings {
  const given: { [Name in SettingName]?: GivenSetting } = {};
  for (const name of settingNames) {
    const flag = flags[name];
    const variable = variables[variableName(name)];
    if (flag !== undefined) {
      given[name] = { value: flag, origin: flagName(name), isFlag: true };
    } else if (variable) {
      given[name] = { value: variable, origin: variableName(name), isFlag: false };
    }
  }
  return given;
}

/**
 * Returns a sentence for each setting that the table does not honor, and for each variable that is unknown or
 * overridden.
 * @throws SettingError for a setting that is refused, and for a switch that is neither true nor false.
 */
export function reviewSettings(given: GivenSettings, variables: Variables): readonly string[] {
  const notes: string[] = [];
  for (const name of settingNames) {
    const setting = given[name];
    const rule = settingRules[name];
    if (!setting) {
      continue;
    }
    const variable = variableName(name);
    if (setting.isFlag && variables[variable] && variables[variable] !== setting.value) {
      notes.push(noEffectText(variable, l10n.t('{0} overrides it.', setting.origin)));
    }
    if (rule.use === 'refused' && !isNeutral(name, setting)) {
      throw new SettingError(`${l10n.t('{0} is not supported.', setting.origin)} ${rule.reason()}`);
    }
    if (rule.use === 'noEffect' && !isNeutral(name, setting)) {
      notes.push(noEffectText(setting.origin, rule.reason()));
    }
  }
  const known = settingNames.map(variableName);
  const unknown = Object.keys(variables).filter(name => name.startsWith('ETCDCTL_') && !known.includes(name));
  return [...notes, ...unknown.filter(name => variables[name]).map(describeUnknownVariable)];
}

/** Returns true if a setting only asks for what etcdscope does anyway. @throws SettingError as {@link readSwitch}. */
export function isNeutral(name: SettingName, setting: GivenSetting): boolean {
  const { isSwitch, neutral } = settingRules[name];
  return (isSwitch ? String(readSwitch(setting)) : setting.value) === neutral;
}

function describeUnknownVariable(name: string): string {
  const successor = formerVariables[name];
  return noEffectText(
    shortened(name),
    successor
      ? l10n.t('It belongs to API 2. Use {0}.', variableName(successor))
      : l10n.t('etcdctl has no such setting for connections.'),
  );
}

export function noEffectText(origin: string, reason: string): string {
  return `${l10n.t('{0} has no effect.', origin)} ${reason}`;
}

/** Parses a switch as Go's `strconv.ParseBool` does. Returns undefined if it is not given. @throws SettingError. */
export function readSwitch(setting: GivenSetting | undefined): boolean | undefined {
  if (setting && !/^(1|t|true|0|f|false)$/i.test(setting.value)) {
    throw new SettingError(l10n.t('{0} must be true or false.', setting.origin));
  }
  return setting && /^[1t]/i.test(setting.value);
}

export interface GivenUser {
  readonly username?: string;
  readonly password?: string;
  readonly notes: readonly string[];
}

/** Returns the user and the password, as `authCfgFromCmd` does (etcd-io/etcd, etcdctl/ctlv3/command/global.go). */
export function readUser({ user, password: separate }: GivenSettings): GivenUser {
  const password = separate?.value || undefined;
  if (!user?.value) {
    return { password, notes: [] };
  }
  const [username = '', attached] = user.value.split(/:(.*)/s);
  if (attached === undefined || attached === password) {
    return { username, password, notes: [] };
  }
  const isOverridden = user.isFlag && !separate?.isFlag;
  if (password !== undefined && !isOverridden) {
    // This is the only way to give a name with a colon, such as `system:etcd`.
    return { username: user.value, password, notes: [] };
  }
  if (username === '' || attached === '') {
    return { notes: [noEffectText(user.origin, l10n.t('Its name or its password is empty.'))] };
  }
  const reason = l10n.t('{0} contains a password.', user.origin);
  return { username, password: attached, notes: separate ? [noEffectText(separate.origin, reason)] : [] };
}
