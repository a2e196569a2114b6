/**
 * The forms in which programs repeat credentials in errors and logs. In a stored value, such as a configuration file,
 * the same forms are too often harmless, so `findCredentials` does not have them.
 */

import { type FoundCredential, findFormats, findMatches } from '../../credentials';
import { isSecretName, refersToSecret } from '../../secretNames';
import { containsSecretObject } from '../../secretObjects';

/** The first group of each is the credential. */
const enclosed: readonly RegExp[] = [
  // Go's net/url repeats a URL that it cannot parse, up to its first `#`, and then the part that it did not understand.
  // The usual reason is a password without percent-encoding. A URL that begins with an IP address has no user.
  /\bparse \\{0,8}"?[a-z][a-z\d+]{1,30}:\/\/(?![\d.]{7,15}[:/]|\[)(.{1,600}?)(?:\\{0,8}"?: (?:net\/url: )?invalid (?:port|URL|user|char|host|control|IP)|$)/dg,
  /\binvalid (?:port|URL escape|character(?= \S{1,20} in host))(?<!:\/\/[\d.]{7,15}:[^\s@]{1,200} invalid port) \\{0,8}"(.{1,300}?)(?:\\{0,8}"(?: after host| in host name|(?=\\?[")]|$))|$)/dg,
  // GitHub and others take a token in the place of the user.
  /:\/\/((?=[a-z_-]{0,100}\d)[\w-]{12,300})@(?!sha\d)/dgi,
  // Data source names without a scheme: those of Go's MySQL driver, and others with a port or a database.
  /(?<![\w./-])[\w.-]{1,80}:(?!\/\/|\s)(.{1,200})@(?:tcp[46]?|unix)\(/dg,
  /(?<![\w./:-])[\w.-]{1,80}:(?!\/\/)((?:(?!:\/\/)\S){1,200})@(?!sha\d)[\w.-]{0,253}(?::\d|\/)/dg,
];

/** A credential, or data that can contain one, begins where each of these ends. */
const introductions: readonly RegExp[] = [
  // The data of a Secret without its kind, as JSON, YAML, or a map or a struct of Go.
  /\b(?:string|binary)?data\\{0,8}["']?[ \t]{0,8}(?::|=>?)[ \t]{0,8}(?=[{[\r\n]|map\[|\\{0,8}["'])/gi,
  /\bSecret(?:List)?\{/g,
  /\b(?:stringD|d)ata[.[][^\s:]{1,260}: Invalid value: |--from-literal[= ]["']?[\w.-]{1,253}=/g,
  // The value in a patch, in a request to etcd, and in a variable of a container.
  /["']val(?:ue)?\\{0,8}["'] ?: ?|\bvalue:(?=\\{0,8}")/g,
  /\bname: ?\\{0,8}"?[\w.-]{1,100}\\{0,8}"?,? ?value:/gi,
  /\betcdctl\b.{0,600}?\bput\b["',]{0,2} ?/g,
  // A URL that was cut before its `@`, so that its password is in the place of a port. An image has a tag there.
  /:\/\/(?<!(?:parse \\{0,8}"?[a-z\d+]{1,31}|docker|oci|unixs?):\/\/)(?![\d.]{7,15}:)[\w.%-]{0,80}:(?!\d{1,5}(?![\w#%!$*^&])|\s|(?:(?!:\/\/).){0,300}@)/g,
  // Many clients take a user and a password with these two options. A number after -p is a port.
  /(?<!\S)-[uU] ?[A-Za-z][\w.@-]{0,80} (?:\S{1,80} ){0,6}?-[pP] (?![\d:-])/g,
  // The key of an API in the query of a URL.
  /:\/\/[^\s?"]{1,300}\?(?:[^\s"]{0,300}?&)?key=/g,
  // Spring Boot names a property that it cannot bind, and clients of Redis repeat a command that has failed.
  /\bProperty: \S{0,200}(?:password|secret|token|key)\S{0,40}?(?:\s|\\{1,8}n){1,40}Value: /gi,
  /(?:unknown command \W{1,9}AUTH\W{1,10} with args beginning with: |name\W{1,20}auth\W{1,20}args\W{1,12}\[)/gi,
  // Names of two words, and a quoted value without a separator.
  /\b(?<!non-existent )(?:api|access|secret|private|license|encryption) key(?: is| provided| given| used)?(?: ?[:=] ?(?! ?[a-z]+:? [a-z/])| (?=\\{0,8}["']))/gi,
  /(?:token|pass(?:word|wd|phrase))(?: is| was| to)?:? (?=\\{0,8}["'`][^\s"'`]{2})/gi,
  /\b(?:pass(?:word|phrase)|token) (?:is|was)(?:: | (?=[a-z]{0,100}\d))|\bcredentials [\w.@-]{1,80}:(?=\S)/gi,
  /\bpass(?:word|phrase) (?:for|of) [^\n:]{1,80}(?::| is) (?![a-z]+:? [a-z])/gi,
];

/** The first group of each is a name. If it is secret, its value begins where the match ends. */
const namedValues: readonly RegExp[] = [
  // Maps and structs of Go, and headers. An image has a version there, and a host a port.
  /(?<![\w./-])(?<!system:[\w.:-]{0,200}|image \\?")([\w.-]{1,100}):(?=[^\s/]|\/[^/])(?!v?\d{1,5}\b|latest|nil\b|true\b|false\b)/g,
  /(?<![\w./-])([\w.-]{0,100}(?:pass(?:word|wd)?|pwd)):(?=\S)/gi,
  // A variable in a script or as Go prints it with `%v`, a pair of Python, and a call such as `Setenv("NAME", "x")`.
  /(?:\{|\b(?:export|setenv|ENV) )([A-Z\d_]{1,100}) /g,
  /\(\\{0,8}["']([\w.-]{1,100})\\{0,8}["'], ?/g,
  // A name whose separator is on the next line.
  /["']([\w.-]{1,100})\\{0,8}["'][ \t]{0,40}[\r\n]\s{0,80}:/g,
];

/** Go's flag package, pflag and envconfig name the value before its option. */
const refusedValue = /\b(?:invalid (?:value|argument)|converting) (?=\\{0,8}["'])/;

/** Yields what a message has in addition to the results of `findCredentials`. */
export function* findMessageForms(text: string): Generator<FoundCredential, void, undefined> {
  yield* findFormats(text, enclosed);
  yield* findUrlUsers(text)
    .filter(({ value }) => value.includes(':'))
    .map(withoutUserName);
  for (const pattern of introductions) {
    for (const { 0: all, index } of findMatches(text, pattern)) {
      yield { value: '', start: index + all.length };
    }
  }
  for (const pattern of namedValues) {
    for (const { 0: all, 1: name = '', index } of findMatches(text, pattern)) {
      const start = index + all.length;
      const value = /^[^\s,\]}]*/.exec(text.slice(start, start + 300))?.[0] ?? '';
      if (isSecretName(name) && !refersToSecret(name, value)) {
        yield { value, start };
      }
    }
  }
  const refused = refusedValue.exec(text);
  if (refused && (text.match(/(?<![\w-])(?:-[\w-]+|[A-Z\d]+_\w+)/g) ?? []).some(isSecretName)) {
    yield { value: '', start: refused.index + refused[0].length };
  }
  if (text.includes('"kty"') || (text.includes('kind') && containsSecretObject(Buffer.from(text)))) {
    // The fields can be in any order, and annotations can repeat the data.
    const start = text.search(/[{[]|(?:apiVersion|kind|[dD]ata|resources|items)["']?\s?:/);
    yield { value: '', start: Math.max(0, start) };
  }
}

/**
 * A password can contain `@`, `/`, spaces and quotes. So it extends to the last `@` before the next URL, or before the
 * end of a string in JSON. A colon that is followed by a port and a path, or by the end of the URL, begins no password.
 */
const urlUser =
  /:\/\/((?:[^\s/:"[]{0,100}:(?!\d{1,5}(?:[\s,;"'\\)\]}>]|: |\/\S{0,300}@sha\d|(?<=https?:\/\/[^/]{1,110})\/))(?:(?!:\/\/|(?<!\\)"(?:,"|[}\]])).){0,300})|[^\s/"]{1,300})@(?!sha\d)/dg;

/** Returns what the URLs in a text have before their `@`: a user, with or without a password. */
export function findUrlUsers(text: string): readonly FoundCredential[] {
  return text.includes('@') ? [...findFormats(text, [urlUser])] : [];
}

function withoutUserName(user: FoundCredential): FoundCredential {
  const length = user.value.indexOf(':') + 1;
  return { ...user, value: user.value.slice(length), start: user.start + length };
}
