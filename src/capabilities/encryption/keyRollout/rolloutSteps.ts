/**
 * The steps of rolling out an EncryptionConfiguration, in the order of kubernetes.io, "Encrypting Confidential Data at
 * Rest".
 */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { usesPowerShell } from '#core/base/localShell';
import { shellWord } from '#core/base/shellQuoting';
import type { KeyUseReport } from '#core/encryption/keyUse';
import type { RolloutStage } from '#core/encryption/rolloutStage';
import type { PlainButton } from '#report/buttons';
import { numberTexts } from '#report/messageText';
import { paragraph, type ReportAction, type ReportFinding, type ReportStep } from '#report/reportView';
import { rewriteCommands } from '#report/rewriteCommands';

/** A file that is being rolled out. It contains no keys. */
export interface RolloutFile {
  readonly path: string;
  /** SHA-256 in hexadecimal, as API servers report it. */
  readonly hash: string;
  readonly stage: RolloutStage;
  /** The new key, for KMS the name of its plugin. */
  readonly keyName: string;
  /** Its names in the entries of the file, see `namesOfRolloutKey`. */
  readonly newKeys: readonly string[];
  readonly isKms: boolean;
  /** True if the file still has identity, so that API servers can read plaintext. */
  readonly hasIdentity: boolean;
  /** Those that have the new key, as in the file: `secrets`, `*.apps`. */
  readonly resources: readonly string[];
}

/** What the cluster shows of a rollout. */
export interface RolloutFacts {
  readonly file: RolloutFile;
  /** Absent if no cluster is connected. */
  readonly use?: KeyUseReport;
  /** The file of the stage before. */
  readonly previous?: string | undefined;
  /** The addresses of all API servers that were running since the rollout began. */
  readonly servers: readonly string[];
  /** Those that have proven that they encrypt with the new key, see {@link checkName}. */
  readonly checked: readonly string[];
  /** The oldest revision that can still be read, once all objects have the new key. */
  readonly oldestRevision?: bigint;
  /** True if there can be objects of further API servers, which are not counted. */
  readonly hasOtherRegistries?: boolean;
}

export interface RolloutStep extends Pick<ReportStep, 'state'> {
  readonly id: 'read' | 'write' | 'rewrite' | 'compact' | 'remove';
  readonly title: string;
  readonly detail: string;
  /** How to carry it out. */
  readonly finding: ReportFinding<RolloutButton>;
}

/**
 * The beginning of the name of a Secret that checks an API server. The address of the server follows. It is created
 * through that server, so its value shows the key with which the server encrypts.
 */
export const checkSecretName = 'encryption-check-';

/** The page runs `again` and `export` itself. */
export type RolloutButton = PlainButton<'nextFile' | 'audit' | 'end' | 'again' | 'export'>;

/** Returns the number of objects with the new key, and of all that should have it. */
export function objectCounts({ use }: Pick<RolloutFacts, 'use'>): { readonly fresh: number; readonly total: number } {
  const uses = (use?.uses ?? []).filter(({ isRotated }) => isRotated);
  return { fresh: objectCount(uses.filter(({ isNew }) => isNew)), total: objectCount(uses) };
}

export function objectCount(uses: KeyUseReport['uses']): number {
  return uses.reduce((sum, { count }) => sum + count, 0);
}

/** Returns true if every API server has proven that it encrypts with the new key. */
export function isWrittenByAll(facts: RolloutFacts): boolean {
  const { use, servers, checked } = facts;
  if (areServersChecked(facts)) {
    return servers.every(server => checked.includes(checkName(server)));
  }
  // With a single server, its last write proves it. Without Secrets, there is no simple object to check several ones
  // with.
  const writes = [
    ...(use?.uses ?? []).filter(({ isNew }) => isNew).map(({ newestRevision }) => newestRevision),
    ...(use?.servers ?? []).filter(({ isNew }) => isNew).map(({ revision }) => revision),
  ];
  const others = (use?.servers ?? []).filter(({ isNew }) => !isNew).map(({ revision }) => revision);
  const earlier = [use?.earlierWrite?.revision ?? 0n, ...others];
  return writes.some(revision => earlier.every(each => revision > each));
}

