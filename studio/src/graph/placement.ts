// SPDX-License-Identifier: Apache-2.0
// Finds places for captions where they cover neither a node nor each other.
import { shorten } from "../ui/format";

/** `x` and `y` are its centre. */
export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}
export interface Disc {
  x: number;
  y: number;
  size: number;
}
export type Caption = Box & { text: string };

const HEIGHT = 14;
/** Where there is room, keeps a caption nearer to its own node than to another. */
const MARGIN = 6;
const CAPTIONS_MAX = 200;
/** Below, above, right, left, and the corners. */
const SIDES = [2, 6, 0, 4, 1, 3, 5, 7].map((eighths) => (eighths * Math.PI) / 4);

export function overlap(a: Box, b: Box, margin = 0): boolean {
  return (
    2 * Math.abs(a.x - b.x) < a.width + b.width + 2 * margin &&
    2 * Math.abs(a.y - b.y) < a.height + b.height + 2 * margin
  );
}

/** Larger nodes choose first. A caption without room is shortened, or else left out. */
export function placeCaptions(
  nodes: (Disc & { key: string; label: string | null })[],
  view: { width: number; height: number },
  measure: (text: string) => number,
) {
  const isInView = ({ x, y, width, height }: Box) =>
    2 * Math.min(x, view.width - x) >= width && 2 * Math.min(y, view.height - y) >= height;
  const square = ({ x, y }: Disc, half: number) => ({ x, y, width: 2 * half, height: 2 * half });
  const taken: Box[] = nodes.map((one) => square(one, one.size + 1));
  const captions = new Map<string, Caption>();
  const candidates = nodes
    .filter((one) => isInView(square(one, 0)))
    .sort((a, b) => b.size - a.size);
  for (const { key, x, y, size, label } of candidates.slice(0, CAPTIONS_MAX)) {
    const places = [...new Set([40, 24, 14].map((length) => shorten(label ?? "", length)))].flatMap(
      (text) => {
        const width = measure(text) + 6;
        return SIDES.map((angle) => ({
          x: x + Math.round(Math.cos(angle)) * (size + 2 + width / 2),
          y: y + Math.sin(angle) * (size + 3 + HEIGHT / 2),
          ...{ width, height: HEIGHT, text },
        }));
      },
    );
    const fits = (margin: number) => (box: Box) =>
      isInView(box) &&
      !taken.some((one) => overlap(box, one, margin) && (one.x !== x || one.y !== y));
    const place = places.find(fits(MARGIN)) ?? places.find(fits(0));
    if (!place) continue;
    taken.push(place);
    captions.set(key, place);
  }
  return { captions, taken };
}
