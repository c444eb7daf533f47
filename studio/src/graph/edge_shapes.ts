// SPDX-License-Identifier: Apache-2.0
// Edges on a 2D canvas: lines, curves for parallel edges, and loops.
import type { ResultGraph } from "./model";
import { type Box, type Disc, overlap } from "./placement";

interface Point {
  x: number;
  y: number;
}
/** The place of an edge among those between the same two nodes. */
export interface Slot {
  index: number;
  count: number;
  /** Set for all but one of them. */
  isRepeated?: boolean;
}
export interface Shape {
  line: Path2D;
  head: Path2D;
  /** `room` is the greatest width of the text. */
  label: Point & { angle: number; room: number };
}

const HEAD_LENGTH = 8;

export function slotsOf(graph: ResultGraph["graph"]): Map<string, Slot> {
  const bundles = new Map<string, string[]>();
  graph.forEachEdge((key, _, source, target) => {
    const pair = JSON.stringify([source, target].sort());
    if (!bundles.get(pair)?.push(key)) bundles.set(pair, [key]);
  });
  const slots = new Map<string, Slot>();
  for (const keys of bundles.values()) {
    for (const [place, key] of keys.entries()) {
      // An edge in the opposite direction counts from the other side.
      const index = graph.source(key) > graph.target(key) ? keys.length - 1 - place : place;
      slots.set(key, { index, count: keys.length, isRepeated: place > 0 });
    }
  }
  return slots;
}

function step({ x, y }: Point, angle: number, distance: number): Point {
  return { x: x + distance * Math.cos(angle), y: y + distance * Math.sin(angle) };
}

function bearing(from: Point, to: Point): number {
  return Math.atan2(to.y - from.y, to.x - from.x);
}

/** A cubic curve between the rims of two nodes, with the control points `first` and `second`. */
function curve(from: Disc, first: Point, second: Point, to: Disc, room: number): Shape {
  const back = bearing(to, second);
  const start = step(from, bearing(from, first), from.size);
  const tip = step(to, back, to.size + 1);
  const end = step(tip, back, HEAD_LENGTH - 2);
  const [line, head] = [new Path2D(), new Path2D()];
  line.moveTo(start.x, start.y);
  line.bezierCurveTo(first.x, first.y, second.x, second.y, end.x, end.y);
  head.moveTo(tip.x, tip.y);
  for (const side of [-0.4, 0.4]) {
    const { x, y } = step(tip, back + side, HEAD_LENGTH);
    head.lineTo(x, y);
  }
  const middle = (axis: keyof Point) =>
    (start[axis] + 3 * (first[axis] + second[axis]) + end[axis]) / 8;
  const angle = Math.atan(Math.tan(bearing(first, second)));
  return { line, head, label: { x: middle("x"), y: middle("y"), angle, room } };
}

export function linkShape(from: Disc, to: Disc, { index, count }: Slot): Shape {
  const [length, angle] = [Math.hypot(to.x - from.x, to.y - from.y), bearing(from, to)];
  const gap = Math.min(34, length / 4, length / count);
  const control = (share: number) =>
    step(step(from, angle, share * length), angle + Math.PI / 2, gap * (index - (count - 1) / 2));
  const room = gap < 15 ? 0 : length - from.size - to.size - 3 * HEAD_LENGTH;
  return curve(from, control(1 / 3), control(2 / 3), to, room);
}

/** The loops of a node fan out above it, clear of its caption. */
export function loopShape(node: Disc, { index, count }: Slot): Shape {
  const gap = Math.min(1.4, 4.2 / count);
  const angle = -Math.PI / 2 + gap * (index - (count - 1) / 2);
  const control = (side: number) =>
    step(node, angle + side * gap, Math.min(5 * node.size, node.size + 44));
  const shape = curve(node, control(-0.45), control(0.45), node, count > 3 ? 0 : 100);
  return { ...shape, label: { ...shape.label, ...step(shape.label, angle, 9) } };
}

/** Uses the context's font, and its stroke as a halo. Avoids the boxes in `taken`, and adds one. */
export function paintEdgeLabel(
  context: CanvasRenderingContext2D,
  { label }: Shape,
  text: string,
  taken: Box[],
) {
  const length = context.measureText(text).width;
  const [across, down] = [Math.cos(label.angle), Math.abs(Math.sin(label.angle))];
  const box = { ...label, width: length * across + 10 * down, height: length * down + 10 * across };
  if (length >= label.room || taken.some((other) => overlap(box, other))) return;
  taken.push(box);
  context.save();
  context.translate(label.x, label.y);
  context.rotate(label.angle);
  context.strokeText(text, 0, 3);
  context.fillText(text, 0, 3);
  context.restore();
}
