/** Gathers what a diagnosis reads. Loaded on first use. */

export { gatherMaterial, type MaterialSources, sourcesOfConnection } from './gatherMaterial';
export { isDataDirectory } from './localMaterial';
