/** Finds the Secret from which a container gets a value, by what its Pod states. */

import { type JsonValue, listAt } from '#core/formats/json';
import { textOrEmpty } from './tunnelPrograms';

/**
 * Returns `secret/NAME/KEY` for a variable of a container; undefined if the Pod does not state exactly one. As in the
 * images of Bitnami, the file that `NAME_FILE` names outranks the variable `NAME`.
 */
export function findSecretOfVariable(
  pod: JsonValue | undefined,
  container: JsonValue,
  name: string,
): string | undefined {
  const variable = (key: string) => listAt(container, 'env').findLast(each => textOrEmpty(each, 'name') === key);
  const file = variable(`${name}_FILE`);
  if (file !== undefined) {
    return findSecretOfFile(pod, container, textOrEmpty(file, 'value'));
  }
  const from = (field: string) => textOrEmpty(variable(name), 'valueFrom', 'secretKeyRef', field);
  return from('name') && from('key') ? `secret/${from('name')}/${from('key')}` : undefined;
}

function findSecretOfFile(pod: JsonValue | undefined, container: JsonValue, path: string): string | undefined {
  const [mount] = listAt(container, 'volumeMounts')
    .map(each => ({ each, point: textOrEmpty(each, 'mountPath').replace(/\/$/, '') }))
    .filter(({ point }) => `${path}/`.startsWith(`${point}/`))
    .toSorted((a, b) => b.point.length - a.point.length);
  if (!mount) {
    return undefined;
  }
  const inVolume = `${textOrEmpty(mount.each, 'subPath')}${path.slice(mount.point.length)}`.replace(/^\//, '');
  const volume = listAt(pod, 'spec', 'volumes').find(
    each => textOrEmpty(each, 'name') === textOrEmpty(mount.each, 'name'),
  );
  const found = [volume, ...listAt(volume, 'projected', 'sources')].flatMap(source => {
    const name = textOrEmpty(source, 'secret', source === volume ? 'secretName' : 'name');
    const items = listAt(source, 'secret', 'items');
    const item = items.find(each => textOrEmpty(each, 'path') === inVolume);
    const key = items.length > 0 ? textOrEmpty(item, 'key') : inVolume;
    return name && /^[\w.-]+$/.test(key) ? `secret/${name}/${key}` : [];
  });
  return found.length === 1 ? found[0] : undefined;
}
