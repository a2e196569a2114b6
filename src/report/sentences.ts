/** Splits translated texts into sentences. Chinese and Japanese end a sentence with "。", and put no space after it. */

export function sentencesOf(text: string): string[] {
  return text.split(/(?<=\.) |(?<=。)(?! ?$) ?/);
}

export function withoutPeriod(sentence: string): string {
  return sentence.replace(/[.。]$/, '');
}
