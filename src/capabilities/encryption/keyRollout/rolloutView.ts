import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { KeyUse, KeyUseReport } from '#core/encryption/keyUse';
import { keyText } from '#core/keyspace/keyText';
import { buildTable } from '#report/buildTable';
import { shortenedKey } from '#report/keyInput';
import { andMore, experimentalText, nameText, numberText, numberTexts, shortened } from '#report/messageText';
import { offeredActions, type ReportAction, type ReportSection, type ReportView } from '#report/reportView';
import {
  checkName,
  isWrittenByAll,
  objectCount,
  objectCounts,
  type RolloutButton,
  type RolloutFacts,
  type RolloutFile,
  type RolloutStep,
  rolloutSteps,
} from './rolloutSteps';

export interface RolloutWords {
  /** The connection; absent if no cluster is connected. */
  readonly name?: string;
  /** Why the objects cannot be counted, as a sentence. */
  readonly problem?: string;
}

/** Returns a rollout as a report: how many objects have the new key, what to do next, and all steps. */
export function rolloutView(facts: RolloutFacts, words: RolloutWords): ReportView<RolloutButton> {
  const { name, problem } = words;
  const { file } = facts;
  const steps = rolloutSteps(facts);
  return {
    title: l10n.t('Rolling Out the Key {key}', { key: nameText(file.keyName) }),
    facts: presentItems([
      name,
      shortened(file.path),
      facts.use && l10n.t('revision {revision}', { revision: numberText(facts.use.revision) }),
      experimentalText(),
    ]),
    // Without a cluster, nothing shows how far the rollout is.
    ...(facts.use && { stages: stagesOf(steps) }),
    verdict: decideVerdict(facts, steps, words),
    sections: [
      ...nextSections(listOpenSteps(facts)),
      ...objectSections(facts),
      ...serverSections(facts),
      {
        title: l10n.t('Steps'),
        steps: steps.map(({ state, title, detail }) => ({
          state,
          title: [title],
          detail: detail === '' ? [] : [detail],
        })),
      },
    ],
    actions: [...offeredActions([problem !== undefined, 'again', l10n.t('Try Again')]), ...actionsOf(facts)],
  };
}

/** Returns true if the file for the next stage would leave no object unreadable. */
export function canCreateNextFile(facts: RolloutFacts): boolean {
  const { file, use } = facts;
  const isLive = use?.state === 'live' && use.uses.every(({ isReadable }) => isReadable);
  // That step begins when nothing needs the earlier keys.
  const mayRemove = rolloutSteps(facts).some(({ id, state }) => id === 'remove' && state === 'running');
  return isLive && (file.stage === 'read' || (file.stage === 'write' && mayRemove));
}

/** Returns true if there is nothing left to do but to load the last file, which etcd does not show. */
export function isComplete(facts: RolloutFacts): boolean {
  return (
    facts.file.stage === 'only' && rolloutSteps(facts).every(({ id, state }) => id === 'remove' || state === 'done')
  );
}

function stagesOf(steps: readonly RolloutStep[]): ReportView['stages'] {
  const current = steps.find(({ state }) => state !== 'done');
  return steps.map(step => ({ title: step.title, state: decideStageState(step, current) }));
}

function decideStageState(step: RolloutStep, current: RolloutStep | undefined): 'current' | 'done' | 'planned' {
  if (step === current) {
    return 'current';
  }
  return step.state === 'done' ? 'done' : 'planned';
}

