/**
 * Returns text on one line, without characters that are invisible or change the writing direction (Unicode: Cc, Cf, Zl,
 * Zp and Default_Ignorable_Code_Point): a name must not look like a different one.
 */
export function visibleText(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{DI}]/gu, '\uFFFD');
}
