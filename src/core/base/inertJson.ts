/**
 * Escapes the controls that `JSON.stringify` keeps, which a terminal at the end of a pipe would obey: C1, and those of
 * the writing direction.
 */
export function inertJson(json: string): string {
  return json.replace(
    /[\x7f-\x9f\p{Bidi_C}]/gu,
    control => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
