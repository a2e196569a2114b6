import { EditorStorage } from '#vscode/shared/editorStorage';

/**
 * Stands in for what VS Code stores for an extension: its memory, which holds whatever JSON can say, or its secrets.
 */
export function memoryStorage() {
  const stored = new Map<string, string>();
  const set = async (name: string, value: unknown) => {
    if (value === undefined) {
      stored.delete(name);
    } else {
      stored.set(name, JSON.stringify(value));
    }
  };
  return {
    keys: () => [...stored.keys()],
    get: (name: string) => {
      const text = stored.get(name);
      return text === undefined ? undefined : JSON.parse(text);
    },
    update: set,
    store: set,
    delete: async (name: string) => {
      stored.delete(name);
    },
  };
}

/** Returns the storage of a window. Two windows can share a state, and secrets. */
export function editorStorage(state = memoryStorage(), secrets = memoryStorage()): EditorStorage {
  return new EditorStorage({ globalState: state, workspaceState: state, secrets });
}
