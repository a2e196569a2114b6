/**
 * Compares keys in the order of kubectl's output, which is that of sigs.k8s.io/yaml: `item2` before `item10`,
 * punctuation before letters.
 */
function compareKeys(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  let afterDigit = false;
  for (let index = 0; index < length; index++) {
    const left = a.charCodeAt(index);
    const right = b.charCodeAt(index);
    if (left === right) {
      afterDigit = isDigit(left);
      continue;
    }
    const leftIsLetter = isLetter(left);
    const rightIsLetter = isLetter(right);
    if (leftIsLetter && rightIsLetter) {
      return left - right;
    }
    if (leftIsLetter || rightIsLetter) {
      // After a digit, letters come first. Otherwise, they come last.
      return leftIsLetter === afterDigit ? -1 : 1;
    }
    return compareNumbers(a, b, index) || left - right;
  }
  return a.length - b.length;
}

/** Compares the numbers at the position where two texts begin to differ; 0 if there are none. */
function compareNumbers(a: string, b: string, index: number): number {
  let start = index;
  while (start > 0 && isDigit(a.charCodeAt(start - 1))) {
    start--;
  }
  const left = digitsFrom(a, index);
  const right = digitsFrom(b, index);
  // A zero is significant only after a nonzero digit.
  const first = /[1-9]/.test(a.slice(start, index)) ? 0 : undefined;
  const leftNumber = left.slice(first ?? zerosOf(left));
  const rightNumber = right.slice(first ?? zerosOf(right));
  // Compared as strings, because names can have a million digits.
  if (leftNumber.length !== rightNumber.length) {
    return leftNumber.length - rightNumber.length;
  }
  if (leftNumber !== rightNumber) {
    return leftNumber < rightNumber ? -1 : 1;
  }
  return left.length - right.length;
}

function digitsFrom(text: string, index: number): string {
  let end = index;
  while (end < text.length && isDigit(text.charCodeAt(end))) {
    end++;
  }
  return text.slice(index, end);
}

/** Returns the number of leading zeros. */
function zerosOf(digits: string): number {
  const first = digits.search(/[^0]/);
  return first < 0 ? digits.length : first;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

function isLetter(code: number): boolean {
  const lower = code | 0x20;
  return (lower >= 0x61 && lower <= 0x7a) || (code > 0x7f && /\p{L}/u.test(String.fromCharCode(code)));
}

/** The fields that identify an object come first, and its status comes last. Its other fields are sorted. */
const firstKeys = ['apiVersion', 'kind', 'metadata'];
const lastKeys = ['status'];

/** Returns the sorted keys of an object that is inside another one. */
export function sortedKeys(object: object): string[] {
  const keys = Object.keys(object);
  for (let index = 1; index < keys.length; index++) {
    if (compareKeys(keys[index - 1] as string, keys[index] as string) > 0) {
      return keys.sort(compareKeys);
    }
  }
  return keys;
}

/** Returns the keys of a Kubernetes object, or of any other top-level object, in the order in which they are shown. */
export function topLevelKeys(object: object): string[] {
  const keys = sortedKeys(object);
  if (!keys.includes('apiVersion') || !keys.includes('kind')) {
    return keys;
  }
  return [
    ...firstKeys.filter(key => keys.includes(key)),
    ...keys.filter(key => !firstKeys.includes(key) && !lastKeys.includes(key)),
    ...lastKeys.filter(key => keys.includes(key)),
  ];
}
