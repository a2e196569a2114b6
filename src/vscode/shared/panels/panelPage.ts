import { serializeStartData, startDataId } from '#protocol/contract';
import { escapedHtml } from '#report/messageText';

export interface PanelPage {
  /** URLs as the panel sees them. */
  readonly script: string;
  readonly style: string;
  /** The source from which the panel may load files. */
  readonly source: string;
  /** New for each page and unpredictable: the policy allows only the script that has this nonce. */
  readonly nonce: string;
  /** BCP 47 tag, which determines how a screen reader pronounces the page. */
  readonly language: string;
  readonly title: string;
  readonly startData: unknown;
}

/**
 * The hash of an empty text. The toolkit adds an empty style element, to test whether the browser knows
 * `:focus-visible`.
 */
const emptyStyle = "'sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU='";

/** Allows only the script with the nonce, and styles and fonts from the panel's own folder. */
function contentPolicy({ nonce, source }: Pick<PanelPage, 'nonce' | 'source'>): string {
  const rules = [
    "default-src 'none'",
    `script-src 'nonce-${nonce}'`,
    `style-src ${source} ${emptyStyle}`,
    `font-src ${source}`,
  ];
  return `${rules.join('; ')};`;
}

/** Returns the page of a panel. It contains only its start data, which its script turns into elements. */
export function panelPage(page: PanelPage): string {
  return `<!DOCTYPE html>
<html lang="${escapedHtml(page.language)}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${escapedHtml(contentPolicy(page))}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="stylesheet" href="${escapedHtml(page.style)}">
<title>${escapedHtml(page.title)}</title>
</head>
<body>
<main id="root"></main>
<script type="application/json" id="${startDataId}">${serializeStartData(page.startData)}</script>
<script type="module" nonce="${escapedHtml(page.nonce)}" src="${escapedHtml(page.script)}"></script>
</body>
</html>
`;
}
