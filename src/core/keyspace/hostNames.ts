/**
 * The names of hosts in a text: what differs between two environments, and is wrong in a value that was copied from one
 * to the other.
 */

/** Characters of a text that are read. */
const maxRead = 64 * 1024;
/** The maximum length of a host name (RFC 1035, section 2.3.4). */
const maxName = 253;

const address = /^\d{1,3}(?:\.\d{1,3}){3}$/;
const label = /^(?!-)[a-z\d-]+(?<!-)$/i;
/** The endings of files, which look like the last part of a domain. */
const fileEnding =
  /^(?:ya?ml|json|xml|toml|conf|cfg|ini|properties|txt|log|md|html?|css|[jt]sx?|py|go|java|class|jar|sh|sql|png|jpe?g|svg|pem|crt|key|db|gz|tar|zip)$/i;

/**
 * Returns the host names and IPv4 addresses in a text, each once and in their order. A name of one or two parts counts
 * only in a URL, because `db.pool` can be anything. Never returns the user and the password of a URL.
 * @param urlsOnly True for a text with secrets: a password such as `a.b.cde` would look like a host.
 */
export function hostNamesIn(text: string, { urlsOnly = false } = {}): readonly string[] {
  const read = text.slice(0, maxRead);
  const found = new Set<string>();
  for (const [, authority = ''] of read.matchAll(/:\/\/([^\s/?#"'<>,;]+)/g)) {
    const host = authority.slice(authority.lastIndexOf('@') + 1).replace(/:\d*$/, '');
    if (isHost(host, 1)) {
      found.add(host);
    }
  }
  // The rest of a URL can contain dots as well.
  for (const [word] of urlsOnly ? [] : read.replaceAll(/:\/\/[^\s"'<>,;]+/g, ' ').matchAll(/[\w./@-]+/g)) {
    const host = word.slice(word.lastIndexOf('@') + 1);
    if (isHost(host, 3)) {
      found.add(host);
    }
  }
  return [...found];
}

function isHost(name: string, minLabels: number): boolean {
  if (name.length > maxName || (minLabels > 1 && !name.includes('.'))) {
    return false;
  }
  const labels = name.split('.');
  const last = labels.at(-1) ?? '';
  return (
    address.test(name) ||
    (labels.length >= minLabels &&
      labels.every(part => label.test(part)) &&
      /[a-z]/i.test(last) &&
      !(labels.length > 1 && fileEnding.test(last)))
  );
}
