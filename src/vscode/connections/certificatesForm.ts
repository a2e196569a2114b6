import { dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { canAccess } from '#core/base/regularFile';
import { hasPrivateAuthority } from '#sources/privateAuthority';
import { separator } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { type ConnectionDraft, type TlsDraft, usualKeyFiles } from './connectionDraft';
import { askChoice, askText, type Choice, iconChoice } from './quickInputs';
import { type Answer, acceptedValue, type FormAnswer, type StepPlace } from './stepSequence';

type FileField = 'caFile' | 'certificateFile' | 'keyFile';
type Field = FileField | 'serverName';
type Action = 'done' | 'source' | Field | `clear ${Field}`;

/**
 * Asks for certificates, key and server name in one list, which stays open until its first row is chosen. As part of a
 * form, it keeps the changes when it is closed: the form asks before it discards anything.
 */
export async function askCertificates(place: StepPlace, draft: ConnectionDraft): Promise<FormAnswer<TlsDraft>> {
  let tls = draft.tls ?? {};
  const otherSource = tls.source ?? findTunnelSource(draft);
  const isPrivate =
    place.step !== undefined && !otherSource && !tls.caFile && (await hasPrivateAuthority(draft.endpoints));
  let active: Action = isPrivate ? 'caFile' : 'done';
  for (;;) {
    const answer: Answer<Action> = await askChoice<Action>({
      ...place,
      placeholder: choosePlaceholder(tls, isPrivate),
      choices: choicesOf(tls, otherSource !== undefined),
      active,
    });
    if (answer === 'back' || (answer === undefined && place.step === undefined)) {
      return { backWith: tls };
    }
    if (answer === undefined) {
      return undefined;
    }
    active = answer.value;
    if (active === 'source') {
      tls = toggleSource(tls, otherSource);
      continue;
    }
    if (active === 'done' && !isHalfPair(tls)) {
      return { value: tls };
    }
    if (active === 'done') {
      active = findMissingHalf(tls);
    }
    const wasComplete = isComplete(tls);
    tls = await change(tls, active, place.title);
    if (place.step !== undefined && !wasComplete && isComplete(tls)) {
      // The next step shows all fields, and leads back here.
      return { value: tls };
    }
    active = chooseNextRow(active, tls, isPrivate);
  }
}

function choosePlaceholder(tls: TlsDraft, isPrivate: boolean): string {
  if (isHalfPair(tls)) {
    return l10n.t('A client certificate requires its key, and the reverse');
  }
  if (isPrivate && !tls.caFile) {
    return l10n.t('This server requires its CA certificate, and usually a client certificate');
  }
  return l10n.t('Choose the files that the cluster requires, or continue');
}

function findTunnelSource({ ssh, kubectl }: ConnectionDraft): TlsDraft['source'] {
  return ssh === undefined ? kubectl && 'kubectl' : 'ssh';
}

function toggleSource(tls: TlsDraft, otherSource: TlsDraft['source']): TlsDraft {
  // The paths mean nothing in the other place.
  return { serverName: tls.serverName, source: tls.source ? undefined : otherSource };
}

function findMissingHalf(tls: TlsDraft): FileField {
  return tls.keyFile === undefined ? 'keyFile' : 'certificateFile';
}

function chooseNextRow(changed: Action, tls: TlsDraft, isPrivate: boolean): Action {
  if (changed !== 'serverName' && isComplete(tls)) {
    return 'done';
  }
  return isPrivate && changed === 'caFile' && tls.caFile ? 'certificateFile' : changed;
}

/** Returns a short description of the chosen TLS settings. */
export function describeTls(tls: TlsDraft): string {
  if (tls.source === 'pod') {
    return l10n.t('read through a short-lived Pod, kept in the secret storage');
  }
  if (tls.source) {
    return l10n.t('read with {0}, kept in the secret storage', tls.source);
  }
  const parts = [
    tls.caFile !== undefined ? l10n.t('CA file') : l10n.t('CAs that this machine trusts'),
    tls.certificateFile !== undefined ? l10n.t('client certificate') : undefined,
    tls.serverName !== undefined ? l10n.t('server name {0}', tls.serverName) : undefined,
  ];
  return parts.filter(part => part !== undefined).join(', ');
}

function choicesOf(tls: TlsDraft, hasSources: boolean): readonly (Choice<Action> | vscode.QuickPickItem)[] {
  const clear: vscode.QuickInputButton = { iconPath: new vscode.ThemeIcon('close'), tooltip: l10n.t('Clear') };
  const row = (field: Field, label: string, icon: string, whenEmpty: string): Choice<Action> => {
    const value = tls[field];
    return {
      ...iconChoice(field, label, icon, value ?? whenEmpty),
      ...(value !== undefined && { buttons: [clear], buttonValue: `clear ${field}` }),
    };
  };
  const none = l10n.t('none');
  const source = tls.source ? describeTls(tls) : l10n.t('files of this machine');
  const serverName = row('serverName', l10n.t('Server Name…'), 'server', l10n.t('the host of the endpoint'));
  return presentItems([
    iconChoice('done', l10n.t('Continue'), 'arrow-right'),
    hasSources && iconChoice('source', l10n.t('Source'), 'arrow-swap', source),
    separator(l10n.t('Server verification')),
    ...(tls.source === 'talosctl' || tls.source === 'pod'
      ? [serverName]
      : [
          row('caFile', l10n.t('CA Certificate…'), 'verified', l10n.t('CAs that this machine trusts')),
          serverName,
          separator(l10n.t('Client authentication')),
          row('certificateFile', l10n.t('Client Certificate…'), 'file', none),
          row('keyFile', l10n.t('Client Key…'), 'key', none),
        ]),
  ]);
}

/** Returns true for a client certificate without its key, or the reverse. */
export function isHalfPair({ certificateFile, keyFile }: TlsDraft): boolean {
  return (certificateFile === undefined) !== (keyFile === undefined);
}

export function isComplete({ caFile, certificateFile, keyFile }: TlsDraft): boolean {
  return caFile !== undefined && certificateFile !== undefined && keyFile !== undefined;
}

async function change(tls: TlsDraft, action: Exclude<Action, 'done' | 'source'>, title: string): Promise<TlsDraft> {
  switch (action) {
    case 'serverName': {
      const answer = await askText({
        title,
        canGoBack: true,
        value: tls.serverName ?? '',
        prompt: l10n.t('The host name in the server certificate. Leave empty if it is the host of the endpoint.'),
        placeholder: 'etcd.example.com',
      });
      const name = acceptedValue(answer);
      return name === undefined ? tls : { ...tls, serverName: name.trim() || undefined };
    }
    case 'caFile':
    case 'certificateFile':
    case 'keyFile': {
      if (tls.source) {
        const prompt =
          tls.source === 'ssh'
            ? l10n.t('The absolute path on the host')
            : l10n.t('secret/NAME/KEY or configmap/NAME/KEY');
        const entered = acceptedValue(await askText({ title, canGoBack: true, value: tls[action] ?? '', prompt }));
        return entered === undefined ? tls : { ...tls, [action]: entered.trim() || undefined };
      }
      const path = await chooseFile(action, tls);
      return path === undefined ? tls : withUsualKey({ ...tls, [action]: path });
    }
    default:
      return { ...tls, [action.replace('clear ', '')]: undefined };
  }
}

async function chooseFile(field: FileField, tls: TlsDraft): Promise<string | undefined> {
  const titles: Readonly<Record<FileField, string>> = {
    caFile: l10n.t('Choose the CA Certificate of the Cluster'),
    certificateFile: l10n.t('Choose the Client Certificate'),
    keyFile: l10n.t('Choose the Key of the Client Certificate'),
  };
  const nearby = tls[field] ?? tls.certificateFile ?? tls.caFile;
  const [file] = await showFileDialog({
    kind: 'open',
    title: titles[field],
    openLabel: l10n.t('Choose'),
    ...(nearby !== undefined && { defaultUri: vscode.Uri.file(dirname(nearby)) }),
    filters: { [l10n.t('Certificates and keys')]: ['pem', 'crt', 'cer', 'cert', 'key'], [l10n.t('All files')]: ['*'] },
  });
  return file?.fsPath;
}

/** Adds the client key if it is at one of the usual paths next to the certificate. */
async function withUsualKey(tls: TlsDraft): Promise<TlsDraft> {
  if (tls.certificateFile !== undefined && tls.keyFile === undefined) {
    for (const keyFile of usualKeyFiles(tls.certificateFile)) {
      if (await canAccess(keyFile)) {
        return { ...tls, keyFile };
      }
    }
  }
  return tls;
}
