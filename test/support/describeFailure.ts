/** An error can be its own cause. */
const maxCauses = 5;

/** Returns the message of an error, followed by those of its causes. A message such as "fetch failed" is no help alone. */
export function describeFailure(error: unknown): string {
  const messages: string[] = [];
  for (let each = error; each !== undefined && messages.length <= maxCauses; each = (each as Error | null)?.cause) {
    messages.push(each instanceof Error ? each.message.trim() : String(each));
  }
  return messages.join('\n    Cause: ');
}
