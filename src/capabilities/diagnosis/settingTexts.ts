/** Puts into words what etcd would refuse or ignore in the settings of a member. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { SettingProblem, SettingProblemId } from '#core/diagnosis/settingProblem';
import { refusedFlags } from '#core/operations/etcdFlags';
import { nameText, quotedText, shortened, textLanguage, withSuggestion } from '#report/messageText';
import type { CauseText, Words } from './causeText';

interface ProblemText {
  /** A clause without a period, which can follow a colon. */
  readonly fact: string;
  readonly remedy: string;
}

interface ProblemWords {
  readonly name: string;
  readonly detail: string;
  /** "etcd", or "this release of etcd" if the release is known. */
  readonly etcd: string;
  readonly problem: SettingProblem;
}

/** Returns such as "3.5, 3.6 and 3.7". British English has no comma before "and", like our other lists. */
export function minorsText(minors: readonly number[]): string {
  return new Intl.ListFormat(textLanguage === 'en' ? 'en-GB' : textLanguage).format(minors.map(minor => `3.${minor}`));
}

function typeText(type: string): string {
  const texts: Readonly<Record<string, string>> = {
    text: l10n.t(
      'one string, with commas between several URLs, and with quotes if it looks like a number or a boolean',
    ),
    bool: l10n.t('true or false, without quotes in a configuration file'),
    int: l10n.t('a whole number without a unit, and without quotes in a configuration file'),
    duration: l10n.t('a duration with a unit, such as 5s or 10m'),
    nanoseconds: l10n.t('a number of nanoseconds, such as 5000000000 for 5 s'),
    list: l10n.t('a list of strings, such as [a, b]'),
    section: l10n.t('a map of keys, such as cert-file'),
    retention: l10n.t('a whole number, or a duration such as 30m or 24h'),
    gates: l10n.t('a list such as InitialCorruptCheck=true,CompactHashCheck=true'),
    members: l10n.t('a list such as a=https://10.0.0.1:2380,b=https://10.0.0.2:2380'),
  };
  return texts[type] ?? l10n.t('a whole number from 0, without a unit, and without quotes in a configuration file');
}

/** Returns what to do about a name that a release does not have. */
function adviseOnUnknown({ name, problem }: ProblemWords): string {
  const flag = name
    .replace(/^(?:--|ETCD_)/, '')
    .replaceAll('_', '-')
    .toLowerCase();
  const successor = problem.minors
    .flatMap(minor => [5, 6, 7].filter(each => each <= minor))
    .flatMap(minor => refusedFlags(`--${flag}`, { from: '', to: `3.${minor}`, isDowngrade: false }))[0]?.replacement;
  if (successor) {
    return l10n.t('In newer releases, {0} replaces it.', successor);
  }
  const meant = problem.detail && name.startsWith('--') ? `--${problem.detail}` : problem.detail;
  return withSuggestion(l10n.t('Correct the name, or remove the setting.'), meant);
}

function adviseOnSyntax(): string {
  return l10n.t(
    'Check this line and the one before it for tabs, indentation, quotes and the space after the colon. A value that begins with * needs quotes.',
  );
}

