/** The icons of VS Code that pages use. esbuild turns each import into the text of the file (loader `text`). */

import add from '@vscode/codicons/src/icons/add.svg';
import arrowDown from '@vscode/codicons/src/icons/arrow-down.svg';
import arrowLeft from '@vscode/codicons/src/icons/arrow-left.svg';
import check from '@vscode/codicons/src/icons/check.svg';
import chevronDown from '@vscode/codicons/src/icons/chevron-down.svg';
import chevronRight from '@vscode/codicons/src/icons/chevron-right.svg';
import circleLarge from '@vscode/codicons/src/icons/circle-large.svg';
import clearAll from '@vscode/codicons/src/icons/clear-all.svg';
import close from '@vscode/codicons/src/icons/close.svg';
import copy from '@vscode/codicons/src/icons/copy.svg';
import dash from '@vscode/codicons/src/icons/dash.svg';
import debugPause from '@vscode/codicons/src/icons/debug-pause.svg';
import diff from '@vscode/codicons/src/icons/diff.svg';
import discard from '@vscode/codicons/src/icons/discard.svg';
import edit from '@vscode/codicons/src/icons/edit.svg';
import ellipsis from '@vscode/codicons/src/icons/ellipsis.svg';
import error from '@vscode/codicons/src/icons/error.svg';
import exportIcon from '@vscode/codicons/src/icons/export.svg';
import eye from '@vscode/codicons/src/icons/eye.svg';
import eyeClosed from '@vscode/codicons/src/icons/eye-closed.svg';
import fileBinary from '@vscode/codicons/src/icons/file-binary.svg';
import folder from '@vscode/codicons/src/icons/folder.svg';
import history from '@vscode/codicons/src/icons/history.svg';
import info from '@vscode/codicons/src/icons/info.svg';
import listFlat from '@vscode/codicons/src/icons/list-flat.svg';
import listTree from '@vscode/codicons/src/icons/list-tree.svg';
import loading from '@vscode/codicons/src/icons/loading.svg';
import mortarBoard from '@vscode/codicons/src/icons/mortar-board.svg';
import pass from '@vscode/codicons/src/icons/pass.svg';
import pin from '@vscode/codicons/src/icons/pin.svg';
import play from '@vscode/codicons/src/icons/play.svg';
import question from '@vscode/codicons/src/icons/question.svg';
import refresh from '@vscode/codicons/src/icons/refresh.svg';
import search from '@vscode/codicons/src/icons/search.svg';
import starFull from '@vscode/codicons/src/icons/star-full.svg';
import unlock from '@vscode/codicons/src/icons/unlock.svg';
import warning from '@vscode/codicons/src/icons/warning.svg';

/** By what they mean here. Those of levels and roles differ in shape, not only in color. */
export const icons = {
  back: arrowLeft,
  good: pass,
  information: info,
  warning,
  bad: error,
  copy,
  edit,
  reveal: eye,
  hide: eyeClosed,
  close,
  check,
  leader: starFull,
  follower: circleLarge,
  learner: mortarBoard,
  unknown: question,
  notChecked: dash,
  search,
  unfold: chevronDown,
  running: loading,
  bytes: fileBinary,
  pause: debugPause,
  resume: play,
  refresh,
  clear: clearAll,
  add,
  more: ellipsis,
  details: chevronDown,
  export: exportIcon,
  follow: arrowDown,
  compare: diff,
  pin,
  history,
  revert: discard,
  folded: chevronRight,
  plaintext: unlock,
  directory: folder,
  asList: listFlat,
  asDirectories: listTree,
} as const;
