import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  addFilter,
  type ComparisonButton,
  type DifferenceFilter,
  type Differences,
  diffCapability,
  filterOfKeys,
  type KeysButton,
  keysButtons,
  kindText,
  type ListedDifference,
  type Selection,
  selectDifferences,
  swapSides,
  undescribedRows,
} from '#capabilities/recovery/index';
import { throwIfUnexpected } from '#core/base/errors';
import { about } from '#report/buttons';
import { shownKey } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { showQuickPick } from '../../shared/dialogs/dialogs';
import { pickSeveral } from '../../shared/dialogs/pickSeveral';
import { pickFilter } from '../../shared/keyPicker/keyPicker';
import type { ReportKind } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { actOnDifferences } from './actOnDifferences';
import { askComparison } from './askComparison';
import { type ComparisonAnswer, runComparison } from './compare';
import { openDifference } from './openDifference';

/** The maximum number of rows. The filter finds the others. */
const limit = 300;

/** The page of a comparison: every key that differs, to compare, restore or copy. */
export function comparisonPage(services: Services): ReportKind<ComparisonAnswer, ComparisonButton> {
  const { connections } = services;
  return {
    icon: 'eye',
    title: diffCapability.title,
    closesWithConnection: true,
    view: ({ content }) => content.report,
    run: async target => {
      const request = await askComparison(services, target);
      const configuration = request && connections.find(request.right.connectionId)?.configuration;
      return configuration && { configuration, content: await runComparison(services, request, { limit }) };
    },
    act: async (button, { content }, change) => {
      const next = await act(services, button, content);
      if (next) {
        change(next);
      }
    },
  };
}

/** Returns what the page shows next, if that is different. */
async function act(
  services: Services,
  button: ComparisonButton,
  answer: ComparisonAnswer,
): Promise<ComparisonAnswer | undefined> {
  const { result } = answer;
  const { comparison, selection } = result;
  const { request } = comparison;
  const narrow = (filter: DifferenceFilter | undefined) =>
    filter && select(services, answer, addFilter(selection, filter));
  switch (button.id) {
    case 'select':
      return select(services, answer, button[about]);
    case 'askFilter':
      return narrow(await askFilter(services, result));
    case 'askKeys':
      return narrow(await askKeys(result));
    case 'compareAgain':
      return runComparison(services, request, { limit });
    case 'swap':
      return runComparison(services, swapSides(request), { limit });
    case 'openDifference': {
      const beside = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
      await openDifference(services, request, button[about], beside);
      return undefined;
    }
    case 'menu': {
      const picked = await askAction(result, button[about]);
      return picked && actAndCompareAgain(services, picked, result);
    }
    default:
      return actAndCompareAgain(services, button, result);
  }
}

/** Shows other keys of the same comparison. It reads only the values of rows that were not shown before. */
async function select(services: Services, answer: ComparisonAnswer, selection: Selection): Promise<ComparisonAnswer> {
  const earlier = selectDifferences(answer.result, selection);
  if (undescribedRows(earlier).length === 0) {
    return answer.with(earlier);
  }
  try {
    return answer.with((await runComparison(services, earlier.comparison.request, { earlier })).result);
  } catch (error) {
    // A filter also works while a side is unreachable. Its rows then lack their changed fields.
    throwIfUnexpected(error);
    return answer.with(earlier);
  }
}

/** Returns a new comparison if keys were written. */
async function actAndCompareAgain(
  services: Services,
  button: KeysButton,
  { comparison, selection, keys }: Differences,
): Promise<ComparisonAnswer | undefined> {
  let writes = 0;
  const counting = services.keyChanges.event(() => writes++);
  await actOnDifferences(services, button, comparison).finally(() => counting.dispose());
  if (writes === 0) {
    return undefined;
  }
  // The next button must not act on more keys than the last one.
  const filter = selection.filter && filterOfKeys(selection.filter.name, keys);
  return runComparison(services, comparison.request, { ...selection, filter });
}

async function askAction(
  { comparison }: Differences,
  keys: readonly ListedDifference[],
): Promise<KeysButton | undefined> {
  const title = keys.length === 1 && keys[0] ? shownKey(keys[0].key) : keysText(keys.length);
  const items = keysButtons(comparison, keys).map(button => ({ label: button.label, button }));
  return (await showQuickPick(items, { title }))?.button;
}

async function askFilter(services: Services, { comparison, keys }: Differences): Promise<DifferenceFilter | undefined> {
  const question = { title: l10n.t('Filter the Differences'), among: keys.map(({ key }) => key) };
  const filter = await pickFilter(services, comparison.request.right.connectionId, question);
  return filter && { name: filter.text, matches: ({ key }) => filter.matches(key) };
}

async function askKeys({ comparison, keys }: Differences): Promise<DifferenceFilter | undefined> {
  const items = keys.map(difference => ({
    label: shownKey(difference.key),
    description: kindText(comparison, difference.kind),
    difference,
  }));
  const picked = await pickSeveral(items, {
    title: l10n.t('Filter the Differences'),
    placeholder: l10n.t('Choose what is shown'),
  });
  const chosen = picked?.map(({ difference }) => difference) ?? [];
  return chosen.length > 0 ? filterOfKeys(l10n.t('Selection'), chosen) : undefined;
}
