/**
 * The questions for the kind and the namespace of a table. Each returns its new prefix, or undefined if the user closes
 * it.
 */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { knownRegistries, storesKubernetes } from '#capabilities/knownRegistries';
import type { Source } from '#capabilities/source';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { listLevel } from '#core/keyspace/listLevel';
import { listShortNames } from '#core/kubernetes/objectQuery';
import { prefixFromInput, prefixProblem } from '#report/keyInput';
import { nameText, numberText, shortened } from '#report/messageText';
import { createQuickPick, showInputBox, showQuickPick, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { validatePrefix } from '../../shared/dialogs/validatePrefix';
import { appearanceOfResource } from '../../shared/targets/keyAppearance';
import { readOutline } from '../byNamespace/registryOutline';
import { findObjectsPlace, kindsText, type ObjectsPlace } from './tablePlace';

interface PrefixChoice extends vscode.QuickPickItem {
  readonly prefix?: Uint8Array;
  /** What kubectl accepts for it, in lower case. */
  readonly names?: readonly string[];
  /** For a kind with namespaces, the prefix of its objects in all of them. */
  readonly directory?: Uint8Array | undefined;
}

/** What the user has typed into the page, before the question had the focus. The question sets `onChange`. */
export interface TypedAhead {
  text: string;
  onChange?: (() => void) | undefined;
}

interface KindQuestion {
  /** The prefix that the table has. */
  readonly current?: Uint8Array;
  /** A kind with namespaces opens in this one. */
  readonly namespace?: string | undefined;
  readonly typedAhead?: TypedAhead;
}

/** Kubernetes supports 10,000 namespaces. */
const maxNamespaces = 10_000;

/**
 * Asks for one of the kinds that have objects, or for a prefix. The question appears before the kinds are read, so that
 * nothing that the user types is lost.
 * @throws any error of the reader; `cancelled`.
 */
export async function chooseKind(
  source: Source,
  { current, namespace, typedAhead = { text: '' } }: KindQuestion = {},
): Promise<Uint8Array | undefined> {
  const title = l10n.t('Table: {0}', shortened(source.configuration.name));
  const chosen = await askKind(title, typedAhead, signal => listKinds(source, namespace, signal));
  if (!chosen || chosen.prefix) {
    return chosen?.prefix;
  }
  const text = await showInputBox({
    title,
    prompt: l10n.t('The prefix of the keys to list. Leave it empty for all keys.'),
    value: current && !findObjectsPlace(current, source.etcdPrefixes) ? keyText(current) : '',
    validateInput: validatePrefix,
  });
  return text === undefined ? undefined : prefixFromInput(text);
}

function askKind(
  title: string,
  typedAhead: TypedAhead,
  readKinds: (signal: AbortSignal) => Promise<readonly PrefixChoice[]>,
): Promise<PrefixChoice | undefined> {
  const pick = createQuickPick<PrefixChoice>();
  const reading = new AbortController();
  let kinds: readonly PrefixChoice[] | undefined;
  let isAccepted = false;
  pick.title = title;
  pick.placeholder = l10n.t('Choose a kind, type a kind and a namespace such as "po shop", or type a prefix');
  pick.busy = true;
  const answer = new Promise<PrefixChoice | undefined>((resolve, reject) => {
    const update = () => {
      const choices = listChoices(kinds ?? [], pick.value);
      pick.items = choices;
      if (isAccepted && kinds) {
        resolve(choices[0]);
      }
    };
    pick.onDidChangeValue(update);
    pick.onDidAccept(() => {
      isAccepted = true;
      if (kinds) {
        // If the user types fast, the active item is still one for an earlier text.
        const choices = listChoices(kinds, pick.value);
        resolve(choices.find(({ label }) => label === pick.activeItems[0]?.label) ?? choices[0]);
      }
    });
    pick.onDidHide(() => resolve(undefined));
    readKinds(reading.signal).then(found => {
      kinds = found;
      pick.busy = false;
      update();
    }, reject);
  });
  pick.show();
  let inserted = 0;
  typedAhead.onChange = () => {
    pick.value = typedAhead.text + pick.value.slice(inserted);
    inserted = typedAhead.text.length;
  };
  if (typedAhead.text !== '') {
    typedAhead.onChange();
  }
  return answer.finally(() => {
    typedAhead.onChange = undefined;
    reading.abort();
    pick.dispose();
  });
}

/** `po shop` and `po all` as in k9s, and `po -n shop` and `po -A` as in kubectl. */
const kindInNamespace = /^([a-z][a-z\d.-]*)\s+(?:-n\s+)?(-a|[a-z\d][a-z\d-]{0,62})$/;

function moveToNamespace(kind: PrefixChoice, namespace: string): PrefixChoice {
  const { directory } = kind;
  if (!directory) {
    return kind;
  }
  if (namespace === 'all' || namespace === '-a') {
    return { ...kind, description: l10n.t('All namespaces'), prefix: directory };
  }
  const description = l10n.t('Namespace {0}', namespace);
  return { ...kind, description, prefix: concatBytes(directory, bytesFromText(`${namespace}/`)) };
}

/**
 * Returns the choices for a text, the best first. VS Code's own matching would take `rs` for HorizontalPodAutoscalers.
 */
function listChoices(allKinds: readonly PrefixChoice[], text: string): readonly PrefixChoice[] {
  const [, kindWord, namespace] = kindInNamespace.exec(text.trim().toLowerCase()) ?? [];
  const word = kindWord ?? text.trim().toLowerCase();
  const kinds = namespace === undefined ? allKinds : allKinds.map(kind => moveToNamespace(kind, namespace));
  const named = kinds.filter(({ names }) => names?.includes(word));
  if (named.length > 0) {
    return named.map(kind => ({ ...kind, alwaysShow: true }));
  }
  const starting = kinds.filter(({ label }) => label.toLowerCase().startsWith(word));
  const containing = kinds.filter(kind => !starting.includes(kind) && kind.label.toLowerCase().includes(word));
  const byPrefix =
    text === '' || prefixProblem(text) !== undefined
      ? { label: l10n.t('Keys with a Prefix…') }
      : { label: l10n.t('Keys with This Prefix'), prefix: prefixFromInput(text) };
  return [...starting, ...containing, byPrefix].map(choice => ({ ...choice, alwaysShow: true }));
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
  const createChoice = ({ key }: LevelChild, isNamespaced: boolean): PrefixChoice[] => {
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
        names: [...shortNames, resource, resource.replace(/s$/, '')],
        iconPath: new vscode.ThemeIcon(appearanceOfResource(key, etcdPrefixes).icon),
        prefix: isNamespaced && namespace !== undefined ? concatBytes(key, bytesFromText(`${namespace}/`)) : key,
        directory: isNamespaced ? key : undefined,
      },
    ];
  };
  return [
    ...namespaced.flatMap(directory => createChoice(directory, true)),
    ...clusterWide.flatMap(directory => createChoice(directory, false)),
  ].sort((one, other) => one.label.localeCompare(other.label));
}

/**
 * Asks for one of the namespaces that have objects of a kind, or for all.
 * @throws any error of the reader; `cancelled`.
 */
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
