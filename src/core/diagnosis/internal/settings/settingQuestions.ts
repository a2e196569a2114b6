/** What the checks ask about the settings, and how they report a problem. */

import { presentItems } from '../../../base/collections';
import type { FoundProblem, SettingProblemId } from '../../settingProblem';
import { parseGoBool } from './goValues';
import { flagTable, keyForFlag, variableForFlag } from './settingTables';
import type { GivenSetting, GivenSettings } from './takeSettings';

export type Check = (given: GivenSettings) => readonly (FoundProblem | false | undefined)[];

/** Returns the value of a setting, or its default; undefined if that is unknown. */
export function effectiveValue(
  { values, isComplete, meant }: GivenSettings,
  name: string,
  byDefault = '',
): string | undefined {
  const setting = values.get(name);
  if (setting) {
    return setting.value;
  }
  return isComplete && !meant?.has(name) ? byDefault : undefined;
}

/** Returns true if a setting is known to be empty or false. */
export function isOff(given: GivenSettings, name: string): boolean {
  const value = effectiveValue(given, name);
  const isSwitch = flagTable.typeIn(given.release, name) === 'bool';
  return value === '' || (isSwitch && parseGoBool(value ?? '') === false);
}

/** Returns a setting that is known to be neither empty nor false. */
export function findActive(given: GivenSettings, name: string): GivenSetting | undefined {
  const setting = given.values.get(name);
  return setting?.value === undefined || isOff(given, name) ? undefined : setting;
}

/** Returns the name of a setting as it is written, or as it would be written beside the others. */
export function writtenName({ values, form }: GivenSettings, name: string): string {
  const names = { flag: `--${name}`, variable: variableForFlag(name), file: keyForFlag(name) ?? name };
  return values.get(name)?.written ?? names[form];
}

/** @param other A second setting that takes part in the problem. */
export function refuse(
  id: SettingProblemId,
  setting: GivenSetting,
  detail?: string,
  other?: GivenSetting,
): FoundProblem {
  const lines = presentItems([setting.evidence, other !== setting && other?.evidence]);
  return { id, effect: 'refused', name: setting.written, detail, lines };
}

export function refuseBoth(
  first: GivenSetting | undefined,
  second: GivenSetting | undefined,
): FoundProblem | undefined {
  return first && second && refuse('excludes', first, second.written, second);
}

/** Refuses a setting that is on, if a second one that it requires is off. */
export function refuseWithout(given: GivenSettings, name: string, required: string): FoundProblem | undefined {
  const setting = findActive(given, name);
  return setting && isOff(given, required) ? refuse('requires', setting, writtenName(given, required)) : undefined;
}
