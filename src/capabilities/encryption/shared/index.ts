/** What the front ends load to decrypt and encrypt values. */
export { ConnectionVaults } from './connectionVaults';
export { openAtRest } from './openAtRest';
export { readConfiguration, readKeyFile } from './readConfiguration';
