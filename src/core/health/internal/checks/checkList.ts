import { hashCheck } from '../../hashCheck';
import { largeObjectsCheck } from '../../largeObjectsCheck';
import { restoredRevisionCheck } from '../../restoredRevisionCheck';
import { alarmCorrupt, alarmNoSpace, alarmOther } from './alarms';
import {
  advertisedAddresses,
  endpointHealth,
  forceNewCluster,
  learners,
  livez,
  memberCount,
  noVoter,
  peerUrls,
  quorum,
  readyz,
  unstartedMembers,
  unusedEndpoints,
} from './availability';
import { backups } from './backups';
import {
  appliedLag,
  leaderAgreement,
  leaderChanges,
  proposalsFailed,
  proposalsPending,
  proposalTimeout,
  raftIndexLag,
  raftTerm,
} from './consensus';
import { kineReads, kineSize } from './kine';
import {
  apiServices,
  eventsShare,
  largestResource,
  memberNodes,
  missingNamespaces,
  secretsEncryption,
  sharedAddresses,
  stuckDeletions,
  undecodableObjects,
  undecryptableObjects,
  webhooks,
} from './kubernetes';
import { backendCommit, peerRoundTrip, readLatency, requestLatency, walFsync } from './latency';
import { openFiles, unusedLeases } from './leaks';
import { gateway, peerCertificates } from './ports';
import { authentication, certificateExpiry, clientCertificate, clockSkew, plainHttp, publishedKeys } from './security';
import { compaction, databaseSize, quotaUse, reclaimableSpace } from './space';
import { versionKnownBad, versionSupported, versionsEqual } from './versions';

/**
 * All checks by urgency: from data loss and outages to findings that can wait until the next working day.
 *
 * `position` orders the JSON of a report, which stays the same if the urgency changes. A new check takes the next free
 * number.
 *
 * To add a check, write its rule with `defineCheck` or `defineKeyCheck`, list it here, and add its record to a file in
 * `capabilities/health/checks/texts`.
 */
export const checkList = [
  { check: alarmCorrupt, position: 38 },
  { check: hashCheck, position: 39 },
  { check: noVoter, position: 2 },
  { check: quorum, position: 1 },
  { check: alarmNoSpace, position: 29 },
  { check: leaderAgreement, position: 15 },
  { check: endpointHealth, position: 4 },
  { check: certificateExpiry, position: 44 },
  { check: peerCertificates, position: 45 },
  { check: clientCertificate, position: 46 },
  { check: undecodableObjects, position: 53 },
  { check: undecryptableObjects, position: 54 },
  { check: forceNewCluster, position: 3 },
  { check: kineReads, position: 33 },
  { check: quotaUse, position: 30 },
  { check: readyz, position: 6 },
  { check: livez, position: 5 },
  { check: proposalTimeout, position: 20 },
  { check: raftTerm, position: 17 },
  { check: raftIndexLag, position: 18 },
  { check: appliedLag, position: 19 },
  { check: walFsync, position: 27 },
  { check: leaderChanges, position: 16 },
  { check: restoredRevisionCheck, position: 50 },
  { check: peerUrls, position: 8 },
  { check: apiServices, position: 51 },
  { check: webhooks, position: 52 },
  { check: missingNamespaces, position: 56 },
  { check: sharedAddresses, position: 55 },
  { check: stuckDeletions, position: 57 },
  { check: backups, position: 61 },
  { check: gateway, position: 9 },
  { check: openFiles, position: 37 },
  { check: unusedLeases, position: 36 },
  { check: authentication, position: 47 },
  { check: plainHttp, position: 48 },
  { check: versionKnownBad, position: 43 },
  { check: secretsEncryption, position: 49 },
  { check: publishedKeys, position: 62 },
  { check: unstartedMembers, position: 11 },
  { check: memberNodes, position: 14 },
  { check: peerRoundTrip, position: 25 },
  { check: requestLatency, position: 26 },
  { check: backendCommit, position: 28 },
  { check: readLatency, position: 24 },
  { check: proposalsPending, position: 22 },
  { check: proposalsFailed, position: 21 },
  { check: compaction, position: 35 },
  { check: databaseSize, position: 31 },
  { check: kineSize, position: 34 },
  { check: reclaimableSpace, position: 32 },
  { check: memberCount, position: 10 },
  { check: learners, position: 13 },
  { check: alarmOther, position: 40 },
  { check: versionsEqual, position: 41 },
  { check: versionSupported, position: 42 },
  { check: clockSkew, position: 23 },
  { check: unusedEndpoints, position: 12 },
  { check: advertisedAddresses, position: 7 },
  { check: eventsShare, position: 58 },
  { check: largestResource, position: 60 },
  { check: largeObjectsCheck, position: 59 },
] as const;

export type AnyCheck = (typeof checkList)[number]['check'];
