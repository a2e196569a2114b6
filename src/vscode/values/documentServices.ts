import type { Memory, Services } from '../shared/services';

export interface DocumentServices extends Services {
  /** Persists for which connections the user turned off warnings. Without it, that option is not offered. */
  readonly memory?: Memory;
  /** Persists the revisions that unsaved texts are based on. */
  readonly workspaceMemory: Memory;
}
