/** The questions for the kind and the namespace of a table. Each returns its new prefix, or undefined if the user closes it. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { knownRegistries, storesKubernetes } from '../../../capabilities/knownRegistries';
import type { Source } from '../../../capabilities/source';
import { bytesFromText, concatBytes } from '../../../core/base/bytes';
import { keyText } from '../../../core/keyspace/keyText';
import type { LevelChild } from '../../../core/keyspace/level';
import { listLevel } from '../../../core/keyspace/listLevel';
import { listShortNames } from '../../../core/kubernetes/search/objectQuery';
import { prefixFromInput, prefixProblem } from '../../../report/keyInput';
import { nameText, numberText, shortened } from '../../../report/messageText';
import { separator, showInputBox, showQuickPick, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { appearanceOfResource } from '../../shared/targets/keyAppearance';
import { readOutline } from '../byNamespace/registryOutline';
import { findObjectsPlace, kindsText, type ObjectsPlace } from './tablePlace';

interface PrefixChoice extends vscode.QuickPickItem {
  readonly prefix?: Uint8Array;
}

/** Kubernetes supports 10,000 namespaces. */
const maxNamespaces = 10_000;

/**
 * Asks for one of the kinds that have objects, or for a prefix. Without Kubernetes, it asks only for a prefix.
 * @param current The prefix that the table has.
 * @param namespace A kind with namespaces opens in this one.
 * @throws any error of the reader; `cancelled`.
 */
export async function chooseKind(
  source: Source,
  current?: Uint8Array,
  namespace?: string,
): Promise<Uint8Array | undefined> {
  const title = l10n.t('Table: {0}', shortened(source.configuration.name));
  const kinds = await withCancellableProgress(l10n.t('Reading kinds'), (_report, signal) =>
    listKinds(source, namespace, signal),
  );
  if (kinds.length > 0) {
    const byPrefix: PrefixChoice = { label: l10n.t('Keys with a Prefix…'), alwaysShow: true };
    const chosen = await showQuickPick<PrefixChoice>([...kinds, separator(''), byPrefix], {
      title,
      placeHolder: l10n.t('Choose a kind'),
      matchOnDescription: true,
    });
    if (chosen !== byPrefix) {
      return chosen?.prefix;
    }
  }
  const text = await showInputBox({
    title,
    prompt: l10n.t('The prefix of the keys to list. Leave it empty for all keys.'),
    value: current && !findObjectsPlace(current, source.etcdPrefixes) ? keyText(current) : '',
    validateInput: prefixProblem,
  });
  return text === undefined ? undefined : prefixFromInput(text);
}

async function listKinds(
  { reader, etcdPrefixes }: Source,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<readonly PrefixChoice[]> {
  if ((await storesKubernetes(reader)) === false) {
    return [];
  }
  const registries = (await knownRegistries(reader)).map(prefix => bytesFromText(`${prefix}/`));
  const { namespaced, clusterWide } = await readOutline(reader, registries, { signal });
  const createChoice = ({ key }: LevelChild, within: string | undefined): PrefixChoice[] => {
    const place = findObjectsPlace(key, etcdPrefixes);
    if (!place) {
      return [];
    }
    const { resource, what } = place.described;
    const shortNames = what === 'customResource' ? [] : listShortNames(resource);
    return [
      {
        label: kindsText(place),
        description: [...shortNames, shortened(keyText(key))].join(' · '),
        iconPath: new vscode.ThemeIcon(appearanceOfResource(key, etcdPrefixes).icon),
        prefix: within === undefined ? key : concatBytes(key, bytesFromText(`${within}/`)),
      },
    ];
  };
  return [
    ...namespaced.flatMap(directory => createChoice(directory, namespace)),
    ...clusterWide.flatMap(directory => createChoice(directory, undefined)),
  ].sort((one, other) => one.label.localeCompare(other.label));
}

/** Asks for one of the namespaces that have objects of a kind, or for all. @throws any error of the reader; `cancelled`. */
export async function chooseNamespace({ reader }: Source, place: ObjectsPlace): Promise<Uint8Array | undefined> {
  const { children } = await withCancellableProgress(l10n.t('Reading namespaces'), (_report, signal) =>
    listLevel(reader, place.directory, { limit: maxNamespaces, signal }),
  );
  const namespaces = children
    .filter(({ isLeaf }) => !isLeaf)
    .map(({ key, name, count }) => ({ label: nameText(name), description: numberText(count), prefix: key }));
  const chosen = await showQuickPick([{ label: l10n.t('All namespaces'), prefix: place.directory }, ...namespaces], {
    title: kindsText(place),
    placeHolder: l10n.t('Choose a namespace'),
  });
  return chosen?.prefix;
}