export function rolloutSteps(facts: RolloutFacts): readonly RolloutStep[] {
  const { file, use, oldestRevision } = facts;
  const { fresh, total } = objectCounts(facts);
  const isRead = file.stage !== 'read';
  const isWritten = isRead && isWrittenByAll(facts);
  const isRewritten = isRead && use !== undefined && use.state !== 'counting' && fresh === total;
  const isCompacted =
    isRewritten && isWritten && use.cleanSince !== undefined && (oldestRevision ?? 0n) >= use.cleanSince;
  return presentItems([
    !skipsReadStage(facts) && stepOf('read', readFinding(facts), isRead, true),
    stepOf('write', writeFinding(facts), isWritten, isRead),
    {
      // An API server that does not have the key could read nothing any more. A single one has it, or writes with the
      // earlier one.
      ...stepOf(
        'rewrite',
        rewriteFinding(facts),
        isRewritten && isWritten,
        isWritten || (isRead && !areServersChecked(facts)),
      ),
      detail: use ? l10n.t('{fresh} of {total} objects', numberTexts({ fresh, total })) : '',
    },
    stepOf('compact', compactFinding(file), isCompacted, isRewritten && isWritten),
    {
      // Whether the last file was loaded, etcd does not show.
      ...stepOf('remove', removeFinding(facts), false, file.stage === 'only' || (isCompacted && isWritten)),
      title: l10n.t('Remove the earlier keys'),
    },
  ]);
}

function stepOf(
  id: RolloutStep['id'],
  finding: ReportFinding<RolloutButton>,
  isDone: boolean,
  hasBegun: boolean,
): RolloutStep {
  return { id, title: finding.title, detail: '', finding, state: decideStepState(isDone, hasBegun) };
}

function decideStepState(isDone: boolean, hasBegun: boolean): RolloutStep['state'] {
  if (isDone) {
    return 'done';
  }
  return hasBegun ? 'running' : 'planned';
}

/**
 * Returns true for a single API server that starts with the file that encrypts. It has no file that only decrypts, so
 * showing that step as done would claim that the key is already installed.
 */
function skipsReadStage({ file, servers, previous }: RolloutFacts): boolean {
  const isSingleServer = servers.length === 1 || (servers.length === 0 && previous === undefined);
  return file.stage !== 'read' && isSingleServer;
}

/** Returns true if there are several API servers, which a Secret can check one by one. */
function areServersChecked({ file, servers }: RolloutFacts): boolean {
  return servers.length > 1 && file.resources.some(resource => ['secrets', '*.', '*.*'].includes(resource));
}

function readFinding(facts: RolloutFacts): ReportFinding<RolloutButton> {
  const { file } = facts;
  return finding(l10n.t('Load the new key on every API server'), {
    paragraphs: [
      ...backupTexts(file),
      ...placeTexts(file),
      l10n.t('Until then, no API server must encrypt with the new key: the others could not read what it writes.'),
      loadedText(file),
    ],
    commands: loadedCommands(facts),
    action: { id: 'nextFile', label: l10n.t('Create the Next File…'), isPrimary: true },
  });
}

function writeFinding(facts: RolloutFacts): ReportFinding<RolloutButton> {
  const { file, servers } = facts;
  const isChecked = areServersChecked(facts);
  return finding(l10n.t('Encrypt with the new key on every API server'), {
    paragraphs: [
      ...(objectCounts(facts).fresh === 0 ? backupTexts(file) : []),
      ...placeTexts(file),
      isChecked
        ? l10n.t(
            'Then create a Secret through each API server, and delete it again. This page shows with which key each server has encrypted it. Every API server must be running: one that returns later with an earlier file cannot read what the others have written.',
          )
        : loadedText(file),
    ],
    commands: isChecked ? servers.map(checkCommand) : loadedCommands(facts),
  });
}

function rewriteFinding({ file, use }: RolloutFacts): ReportFinding<RolloutButton> {
  const resources = use
    ? use.uses.filter(({ isRotated, isNew }) => isRotated && !isNew).map(({ resource }) => resource)
    : file.resources.filter(resource => !resource.includes('*'));
  return finding(l10n.t('Encrypt the existing objects again'), {
    paragraphs: [
      l10n.t(
        'An object keeps its old key until it is written again. These commands write every object unchanged. If a command reports conflicts, run it again.',
      ),
    ],
    commands: [...new Set(resources)].flatMap(rewriteCommands),
  });
}

function compactFinding({ hasIdentity }: RolloutFile): ReportFinding<RolloutButton> {
  return finding(l10n.t('Remove the older revisions'), {
    paragraphs: [
      hasIdentity
        ? l10n.t('etcd can still have earlier values of these objects, some of them in plaintext.')
        : l10n.t('etcd can still have earlier values of these objects, with the earlier key.'),
      l10n.t('API servers compact etcd every 5 minutes, so this step completes automatically within about 10 minutes.'),
    ],
    action: { id: 'compact', label: l10n.t('Compact…') },
  });
}

