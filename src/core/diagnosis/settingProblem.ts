/** What etcd would refuse or ignore in the settings of a member. */

import type { Evidence } from './evidence';

export type SettingProblemId =
  // The form of a file or of a command.
  | 'syntax'
  | 'manifestSyntax'
  | 'unknownFlag'
  | 'strayWord'
  | 'missingValue'
  | 'shadowed'
  // One value.
  | 'wrongType'
  | 'notAChoice'
  | 'badUrl'
  | 'listensAtName'
  | 'notPositive'
  | 'unknownGate'
  | 'unknownCipher'
  // Several settings together.
  | 'requires'
  | 'excludes'
  | 'electionTooShort'
  | 'electionTooLong'
  | 'logOutputs'
  | 'portShared'
  // The first start.
  | 'nameNotListed'
  | 'peerUrlNotListed'
  | 'duplicatePeerUrl'
  | 'nobodyToJoin'
  // What has no effect.
  | 'unknownKey'
  | 'misplacedKey'
  | 'unknownVariable'
  | 'besideFile'
  | 'repeated'
  | 'obsolete'
  | 'detachedLine'
  | 'exported'
  | 'certificateUnused'
  | 'retentionUnused';

/** `refusedWithoutData`: etcd reads the setting only at the first start of a member. */
export type SettingEffect = 'refused' | 'refusedWithoutData' | 'ignored';

/** A problem in one release. */
export interface FoundProblem {
  readonly id: SettingProblemId;
  readonly effect: SettingEffect;
  /** The setting as it is written, such as `--data-dir` or `ETCD_DATA_DIR`. It is hostile text. */
  readonly name: string;
  /** The second thing that its sentence names, such as the expected type or a different setting. Hostile text. */
  readonly detail?: string | undefined;
  readonly lines: readonly Evidence[];
  /** True if members that work as intended often have this, so that it is only worth a remark. */
  readonly isCommon?: boolean;
}

export interface SettingProblem extends FoundProblem {
  /** The minor releases that have this problem: 5 stands for 3.5. */
  readonly minors: readonly number[];
  /** True if these are all releases that the member can have. */
  readonly isOfAllReleases: boolean;
}

/** What could not be judged. `name` is the file, the setting or the release, and is hostile text. */
export interface SettingsGap {
  readonly id: 'file' | 'value' | 'command' | 'form' | 'syntax' | 'release';
  readonly name: string;
}

/** The judgement of all files that belong to one command of etcd. */
export interface SettingsJudgement {
  /** Empty if nothing could be judged. */
  readonly files: readonly string[];
  /** The release of the member; undefined if it is unknown, and all supported minor releases were tried. */
  readonly version: string | undefined;
  readonly minors: readonly number[];
  readonly problems: readonly SettingProblem[];
  readonly gaps: readonly SettingsGap[];
}
