/** The problems of an invalid EncryptionConfiguration. */
import { EtcdscopeError } from '../base/errors';

export type ConfigurationProblemCode =
  /** Neither valid YAML nor valid JSON. */
  | 'syntax'
  /** Begins with `{`, and is valid YAML but not valid JSON. */
  | 'notJson'
  /** A control character, or bytes that are not UTF-8. */
  | 'badCharacter'
  | 'leadingTab'
  /** A `%YAML` directive with a version other than 1.1. */
  | 'yamlVersion'
  /** More characters or values than the limit. */
  | 'tooLarge'
  /** `expected` contains the required type. */
  | 'wrongType'
  | 'wrongKind'
  | 'wrongApiVersion'
  | 'unknownField'
  | 'duplicateField'
  | 'missingField'
  | 'emptyList'
  /** An element of `providers` that names no provider, including `identity:` without `{}`. */
  | 'noProvider'
  | 'severalProviders'
  | 'badBase64'
  | 'redactedSecret'
  /** `bytes` is the length of the key, `expected` the valid lengths. */
  | 'badKeyLength'
  | 'badKmsVersion'
  /** A colon in the name of a KMS v2 plugin. */
  | 'badKmsName'
  | 'duplicateKmsName'
  | 'badEndpoint'
  | 'badTimeout'
  | 'badCacheSize'
  | 'capitalLetters'
  /** `*` without a group. */
  | 'bareStar'
  /** A resource that no API serves. */
  | 'notServed'
  /** `events.k8s.io`, whose objects are stored as `events`, or `extensions`, which no longer exists. */
  | 'goneGroup'
  /** `resource.*`. */
  | 'acrossGroups'
  | 'duplicateResource'
  /** A resource in the same list as a wildcard that covers it. */
  | 'overlappingResources'
  /** An earlier wildcard, at the path `other`, covers the resource. */
  | 'maskedResource';

/**
 * A problem that prevents an API server from starting with the file. Contains no text from the file, because that can
 * be a secret.
 */
export interface ConfigurationProblem {
  readonly code: ConfigurationProblemCode;
  /** Starts at 1. */
  readonly line: number;
  /** Starts at 1, in UTF-16 code units like in editors. */
  readonly column: number;
  /** The position after the last character. */
  readonly endLine: number;
  readonly endColumn: number;
  /** For example `resources[0].providers[1].aescbc`; for an unknown field, the path of the object that contains it. */
  readonly path: string;
  readonly expected?: string;
  readonly bytes?: number;
  /** The path of the earlier resource. */
  readonly other?: string;
}

/**
 * Thrown for an invalid configuration, with all problems in the order of the text. Its code is
 * `encryption.badConfiguration`.
 */
export class ConfigurationError extends EtcdscopeError {
  readonly isConfigurationError = true;

  /** @param problems contains at least one. */
  constructor(readonly problems: readonly ConfigurationProblem[]) {
    const { code, line, column, path, expected, bytes } = problems[0] ?? {};
    super('encryption.badConfiguration', {
      reason: code,
      line,
      column,
      path,
      expected,
      bytes,
      problems: problems.length,
    });
    this.name = 'ConfigurationError';
  }
}

/** Returns true for a {@link ConfigurationError}, even if a different bundle's copy of the class created it. */
export function isConfigurationError(error: unknown): error is ConfigurationError {
  return error instanceof Error && (error as Partial<ConfigurationError>).isConfigurationError === true;
}
