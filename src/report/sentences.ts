/** Splits translated texts into sentences. Chinese ends a sentence with "。", and puts no space after it. */

export function sentencesOf(text: string): string[] {
  return text.split(/(?<=\.) |(?<=。)(?! ?$) ?/);
}

export function withoutPeriod(sentence: string): string {
  return sentence.replace(/[.。]$/, '');
}
