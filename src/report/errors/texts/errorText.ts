import * as l10n from '@vscode/l10n';
import type { ErrorCode, ErrorFactName } from '#core/base/errors';

/** The parts of an error that a sentence can name. All of them are ready to be shown. */
export interface ErrorSubject<Name extends ErrorFactName = ErrorFactName> {
  /** The connection's name and endpoint, as far as they are known. */
  readonly cluster: string;
  /** The key in quotes, or general words such as "The key". */
  readonly key: string;
  /** The CA certificate that the connection trusts, if it has one. */
  readonly caFile?: string | undefined;
  /** Returns the first of these facts that the error has. */
  fact(...names: readonly Name[]): string | undefined;
}

export interface ErrorText<Name extends ErrorFactName = ErrorFactName> {
  /** A few words for a tree item. */
  readonly summary: string;
  /** What happened, to what, and what can be done. */
  readonly sentence: (subject: ErrorSubject<Name>) => string;
}

/** The texts of the codes that begin with one of the given words. */
export type ErrorTexts<Beginning extends string> = {
  readonly [Code in Extract<ErrorCode, Beginning | `${Beginning}.${string}`>]: ErrorText<ErrorFactName<Code>>;
};

/** Joins sentences, and omits those that are undefined. */
export function sentences(...parts: readonly (string | undefined)[]): string {
  return parts.filter(part => part !== undefined).join(' ');
}

/** Returns the sentence about a fact, or undefined if the fact is missing. */
export function ending(fact: string | undefined, sentence: (fact: string) => string): string | undefined {
  return fact === undefined ? undefined : sentence(fact);
}

/** Returns the sentence about the reason that a server or the system has given, or undefined if there is none. */
export function reportedReason(fact: string | undefined): string | undefined {
  return ending(fact, reason => l10n.t('The reported reason is {reason}.', { reason: withoutFullStop(reason) }));
}

/** Returns a text from a server or library without its full stop, for use inside a sentence. */
export function withoutFullStop(text: string): string {
  return text.replace(/[.\s]+$/, '');
}
