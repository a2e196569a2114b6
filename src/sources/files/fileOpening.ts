import type { UnpackOptions } from './unpackSnapshot';

export interface FileOpening extends Pick<UnpackOptions, 'confirmSize'> {
  /** The directory into which compressed files are unpacked. */
  readonly unpackingDirectory: string;
  readonly signal: AbortSignal;
  /** Called with the share that is done, from 0 to 1, and what is being done. */
  readonly onProgress?: (progress: { readonly share: number; readonly step: string }) => void;
}

/** Returns the listener for a step that is the part of the whole between `from` and `to`. */
export function stepProgress({ onProgress }: FileOpening, step: string, from = 0, to = 1): (share: number) => void {
  return share => onProgress?.({ share: from + share * (to - from), step });
}
