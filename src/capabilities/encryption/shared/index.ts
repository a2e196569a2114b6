/** What the front ends load to decrypt and encrypt values. */

export { openAtRest } from './openAtRest';
export { readConfiguration, readKeyFile } from './readConfiguration';
export { ConnectionVaults } from './vaultsByConnection';
