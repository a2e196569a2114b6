/** The links with which a page opens other pages in its tab. The tab handles them, so they are not part of the contract of any page. */
import { oneOf, record, text } from '../core/base/shape';

export interface PageLink {
  readonly page: string;
  readonly label: string;
}

export interface Navigation {
  /** The name of the connection. */
  readonly subject: string;
  /** The page that the name of the connection links to. */
  readonly home: string | undefined;
  /** The pages of the same kind, including this one. */
  readonly links: readonly PageLink[];
  readonly back: PageLink | undefined;
}

/** What a tab adds to the start data of its page. */
export interface PagePlace {
  readonly page?: string;
  readonly navigation?: Navigation;
}

export const navigateMessage = record({ type: oneOf('navigate'), page: text(100) });
