import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { findResourceDirectory } from '#core/kubernetes/registryObjects';
import { storesCompressedObjects } from '#core/writes/compressedWrites';
import { namesOf } from '#report/keyInput';
import type { Hazard, HazardTarget } from './hazard';
import type { OpenedWrite } from './openedWrite';

/**
 * Finds compressed objects that would be the first of their resource. Most changes unpack those, see `CompressedWrites`.
 * This leaves a move, `put --exact`, and an object that cannot be encrypted again.
 */
export class CompressionHazards {
  private readonly resources = new Map<string, { readonly directory: Uint8Array; readonly keys: Uint8Array[] }>();

  constructor(private readonly target: HazardTarget) {}

  add({ key, isCompressed, before }: OpenedWrite): void {
    const { origin, reader } = this.target;
    // In both cases, the API servers of this cluster have compressed the object themselves.
    if (!isCompressed || origin === 'former' || before?.isCompressed) {
      return;
    }
    const directory = findResourceDirectory(key, reader.etcdPrefixes);
    if (directory) {
      getOrCreate(this.resources, keyText(directory), () => ({ directory, keys: [] })).keys.push(key);
    }
  }

  /** @throws whatever the reader throws, except for missing permissions. */
  async find(options: CallOptions): Promise<readonly Hazard[]> {
    const { target } = this;
    const codec = {
      isCompressed: async (key: Uint8Array, value: Uint8Array) => (await target.open(key, value)).isCompressed === true,
    };
    const unproven: Uint8Array[][] = [];
    for (const { directory, keys } of this.resources.values()) {
      if (!(await storesCompressedObjects(target.reader, codec, directory, options))) {
        unproven.push(keys);
      }
    }
    const keys = unproven.flat();
    const sentence = l10n.t(
      'API servers before Kubernetes 1.38 cannot read the compression of {0}, and could then no longer list the resource. No stored object of that resource was found that is compressed. Check the version of all API servers.',
      namesOf(keys),
    );
    return [{ code: 'compressed', isBlocking: true, keys, sentence }];
  }
}
