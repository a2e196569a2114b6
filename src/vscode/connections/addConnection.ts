import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { usesTls } from '#sources/settings/endpointInput';
import { askWhere } from './askWhere';
import { askCertificates, isComplete } from './certificatesForm';
import { type ConnectionDraft, fieldsOf, suggestedName } from './connectionDraft';
import { askName } from './connectionFields';
import { askConnection, type FormOptions } from './connectionForm';
import { findClusters } from './foundClusters';
import { mapAnswer, runSteps, type Step } from './stepSequence';

export interface NewConnectionOptions extends Pick<FormOptions, 'otherNames' | 'programs' | 'test'> {
  /** The endpoints, if they are known already. */
  readonly endpoints: readonly string[];
  /** The suggested name. By default it is that of the first endpoint. */
  readonly name?: string;
}

/**
 * Asks for a new connection: where the cluster is, its name and, if TLS is used, certificates. Then shows all fields
 * for review. Returns undefined if the user closes one of the steps.
 */
export async function askNewConnection({
  endpoints: given,
  name: givenName = '',
  ...form
}: NewConnectionOptions): Promise<ConnectionDraft | undefined> {
  const { otherNames, programs } = form;
  const title = l10n.t('Add Connection');
  const found = given.length > 0 ? [] : await findClusters(process.env);

  // A pasted command line has named the files already.
  let hasFiles = false;
  const enterWhere: Step<ConnectionDraft> = async (draft, place) =>
    mapAnswer(await askWhere({ ...place, title }, draft, programs, found), reach => {
      hasFiles = isComplete(reach.tls ?? {});
      return { ...draft, ...reach };
    });
  const enterName: Step<ConnectionDraft> = async (draft, place) => {
    const name = draft.name || freeName(givenName || suggestedName(draft), otherNames);
    return mapAnswer(await askName({ ...place, title }, name, otherNames), entered => ({ ...draft, name: entered }));
  };
  const chooseCertificates: Step<ConnectionDraft> = async (draft, place) =>
    mapAnswer(await askCertificates({ ...place, title }, draft), tls => ({ ...draft, tls }));
  const review: Step<ConnectionDraft> = (draft, place) =>
    askConnection(draft, { ...form, place: { ...place, title }, acceptLabel: l10n.t('Save and Connect'), isNew: true });

  const draft = await runSteps<ConnectionDraft>(
    { name: '', endpoints: given, askBeforeFirstChange: true },
    ({ endpoints, tls }) =>
      presentItems([
        given.length > 0 ? undefined : enterWhere,
        enterName,
        usesTls(endpoints) && !tls?.source && !hasFiles && chooseCertificates,
        review,
      ]),
  );
  return draft && fieldsOf(draft);
}

function freeName(name: string, taken: readonly string[]): string {
  let free = name;
  for (let number = 2; taken.includes(free); number++) {
    free = `${name} ${number}`;
  }
  return free;
}
