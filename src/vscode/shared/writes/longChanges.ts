/** The question and the run of a `LongChange`, for its tab and for the commands that show a notification instead. */

import type { ChangeOutcome, ChangeQuestion } from '../../../capabilities/clusterChange';
import type { LongChange, RunObserver } from '../../../capabilities/longChange';
import { textToType, typingPrompt } from '../../../capabilities/typedConfirmation';
import type { Button } from '../../../report/buttons';
import type { Services } from '../services';
import { askToApply, type ConfirmedChange, clusterToChange } from './clusterChanges';

export interface PlannedChange<Progress, Own extends Button> {
  readonly change: LongChange<Progress, Own>;
  /** A repair has none, because it works on the nodes. */
  readonly connectionId?: string;
}

/** Carries out a change, and writes its steps to the log and to the journal. Throws what `apply` throws. */
export type ConfirmedRun<Progress> = ConfirmedChange<ChangeOutcome, Pick<RunObserver<Progress>, 'onProgress'>>;

/**
 * Asks the question of a change. Returns undefined if there is nothing to do, or if the user declines.
 * @throws EtcdscopeError as `clusterToChange` does.
 */
export async function confirmLongChange<Progress>(
  services: Services,
  { change, connectionId }: PlannedChange<Progress, Button>,
): Promise<ConfirmedRun<Progress> | undefined> {
  const typing = connectionId === undefined ? {} : await prepareConnection(services, connectionId);
  const question = { ...change, ...typing, consequences: [] };
  const start = await askToApply(services, question, { intro: change.summary });
  if (!start) {
    return undefined;
  }
  const { title } = change.view();
  const onStepEnd: RunObserver<Progress>['onStepEnd'] = ({ sentence, logLine }) => {
    services.log.info(`${title}: ${logLine}`);
    if (connectionId !== undefined) {
      void services.journal().then(journal => journal.did(connectionId, sentence));
    }
  };
  return async control => {
    const outcome = await start({ ...control, onStepEnd });
    services.log.info(`${title}: ${outcome.sentence}`);
    if (outcome.error) {
      services.log.error(title, outcome.error);
    }
    return outcome;
  };
}

/**
 * Makes sure that a connection allows changes, which planning does not require. Returns what must be typed for it now,
 * because it can have been marked as production since the plan was made.
 */
async function prepareConnection(
  services: Services,
  connectionId: string,
): Promise<Pick<ChangeQuestion, 'mustType' | 'typingPrompt'>> {
  const { configuration } = await clusterToChange(services, connectionId);
  return { mustType: textToType(configuration), typingPrompt: typingPrompt(configuration, {}) };
}