function decideVerdict(
  facts: RolloutFacts,
  steps: readonly RolloutStep[],
  { problem, name = '' }: RolloutWords,
): ReportView['verdict'] {
  const { file, use } = facts;
  const { fresh, total } = objectCounts(facts);
  const next = steps.find(({ state }) => state !== 'done');
  if (problem !== undefined) {
    return { level: 'warning', sentence: problem, detail: l10n.t('The objects are not counted.') };
  }
  if (!use) {
    return {
      level: 'information',
      sentence: l10n.t('Carry out the steps in their order.'),
      detail: l10n.t('With a connection to etcd, this page shows how many objects have the new key.'),
    };
  }
  const danger = dangerOf(facts, use);
  if (danger) {
    return { level: 'bad', ...danger };
  }
  if (use.state === 'counting') {
    const { done, total: all } = use.progress;
    return {
      level: 'information',
      sentence: l10n.t('Counting the objects: {done} of {all}.', { done: numberText(done), all: numberText(all) }),
      detail: '',
    };
  }
  if (use.state === 'unconfirmed') {
    return {
      level: 'warning',
      sentence: l10n.t("The figures may be outdated: '{name}' has not confirmed them.", { name: shortened(name) }),
      detail: l10n.t('The figures are those of revision {revision}.', { revision: numberText(use.revision) }),
    };
  }
  const outdated = use.servers.find(({ isNew }) => !isNew)?.server;
  if (file.stage !== 'read' && outdated !== undefined) {
    return {
      level: 'warning',
      sentence: l10n.t('The API server {server} does not encrypt with the new key.', { server: nameText(outdated) }),
      detail: l10n.t('Load {file} on it, restart it, and check it again.', { file: shortened(file.path) }),
    };
  }
  return {
    level: fresh < total && file.stage !== 'read' ? 'warning' : 'information',
    sentence:
      file.stage === 'read'
        ? l10n.t('The new key is not in use yet.')
        : l10n.t('With the new key: {fresh} of {total} objects.', numberTexts({ fresh, total })),
    detail: next
      ? l10n.t('Step {number} of {count}: {step}.', {
          number: numberText(steps.indexOf(next) + 1),
          count: numberText(steps.length),
          step: next.finding.title,
        })
      : '',
  };
}

/** Returns why API servers must not load the file, if that would do harm. */
function dangerOf(
  { file, previous }: RolloutFacts,
  { uses, state }: KeyUseReport,
): { readonly sentence: string; readonly detail: string } | undefined {
  const unreadableUses = uses.filter(({ isReadable }) => !isReadable);
  const unreadable = objectCount(unreadableUses);
  const missing = unreadableUses.map(use => (use.provider === 'plaintext' ? 'identity' : keyOf(use)));
  const keys = [...new Set(missing)].slice(0, 5).join(', ');
  if (unreadable > 0) {
    return {
      sentence: l10n.t('With this file, API servers cannot read {count} of {total} objects.', {
        count: numberText(unreadable),
        total: numberText(objectCount(uses)),
      }),
      detail:
        file.stage === 'only' && previous
          ? l10n.t('They need {keys}. Load {previous} on every API server again, and then write them again.', {
              keys,
              previous,
            })
          : l10n.t('Do not load it. They need {keys}: use a file that has it.', { keys }),
    };
  }
  const rotated = uses.filter(({ isRotated }) => isRotated);
  const newest = rotated.toSorted((a, b) => (a.newestRevision < b.newestRevision ? 1 : -1))[0];
  if (file.stage !== 'read' || state === 'counting' || !newest || newest.isFirst) {
    return undefined;
  }
  return newest.isNew
    ? {
        sentence: l10n.t('API servers already encrypt with the new key.'),
        detail: l10n.t(
          'Do not load this file: it is an earlier one of the rollout. End this rollout, and follow the file that the API servers have loaded.',
        ),
      }
    : {
        sentence: l10n.t('API servers do not encrypt with the first key of this file.'),
        detail: l10n.t(
          'Do not load it: they would use different keys, and could not read what the others write. End this rollout, and create the new key from the file that they have loaded.',
        ),
      };
}

/** Returns the steps that can be carried out now. Without a cluster, all of them. */
export function listOpenSteps(facts: RolloutFacts): readonly RolloutStep[] {
  const { file, use } = facts;
  if (use && (use.state === 'unconfirmed' || dangerOf(facts, use))) {
    return [];
  }
  // The last file has to be loaded, which etcd does not show.
  return rolloutSteps(facts).filter(
    ({ id, state }) => !use || state === 'running' || (file.stage === 'only' && id === 'remove'),
  );
}

function nextSections(open: readonly RolloutStep[]): readonly ReportSection<RolloutButton>[] {
  return open.length === 0 ? [] : [{ title: l10n.t('What to Do'), findings: open.map(({ finding }) => finding) }];
}

