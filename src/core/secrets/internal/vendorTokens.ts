/** Recognizes the tokens of about twenty vendors, such as AWS, GitHub and Vault, with the rules of secretlint. */

import { rules } from '@secretlint/secretlint-rule-preset-recommend';

/** Rules that need a whole file or open one, and the one with which a text could switch off the others. */
const unused = /-(?:gcp|privatekey|basicauth|database-connection-string|filter-comments)$/;

/** Characters. The patterns were not written for hostile text, so they get only single words of a limited length. */
const maxWord = 600;

type Scanner = { readonly file?: (source: object) => unknown };

let scanners: readonly Scanner[] | undefined;
let isReported = false;

/** Returns true if a word contains a token of a known vendor. */
export function isVendorToken(word: string): boolean {
  // Each of them has a long random part. Names and uids have none, and digests are too common to run all rules for
  // them.
  if (word.length > maxWord || !/[A-Za-z\d]{16}/.test(word) || /(?:^|sha256:|:\/\/)[\da-f]+$/.test(word)) {
    return false;
  }
  // secretlint's runner is asynchronous and reports positions, which a judge of single values cannot use.
  const context = { createTranslator: () => () => '', report: () => (isReported = true) };
  scanners ??= rules
    .filter(({ meta }) => !unused.test(meta.id))
    .map(rule => rule.create(context as never, {}) as Scanner);
  isReported = false;
  for (const scanner of scanners) {
    scanner.file?.({ content: word, filePath: '', ext: '' });
  }
  return isReported;
}
