/** One read of a keyspace, from which several collectors learn. */

export type { FoundLine } from '../kubernetes/search/lineMatcher';
export { type FieldQuery, parseFieldQuery, type TextQuery, type ValueQuery } from '../kubernetes/search/valueQuery';
export { exportFolder } from './exportFolder';
export { type ExportFormat, type ExportOptions, exportKeys } from './exportKeys';
export {
  type Collector,
  type Inspection,
  type InspectionProgress,
  type InspectOptions,
  inspect,
  type ReadOptions,
} from './inspect';
export { findLeftovers } from './leftovers/findLeftovers';
export type { Leftover, LeftoverReason, LeftoverReport, TerminatingNamespace } from './leftovers/leftoverReport';
export { type NamespaceContent, namespaceContent } from './namespaceContent';
export { type ObjectUser, type ObjectUsers, objectUsers } from './objectUsers';
export { RawFilter } from './search/rawFilter';
export { type FoundValue, type SearchValuesOptions, searchValues, type ValuesProgress } from './search/searchValues';
export type { RankedKey } from './space/largestKeys';
export { measureSpace, type SpaceCause, type SpaceOptions, type SpaceReport, spaceCauses } from './space/measureSpace';
export type { Area, PrefixTotals, Totals } from './space/spaceTree';
export type { Definition } from './versions/customResources';
export { knownReleases, minorRelease } from './versions/releases';
export { checkedOn } from './versions/removedVersions.generated';
export {
  type CustomResourceVersions,
  type StoredResource,
  type StoredVersion,
  type StoredVersions,
  storedVersions,
} from './versions/storedVersions';
export type { ChangeStory, StoryEffect, StoryLine, StoryWrite } from './whatChanged/changeStory';
export { differenceHistory } from './whatChanged/differenceHistory';
export { whatChanged } from './whatChanged/whatChanged';
