/**
 * The file that the editor loads. It is CommonJS, because forks of VS Code such as Cursor fail to load an extension
 * that is an ECMAScript module (cursor/cursor#3998).
 */
exports.activate = async context => {
  const extension = await import('./extension.mjs');
  extension.activate(context);
};
