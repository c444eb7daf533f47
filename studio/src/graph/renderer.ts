// SPDX-License-Identifier: Apache-2.0
// Draws a result graph with Sigma, and handles the pointer. Sigma has only straight edges, so
// it draws only those of a large graph. The others are painted on a layer below the nodes.
import Sigma from "sigma";
import { EdgeLineProgram, type NodeLabelDrawingFunction, NodePointProgram } from "sigma/rendering";
import { animateNodes } from "sigma/utils";
import { paletteColor, themeColor } from "../ui/theme";
import {
  type Disc,
  linkShape,
  loopShape,
  paintEdgeLabel,
  type Shape,
  type Slot,
  slotsOf,
} from "./edge_shapes";
import type { LayoutProgress, LayoutRequest } from "./layout_worker";
import {
  captionOf,
  type Coloring,
  type EdgeAttributes,
  type GraphElement,
  type NodeAttributes,
  type ResultGraph,
} from "./model";

const FONT = "Inter, sans-serif";
/** Larger graphs are drawn with plain points and lines, and without animation. */
const DETAILED_ELEMENTS = 1500;
const LABELLED_EDGES = 30;

function labelPainter(hasRing: boolean): NodeLabelDrawingFunction<NodeAttributes, EdgeAttributes> {
  const [text, surface] = [themeColor("text"), themeColor("surface")];
  return (context, { x, y, size, label, color }) => {
    if (hasRing) {
      Object.assign(context, { strokeStyle: color, lineWidth: 2 });
      context.beginPath();
      context.arc(x, y, size + 3, 0, 2 * Math.PI);
      context.stroke();
    }
    Object.assign(context, {
      font: `500 11px ${FONT}`,
      textAlign: "center",
      lineJoin: "round",
      lineWidth: 4,
      strokeStyle: surface,
      fillStyle: text,
    });
    context.strokeText(label ?? "", x, y + size + 15);
    context.fillText(label ?? "", x, y + size + 15);
  };
}

export class Renderer {
  private readonly sigma: Sigma<NodeAttributes, EdgeAttributes>;
  private readonly observer = new ResizeObserver(() => this.sigma.scheduleRefresh());
  private readonly layer: CanvasRenderingContext2D | null;
  private slots = new Map<string, Slot>();
  /** The edges of `layer`. */
  private painted = new Set<string>();
  private worker?: Worker;
  private stopAnimation?: () => void;

  constructor(
    private readonly container: HTMLElement,
    private readonly graph: ResultGraph["graph"],
    onClick: (element?: GraphElement) => void,
  ) {
    try {
      this.sigma = new Sigma<NodeAttributes, EdgeAttributes>(graph, container, {
        allowInvalidContainer: true,
        stagePadding: 64,
        labelGridCellSize: 80,
        labelRenderedSizeThreshold: 4,
        minEdgeThickness: 1,
        minCameraRatio: 0.01,
        maxCameraRatio: 4,
        nodeProgramClasses: { point: NodePointProgram },
        edgeProgramClasses: { line: EdgeLineProgram },
        defaultNodeType: "point",
      });
    } catch (cause) {
      throw new Error("the graph view needs WebGL; enable it, or use the table", { cause });
    }
    this.sigma.on("clickNode", ({ node }) => onClick(graph.getNodeAttribute(node, "element")));
    this.sigma.on("clickStage", ({ event }) => onClick(this.edgeAt(event)));
    this.layer = this.sigma.createCanvas("curves", { beforeLayer: "nodes" }).getContext("2d");
    this.sigma.resize(true);
    this.sigma.on("afterRender", () => {
      if (!this.layer) return;
      this.reset(this.layer, devicePixelRatio);
      this.paintEdges(this.layer, this.painted);
    });
    this.sigma.on("enterNode", () => container.classList.add("pointing"));
    this.sigma.on("leaveNode", () => container.classList.remove("pointing"));
    this.observer.observe(container);
  }

  private get isDetailed() {
    return this.graph.order + this.graph.size <= DETAILED_ELEMENTS;
  }

  style(colorOf: Coloring["colorOf"], selected?: GraphElement) {
    const { graph, isDetailed } = this;
    const selectedKey = selected?.kind === "node" ? selected.key : "";
    const [plain, active] = [themeColor(isDetailed ? "edge" : "border"), themeColor("accent")];
    const radius = Math.max(isDetailed ? 3.5 : 2, Math.min(11, 42 / Math.sqrt(graph.order)));
    this.slots = slotsOf(graph);
    const needsLayer = (key: string) =>
      isDetailed || graph.isSelfLoop(key) || this.slots.get(key)?.count !== 1;
    this.painted = new Set(graph.filterEdges(needsLayer).slice(0, DETAILED_ELEMENTS));
    this.sigma.setSettings({
      defaultDrawNodeLabel: labelPainter(false),
      defaultDrawNodeHover: labelPainter(true),
      hideEdgesOnMove: !isDetailed,
      nodeReducer: (key, { x, y, element }) => ({
        x,
        y,
        label: captionOf(element),
        type: isDetailed ? "circle" : "point",
        color: colorOf(element) ?? paletteColor(-1),
        size: radius * Math.min(2.4, 0.8 + Math.sqrt(graph.degree(key)) / 4),
        highlighted: key === selectedKey,
        forceLabel: graph.order <= 50,
      }),
      edgeReducer: (key, { element }) => ({
        hidden: this.painted.has(key),
        size: 1.4,
        color:
          colorOf(element) ??
          (element === selected || graph.hasExtremity(key, selectedKey) ? active : plain),
      }),
    });
  }

