import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { usesTls } from '../../host/connections/endpointInput';
import { showInformationMessage } from '../../host/dialogs/dialogs';
import { askEndpoints } from './askEndpoints';
import { askCertificates, describeTls } from './certificatesForm';
import { type ConnectionDraft, fieldsOf, suggestedName } from './connectionDraft';
import { askName } from './connectionFields';
import { askConnection, type FormOptions } from './connectionForm';
import { type FoundCluster, findClusters } from './foundClusters';
import { askChoice } from './quickInputs';
import { mapAnswer, runSteps, type Step } from './stepSequence';

export interface NewConnectionOptions extends Pick<FormOptions, 'otherNames' | 'test'> {
  /** The endpoints, if they are known already. */
  readonly endpoints: readonly string[];
  /** The suggested name. By default it is that of the first endpoint. */
  readonly name?: string;
}

/**
 * Asks for a new connection: endpoints, name and, if TLS is used, certificates. Then shows all fields for review. Returns
 * undefined if the user closes one of the steps.
 */
export async function askNewConnection({
  endpoints: given,
  name: givenName = '',
  otherNames,
  test,
}: NewConnectionOptions): Promise<ConnectionDraft | undefined> {
  const title = l10n.t('Add Connection');
  const found = given.length > 0 ? [] : await findClusters(process.env);

  const chooseSource: Step<ConnectionDraft> = async (draft, place) => {
    const answer = await askChoice<FoundCluster | 'new'>({
      ...place,
      title,
      placeholder: l10n.t('Choose a cluster that was found on this machine, or enter endpoints'),
      choices: [
        ...found.map(cluster => ({
          label: sourceName(cluster),
          iconPath: new vscode.ThemeIcon('sparkle'),
          description: cluster.draft.endpoints.join(', '),
          ...(cluster.draft.tls && { detail: describeTls(cluster.draft.tls) }),
          value: cluster,
        })),
        { label: l10n.t('Enter Endpoints…'), iconPath: new vscode.ThemeIcon('edit'), value: 'new' as const },
      ],
    });
    const command = answer !== 'back' && answer?.value !== 'new' ? answer?.value.copyCommand : undefined;
    if (command !== undefined) {
      await offerCopyCommand(command);
    }
    return mapAnswer(answer, chosen => (chosen === 'new' ? draft : { ...draft, ...chosen.draft }));
  };
  const enterEndpoints: Step<ConnectionDraft> = async (draft, place) =>
    mapAnswer(await askEndpoints({ ...place, title }, draft.endpoints), found => ({ ...draft, ...found }));
  const enterName: Step<ConnectionDraft> = async (draft, place) => {
    const name = draft.name || freeName(givenName || suggestedName(draft.endpoints), otherNames);
    return mapAnswer(await askName({ ...place, title }, name, otherNames), entered => ({ ...draft, name: entered }));
  };
  const chooseCertificates: Step<ConnectionDraft> = async (draft, place) =>
    mapAnswer(await askCertificates({ ...place, title }, draft.tls ?? {}), tls => ({ ...draft, tls }));
  const review: Step<ConnectionDraft> = (draft, place) =>
    askConnection(draft, {
      place: { ...place, title },
      acceptLabel: l10n.t('Save and Connect'),
      otherNames,
      isNew: true,
      test,
    });

  const draft = await runSteps<ConnectionDraft>({ name: '', endpoints: given }, ({ endpoints }) => [
    ...(found.length > 0 ? [chooseSource] : []),
    ...(given.length > 0 ? [] : [enterEndpoints]),
    enterName,
    ...(usesTls(endpoints) ? [chooseCertificates] : []),
    review,
  ]);
  return draft && fieldsOf(draft);
}

/** Only root can read the keys of kubeadm, and VS Code rarely runs as root. */
async function offerCopyCommand(command: string): Promise<void> {
  const copy = l10n.t('Copy Command');
  const answer = await showInformationMessage(
    l10n.t('Only root can read the client key of this etcd.'),
    {
      modal: true,
      detail: l10n.t(
        'Run this command in a terminal, then continue here. It copies the files for you:\n\n{0}',
        command,
      ),
    },
    copy,
  );
  if (answer === copy) {
    await vscode.env.clipboard.writeText(command);
  }
}

function sourceName({ source }: FoundCluster): string {
  return source === 'kubeadm' ? l10n.t('etcd of this control plane node') : l10n.t('The cluster that etcdctl uses');
}

function freeName(name: string, taken: readonly string[]): string {
  let free = name;
  for (let number = 2; taken.includes(free); number++) {
    free = `${name} ${number}`;
  }
  return free;
}
