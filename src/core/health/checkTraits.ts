/**
 * Answers questions about a check by its id, such as its area and its urgency, so that no caller needs a list of ids.
 */
import type { Evaluation, HealthArea } from './checkResult';
import { isProblemStatus } from './gradeStatus';
import type { CheckId, CheckMeasures, CheckOf, HealthCheck } from './healthReport';
import type { AnyCheck } from './internal/checks/checkList';
import { checkList } from './internal/checks/checkList';
import type { Check } from './internal/checks/defineCheck';

type ChecksById = { readonly [Id in CheckId]: Check<Id, CheckMeasures[Id]> };

const checksById = Object.fromEntries(checkList.map(({ check }) => [check.id, check])) as ChecksById;

/** Returns the definition of a check, with its traits. */
export function findCheck<Id extends CheckId>(id: Id): Check<Id, CheckMeasures[Id]> {
  return checksById[id];
}

/** Returns the area under whose headline the findings of a check appear. */
export function areaOfCheck(id: CheckId): HealthArea {
  return findCheck(id).area;
}

/** Returns true if the findings of a check do not affect whether etcd works or keeps its data. */
export function isCheckAboutExposure(id: CheckId): boolean {
  const check = findCheck(id);
  return check.area === 'security' && check.isAboutExposure;
}

/** Returns true if every finding of a check can block writes or return wrong data now. */
export function alwaysThreatensService(id: CheckId): boolean {
  return findCheck(id).threatensService === true;
}

/** Returns true if a result is a problem that affects all clients now. */
export function isThreatToService<Id extends CheckId>({ id, status, measured }: CheckOf<Id>): boolean {
  if (!isProblemStatus(status)) {
    return false;
  }
  const { threatensService } = findCheck(id);
  if (typeof threatensService === 'boolean') {
    return threatensService;
  }
  return measured !== undefined && threatensService(measured);
}

/** Returns true if a result that is unknown has seen enough to end an earlier finding of its check. */
export function endsFinding<Id extends CheckId>({ id, measured }: CheckOf<Id>): boolean {
  return measured !== undefined && findCheck(id).endsFinding?.(measured) === true;
}

/** Compares two checks for sorting, the more urgent one first. */
export function compareUrgency(a: CheckId, b: CheckId): number {
  const findIndex = (id: CheckId) => checkList.findIndex(({ check }) => check.id === id);
  return findIndex(a) - findIndex(b);
}

/** Returns what the rule of a check has found as an entry of a report; undefined if the check does not apply. */
export function labelResult({ id, theme }: AnyCheck, result: Evaluation<unknown>): HealthCheck | undefined {
  // The result comes from the rule of this check, so its measures fit the id.
  return result && ({ id, theme, ...result } as HealthCheck);
}
