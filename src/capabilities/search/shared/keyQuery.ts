/**
 * What every search of keys understands: parts of a key (`keyPattern`), paths (`wholePattern`), and the language of
 * kubectl (`parseObjectQuery`).
 */

import { bytesFromText, concatBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { type CachedClues, clueOf } from '#core/keyspace/cachedPage';
import {
  hasWildcard,
  isPathPattern,
  keyPattern,
  literalPartsOfPattern,
  spellingsOf,
  wholePattern,
} from '#core/keyspace/keyPattern';
import { keyText } from '#core/keyspace/keyText';
import { type ObjectQuery, parseObjectQuery } from '#core/kubernetes/objectQuery';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';

/**
 * How well a key matches: by the kind and the whole name of its object, by its kind and parts of its name, or by parts
 * of its text.
 */
export type KeyMatch = 'name' | 'kind' | 'text';

export interface QueryScope {
  readonly namespace?: string | undefined;
  readonly allNamespaces?: boolean | undefined;
}

export interface KeyQuery {
  /** True if the text names a kind that is built into Kubernetes, or has an option of kubectl. */
  readonly isForKubectl: boolean;
  readonly hasWildcard: boolean;
  /** For suggestions while the user types. Returns undefined if the key does not match. */
  matchOf(key: Uint8Array): KeyMatch | undefined;
  /** For a selection. Unlike in {@link matchOf}, `cm/web` does not match `web-2`, nor `/app/a` the key `/app/ab`. */
  matches(key: Uint8Array): boolean;
  /**
   * Returns substrings that every matching key of a directory contains. They rule out most keys a hundred times faster
   * than {@link matchOf}.
   * @param onlyKinds True if keys that match only by their text are not wanted.
   */
  cluesIn(directory: Uint8Array, onlyKinds: boolean): CachedClues;
}

export function scopedText(typed: string, { namespace, allNamespaces }: QueryScope): string {
  if (namespace) {
    return `${typed} -n ${namespace}`;
  }
  return allNamespaces ? `${typed} -A` : typed;
}

/** @param scope The options of kubectl, if they are not in the text. */
export function keyQuery(typed: string, etcdPrefixes: EtcdPrefixes, scope: QueryScope = {}): KeyQuery {
  const text = scopedText(typed, scope);
  const parsed = parseObjectQuery(text);
  const { words, typedWords, namespace, hasSyntax, readings } = parsed;
  const hasKind = readings.some(({ isBuiltIn }) => isBuiltIn);
  const hasWords = keyPattern(words.join(' '));
  const kinds = readings.map(reading => ({ ...reading, hasOthers: keyPattern(reading.otherWords.join(' ')) }));

  const matchOfObject = (key: Uint8Array, object: RegistryKey, name: string): KeyMatch | undefined => {
    // As in kubectl, the namespace does not matter for kinds that have none.
    if (namespace !== undefined && (object.namespace ?? namespace) !== namespace) {
      return undefined;
    }
    const kind = kinds.find(each => each.isKindOf(object) && each.hasOthers(`${object.namespace ?? ''}/${name}`));
    if (kind) {
      const names = [name, `${object.namespace}/${name}`].map(each => each.toLowerCase());
      return kind.otherWords.some(word => names.includes(word)) ? 'name' : 'kind';
    }
    // A namespace includes its own Namespace object, which is deleted together with it.
    const isInside = namespace === undefined || (object.what === 'namespace' ? name : object.namespace) === namespace;
    return isInside && !(hasSyntax && hasKind) && hasWords(keyText(key)) ? 'text' : undefined;
  };
  const matchOfParts = (key: Uint8Array) => {
    const object = describeRegistryKey(key, etcdPrefixes);
    if (object?.name !== undefined) {
      return matchOfObject(key, object, object.name);
    }
    // With -n or -A, only objects are meant.
    return !hasSyntax && spellingsOf(key).some(hasWords) ? 'text' : undefined;
  };
  const fitsPaths = createPathTest(parsed, etcdPrefixes);
  const hasWildcards = typedWords.some(hasWildcard);
  const matchOf = (key: Uint8Array) => {
    const match = matchOfParts(key);
    // Without a wildcard, a path can be the beginning of what the user is typing.
    return match && hasWildcards && !fitsPaths(key) ? undefined : match;
  };
  const isPrinted = readings[0]?.isBuiltIn && /^[A-Z][\w.]+ [\w-]+\/[\w.:-]+$/.test(parsed.typedWords.join(' '));
  const isPath = /^[a-z][a-z\d.,-]*\/[\w.:-]+$/.test(words.join(' '));
  const matches = (key: Uint8Array) => {
    const match = matchOfParts(key);
    if (match === undefined || !fitsPaths(key)) {
      return false;
    }
    // `pods/shop` is also a part of the keys of a namespace, but `ns/shop` is not meant as the end of
    // `controllerrevisions/shop`.
    const isOfObject =
      isPath && (match === 'kind' || (match === 'text' && hasKind && describeRegistryKey(key, etcdPrefixes)));
    const isOtherName = isOfObject && (hasSyntax || !keyText(key).toLowerCase().includes(`/${words[0]}`));
    return isPrinted ? match === 'name' : !isOtherName;
  };
  return {
    isForKubectl: hasKind || hasSyntax,
    hasWildcard: hasWildcards,
    matchOf,
    matches,
    cluesIn: cluesOf(parsed, etcdPrefixes),
  };
}

/**
 * Returns a test that requires each path among the words to match the whole key, with its case, because the keys can go
 * into a deletion. For an object, a path can also be as kubectl writes it: `deploy/web*`, or `pods shop/*`.
 */
function createPathTest(
  { typedWords, readings }: ObjectQuery,
  etcdPrefixes: EtcdPrefixes,
): (key: Uint8Array) => boolean {
  const paths = typedWords.flatMap((word, index) => {
    if (!isPathPattern(word)) {
      return [];
    }
    const afterKind = wholePattern(word.slice(word.indexOf('/') + 1));
    return [{ isWhole: wholePattern(word), afterKind, reading: readings[index] }];
  });
  if (paths.length === 0) {
    return () => true;
  }
  // A key can contain spaces.
  const isWholeText = wholePattern(typedWords.join(' '));
  return key => {
    const spellings = spellingsOf(key);
    const object = describeRegistryKey(key, etcdPrefixes);
    const names = presentItems([object?.name, object?.namespace && `${object.namespace}/${object.name}`]);
    const fitsPath = ({ isWhole, afterKind, reading }: (typeof paths)[number]) =>
      spellings.some(isWhole) ||
      (object !== undefined &&
        readings.some(each => each.isKindOf(object) && names.some(each === reading ? afterKind : isWhole)));
    return spellings.some(isWholeText) || paths.every(fitsPath);
  };
}

/** The maximum number of clues. They are only an optimization, so further ones can be dropped. */
const maxClues = 8;
const anyName = bytesFromText('x');

function cluesOf({ words, namespace = '', readings }: ObjectQuery, etcdPrefixes: EtcdPrefixes): KeyQuery['cluesIn'] {
  // Clues are compared with the escaped key, and names with the unescaped one. So only parts without escapes can be
  // clues.
  const partsOf = (word: string) => literalPartsOfPattern(word).filter(part => keyText(bytesFromText(part)) === part);
  const ofWords = readings
    .flatMap(({ directories }, index) => {
      const [kind = '', ...name] = (words[index] as string).split('/');
      return [...partsOf(name.join('/')).map(part => [part]), ...partsOf(kind).map(part => [part, ...directories])];
    })
    .slice(0, maxClues)
    .map(clueOf);
  const ofNamespace = partsOf(namespace)
    .slice(0, 1)
    .map(part => clueOf([part]));
  const ofKinds = clueOf(readings.flatMap(({ directories }) => directories));
  return (directory, onlyKinds) => {
    const hasNamespaces = describeRegistryKey(concatBytes(directory, anyName), etcdPrefixes)?.namespace !== undefined;
    return presentItems([onlyKinds && ofKinds, ...ofWords, ...(hasNamespaces ? ofNamespace : [])]);
  };
}
