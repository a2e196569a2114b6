import * as l10n from '@vscode/l10n';
import { textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import type { MessageType, MessageTypeOf } from '#core/formats/messageType';
import { hostNamesIn } from '#core/keyspace/hostNames';
import { type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import { isSecretByName } from '#core/kubernetes/secretKeys';
import { containsSecret, credentialsIn } from '#core/secrets/secretText';
import { textOfMessageInThread } from '#core/values/textThread';
import { decodeContent, isTooLargeToUnpack } from '#core/values/unpackValue';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf } from '#report/keyInput';
import { firstNames, shortened } from '#report/messageText';

/** The maximum number of changes whose values are read. */
const maxRead = 5000;
/** The maximum number of host names that a line lists. */
const maxNamed = 5;
/** The maximum size in bytes to which a value is unpacked. */
const maxUnpacked = 256 * 1024;

/**
 * Returns lines about the host names that a write replaces or adds, because values that come from a different
 * environment can name its hosts. Objects of Kubernetes contain many names that only look like hosts.
 */
export async function hostNotes(
  changes: readonly PlannedChange[],
  typeOf: MessageTypeOf,
  etcdPrefixes: EtcdPrefixes,
): Promise<readonly string[]> {
  const unread: Uint8Array[] = [];
  const replaced = new Set<string>();
  const added = new Set<string>();
  const isAdded = (name: string) => added.has(name);
  for (const { key, before, value } of changes.slice(0, maxRead)) {
    await yieldIfDue();
    if (registryOfKey(key, etcdPrefixes) !== undefined || isSecretByName(key, etcdPrefixes)) {
      continue;
    }
    const formerText = await readText(key, before?.value, typeOf(key), etcdPrefixes);
    const nextText = await readText(key, value, typeOf(key), etcdPrefixes);
    if (nextText === undefined) {
      unread.push(key);
    }
    // Searching for secrets takes much longer, and only ever removes names.
    const possible = hostNamesIn(nextText ?? '');
    const isKnown = formerText ? String(hostNamesIn(formerText)) === String(possible) : possible.every(isAdded);
    if (isKnown) {
      continue;
    }
    const formerNames = findHostNames(formerText);
    const nextNames = findHostNames(nextText);
    const removedNames = formerNames.filter(name => !nextNames.includes(name));
    const newNames = nextNames.filter(name => !formerNames.includes(name));
    for (const [index, name] of newNames.entries()) {
      const removedName = removedNames[index];
      if (removedName === undefined) {
        added.add(shortened(name));
      } else {
        replaced.add(`${shortened(removedName)} → ${shortened(name)}`);
      }
    }
  }
  return presentItems([
    replaced.size > 0 && l10n.t('⚠ HOST NAMES CHANGE: {0}.', listed(replaced)),
    added.size > 0 && l10n.t('New host names: {0}.', listed(added)),
    unread.length > 0 &&
      l10n.t('Not checked for host names, because the values are binary or too large: {0}.', namesOf(unread)),
  ]);
}

function findHostNames(text = ''): readonly string[] {
  return hostNamesIn(withoutCredentials(text), { urlsOnly: containsSecret(text, 'file') });
}

/**
 * Returns the text of a value as its document shows it: unpacked, or as a protobuf message. Undefined if it has none.
 */
async function readText(
  key: Uint8Array,
  value: Uint8Array | undefined,
  type: MessageType | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<string | undefined> {
  if (!value) {
    return '';
  }
  const decoded = decodeContent(key, value, etcdPrefixes, maxUnpacked);
  const { value: content, format } = decoded;
  if (isTooLargeToUnpack(decoded)) {
    return undefined;
  }
  const message = type && (await textOfMessageInThread(content, type));
  // The bytes of a message can be valid UTF-8, but then its tags and lengths would become parts of the names.
  return message?.text ?? (format === 'protobuf' ? undefined : textFromBytes(content));
}

/** A part of a password can look like a host. */
function withoutCredentials(text: string): string {
  return credentialsIn(text).reduce((rest, each) => (each.includes('.') ? rest.replaceAll(each, 'x') : rest), text);
}

function listed(names: ReadonlySet<string>): string {
  return firstNames([...names], maxNamed);
}
