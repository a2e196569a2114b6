import { type HierarchyRectangularNode, hierarchy, treemap } from 'd3-hierarchy';
import type { Button } from '#report/buttons';
import type { ReportArea } from '#report/reportView';
import { element } from '../ui/element';
import { onNextFrame } from '../ui/nextFrame';
import { onThemeChange, themeColor, themeFont } from '../ui/theme';

type Rectangle = HierarchyRectangularNode<ReportArea<Button>>;

/** Pixels. */
const height = 440;
const titleHeight = 18;
/** Rectangles with less than this many pixels on a side have no title and no parts. */
const minTitled = { width: 56, height: 40 };
/** Levels that are drawn at once. */
const maxLevels = 3;

export interface TreemapPictureOptions {
  /** Returns the size of an area in the current measure. */
  readonly sizeOf: (area: ReportArea<Button>) => number;
  readonly textOf: (area: ReportArea<Button>) => string;
  /** Called with the areas from the outermost to the one at the pointer; empty outside of all. */
  readonly onPoint: (path: readonly ReportArea<Button>[]) => void;
  readonly onOpen: (path: readonly ReportArea<Button>[]) => void;
  readonly onMenu: (area: ReportArea<Button>) => void;
}

/** Draws an area and what is in it, and finds the part at the pointer. */
export class TreemapPicture {
  readonly element = element('canvas', { attributes: { 'aria-hidden': 'true' } });
  private readonly plan = onNextFrame(() => this.draw());
  private area: ReportArea<Button> | undefined;
  private root: Rectangle | undefined;
  private pointed: Rectangle | undefined;

  constructor(private readonly options: TreemapPictureOptions) {
    const { onMenu, onOpen } = options;
    const canvas = this.element;
    canvas.addEventListener('pointermove', event => this.point(this.rectangleAt(event)));
    canvas.addEventListener('pointerleave', () => this.point(undefined));
    canvas.addEventListener('click', event => onOpen(pathTo(this.rectangleAt(event))));
    canvas.addEventListener('contextmenu', event => {
      event.preventDefault();
      const area = this.rectangleAt(event)?.data;
      if (area) {
        onMenu(area);
      }
    });
    new ResizeObserver(this.plan).observe(canvas);
    onThemeChange(this.plan);
  }

  show(area: ReportArea<Button>): void {
    this.area = area;
    this.pointed = undefined;
    this.plan();
  }

  private point(rectangle: Rectangle | undefined): void {
    if (rectangle !== this.pointed) {
      this.pointed = rectangle;
      this.options.onPoint(pathTo(rectangle));
      this.plan();
    }
  }

  private rectangleAt({ offsetX: x, offsetY: y }: MouseEvent): Rectangle | undefined {
    let found = this.root;
    for (let next = found; next; ) {
      found = next;
      next = next.children?.find(child => x >= child.x0 && x < child.x1 && y >= child.y0 && y < child.y1);
    }
    return found === this.root ? undefined : found;
  }

  private draw(): void {
    const width = this.element.clientWidth;
    const context = this.element.getContext('2d');
    if (width === 0 || !context || !this.area) {
      return;
    }
    const scale = window.devicePixelRatio;
    this.element.width = width * scale;
    this.element.height = height * scale;
    context.scale(scale, scale);
    context.font = `11px ${themeFont()}`;
    context.textBaseline = 'middle';
    // The rectangle at the pointer is one of the earlier layout, which is the same unless the width has changed.
    const pointed = this.root && this.root.x1 === width && this.root.data === this.area ? this.pointed : undefined;
    this.root = pointed ? this.root : this.layout(this.area, width);
    const background = themeColor('editor-background', 'background');
    for (const part of this.root?.children ?? []) {
      // One hue: red and yellow mean problems everywhere else.
      const color = themeColor(part.data.isRest ? 'foreground' : 'charts-blue');
      part.eachBefore(rectangle => this.drawRectangle(context, rectangle, { color, background }));
    }
  }

  private layout(area: ReportArea<Button>, width: number): Rectangle {
    const { sizeOf } = this.options;
    const root = hierarchy(area, ({ parts }) => parts?.filter(part => sizeOf(part) > 0));
    root.each(node => {
      // `value` is the sum of all parts already. d3 has no other way to set it.
      (node as { value?: number }).value = sizeOf(node.data);
      if (node.depth >= maxLevels) {
        delete node.children;
      }
    });
    root.sort((a, b) => (b.value ?? 0) - (a.value ?? 0));
    return treemap<ReportArea<Button>>()
      .size([width, height])
      .paddingInner(1)
      .paddingTop(node => (node.depth > 0 && isTitled(node) ? titleHeight : 0))(root);
  }

  private drawRectangle(
    context: CanvasRenderingContext2D,
    rectangle: Rectangle,
    { color, background }: { readonly color: string; readonly background: string },
  ): void {
    const { x0, y0, x1, y1, depth, data, parent } = rectangle;
    const width = x1 - x0;
    const tall = y1 - y0;
    if (width < 1 || tall < 1 || (parent && parent.depth > 0 && !isTitled(parent))) {
      return;
    }
    const strength = 10 + depth * 7 + (data.hasGrown ? 22 : 0) + (rectangle === this.pointed ? 12 : 0);
    context.fillStyle = `color-mix(in srgb, ${color} ${strength}%, ${background})`;
    context.fillRect(x0, y0, width, tall);
    context.strokeStyle = background;
    context.strokeRect(x0 + 0.5, y0 + 0.5, width - 1, tall - 1);
    if (width < minTitled.width / 2 || tall < titleHeight) {
      return;
    }
    context.save();
    context.beginPath();
    context.rect(x0 + 2, y0, width - 6, tall);
    context.clip();
    context.fillStyle = themeColor('foreground');
    context.fillText(data.name, x0 + 5, y0 + titleHeight / 2 + 1);
    const hasParts = rectangle.children !== undefined && isTitled(rectangle);
    const size = this.options.textOf(data);
    if (!hasParts && tall > 2 * titleHeight) {
      context.fillText(size, x0 + 5, y0 + titleHeight * 1.5);
    } else if (hasParts && width > context.measureText(`${data.name}  ${size}`).width + 14) {
      context.textAlign = 'right';
      context.fillText(size, x1 - 6, y0 + titleHeight / 2 + 1);
    }
    context.restore();
  }
}

function pathTo(rectangle: Rectangle | undefined): readonly ReportArea<Button>[] {
  const areas = rectangle?.ancestors().map(({ data }) => data) ?? [];
  return areas.reverse().slice(1);
}

function isTitled({ x0, y0, x1, y1 }: { x0: number; y0: number; x1: number; y1: number }): boolean {
  return x1 - x0 >= minTitled.width && y1 - y0 >= minTitled.height;
}
