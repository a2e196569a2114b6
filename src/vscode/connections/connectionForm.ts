import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { placeOf } from '#core/connections/connectionConfiguration';
import { resolvePolicy } from '#core/encryption/encryptionPolicy';
import type { WrittenPolicy } from '#core/encryption/writtenPolicy';
import { usesTls } from '#sources/settings/endpointInput';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import { askConfigurationFile } from '../shared/atRest/askConfigurationFile';
import { askResources } from '../shared/atRest/askResources';
import type { Connection } from '../shared/connections/connection';
import { programTools } from '../shared/connections/remotePrompts';
import { separator, showWarningMessage } from '../shared/dialogs/dialogs';
import { pickSeveral } from '../shared/dialogs/pickSeveral';
import { askEndpoints } from './askEndpoints';
import { askWhere } from './askWhere';
import { askCertificates, describeTls, isHalfPair } from './certificatesForm';
import { connectAndReport } from './connectAndReport';
import { type ConnectionDraft, fieldsOf } from './connectionDraft';
import { askColor, askDelimiter, askLabel, askName, askUsername } from './connectionFields';
import type { ConnectionFeatureServices } from './connectionServices';
import { askPluginName, askSocket, withPlugin } from './kmsPluginQuestions';
import { askChoice, type Choice, iconChoice } from './quickInputs';
import { type Answer, acceptedValue, type FormAnswer, mapAnswer, type StepPlace } from './stepSequence';
import { testConnection } from './testConnection';

type Field =
  | Exclude<
      keyof ConnectionDraft,
      'group' | 'ssh' | 'kubectl' | 'askBeforeFirstChange' | 'metricsEndpoints' | `backup${string}`
    >
  | 'where';
type Action = 'done' | 'test' | 'more' | Field;

export interface FormOptions {
  readonly place: StepPlace;
  /** The label of the row that accepts the form. */
  readonly acceptLabel: string;
  readonly otherNames: readonly string[];
  readonly programs: ProgramTools;
  /** True for a connection that is not in the settings yet. */
  readonly isNew?: boolean;
  /** Connects with a draft and shows the result. Returns true if the cluster accepted the connection. */
  readonly test: (draft: ConnectionDraft) => Promise<boolean>;
}

/**
 * Shows all fields of a connection in one list. Choosing an option toggles it; choosing any other row asks for its
 * field. Then the first row, which accepts the form, is selected again. Asks before it discards changes.
 */
export async function askConnection(
  draft: ConnectionDraft,
  options: FormOptions,
): Promise<FormAnswer<ConnectionDraft>> {
  let current = draft;
  let selected: Action = 'done';
  // A new connection rarely needs more than where it is and how it is protected.
  let showsAll = !options.isNew;
  for (;;) {
    const answer: Answer<Action> = await askChoice<Action>({
      ...options.place,
      placeholder: l10n.t('Choose what to change'),
      choices: choicesOf(current, options, showsAll),
      active: selected,
    });
    if (answer === 'back') {
      return { backWith: current };
    }
    const chosen: Action | 'discard' | 'stay' = answer?.value ?? (await askAboutChanges(draft, current, options));
    if (chosen === 'discard') {
      return undefined;
    }
    if (chosen === 'stay') {
      continue;
    }
    const action = redirectIfIncomplete(chosen, current);
    switch (action) {
      case 'done':
        return { value: current };
      case 'more':
        showsAll = true;
        selected = 'encryptionConfigurationFile';
        break;
      case 'test':
        selected = (await options.test(current)) ? 'done' : 'test';
        break;
      default:
        [current, selected] = applyFieldAnswer(current, action, await askField(action, current, options));
    }
  }
}

function redirectIfIncomplete(chosen: Action, current: ConnectionDraft): Action {
  // A client certificate requires its key, and the reverse.
  const isIncomplete = usesTls(current.endpoints) && isHalfPair(current.tls ?? {});
  return isIncomplete && (chosen === 'done' || chosen === 'test') ? 'tls' : chosen;
}

/** Returns the draft with the answer, and the row to select next. */
function applyFieldAnswer(
  current: ConnectionDraft,
  field: Action,
  answer: FormAnswer<Partial<ConnectionDraft>>,
): readonly [draft: ConnectionDraft, selected: Action] {
  // Closing the input of a field does not close the form.
  if (answer === undefined || answer === 'back') {
    return [current, field === 'where' ? 'endpoints' : field];
  }
  return [{ ...current, ...('value' in answer ? answer.value : answer.backWith) }, 'done'];
}

