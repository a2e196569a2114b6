import { type JsonObject, objectAt } from '../formats/json';
import { withField, withoutFields } from '../kubernetes/objectCopies';
import { renderJson } from '../kubernetes/renderValue';
import { decodeValue } from '../values/decodeValue';
import { encodeEditInThread } from '../values/textThread';
import { replaceUids } from './replaceUids';

/** How a PersistentVolumeClaim is written that cannot have the volume of its former value. */
export interface ClaimBinding {
  /** The volume that it belongs to. Without one, it gets a new, empty volume. */
  readonly volumeName?: string | undefined;
  /** Its uid, if the former one would be in the way: new volumes are named `pvc-` and the uid of their claim. */
  readonly uid?: string | undefined;
}

/** How a PersistentVolume is written that belongs to a different claim now. */
export interface VolumeBinding {
  /** Undefined if it belongs to none. */
  readonly claimRef: JsonObject | undefined;
}

export type Binding = ClaimBinding | VolumeBinding;

/**
 * With the first annotation, a claim without its volume is "Lost", and no controller binds it again (k8s.io/kubernetes,
 * pkg/controller/volume/persistentvolume, syncBoundClaim). With the last one, Pods only start on the node that was
 * chosen for the former volume (pkg/scheduler/framework/plugins/volumebinding).
 */
const bindingAnnotations = [
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
];

/**
 * Returns the stored value of a claim or a volume with a different binding, which the controller of Kubernetes
 * completes. All other bytes stay.
 * @param value The plaintext.
 * @throws {EditError} if the value is not a readable object.
 */
export async function withBinding(key: Uint8Array, value: Uint8Array, binding: Binding): Promise<Uint8Array> {
  const decoded = decodeValue(key, value);
  const object = objectAt(decoded.object);
  const bound = 'claimRef' in binding ? boundVolume(object, binding) : boundClaim(object, binding);
  const written = await encodeEditInThread(decoded, renderJson({ ...decoded, object: bound }), 'json');
  const { uid } = objectAt(object, 'metadata');
  return 'uid' in binding && binding.uid !== undefined && typeof uid === 'string'
    ? replaceUids(written, new Map([[uid, binding.uid]]))
    : written;
}

function boundClaim(object: JsonObject, { volumeName }: ClaimBinding): JsonObject {
  const metadata = objectAt(object, 'metadata');
  const annotations = withoutFields(objectAt(metadata, 'annotations'), ...bindingAnnotations);
  const spec = withoutFields(objectAt(object, 'spec'), 'volumeName');
  return {
    ...object,
    metadata: withField(metadata, 'annotations', annotations),
    spec: volumeName === undefined ? spec : { ...spec, volumeName },
    ...(volumeName === undefined && { status: { phase: 'Pending' } }),
  };
}

function boundVolume(object: JsonObject, { claimRef }: VolumeBinding): JsonObject {
  return { ...object, spec: withField(objectAt(object, 'spec'), 'claimRef', claimRef ?? {}) };
}