const problemTexts: Readonly<Record<SettingProblemId, (words: ProblemWords) => ProblemText>> = {
  syntax: () => ({ fact: l10n.t('its configuration file is not valid YAML'), remedy: adviseOnSyntax() }),
  manifestSyntax: () => ({ fact: l10n.t('its manifest is not valid YAML'), remedy: adviseOnSyntax() }),
  unknownFlag: words => ({
    fact: l10n.t('{0} has no flag {1}', words.etcd, words.name),
    remedy: adviseOnUnknown(words),
  }),
  strayWord: ({ name }) => ({
    fact: name
      ? l10n.t('the word after {0} is not a flag', name)
      : l10n.t('the first word after the program is not a flag'),
    remedy: l10n.t(
      'Write each flag as --name=value, also if the value is true or false. Remove any space after a comma or a backslash.',
    ),
  }),
  missingValue: ({ name }) => ({
    fact: l10n.t('{0} has no value', name),
    remedy: l10n.t('Give it a value, or remove it.'),
  }),
  shadowed: ({ name, detail }) => ({
    fact: l10n.t('both {0} and {1} are set', detail, name),
    remedy: l10n.t('Set it in one place only, even if both values are the same.'),
  }),
  wrongType: ({ name, etcd, problem }) => ({
    fact: l10n.t('{0} cannot read the value of {1}', etcd, name),
    remedy: l10n.t('The value must be {0}.', typeText(problem.detail ?? '')),
  }),
  notAChoice: ({ name, etcd, problem }) => ({
    fact: l10n.t('{0} does not know the value of {1}', etcd, name),
    remedy: l10n.t('Use one of these values: {0}.', problem.detail ?? ''),
  }),
  badUrl: ({ name }) => ({
    fact: l10n.t('{0} has a URL that is not valid', name),
    remedy: l10n.t(
      'Write each URL as http://HOST:PORT or https://HOST:PORT, without a slash at the end. Separate URLs with commas.',
    ),
  }),
  listensAtName: ({ name, problem }) => ({
    fact: l10n.t('the host {0} in {1} is not an IP address', quotedText(shortened(problem.detail ?? '')), name),
    remedy: l10n.t('etcd listens only at an IP address or at localhost. Use names in the advertised URLs.'),
  }),
  notPositive: ({ name }) => ({
    fact: l10n.t('{0} must be more than 0', name),
    remedy: l10n.t('Raise the value, or remove the setting.'),
  }),
  unknownGate: ({ detail, etcd }) => ({
    fact: l10n.t('{0} has no feature gate {1}', etcd, detail),
    remedy: l10n.t('Correct the name, or remove the gate. etcd --help lists the feature gates.'),
  }),
  unknownCipher: ({ problem }) => ({
    fact: l10n.t('etcd has no cipher suite {0}', quotedText(shortened(problem.detail ?? ''))),
    remedy: l10n.t('Use the names of Go, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, without spaces between them.'),
  }),
  requires: ({ name, detail, etcd }) => ({
    fact: l10n.t('{0} requires {1} for this value of {2}', etcd, detail, name),
    remedy: l10n.t('Set {0}, or change {1}.', detail, name),
  }),
  excludes: ({ name, detail, etcd }) => ({
    fact: l10n.t('{0} does not accept {1} together with {2}', etcd, name, detail),
    remedy: l10n.t('Remove or change one of the two.'),
  }),
  electionTooShort: ({ problem }) => ({
    fact: l10n.t(
      'the election timeout of {0} ms is less than five times the heartbeat interval of {1} ms',
      ...(problem.detail ?? '').split(' '),
    ),
    remedy: l10n.t(
      'Raise the election timeout, usually to ten times the heartbeat interval. Use the same values on all members.',
    ),
  }),
  electionTooLong: ({ name }) => ({
    fact: l10n.t('{0} is more than 50000 ms', name),
    remedy: l10n.t('Lower the value. Its unit is milliseconds.'),
  }),
  logOutputs: ({ name, detail }) => ({
    fact: l10n.t('{0} has other outputs beside {1}', name, detail),
    remedy: l10n.t('Use stderr instead of {0}, or remove the other outputs.', detail),
  }),
  portShared: ({ detail }) => ({
    fact: l10n.t('two of its listen URLs use the port {0}', detail),
    remedy: l10n.t('Use separate ports for clients, peers and metrics. 0.0.0.0 already includes every other address.'),
  }),
  nameNotListed: ({ name, detail }) => ({
    fact: l10n.t('{0} is not in {1}', detail, name),
    remedy: l10n.t('Use the same name for the member and for its entry in {0}.', name),
  }),
  peerUrlNotListed: ({ name, detail }) => ({
    fact: l10n.t('its entry in {0} differs from {1}', name, detail),
    remedy: l10n.t('Use the same URLs in both settings, with the same scheme and port.'),
  }),
  duplicatePeerUrl: ({ name, detail }) => ({
    fact: l10n.t('{0} has the URL {1} twice', name, detail),
    remedy: l10n.t('Give each member its own peer URL.'),
  }),
  nobodyToJoin: ({ name }) => ({
    fact: l10n.t('{0} is existing, but no other member is listed', name),
    remedy: l10n.t('To create a cluster, use new. To join one, list all of its members.'),
  }),
  unknownKey: words => ({
    fact: l10n.t('{0} has no setting {1}, and ignores it', words.etcd, words.name),
    remedy: adviseOnUnknown(words),
  }),
  misplacedKey: ({ name, problem }) => {
    const [section = '', key] = problem.detail?.split('.') ?? [];
    return {
      fact: l10n.t('etcd ignores {0}, because a configuration file has this setting under a different key', name),
      remedy: key
        ? l10n.t('Write it as {0} below {1}.', key, section)
        : l10n.t('Write it as {0} at the top level.', section),
    };
  },
  unknownVariable: words => ({
    fact: l10n.t('{0} has no variable {1}, and ignores it', words.etcd, words.name),
    remedy: adviseOnUnknown(words),
  }),
  besideFile: ({ name, detail, problem }) => ({
    fact: l10n.t('etcd ignores {0}, because it reads a configuration file', name),
    remedy: problem.detail
      ? l10n.t('With a configuration file, etcd uses no flags and no variables. Set {0} in that file.', detail)
      : l10n.t(
          'With a configuration file, etcd uses no flags and no variables. That file has no key for this setting.',
        ),
  }),
  repeated: ({ name }) => ({
    fact: l10n.t('{0} is set twice, and etcd ignores the first value', name),
    remedy: l10n.t('Remove the one that you do not want.'),
  }),
  obsolete: ({ name }) => ({
    fact: l10n.t('{0} is obsolete, and etcd ignores it', name),
    remedy: l10n.t('Remove it.'),
  }),
  detachedLine: ({ name }) => ({
    fact: l10n.t('systemd ignores the line with {0}', name),
    remedy: name.startsWith('-')
      ? l10n.t('End the line before it with a backslash, without a space after that.')
      : l10n.t('Begin the line with Environment=.'),
  }),
  exported: ({ name }) => ({
    fact: l10n.t('systemd ignores {0}, because its line begins with export', name),
    remedy: l10n.t('Remove the word export.'),
  }),
  certificateUnused: ({ name, detail }) => ({
    fact: l10n.t('etcd ignores {0}, because no URL in {1} begins with https', name, detail),
    remedy: l10n.t('These connections are not encrypted. If they should be, use https in the URLs.'),
  }),
  retentionUnused: ({ name, detail, etcd }) => ({
    fact: l10n.t('{0} ignores {1} without {2}, and does not compact', etcd, name, detail),
    remedy: l10n.t('Set {0} to periodic or revision.', detail),
  }),
};