/** If a closed form has changes, asks whether to keep them. */
async function askAboutChanges(
  before: ConnectionDraft,
  after: ConnectionDraft,
  { acceptLabel, isNew = false }: FormOptions,
): Promise<'done' | 'discard' | 'stay'> {
  if (isDeepStrictEqual(fieldsOf(after), fieldsOf(before))) {
    return 'discard';
  }
  const discard = l10n.t("Don't Save");
  const answer = await showWarningMessage(
    isNew
      ? l10n.t("Do you want to save the new connection '{0}'?", after.name)
      : l10n.t("Do you want to save the changes you made to '{0}'?", after.name),
    { modal: true, detail: l10n.t("Your changes will be lost if you don't save them.") },
    acceptLabel,
    discard,
  );
  if (answer === acceptLabel) {
    return 'done';
  }
  return answer === discard ? 'discard' : 'stay';
}

function choicesOf(
  draft: ConnectionDraft,
  { acceptLabel }: FormOptions,
  showsAll: boolean,
): readonly (Choice<Action> | vscode.QuickPickItem)[] {
  const row = iconChoice<Action>;
  const mark = (value: Action, label: string, isOn: boolean | undefined, meaning: string): Choice<Action> => ({
    ...row(value, label, isOn ? 'pass-filled' : 'circle-large-outline', isOn ? l10n.t('on') : l10n.t('off')),
    detail: meaning,
  });
  const none = l10n.t('none');
  const changes = describeWritePolicy(draft);
  const first = presentItems<Choice<Action> | vscode.QuickPickItem>([
    row('done', acceptLabel, 'check'),
    row('test', l10n.t('Test Connection'), 'pulse'),
    separator(l10n.t('Cluster')),
    {
      ...row('endpoints', l10n.t('Endpoints…'), 'globe', placeOf({ id: '', ...draft })),
      buttons: [{ iconPath: new vscode.ThemeIcon('remote'), tooltip: l10n.t('Change Where the Cluster Is…') }],
      buttonValue: 'where',
    },
    row('name', l10n.t('Name…'), 'edit', draft.name),
    usesTls(draft.endpoints) && row('tls', l10n.t('Certificates…'), 'verified', describeTls(draft.tls ?? {})),
    row('username', l10n.t('User…'), 'person', draft.username || none),
    separator(l10n.t('Safety')),
    row('readOnly', l10n.t('Changes'), 'shield', changes),
    mark(
      'production',
      l10n.t('Production'),
      draft.production,
      l10n.t('Marked in the view; deletions, restores and maintenance require typed confirmation'),
    ),
  ]);
  if (!showsAll) {
    return [...first, row('more', l10n.t('More…'), 'ellipsis', l10n.t('Encryption at rest, color, label, delimiter'))];
  }
  return [
    ...first,
    separator(l10n.t('Encryption at rest')),
    row(
      'encryptionConfigurationFile',
      l10n.t('EncryptionConfiguration…'),
      'lock',
      draft.encryptionConfigurationFile ?? none,
    ),
    row('kmsPlugins', l10n.t('KMS Plugins…'), 'plug', Object.keys(draft.kmsPlugins ?? {}).join(', ') || none),
    row(
      'encryptionPolicy',
      l10n.t('Encryption Policy…'),
      'shield',
      draft.encryptionPolicy ? Object.keys(resolvePolicy(draft.encryptionPolicy)).join(', ') : none,
    ),
    separator(l10n.t('View')),
    row('color', l10n.t('Color…'), 'symbol-color', draft.color ?? l10n.t('default')),
    row('label', l10n.t('Label…'), 'tag', draft.label || none),
    row('delimiter', l10n.t('Delimiter…'), 'list-tree', describeDelimiter(draft.delimiter)),
    mark(
      'connectOnStart',
      l10n.t('Connect on start'),
      draft.connectOnStart,
      l10n.t('Connects as soon as the view is first shown'),
    ),
  ];
}

function describeWritePolicy(draft: ConnectionDraft): string {
  if (draft.readOnly) {
    return l10n.t('Never (read-only)');
  }
  return draft.askBeforeFirstChange ? l10n.t('Ask first') : l10n.t('Allowed');
}

function describeDelimiter(delimiter: string | undefined): string {
  if (delimiter === undefined) {
    return l10n.t('as in the settings');
  }
  return delimiter === '' ? l10n.t('no levels') : delimiter;
}