function objectSections({ file, use }: RolloutFacts): readonly ReportSection[] {
  if (!use || use.uses.length === 0) {
    return [];
  }
  const resources = new Set(use.uses.flatMap(({ resource, isRotated }) => (isRotated ? [resource] : [])));
  const bars = [...resources].map(resource => {
    const uses = use.uses.filter(each => each.resource === resource);
    const fresh = objectCount(uses.filter(({ isNew }) => isNew));
    const total = objectCount(uses);
    return {
      name: [shortened(resource)],
      detail: l10n.t('{fresh} of {total} with the new key', { fresh: numberText(fresh), total: numberText(total) }),
      parts: [{ look: 'kept' as const, share: total === 0 ? 0 : fresh / total }],
    };
  });
  const sorted = use.uses.toSorted((a, b) => a.resource.localeCompare(b.resource) || b.count - a.count);
  const table = buildTable(sorted, [
    { title: l10n.t('Resource'), cell: ({ resource }) => shortened(resource) },
    { title: l10n.t('Stored with'), cell: each => [keyOf(each)] },
    { title: l10n.t('Objects'), cell: ({ count }) => numberText(count), isNumber: true },
    { title: l10n.t('Note'), cell: noteOf },
  ]);
  return [{ title: l10n.t('Objects by Key'), bars, table }, ...leftSections(file, use)];
}

function leftSections(file: RolloutFile, use: KeyUseReport): readonly ReportSection[] {
  const { fresh, total } = objectCounts({ use });
  const others = total - fresh - use.left.length;
  if (file.stage === 'read' || use.left.length === 0) {
    return [];
  }
  const items = use.left.map(key => [{ code: keyText(key) }]);
  const more = andMore(others).map(text => [text]);
  return [{ title: l10n.t('Objects Without the New Key'), isFolded: true, items: [...items, ...more] }];
}

function serverSections(facts: RolloutFacts): readonly ReportSection[] {
  const { file, use, servers, checked } = facts;
  const { earlierWrite, servers: checks = [] } = use ?? {};
  if (file.stage === 'read' || servers.length < 2) {
    return [];
  }
  const rows = servers.map(server => {
    const name = checkName(server);
    const isOther = checks.some(each => each.server === name && !each.isNew);
    const text = describeServerKey(checked.includes(name), isOther);
    return [[{ code: server }], [text]];
  });
  const title = l10n.t('API Servers');
  if (!earlierWrite || isWrittenByAll(facts)) {
    return [{ title, table: { rows } }];
  }
  const words = { key: shortenedKey(earlierWrite.key), revision: String(earlierWrite.revision) };
  const sentence = l10n.t('An API server has written {key} without the new key, at revision {revision}.', words);
  return [{ title, text: [sentence], table: { rows } }];
}

function describeServerKey(usesNewKey: boolean, usesOtherKey: boolean): string {
  if (usesNewKey) {
    return l10n.t('encrypts with the new key');
  }
  return usesOtherKey ? l10n.t('does not encrypt with the new key') : l10n.t('not checked');
}

function actionsOf({ file, use }: RolloutFacts): readonly ReportAction<RolloutButton>[] {
  return use
    ? [
        { id: 'end', label: l10n.t('Stop Following…') },
        { id: 'export', label: l10n.t('Export…') },
        { id: 'audit', label: l10n.t('Audit…') },
        ...offeredActions([file.stage !== 'only', 'saveSnapshot', l10n.t('Save Snapshot…')]),
      ]
    : [];
}

function keyOf({ provider, version, keyName, keyId }: KeyUse): string {
  if (provider === 'plaintext') {
    return l10n.t('plaintext');
  }
  const namesOf = (...parts: readonly (string | undefined)[]) => parts.flatMap(part => (part ? [nameText(part)] : []));
  return [namesOf(provider, version).join(' '), ...namesOf(keyName, keyId)].join(' · ');
}

function noteOf(use: KeyUse): string {
  if (!use.isReadable) {
    return l10n.t('cannot be read with this file');
  }
  if (use.isNew) {
    return l10n.t('new key');
  }
  return use.isRotated ? '' : l10n.t('not part of this rollout');
}