  layOut() {
    this.stop();
    const { graph } = this;
    const indexes = new Map(graph.nodes().map((key, index) => [key, index]));
    const finish = () => {
      this.container.ariaBusy = "false";
    };
    this.container.ariaBusy = "true";
    this.worker = new Worker("studio/layout.js");
    this.worker.onmessage = ({ data: { positions, isDone } }: MessageEvent<LayoutProgress>) => {
      const positionOf = (key: string) => {
        const offset = 2 * (indexes.get(key) ?? 0);
        return { x: positions[offset] ?? 0, y: positions[offset + 1] ?? 0 };
      };
      if (isDone && this.isDetailed && !matchMedia("(prefers-reduced-motion)").matches) {
        const targets = Object.fromEntries(graph.mapNodes((key) => [key, positionOf(key)]));
        this.stopAnimation = animateNodes(graph, targets, { duration: 350 }, finish);
        return;
      }
      graph.updateEachNodeAttributes((key, old) => ({ ...old, ...positionOf(key) }), {
        attributes: ["x", "y"],
      });
      if (isDone) finish();
    };
    this.worker.postMessage({
      nodes: graph.mapNodes((_, { x, y }) => ({ x, y })),
      // Parallel edges pull no harder than one.
      links: graph
        .filterEdges((key) => !graph.isSelfLoop(key) && !this.slots.get(key)?.isRepeated)
        .map((key) => ({
          source: indexes.get(graph.source(key)) ?? 0,
          target: indexes.get(graph.target(key)) ?? 0,
        })),
    } satisfies LayoutRequest);
  }

  /** The current view as a PNG, at twice its size. */
  image(): Promise<Blob | null> {
    const { sigma, graph } = this;
    const canvas = document.createElement("canvas");
    const context = canvas.getContext("2d");
    if (!context) return Promise.resolve(null);
    this.reset(context, 2);
    context.fillStyle = themeColor("surface");
    context.fillRect(0, 0, canvas.width, canvas.height);
    this.paintEdges(context, graph.edges());
    for (const key of graph.nodes()) {
      const { x, y, size, color } = this.disc(key);
      context.fillStyle = color;
      context.beginPath();
      context.arc(x, y, size, 0, 2 * Math.PI);
      context.fill();
    }
    const paintLabel = labelPainter(false);
    for (const key of sigma.getNodeDisplayedLabels())
      paintLabel(context, this.disc(key), sigma.getSettings());
    return new Promise((resolve) => canvas.toBlob(resolve));
  }

  zoom(factor: number) {
    void this.sigma.getCamera().animatedZoom({ factor });
  }

  fit() {
    void this.sigma.getCamera().animatedReset();
  }

  /** Moves by a fraction of the view. */
  pan(right: number, up: number) {
    const camera = this.sigma.getCamera();
    const { x, y, ratio } = camera.getState();
    void camera.animate({ x: x + right * ratio, y: y + up * ratio }, { easing: "quadraticOut" });
  }

  destroy() {
    this.stop();
    this.observer.disconnect();
    this.sigma.kill();
  }

  private disc(key: string): Disc & { color: string; label: string | null } {
    const {
      x = 0,
      y = 0,
      size,
      color = "",
      label = null,
    } = this.sigma.getNodeDisplayData(key) ?? {};
    return {
      ...this.sigma.framedGraphToViewport({ x, y }),
      size: this.sigma.scaleSize(size),
      color,
      label,
    };
  }

  private shapes(keys: Iterable<string>): [string, Shape][] {
    return [...keys]
      .filter((key) => this.graph.hasEdge(key))
      .map((key) => {
        const [source, target] = this.graph.extremities(key);
        const [from, slot] = [this.disc(source), this.slots.get(key) ?? { index: 0, count: 1 }];
        return [
          key,
          source === target ? loopShape(from, slot) : linkShape(from, this.disc(target), slot),
        ];
      });
  }

  private reset(context: CanvasRenderingContext2D, scale: number) {
    const { width, height } = this.sigma.getDimensions();
    Object.assign(context.canvas, { width: scale * width, height: scale * height });
    context.scale(scale, scale);
  }

  private paintEdges(context: CanvasRenderingContext2D, keys: Iterable<string>) {
    const shapes = this.shapes(keys);
    context.lineWidth = this.graph.size <= 150 ? 1.5 : 1;
    for (const [key, { line, head }] of shapes) {
      context.strokeStyle = context.fillStyle = this.sigma.getEdgeDisplayData(key)?.color ?? "";
      context.stroke(line);
      if (this.isDetailed) context.fill(head);
    }
    // Zooming in makes room for the labels of a larger graph.
    if (this.graph.size * this.sigma.getCamera().ratio ** 2 > LABELLED_EDGES) return;
    Object.assign(context, {
      font: `10px ${FONT}`,
      textAlign: "center",
      lineJoin: "round",
      lineWidth: 6,
      strokeStyle: themeColor("surface"),
      fillStyle: themeColor("muted"),
    });
    for (const [key, shape] of shapes)
      paintEdgeLabel(context, shape, this.graph.getEdgeAttribute(key, "element").type);
  }

  private edgeAt({ x, y }: { x: number; y: number }) {
    const { layer } = this;
    if (!layer) return;
    const shapes = this.shapes(this.painted);
    for (const width of [3, 12]) {
      layer.lineWidth = width;
      const hit = shapes.find(([, { line }]) =>
        layer.isPointInStroke(line, x * devicePixelRatio, y * devicePixelRatio),
      );
      if (hit) return this.graph.getEdgeAttribute(hit[0], "element");
    }
  }

  private stop() {
    this.worker?.terminate();
    this.stopAnimation?.();
  }
}
