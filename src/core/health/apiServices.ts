/**
 * The aggregated APIs of a cluster. While one is unavailable, discovery is incomplete, and no namespace can be deleted.
 */
import { bytesFromText } from '../base/bytes';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, RangeRequest, RangeResult } from '../base/keyValue';
import { listAt, textAt } from '../formats/json';
import { decodeValue } from '../values/decodeValue';

/** All texts are from the cluster. */
export interface UnavailableApi {
  /** Such as `v1beta1.metrics.k8s.io`. */
  readonly name: string;
  /** `NAMESPACE/NAME` of the Service behind it. */
  readonly service: string;
  /** Such as `ServiceNotFound` or `MissingEndpoints`. */
  readonly reason: string;
}

export interface UnavailableApis {
  readonly unavailable: readonly UnavailableApi[];
  /** False if a limit ended the search. */
  readonly isWhole: boolean;
}

/** A cluster has an APIService for each version of each group. Each has less than 3 KB. */
const maxRead = 1000;
const maxRegistries = 8;
const maxFound = 20;
const maxCharacters = 253;

/**
 * Returns the APIServices whose condition `Available` is false (k8s.io/kube-aggregator, pkg/controllers/status).
 * @param registries The prefixes of the API servers, without a trailing slash.
 * @throws what the reader throws.
 */
export async function unavailableApis(
  reader: { range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> },
  registries: readonly string[],
  options: CallOptions = {},
): Promise<UnavailableApis> {
  const results = await Promise.all(
    registries
      .slice(0, maxRegistries)
      .map(registry =>
        reader.range(
          { ...prefixRange(bytesFromText(`${registry}/apiregistration.k8s.io/apiservices/`)), limit: maxRead },
          options,
        ),
      ),
  );
  const found = results
    .flatMap(({ keyValues }) => keyValues)
    .flatMap(({ key, value }) => {
      const { object } = decodeValue(key, value);
      const text = (...path: string[]) => textAt(object, ...path)?.slice(0, maxCharacters) ?? '';
      const failure = listAt(object, 'status', 'conditions').find(
        each => textAt(each, 'type') === 'Available' && textAt(each, 'status') === 'False',
      );
      const service = ['namespace', 'name'].map(name => text('spec', 'service', name)).join('/');
      const reason = textAt(failure, 'reason')?.slice(0, maxCharacters) ?? '';
      return failure ? [{ name: text('metadata', 'name'), service, reason }] : [];
    });
  const isWhole = registries.length <= maxRegistries && !results.some(({ more }) => more);
  return { unavailable: found.slice(0, maxFound), isWhole };
}

/** Returns true if a message of Kubernetes names the group and version of an API, as in `metrics.k8s.io/v1beta1`. */
export function isApiNamedIn(message: string, { name }: UnavailableApi): boolean {
  const dot = name.indexOf('.');
  return dot > 0 && message.includes(`${name.slice(dot + 1)}/${name.slice(0, dot)}`);
}
