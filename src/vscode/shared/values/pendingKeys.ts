import { LRUCache } from 'lru-cache';

/** Each belongs to an open editor, and is removed when that closes. */
const maxPendingKeys = 200;

/**
 * The texts with which documents for keys that do not exist yet open, by URI. Nothing is written before the first save,
 * which requires that the key still does not exist.
 */
export const pendingKeys = new LRUCache<string, string>({ max: maxPendingKeys });
