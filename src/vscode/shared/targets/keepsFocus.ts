/**
 * An option of a tree that is focused before it has rows. VS Code hides an empty tree below a message, and the focus is then lost, so that
 * arrow keys do nothing when the rows arrive. It does not hide a tree that takes drops (`updateContentAreas` of its `TreeView`, 1.139).
 */
export const keepsFocus = {
  dragAndDropController: { dragMimeTypes: [], dropMimeTypes: [], handleDrop: () => undefined },
};
