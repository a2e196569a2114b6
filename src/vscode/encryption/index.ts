/** What `register.ts` loads on first use. */
export { Audits } from './audit/audits';
export { RawBytes } from './audit/rawBytes';
export { createConfiguration } from './keyRollout/createConfiguration';
export { KeyRollouts } from './keyRollout/keyRollouts';
export { textOfRollout } from './keyRollout/rolloutDocument';
export { RolloutMemory } from './keyRollout/rolloutMemory';
