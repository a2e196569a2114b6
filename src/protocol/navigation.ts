/**
 * The links with which a page opens other pages in its tab. The tab handles them, so they are not part of the contract
 * of any page.
 */
import { oneOf, record, text } from '#core/base/shape';

export interface PageLink {
  readonly page: string;
  readonly label: string;
}

export interface Navigation {
  /** The same on all pages of a connection. */
  readonly strip: readonly PageLink[];
  /** The rare pages. */
  readonly menu: readonly PageLink[];
  /** The link that represents this page. */
  readonly marked: string;
  readonly back: PageLink | undefined;
}

/** What a tab adds to the start data of its page. */
export interface PagePlace {
  readonly page?: string;
  readonly navigation?: Navigation;
}

export const navigateMessage = record({ type: oneOf('navigate'), page: text(100) });

/** Moves the page to a separate tab beside this one. */
export const moveAsideMessage = record({ type: oneOf('moveAside') });
