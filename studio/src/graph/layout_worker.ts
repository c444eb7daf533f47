// SPDX-License-Identifier: Apache-2.0
// Computes a force-directed layout, and posts the positions as it improves them.
import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from "d3-force";

export interface LayoutRequest {
  nodes: { x: number; y: number }[];
  links: { source: number; target: number }[];
  /** The width of the view over its height. A small layout is stretched to fill it. */
  aspect: number;
}
export interface LayoutProgress {
  positions: Float32Array;
  isDone: boolean;
}

const REPORT_MS = 500;

onmessage = ({ data: { nodes, links, aspect } }: MessageEvent<LayoutRequest>) => {
  const isLarge = nodes.length > 500;
  const simulation = forceSimulation(nodes)
    .force("links", forceLink(links).distance(80))
    .force(
      "charge",
      forceManyBody()
        .strength(-300)
        .theta(isLarge ? 1.4 : 0.9),
    )
    .force("overlap", isLarge ? null : forceCollide(42))
    // Screens are wider than they are high.
    .force("x", forceX().strength(0.05))
    .force("y", forceY().strength(0.13))
    .alphaDecay(isLarge ? 0.06 : 0.023)
    .stop();
  const extent = (axis: "x" | "y") =>
    1 + Math.max(...nodes.map((one) => one[axis])) - Math.min(...nodes.map((one) => one[axis]));
  const isDone = () => simulation.alpha() < simulation.alphaMin();
  while (!isDone()) {
    const deadline = performance.now() + REPORT_MS;
    while (!isDone() && performance.now() < deadline) simulation.tick(20);
    const wanted = isLarge ? 1 : (aspect * extent("y")) / extent("x");
    const stretch = Math.min(1.6, Math.max(0.5, wanted));
    const positions = new Float32Array(nodes.flatMap(({ x, y }) => [stretch * x, y]));
    postMessage({ positions, isDone: isDone() } satisfies LayoutProgress);
  }
};