async function askField(
  field: Field,
  draft: ConnectionDraft,
  { place: { title }, otherNames, programs }: FormOptions,
): Promise<FormAnswer<Partial<ConnectionDraft>>> {
  const place: StepPlace = { title, canGoBack: true };
  switch (field) {
    case 'endpoints':
      return askEndpoints(place, draft);
    case 'where':
      return askWhere(place, draft, programs);
    case 'name':
      return mapAnswer(await askName(place, draft.name, otherNames), name => ({ name }));
    case 'tls':
      return mapAnswer(await askCertificates(place, draft), tls => ({ tls }));
    case 'username':
      return mapAnswer(await askUsername(place, draft.username ?? ''), username => ({ username }));
    case 'encryptionConfigurationFile': {
      const answer = await askConfigurationFile({
        title,
        placeHolder: l10n.t('Choose the EncryptionConfiguration of the API server to decrypt and encrypt values'),
        files: [draft.encryptionConfigurationFile],
        without: {},
      });
      return answer && { value: { encryptionConfigurationFile: answer.file } };
    }
    case 'kmsPlugins': {
      const { kmsPlugins } = draft;
      const name = await askPluginName(title, Object.keys(kmsPlugins ?? {}));
      const socket = name && (await askSocket(title, name, kmsPlugins?.[name] ?? ''));
      return name && socket !== undefined ? { value: { kmsPlugins: withPlugin(kmsPlugins, name, socket) } } : undefined;
    }
    case 'encryptionPolicy': {
      const answer = await askPolicy(title, draft.encryptionPolicy ?? {});
      return answer && { value: { encryptionPolicy: Object.keys(answer).length > 0 ? answer : undefined } };
    }
    case 'color':
      return askColor(place, draft.color);
    case 'label':
      return mapAnswer(await askLabel(place, draft.label ?? ''), label => ({ label }));
    case 'delimiter':
      return askDelimiter(place, draft.delimiter);
    case 'readOnly':
      // In turn: Ask first, Never, Allowed.
      return {
        value: {
          readOnly: !draft.readOnly && draft.askBeforeFirstChange,
          askBeforeFirstChange: !draft.readOnly && !draft.askBeforeFirstChange,
        },
      };
    case 'production':
    case 'connectOnStart':
      return { value: { [field]: !draft[field] } };
  }
}

/** All optional fields, so that an update also removes the fields that the draft no longer has. */
const emptyDraft = {
  metricsEndpoints: undefined,
  ssh: undefined,
  kubectl: undefined,
  tls: undefined,
  username: undefined,
  readOnly: undefined,
  askBeforeFirstChange: undefined,
  production: undefined,
  label: undefined,
  color: undefined,
  group: undefined,
  delimiter: undefined,
  encryptionConfigurationFile: undefined,
  kmsPlugins: undefined,
  encryptionPolicy: undefined,
  backups: undefined,
  backupPki: undefined,
  backupMaxAge: undefined,
  connectOnStart: undefined,
} satisfies Record<keyof Omit<ConnectionDraft, 'name' | 'endpoints'>, undefined>;

/** Shows the form of a connection and saves the changes. Reconnects unless the connection was disconnected. */
export async function editInForm(
  services: ConnectionFeatureServices,
  { configuration }: Connection,
  otherNames: readonly string[],
): Promise<void> {
  // The configuration can have the marks of a different connection, which must not be saved with this one.
  const { id, ...before } =
    services.connectionSettings.read().connections.find(each => each.id === configuration.id) ?? configuration;
  const draft = acceptedValue(
    await askConnection(before, {
      place: { title: l10n.t('Edit Connection: {0}', before.name) },
      acceptLabel: l10n.t('Save'),
      otherNames,
      programs: programTools(services.log),
      test: tested => testConnection(services, { id, ...fieldsOf(tested) }),
    }),
  );
  if (draft === undefined) {
    return;
  }
  const after = fieldsOf(draft);
  const wasIdle = services.connections.find(id)?.state.kind === 'disconnected';
  await services.connectionSettings.update(id, { ...emptyDraft, ...after });
  if (!wasIdle) {
    await connectAndReport(services, id);
  }
}

/** As in the table of providers on kubernetes.io, "Encrypting Confidential Data at Rest", strongest first. */
const providers = ['kms v2', 'secretbox', 'aesgcm', 'aescbc'] as const;

/**
 * Asks which resources must be encrypted, and with which providers. Returns an empty policy if no resource is selected,
 * and undefined if the user closes a dialog.
 */
async function askPolicy(title: string, written: WrittenPolicy): Promise<WrittenPolicy | undefined> {
  const current = resolvePolicy(written);
  const resources = await askResources({
    title,
    placeholder: l10n.t('Choose the resources that must be encrypted at rest'),
    picked: Object.keys(current),
  });
  if (resources === undefined || resources.length === 0) {
    return resources && {};
  }
  const permitted = new Set(Object.values(current).flat());
  const items = [...new Set([...providers, ...permitted])].map(label => ({
    label,
    picked: permitted.size === 0 || permitted.has(label),
  }));
  const placeholder = l10n.t('Choose the permitted providers, or none to permit all');
  const chosen = await pickSeveral(items, { title, placeholder, ignoreFocusOut: true });
  const rules = chosen && Object.fromEntries(resources.map(resource => [resource, chosen.map(({ label }) => label)]));
  // The list has no way to exclude Secrets, but it keeps an exclusion from the settings.
  return rules && written.secrets === false ? { secrets: false, ...rules } : rules;
}
