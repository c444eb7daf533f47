// SPDX-License-Identifier: Apache-2.0
// Draws a result graph with Sigma, and handles the pointer. Sigma has only straight edges, so
// it draws only those of a large graph. The others are painted on a layer below the nodes.
import Sigma from "sigma";
import { EdgeLineProgram, NodePointProgram } from "sigma/rendering";
import { animateNodes } from "sigma/utils";
import { paletteColor, themeColor } from "../ui/theme";
import {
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
  type GraphNode,
  type NodeAttributes,
  type ResultGraph,
} from "./model";
import { type Caption, type Disc, placeCaptions } from "./placement";

const FONT = "Inter, sans-serif";
/** Larger graphs are drawn with plain points and lines, and without animation. */
const DETAILED_ELEMENTS = 1500;
const LABELLED_EDGES = 30;
/** Smaller nodes get no caption, and do not displace one. */
const CAPTIONED_RADIUS = 4;

function setTextStyle(context: CanvasRenderingContext2D, font = "500 11px", color = "text") {
  Object.assign(context, {
    font: `${font} ${FONT}`,
    textAlign: "center",
    lineJoin: "round",
    lineWidth: 5,
    strokeStyle: themeColor("surface"),
    fillStyle: themeColor(color),
  });
}

type Drawn = Disc & { color: string; label: string | null };

/** A ring, and the whole caption on top of the placed one. */
function paintHover(context: CanvasRenderingContext2D, node: Drawn, place?: Caption) {
  setTextStyle(context);
  const width = context.measureText(node.label ?? "").width + 6;
  const x = place
    ? place.x + (Math.sign(Math.round(place.x - node.x)) * (width - place.width)) / 2
    : node.x;
  const y = place?.y ?? node.y + node.size + 11;
  context.lineWidth = 8;
  context.strokeRect(x - width / 2 + 4, y - 4, width - 8, 8);
  context.fillText(node.label ?? "", x, y + 4);
  Object.assign(context, { strokeStyle: node.color, lineWidth: 2 });
  context.beginPath();
  context.arc(node.x, node.y, node.size + 3, 0, 2 * Math.PI);
  context.stroke();
}

export class Renderer {
  private readonly sigma: Sigma<NodeAttributes, EdgeAttributes>;
  private readonly observer = new ResizeObserver(() => this.sigma.scheduleRefresh());
  private readonly layer: CanvasRenderingContext2D | null;
  private slots = new Map<string, Slot>();
  /** The edges of `layer`. */
  private painted = new Set<string>();
  private captions = new Map<string, Caption>();
  private selectedKey = "";
  private worker?: Worker;
  private stopAnimation?: () => void;

  constructor(
    private readonly container: HTMLElement,
    private readonly graph: ResultGraph["graph"],
    onClick: (element?: GraphElement) => void,
    onOpen?: (node: GraphNode) => void,
  ) {
    try {
      this.sigma = new Sigma<NodeAttributes, EdgeAttributes>(graph, container, {
        allowInvalidContainer: true,
        stagePadding: 64,
        labelGridCellSize: 80,
        labelRenderedSizeThreshold: CAPTIONED_RADIUS,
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
    this.listen(onClick, onOpen);
    this.layer = this.sigma.createCanvas("curves", { beforeLayer: "nodes" }).getContext("2d");
    const text = this.sigma.createCanvas("captions", { afterLayer: "nodes" }).getContext("2d");
    this.sigma.resize(true);
    this.sigma.on("afterRender", () => {
      if (!this.layer || !text) return;
      this.reset(this.layer, devicePixelRatio);
      this.paintEdges(this.layer, this.painted);
      this.reset(text, devicePixelRatio);
      this.paintText(text);
      const key = this.selectedKey;
      if (graph.hasNode(key)) paintHover(text, this.disc(key), this.captions.get(key));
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
    const radius = Math.max(isDetailed ? 3.5 : 2, Math.min(11, 42 / Math.sqrt(graph.order || 1)));
    this.selectedKey = selectedKey;
    this.slots = slotsOf(graph);
    const needsLayer = (key: string) =>
      isDetailed || graph.isSelfLoop(key) || this.slots.get(key)?.count !== 1;
    this.painted = new Set(graph.filterEdges(needsLayer).slice(0, DETAILED_ELEMENTS));
    this.sigma.setSettings({
      defaultDrawNodeLabel: () => undefined,
      defaultDrawNodeHover: (context, node) =>
        paintHover(context, node, this.captions.get(node.key)),
      hideEdgesOnMove: !isDetailed,
      nodeReducer: (key, { x, y, element }) => ({
        x,
        y,
        label: captionOf(element),
        type: isDetailed ? "circle" : "point",
        color: colorOf(element) ?? paletteColor(-1),
        size: radius * Math.min(2.4, 0.8 + Math.sqrt(graph.degree(key)) / 4),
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
      aspect: this.container.clientWidth / this.container.clientHeight || 2,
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
    const { graph } = this;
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
    this.paintText(context);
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

  focus() {
    this.container.focus();
  }

  destroy() {
    this.stop();
    this.observer.disconnect();
    this.sigma.kill();
  }

  private listen(onClick: (element?: GraphElement) => void, onOpen?: (node: GraphNode) => void) {
    let clicked: GraphElement | undefined;
    this.sigma.on("clickNode", ({ node }) =>
      onClick((clicked = this.graph.getNodeAttribute(node, "element"))),
    );
    this.sigma.on("clickStage", ({ event }) => onClick((clicked = this.edgeAt(event))));
    // The first click opens the inspector, which moves the node away from the second.
    this.sigma.getMouseCaptor().on("doubleClick", (event) => {
      if (!onOpen || clicked?.kind !== "node") return;
      event.preventSigmaDefault();
      onOpen(clicked);
    });
  }

  private disc(key: string): Drawn {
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
  }

  private paintText(context: CanvasRenderingContext2D) {
    const { sigma, graph } = this;
    // In a large graph, Sigma selects the nodes that get a caption.
    const keys = this.isDetailed ? graph.nodes() : [...sigma.getNodeDisplayedLabels()];
    setTextStyle(context);
    const { captions, taken } = placeCaptions(
      keys
        .map((key) => ({ key, ...this.disc(key) }))
        .filter(({ size }) => size >= CAPTIONED_RADIUS),
      sigma.getDimensions(),
      (text) => context.measureText(text).width,
    );
    this.captions = captions;
    for (const { text, x, y } of captions.values()) {
      context.strokeText(text, x, y + 4);
      context.fillText(text, x, y + 4);
    }
    // Zooming in makes room for the labels of a larger graph.
    if (this.graph.size * this.sigma.getCamera().ratio ** 2 > LABELLED_EDGES) return;
    setTextStyle(context, "10px", "muted");
    for (const [key, shape] of this.shapes(this.painted))
      paintEdgeLabel(context, shape, this.graph.getEdgeAttribute(key, "element").type, taken);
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