function removeFinding(facts: RolloutFacts): ReportFinding<RolloutButton> {
  const { file, hasOtherRegistries } = facts;
  if (file.stage === 'only') {
    return finding(l10n.t('Load the last file on every API server'), {
      paragraphs: [
        ...placeTexts(file),
        l10n.t('Keep the earlier files as long as you keep backups of etcd that need them.'),
        loadedText(file),
        l10n.t(
          'Defragment every member with {command}, so that its file no longer contains values with earlier keys. Then export the report, and choose **Stop Following**.',
          { command: '**Defragment…**' },
        ),
      ],
      commands: loadedCommands(facts),
    });
  }
  return finding(l10n.t('Remove the earlier keys'), {
    paragraphs: [
      hasOtherRegistries
        ? l10n.t(
            'None of the counted objects needs them. There can be objects of other API servers, which were not counted: check first that no other API server uses this file.',
          )
        : l10n.t('No object and no revision needs them.'),
      l10n.t(
        'Create a file that has only the new key. Keep this one as long as you keep backups of etcd that need it.',
      ),
    ],
    action: { id: 'nextFile', label: l10n.t('Create the Last File…'), isPrimary: true },
  });
}

function finding(
  title: string,
  {
    paragraphs,
    commands = [],
    action,
  }: {
    readonly paragraphs: readonly string[];
    readonly commands?: readonly string[];
    readonly action?: ReportAction<RolloutButton>;
  },
): ReportFinding<RolloutButton> {
  return {
    level: 'information',
    title,
    items: [],
    paragraphs: paragraphs.map(text => paragraph(text)),
    commands,
    ...(action && { action }),
  };
}

function backupTexts({ isKms }: RolloutFile): readonly string[] {
  return isKms
    ? [
        l10n.t(
          'Back up etcd, and protect the key in the key management service against deletion: neither the cluster nor a backup can be read without it.',
        ),
        l10n.t(
          'Install the plugin on every control-plane machine, and mount the folder of its socket into the pod of the API server. Check that the plugin is running: an API server does not become ready without it.',
        ),
      ]
    : [l10n.t('Back up etcd, and store a copy of the file separately: a backup cannot be read without the keys.')];
}

function placeTexts({ path }: RolloutFile): readonly string[] {
  return [
    l10n.t(
      'Copy {file} to every control-plane machine, to the path of {flag}. Make root its owner, with mode 0600. If the API servers do not have this flag yet, add it, and mount the folder into their pods.',
      { file: code(path), flag: code('--encryption-provider-config') },
    ),
    l10n.t('Restart the API servers one at a time, and wait until each one is ready.'),
  ];
}

/**
 * Returns how to check which file an API server has loaded. The metric exists since Kubernetes 1.34 (k8s.io/apiserver,
 * pkg/server/options/encryptionconfig/metrics).
 */
function loadedText({ hash }: RolloutFile): string {
  return l10n.t(
    'Since Kubernetes 1.34, each API server reports which file it has loaded. For this file, the hash is {hash}. Earlier versions report nothing: check that each API server has restarted after the file was replaced.',
    { hash: code(`sha256:${hash}`) },
  );
}

function loadedCommands({ servers }: RolloutFacts): readonly string[] {
  const addresses = servers.length > 0 ? servers.map(urlOf) : ['https://API-SERVER:6443'];
  const grep = usesPowerShell() ? 'Select-String' : 'grep';
  return addresses.map(
    address =>
      `kubectl --server=${shellWord(address)} get --raw /metrics | ${grep} encryption_config_controller_last_config_info`,
  );
}

function checkCommand(server: string): string {
  const name = shellWord(`${checkSecretName}${checkName(server)}`);
  // A different server might not be able to read it, and then could not delete it.
  const kubectl = `kubectl --server=${shellWord(urlOf(server))} --namespace=default`;
  const create = `${kubectl} create secret generic ${name}`;
  const remove = `${kubectl} delete secret ${name}`;
  return usesPowerShell() ? `${create}; if ($?) { ${remove} }` : `${create} && ${remove}`;
}

/** Returns an address as it can be in the name of an object. */
export function checkName(server: string): string {
  return server.replaceAll(':', '-').replace(/-$/, '-0');
}

/** The port is that of kubeadm, k3s and most others. */
function urlOf(server: string): string {
  return server.includes(':') ? `https://[${server}]:6443` : `https://${server}:6443`;
}

function code(text: string): string {
  return `\`${text.replaceAll('`', '')}\``;
}
