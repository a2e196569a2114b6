import { randomBytes } from 'node:crypto';
import { clusterIdPaths } from '#sources/protection/clusterIds';
import { plantRecords } from './stateFolder';

/**
 * Lets some endpoints count as a cluster of their own, so that nothing connects to them to ask for its ID. The record
 * is one of a later release, which opening the connection does not replace.
 */
export function pretendOtherCluster(endpoints: readonly string[]): void {
  plantRecords(clusterIdPaths({ endpoints }), { version: 1000, clusterId: randomBytes(8).toString('hex') });
}
