/** What other subjects use of folders of keys. */

export { folderChange } from '../folders/folderChange';
export {
  type Drift,
  type DriftedKey,
  describeProblem,
  findDrift,
  leasedText,
  listDriftNotes,
  requireClosedPrefix,
} from '../folders/folderDrift';
export { needsVerbatim, withoutEditorMarks } from '../folders/savedFile';
