/** Shorter values are too often ordinary words. */
const minLength = 8;
/** Limits for hostile values: the characters of a secret, the number of all, and of those that begin alike. */
const maxLength = 8192;
const maxSecrets = 20_000;
const maxAlike = 64;
/**
 * The characters that are compared for each one of a text. If it resembles the secrets even more, its rest is hidden as
 * a whole.
 */
const comparedPerCharacter = 16;

/**
 * The secrets that were hidden once, to find them where nothing marks them: in a message, or in a copy of their object.
 */
export class SecretCopies {
  /** By their first characters, the longest first. */
  private readonly byStart = new Map<string, string[]>();
  private count = 0;

  get all(): readonly string[] {
    return [...this.byStart.values()].flat();
  }

  get size(): number {
    return this.count;
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  add(given: string): void {
    const secret = given.length > maxLength ? '' : given.trim();
    const alike = this.byStart.get(secret.slice(0, minLength)) ?? [];
    if (secret.length >= minLength && this.count < maxSecrets && alike.length < maxAlike && !alike.includes(secret)) {
      this.byStart.set(
        secret.slice(0, minLength),
        [...alike, secret].sort((a, b) => b.length - a.length),
      );
      this.count++;
    }
  }

  isIn(text: string): boolean {
    return this.replace(text, () => '') !== text;
  }

  replace(text: string, replacement: (secret: string) => string): string {
    let result = '';
    let copied = 0;
    let budget = maxLength + comparedPerCharacter * text.length;
    const isAt = (secret: string, at: number) => {
      budget -= at + secret.length > text.length ? 1 : secret.length;
      return text.startsWith(secret, at);
    };
    for (let at = 0; !this.isEmpty && at <= text.length - minLength; at++) {
      const found = this.byStart.get(text.slice(at, at + minLength))?.find(each => isAt(each, at));
      const secret = budget < 0 ? text.slice(at) : found;
      if (secret !== undefined) {
        result += text.slice(copied, at) + replacement(secret);
        copied = at + secret.length;
        at = copied - 1;
      }
    }
    return result + text.slice(copied);
  }
}
