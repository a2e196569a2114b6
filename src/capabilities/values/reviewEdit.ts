/** What an API server would have refused or done, had the user sent it an edited object. */
import * as l10n from '@vscode/l10n';
import { hasCode } from '../../core/base/errors';
import { removalOf } from '../../core/inspection/versions/releases';
import { newestRelease } from '../../core/inspection/versions/removedVersions.generated';
import { type Omission, omissionsOf } from '../../core/kubernetes/editing/omissions';
import type { FieldPath } from '../../core/kubernetes/json';
import { isJsonObject, type JsonObject } from '../../core/kubernetes/json';
import { pathText } from '../../core/kubernetes/problem';
import type { Validation } from '../../core/kubernetes/validation';
import { loadKubernetes, loadKubernetesThread } from '../../core/lazy';
import type { ConnectionKey } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { refusalText, uncheckedText } from '../../report/refusalText';
import { type ObjectSource, readDefinition } from './clusterObjects';
import { isObjectKey } from './documentFormat';

export interface Remark {
  /** `refused` and `omitted` require a confirmation. */
  readonly level: 'refused' | 'omitted' | 'warning' | 'unchecked' | 'information';
  readonly code: string;
  readonly path: FieldPath;
  /** Never contains a value of the object. */
  readonly sentence: string;
}

/**
 * Returns the remarks about what an edit changes. That there are none does not mean that the object is valid.
 * @param values decrypted. `stored` is undefined for a new key.
 */
export async function reviewEdit(
  source: ObjectSource,
  target: ConnectionKey,
  values: { readonly edited: Uint8Array; readonly stored: Uint8Array | undefined },
): Promise<readonly Remark[]> {
  if (!isObjectKey(target.key)) {
    return [];
  }
  const { decodeValue } = await loadKubernetes();
  const [object, stored] = [values.edited, values.stored].map(value => {
    const decoded = value && decodeValue(target.key, value);
    return decoded?.kind !== undefined && isJsonObject(decoded.object) ? decoded.object : undefined;
  });
  if (!object) {
    return [];
  }
  const { refusals, unchecked } = await validate(object, stored, await readDefinition(source, target));
  return [
    ...refusals.map((refusal): Remark => {
      const { code, path } = refusal;
      const facts = { field: fieldText(path), reason: refusalText(refusal) };
      const sentence =
        path.length === 0
          ? l10n.t('The API server would refuse this object: {reason}', facts)
          : l10n.t("The API server would refuse '{field}': {reason}", facts);
      return { level: 'refused', code, path, sentence };
    }),
    ...(stored ? [] : removedVersion(object)),
    ...omissionsOf(object, stored).map(remarkOf),
    ...unchecked.map(
      ({ path, reason }): Remark => ({ level: 'unchecked', code: 'notChecked', path, sentence: uncheckedText(reason) }),
    ),
  ];
}

/** A check that fails must not prevent a save. */
async function validate(object: JsonObject, stored?: JsonObject, definition?: JsonObject): Promise<Validation> {
  try {
    return await (await loadKubernetesThread()).validateInThread(object, stored, definition);
  } catch (error) {
    if (!hasCode(error, 'call.failed')) {
      throw error;
    }
    return { refusals: [], unchecked: [{ path: [], reason: 'limit' }] };
  }
}

const fieldText = (path: FieldPath) => shortened(pathText(path));

/** Returns the version that Kubernetes serves instead of one that it has removed, and the first release without the old one. */
export function successorOf(type: {
  readonly apiVersion: string;
  readonly kind: string;
}): { readonly replacement: string; readonly removedIn: string } | undefined {
  // API servers still store these groups in a version that they no longer serve.
  const isStored = /^api(?:extensions|registration)\.k8s\.io\//.test(type.apiVersion);
  const { replacement, removedIn } = (isStored ? undefined : removalOf(type, newestRelease)) ?? {};
  return replacement && removedIn ? { replacement, removedIn } : undefined;
}

/** Only for a new object: the version of a stored one cannot be changed. */
function removedVersion({ apiVersion, kind }: JsonObject): readonly Remark[] {
  const successor = successorOf({ apiVersion: String(apiVersion), kind: String(kind) });
  if (!successor) {
    return [];
  }
  const sentence = l10n.t('Kubernetes {removedIn} removed this version. Its successor is {replacement}.', successor);
  return [{ level: 'warning', code: 'removedVersion', path: ['apiVersion'], sentence }];
}

function remarkOf({ code, path }: Omission): Remark {
  const field = fieldText(path);
  switch (code) {
    case 'generation': {
      const sentence = l10n.t(
        'Only the API server raises metadata.generation. Controllers that compare it with status.observedGeneration can miss this change.',
      );
      return { level: 'information', code, path, sentence };
    }
    case 'unallocated': {
      const sentence = l10n.t("'{0}' stays empty: only the API server allocates addresses and ports.", field);
      return { level: 'omitted', code, path, sentence };
    }
    case 'unreserved': {
      const sentence = l10n.t("Not checked: whether a different Service already uses this '{0}'.", field);
      return { level: 'unchecked', code, path, sentence };
    }
  }
}
