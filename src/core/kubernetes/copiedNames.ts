import type { JsonValue } from '../formats/json';
import { textAt } from '../formats/json';
import { nodesOfJson } from '../formats/jsonText';
import { parseJson } from '../formats/parseJson';
import type { TextRange } from '../formats/textNode';
import { entryOf } from '../formats/textNode';

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * The maximum length of all annotations of an object together (k8s.io/apimachinery, pkg/api/validation/objectmeta.go).
 */
const maxCopy = 256 * 1024;

/**
 * Returns where the YAML of an object repeats its name and namespace: in the annotation in which `kubectl apply` keeps
 * a copy of the object.
 */
export function copiedNames(yaml: string, object: JsonValue | undefined): readonly TextRange[] {
  const copy = textAt(object, 'metadata', 'annotations', lastApplied)?.trimEnd() ?? '';
  const start = yaml.indexOf('{', yaml.indexOf(`\n    ${lastApplied}: `));
  // With escaped characters, the copy is not in the text as it is.
  if (copy === '' || copy.length > maxCopy || !yaml.startsWith(copy, start)) {
    return [];
  }
  try {
    parseJson(copy);
  } catch {
    return [];
  }
  const copied = entryOf(nodesOfJson(copy), 'metadata')?.value;
  return ['name', 'namespace'].flatMap(name => {
    const value = entryOf(copied, name)?.value;
    return value ? [{ start: start + value.start, end: start + value.end }] : [];
  });
}
