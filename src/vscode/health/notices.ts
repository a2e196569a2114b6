import * as l10n from '@vscode/l10n';
import {
  checkViews,
  type HealthOutcome,
  isThresholdName,
  type ThresholdProblem,
  verdictReason,
  verdictWord,
  type Wording,
} from '#capabilities/health/index';
import { presentItems } from '#core/base/collections';
import { isCheckAboutExposure } from '#core/health/checkTraits';
import type { CheckId } from '#core/health/healthReport';
import { defaultThresholds } from '#core/health/thresholds';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { problemText } from '#report/errors/problemText';
import { numberText, shortened } from '#report/messageText';
import { offerCommands, showErrorMessage, showWarningMessage } from '../shared/dialogs/dialogs';

const place = `${settings.section}.${settings.healthThresholds}`;

/** Shows problems in the threshold settings once, with a button that opens the settings. */
export class ThresholdNotice {
  private shown = '[]';

  /** Shows the problems if they are new. Does not wait for the user's answer. */
  update(problems: readonly ThresholdProblem[]): void {
    const text = JSON.stringify(problems);
    if (text !== this.shown) {
      this.shown = text;
      void this.show(problems);
    }
  }

  private async show([first, ...others]: readonly ThresholdProblem[]): Promise<void> {
    if (first === undefined) {
      return;
    }
    const openSettings = l10n.t('Open Settings');
    const sentence = presentItems([
      thresholdProblemSentence(first),
      l10n.t('The default is used instead.'),
      others.length > 0 && l10n.t('Further problems: {0}.', numberText(others.length)),
    ]).join(' ');
    await offerCommands(showWarningMessage, sentence, [openSettings, 'workbench.action.openSettings', place]);
  }
}

/** Returns a sentence with the problem, the setting, and the expected value. */
function thresholdProblemSentence({ path, kind }: ThresholdProblem): string {
  const where = shortened(path === '' ? place : `${place}.${path}`);
  const texts: Readonly<Record<ThresholdProblem['kind'], string>> = {
    notAnObject: l10n.t('{0} must be an object.', where),
    unknownName: l10n.t('{0} is not a threshold of the health check.', where),
    unknownField: l10n.t('{0} is unknown: a threshold has "warning" and "critical".', where),
    notANumber: l10n.t('{0} must be a number of at least 0.', where),
    outOfOrder:
      isThresholdName(path) && defaultThresholds[path].bad === 'below'
        ? l10n.t('{0}: "critical" must not be higher than "warning".', where)
        : l10n.t('{0}: "critical" must not be lower than "warning".', where),
  };
  return texts[kind];
}

/**
 * Shows new problems from a background check in a notification that opens the Overview. Does not wait for the user's
 * answer.
 * @param problems The checks that found them. If empty, no notification is shown.
 */
export function notifyProblems(outcome: HealthOutcome, problems: ReadonlySet<CheckId>, wording: Wording): void {
  if (problems.size > 0) {
    void notify(outcome, problems, wording);
  }
}

async function notify(outcome: HealthOutcome, problems: ReadonlySet<CheckId>, wording: Wording): Promise<void> {
  const { id: connectionId, name } = outcome.configuration;
  const all = outcome.kind === 'examined' ? checkViews(outcome, wording) : [];
  const views = all.filter(({ id, includes = id }) => problems.has(id) || problems.has(includes));
  const grave = views.filter(({ id }) => !isCheckAboutExposure(id));
  const isCritical = outcome.kind === 'unreached' || grave.some(({ status }) => status === 'critical');
  const reason = outcome.kind === 'examined' ? verdictReason(views) : problemText(outcome.error, wording).sentence;
  const verdict = isCritical ? 'critical' : 'warning';
  const word = isCritical || grave.length > 0 ? `${verdictWord(verdict)}. ` : '';
  const message = `${shortened(name)}: ${word}${shortened(reason)}`;
  const show = isCritical ? showErrorMessage : showWarningMessage;
  await offerCommands(show, message, [l10n.t('Open Overview'), commands.showOverview, { connectionId }]);
}
