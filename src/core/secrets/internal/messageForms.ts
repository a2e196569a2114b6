/** Finds the credentials that programs repeat in errors and logs. */

import { isSecretName, refersToSecret } from '../secretNames';
import { type FoundCredential, findFormats } from './credentials';
import { findMatches, namesSecretKind, patterns } from './secretRules';

/** Yields what a message has in addition to the results of `findCredentials`. */
export function* findMessageForms(text: string): Generator<FoundCredential, void, undefined> {
  yield* findFormats(text, patterns.enclosedInMessages);
  yield* findUrlUsers(text)
    .filter(({ value }) => value.includes(':'))
    .map(withoutUserName);
  for (const { 0: all, index } of findMatches(text, patterns.introducedInMessages)) {
    yield { value: '', start: index + all.length };
  }
  for (const { 0: all, 1: name = '', index } of findMatches(text, patterns.namedInMessages)) {
    const start = index + all.length;
    const value = /^[^\s,\]}]*/.exec(text.slice(start, start + 300))?.[0] ?? '';
    if (isSecretName(name) && !refersToSecret(name, value)) {
      yield { value, start };
    }
  }
  const [refused] = findMatches(text, patterns.refusedInMessages);
  if (refused && (text.match(/(?<![\w-])(?:-[\w-]+|[A-Z\d]+_\w+)/g) ?? []).some(isSecretName)) {
    yield { value: '', start: refused.index + refused[0].length };
  }
  if (text.includes('"kty"') || namesSecretKind(text)) {
    // The fields can be in any order, and annotations can repeat the data.
    const start = text.search(/[{[]|(?:apiVersion|kind|[dD]ata|resources|items)["']?\s?:/);
    yield { value: '', start: Math.max(0, start) };
  }
}

/** Returns what the URLs in a text have before their `@`: a user, with or without a password. */
export function findUrlUsers(text: string): readonly FoundCredential[] {
  return text.includes('@') ? [...findFormats(text, patterns.urlUsersInMessages)] : [];
}

function withoutUserName(user: FoundCredential): FoundCredential {
  const length = user.value.indexOf(':') + 1;
  return { ...user, value: user.value.slice(length), start: user.start + length };
}
