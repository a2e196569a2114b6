/**
 * The journal of a repair, on each of its nodes: a line with the host under which the plan knows this node, a line with
 * the plan, and a line for each mark. The second line also has `version` and `writtenBy`, the release of etcdscope.
 * Every later format must keep these two fields there, so that each release can say which one it requires.
 */

import { isDeepStrictEqual } from 'node:util';
import { version as release } from '#package.json';
import { count, flag, list, oneOf, optional, record, text } from '../../base/shape';
import { isLaterVersion, storedFormats } from '../../base/storedFormats';
import { distributions } from '../../nodes/distributions';
import { systems } from '../../nodes/nodeSetup';
import { canCarryOutRepair, type EarlierRepair } from '../earlierRepair';
import { listRepairNodes, planParts, type RepairPlan, repairKinds } from '../repairPlan';

/**
 * The name of a part is written before that part begins. A number counts the steps that are done: alone, the final
 * ones. `stopped` has the revision of a member that a restore has stopped.
 */
export type JournalMark =
  | `stopped-${bigint}`
  | 'reversible'
  | `reversible-${number}`
  | 'final'
  | `${number}`
  | 'undo'
  | 'ended';

export interface RepairJournal {
  readonly host: string;
  readonly plan: RepairPlan;
  readonly marks: readonly string[];
}

const executable = systems.filter(system => distributions[system].execution);
const maxSteps = 500;
const steps = list(
  record({ kind: text(), node: record({ host: text(), name: text(), system: oneOf(...executable) }) }),
  maxSteps,
);
const planShape = record({
  run: (value): value is string => typeof value === 'string' && /^[\d-]{15}$/.test(value),
  kind: oneOf(...repairKinds),
  targets: list(text(), maxSteps),
  discards: optional(list(text(), maxSteps)),
  gone: list(record({ name: text(), peerUrl: text() }), maxSteps),
  kept: optional(record({ revision: count, time: count, isTimeOfFile: optional(flag), keys: count })),
  seenRevision: optional(count),
  ...Object.fromEntries(planParts.map(part => [part, steps])),
});

export function formatJournal(host: string, plan: RepairPlan): string {
  const stored = { version: storedFormats.repairJournal.version, writtenBy: release, ...plan };
  const json = JSON.stringify(stored, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  return `${host}
${json}
`;
}

/** Returns undefined if the text is no journal, or has a step that this version cannot carry out. */
export function parseJournal(content: string): RepairJournal | undefined {
  const [host = '', json = '', ...marks] = content.trimEnd().split('\n');
  try {
    const stored = JSON.parse(json, (name, value) => (name === 'minRevision' ? BigInt(value) : value));
    const { version, writtenBy: _, ...fields } = stored;
    const plan: RepairPlan = fields;
    const isKnown = !isLaterVersion('repairJournal', { version }) && planShape(plan);
    return isKnown && canCarryOutRepair(plan) ? { host, plan, marks } : undefined;
  } catch {
    // A driver throws for a step with the wrong fields.
    return undefined;
  }
}

/** Returns the release of etcdscope that wrote a journal, also if the journal is cut off, or of a later format. */
export function findJournalWriter(content: string): string | undefined {
  return /"writtenBy":"(\d[\w.+-]{0,40})"/.exec(content)?.[1];
}

/** Returns the newest repair that has changed anything. @param journals By the hosts that they were read from. */
export function findEarlierRepair(journals: ReadonlyMap<string, RepairJournal>): EarlierRepair | undefined {
  const begun = [...journals.values()].filter(({ marks }) => marks.length > 0);
  const plan = begun
    .map(each => each.plan)
    .sort((a, b) => a.run.localeCompare(b.run))
    .at(-1);
  if (!plan) {
    return undefined;
  }
  const same = [...journals].filter(([, each]) => isDeepStrictEqual(each.plan, plan));
  const isUnique = ({ host }: RepairJournal) => same.filter(([, each]) => each.host === host).length === 1;
  const hosts = new Map(same.filter(([, each]) => isUnique(each)).map(([given, { host }]) => [host, given]));
  const marks = same.flatMap(([, each]) => each.marks);
  const findHighest = (pattern: RegExp) =>
    marks.reduce((max, mark) => Math.max(max, Number(pattern.exec(mark)?.[1] ?? 0)), 0);
  const finalStepsDone = findHighest(/^(\d+)$/);
  const reversibleStepsDone = findHighest(/^reversible-(\d+)$/);
  const missing = [...listRepairNodes(plan).keys()].filter(host => !hosts.has(host));
  return {
    plan,
    hosts,
    missing,
    reversibleStepsDone,
    finalStepsDone,
    stoppedRevision: findHighest(/^stopped-(\d{1,16})$/),
    state: judgeMarks(marks, finalStepsDone >= plan.final.length),
  };
}

function judgeMarks(marks: readonly string[], isAllDone: boolean): EarlierRepair['state'] {
  const has = (mark: JournalMark) => marks.includes(mark);
  if (has('undo')) {
    return has('ended') ? 'undone' : 'undo';
  }
  if (has('ended')) {
    return 'finished';
  }
  if (isAllDone) {
    return 'verification';
  }
  return has('final') ? 'final' : 'reversible';
}
