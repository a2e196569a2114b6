/** What `register.ts` loads on first use. */

export { exportManifests } from './exportManifests';
export { exportKeys } from './exportToFile';
export { compareFolder } from './folders/compareFolder';
