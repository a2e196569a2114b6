import { type ParseError, parse } from 'jsonc-parser';
import { isRecord } from '#core/base/collections';

/** Parses JSON as VS Code reads its settings, with comments and trailing commas. Undefined if it is no valid object. */
export function parseSettingsText(text: string): Readonly<Record<string, unknown>> | undefined {
  const errors: ParseError[] = [];
  try {
    const settings: unknown = parse(text, errors, { allowTrailingComma: true });
    return errors.length === 0 && isRecord(settings) ? settings : undefined;
  } catch (error) {
    // The parser recurses into each bracket.
    if (error instanceof RangeError) {
      return undefined;
    }
    throw error;
  }
}
