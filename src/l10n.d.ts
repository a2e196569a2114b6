/**
 * Replaces the types of the package, whose `t` also takes numbers and writes them without separators. Ours takes only
 * strings, so that the author of a text chooses: `numberText` for counts and revisions, `String` for lines and ports.
 */
declare module '@vscode/l10n' {
  export function config(config: { readonly contents: Readonly<Record<string, string>> }): void;
  /** Returns the translation of a text, with the values in place of `{0}`, `{1}` and so on. */
  export function t(message: string, ...values: readonly string[]): string;
  /** Returns the translation of a text, with the values in place of `{name}`. */
  export function t(message: string, values: Readonly<Record<string, string>>): string;
}
