import { Emitter } from '#core/base/emitter';

/**
 * Fires with the id of a connection after this window has compacted, defragmented or otherwise maintained its cluster,
 * also if only some steps were carried out. Changes of keys are in `KeyChanges`.
 */
export const maintenanceEnds = new Emitter<string>();
