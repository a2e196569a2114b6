import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { type AuditRequest, auditedReader } from '#capabilities/encryption/index';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { type AuditableResource, findResources } from '#core/encryption/auditableResources';
import { policyPrefixes, policyRuleFor, resolvePolicy } from '#core/encryption/encryptionPolicy';
import { findRegistries } from '#core/health/findRegistries';
import { type Registries, registryPrefixes } from '#core/kubernetes/registryPath';
import { numberText, shortened } from '#report/messageText';
import { separator } from '../../shared/dialogs/dialogs';
import { pickSeveral } from '../../shared/dialogs/pickSeveral';
import type { Services } from '../../shared/services';
import { auditedSource } from './tabAudit';

interface ResourceItem extends vscode.QuickPickItem {
  readonly prefixes: readonly Uint8Array[];
}

/** Asks which resources to audit. Returns undefined if the user closed the list. */
export async function chooseResources(
  { connections }: Pick<Services, 'connections'>,
  request: AuditRequest,
): Promise<AuditRequest | undefined> {
  let registries: Registries = { found: [], isComplete: false };
  let ofPolicy: readonly string[] = [];
  const written = connections.find(request.connectionId)?.configuration.encryptionPolicy;
  const policy = resolvePolicy(written);
  const isChosen = (item: ResourceItem) =>
    policyRuleFor(item.label, policy) !== undefined ||
    item.prefixes.some(prefix => request.prefixes.some(wanted => equalBytes(wanted, prefix)));
  const listItems = async () => {
    const reader = auditedReader(await auditedSource(connections, request.connectionId));
    registries = await findRegistries(reader);
    const items = itemsOf((await findResources(reader, registries)).resources);
    ofPolicy = items.filter(isResource).flatMap(({ label }) => (policyRuleFor(label, policy) ? [label] : []));
    return items.map(item => (isResource(item) ? { ...item, picked: isChosen(item) } : item));
  };
  const chosen = await pickSeveral(listItems(), {
    title: l10n.t('Audit Encryption at Rest'),
    placeholder: describeChoice(request, written?.secrets === false),
    ignoreFocusOut: true,
  });
  if (!chosen) {
    return undefined;
  }
  const names = chosen.map(({ label }) => label);
  const prefixes = chosen.filter(isResource).flatMap(item => item.prefixes);
  if (ofPolicy.length > 0 && ofPolicy.every(name => names.includes(name))) {
    const reader = auditedReader(await auditedSource(connections, request.connectionId));
    const needed = (await policyPrefixes(reader, policy, registries)).prefixes;
    prefixes.push(...needed.filter(prefix => !prefixes.some(each => equalBytes(each, prefix))));
  }
  return { ...request, prefixes, registries };
}

function describeChoice({ configurationFile }: AuditRequest, omitsSecrets: boolean): string {
  if (omitsSecrets) {
    return l10n.t('Choose the resources to audit. The policy of the connection excludes Secrets');
  }
  return configurationFile === undefined
    ? l10n.t('Choose the resources to audit in addition to the Secrets')
    : l10n.t('Choose the resources to audit in addition to those that the EncryptionConfiguration encrypts');
}

/** Returns the items of the list: resources that often contain secrets first. Only a policy decides about Secrets. */
function itemsOf(resources: readonly AuditableResource[]): readonly (ResourceItem | vscode.QuickPickItem)[] {
  const item = ({ name, prefix, count, registry }: AuditableResource): ResourceItem => ({
    label: shortened(name),
    description: presentItems([
      numberText(count),
      // Different API servers can have resources of the same name.
      !registryPrefixes.includes(registry) && shortened(registry),
    ]).join(' · '),
    prefixes: [prefix],
  });
  const rest = resources.filter(resource => !isSecrets(resource));
  const isFirst = ({ name, isCustom }: AuditableResource) => name === 'configmaps' && !isCustom;
  const custom = rest.filter(({ isCustom }) => isCustom);
  const builtIn = rest.filter(resource => !resource.isCustom && !isFirst(resource));
  return presentItems([
    ...rest.filter(isFirst).map(item),
    custom.length > 0 && separator(l10n.t('Custom Resources')),
    ...custom.map(item),
    builtIn.length > 0 && separator(l10n.t('Other Resources')),
    ...builtIn.map(item),
  ]);
}

function isSecrets({ name, isCustom }: AuditableResource): boolean {
  return name === 'secrets' && !isCustom;
}

function isResource(item: vscode.QuickPickItem): item is ResourceItem {
  return 'prefixes' in item;
}
