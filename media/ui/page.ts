import { anything, optional, record, type Shape } from '#core/base/shape';
import type { Contract, EventHandlers } from '#protocol/contract';
import { HostClient } from '#protocol/hostClient';
import type { PagePlace } from '#protocol/navigation';
import { navigationBar } from './navigationBar';
import { readStartData } from './startData';

/** The API that VS Code provides to a page, once (its `WebviewApi`). */
interface PageApi {
  postMessage(message: unknown): void;
  getState(): unknown;
  setState(state: unknown): void;
}

declare function acquireVsCodeApi(): PageApi;

/** A page's connection to the extension, and the layout that it keeps while its tab is hidden. */
export interface Page<C extends Contract, S> {
  readonly host: HostClient<C>;
  /** The state that was saved last, or undefined. */
  readonly state: S | undefined;
  keep(state: S): void;
}

/** The state that VS Code keeps while the tab is hidden, and when the window is reloaded. */
const savedState = record({ page: optional(anything), layouts: optional(record({})), kept: optional(anything) });

export interface PageOptions<C extends Contract, S> {
  readonly handlers: Omit<EventHandlers<C['toPanel']>, 'keep'>;
  /** Checks a saved state, which may come from an earlier version of the extension. */
  readonly state: Shape<S>;
  /** Shows an error that occurred inside the page. */
  readonly onError: (error: unknown) => void;
}

/** Connects to the extension. The page must send `ready` once its elements exist. */
export function openPage<C extends Contract, S>(options: PageOptions<C, S>): Page<C, S> {
  const api = acquireVsCodeApi();
  keepFocus();
  const saved = api.getState();
  const { page, navigation } = readStartData<PagePlace>();
  // The state belongs to the tab, which shows several pages. The ticked steps of a plan must survive a look at Members.
  const earlier = savedState(saved) ? saved : undefined;
  const layouts: Readonly<Record<string, unknown>> = earlier?.layouts ?? {};
  let layout = layouts[page ?? ''];
  let kept = earlier?.page === page ? earlier?.kept : undefined;
  const save = () => api.setState({ ...earlier, page, layouts: { ...layouts, [page ?? '']: layout }, kept });
  if (navigation) {
    const bar = navigationBar(navigation, {
      open: name => api.postMessage({ type: 'navigate', page: name }),
      moveAside: () => api.postMessage({ type: 'moveAside' }),
    });
    document.getElementById('root')?.prepend(bar);
  }
  const host = new HostClient<C>({
    port: {
      post: message => api.postMessage(message),
      onMessage: listener => {
        const listen = ({ data }: MessageEvent<unknown>) => listener(data);
        window.addEventListener('message', listen);
        return { dispose: () => window.removeEventListener('message', listen) };
      },
    },
    handlers: {
      ...options.handlers,
      keep: (data: unknown) => {
        kept = data;
        save();
      },
    } as unknown as EventHandlers<C['toPanel']>,
    onError: options.onError,
  });
  const keep = (state: S) => {
    layout = state;
    save();
  };
  return { host, state: options.state(layout) ? layout : undefined, keep };
}

/**
 * Restores the focus when it returns from a dialog or a menu of VS Code, because the browser has cleared it by then.
 */
function keepFocus(): void {
  let last: EventTarget | null = null;
  document.addEventListener('focusin', ({ target }) => {
    last = target;
  });
  // A click outside all controls removes the focus on purpose.
  document.addEventListener('pointerdown', () => {
    last = null;
  });
  window.addEventListener('focus', () => {
    // The Tab key and the pointer focus a different element right after this event.
    requestAnimationFrame(() => {
      if (document.hasFocus() && document.activeElement === document.body && last instanceof HTMLElement) {
        last.focus({ preventScroll: true });
      }
    });
  });
}
