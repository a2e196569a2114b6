/** Finds text that looks random. Nothing says what it is, so readers who must never see a secret do not get it. */

/** Public, although their content looks random. */
const publicParts =
  /-----BEGIN (?:CERTIFICATE|CERTIFICATE REQUEST|(?:RSA )?PUBLIC KEY)-----[\w+/=\s]*|\b(?:ssh-(?:rsa|ed25519)|ecdsa-sha2-\w{1,10}) [\w+/=]+/;
const minRun = 20;
const runs = new RegExp(`${publicParts.source}|(?<![\\w+/=-])([\\w+/=-]{${minRun},})`, 'g');

/** Names of fields that identify something by a digest or a generated id. */
const identifying =
  /(?:id|ids|hash|digest|checksum|sha\d*|revision|commit|version|name|ref|tag|image|path|fingerprint|etag|identity)$|checksum\/|hash/i;

/** What precedes a digest, or a commit that is the tag of an image. */
const digestStart = /sha\d{1,3}[:=-]$|\/[a-z][\w.-]*:$/;
const maxBefore = 80;

/** Returns true if a short text has random letters of both cases. No digest, id or name of Kubernetes does. */
export function looksRandom(text: string): boolean {
  return text.length >= minRun && (text.match(/[\w+/=-]{20,}/g) ?? []).some(isMixed);
}

/** Returns true if {@link replaceOpaque} would hide a part of a text. */
export function hasOpaque(text: string, name: string): boolean {
  return replaceOpaque(text, name, () => '') !== text;
}

/**
 * Replaces the parts of a text that look random.
 * @param name The name of its field. In a field such as `containerID`, letters of one case with digits are expected.
 */
export function replaceOpaque(text: string, name: string, replacement: (opaque: string) => string): string {
  if (text.length < minRun) {
    return text;
  }
  return text.replace(runs, (all: string, run: string | undefined, at: number) => {
    const isDigest = () =>
      identifying.test(name.slice(-maxBefore)) || digestStart.test(text.slice(Math.max(0, at - maxBefore), at));
    return run !== undefined && (isMixed(run) || (hasRandomWord(run) && !isDigest())) ? replacement(all) : all;
  });
}

/**
 * In random letters and digits, a capital follows a small letter, or a digit meets a letter, at 45 % of all positions.
 * In names such as `RequiredDuringScheduling`, that happens at less than 20 %.
 */
function isMixed(run: string): boolean {
  const words = run.match(/[A-Za-z\d]{6,}/g)?.filter(word => /[A-Z]/.test(word) && /[a-z]/.test(word)) ?? [];
  const length = words.reduce((sum, word) => sum + word.length, 0);
  const changes = words.reduce(
    (sum, word) => sum + (word.match(/[a-z](?=[A-Z\d])|[A-Z](?=\d|[A-Z][A-Z])|\d(?=[A-Za-z])/g)?.length ?? 0),
    0,
  );
  return length >= 16 && changes >= length / 4;
}

/** Hexadecimal or base32, longer than the hashes that Kubernetes puts into names. */
function hasRandomWord(run: string): boolean {
  return (run.match(/[A-Za-z\d]{24,}/g) ?? []).some(word => (word.match(/\d[A-Za-z]/g)?.length ?? 0) >= 2);
}