function describeProblem(problem: SettingProblem): ProblemText {
  const { name, detail = '', minors, isOfAllReleases } = problem;
  const etcd = isOfAllReleases && minors.length === 1 ? l10n.t('this release of etcd') : 'etcd';
  return problemTexts[problem.id]({ name: name && nameText(name), detail: nameText(detail), etcd, problem });
}

function describeFirstStart({ effect }: SettingProblem): string | undefined {
  return effect === 'refusedWithoutData'
    ? l10n.t('etcd checks this only if its data directory is empty. A member that has data starts despite it.')
    : undefined;
}

/** Returns the title of a problem with which a member does not start. */
export function refusalTitle(names: string, problem: SettingProblem): string {
  const { fact } = describeProblem(problem);
  const member = problem.isOfAllReleases ? names : l10n.t('With etcd {0}, {1}', minorsText(problem.minors), names);
  return problem.effect === 'refusedWithoutData'
    ? l10n.t('{0} cannot start for the first time: {1}', member, fact)
    : l10n.t('{0} cannot start: {1}', member, fact);
}

export function describeRefusedSetting(names: string, problem: SettingProblem): CauseText {
  const { remedy } = describeProblem(problem);
  return { title: refusalTitle(names, problem), meaning: describeFirstStart(problem), remedy };
}

/** Returns the text of a problem that is no cause. */
export function settingText({ names, problem }: Words): { readonly title: string; readonly advice: string } {
  if (!problem) {
    return { title: names, advice: '' };
  }
  const { fact, remedy } = describeProblem(problem);
  if (problem.effect === 'ignored') {
    const member = problem.isOfAllReleases ? names : l10n.t('{0}, with etcd {1}', names, minorsText(problem.minors));
    return { title: `${member}: ${fact}`, advice: remedy };
  }
  const title =
    problem.isOfAllReleases && problem.effect === 'refused'
      ? l10n.t('{0} would not start again with these settings: {1}', names, fact)
      : refusalTitle(names, problem);
  return { title, advice: presentItems([describeFirstStart(problem), remedy]).join(' ') };
}
