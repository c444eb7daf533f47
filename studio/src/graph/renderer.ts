// SPDX-License-Identifier: Apache-2.0
// Draws a result graph with Sigma, and handles the pointer.
import Sigma from "sigma";
import {
  createEdgeArrowProgram,
  EdgeLineProgram,
  type NodeLabelDrawingFunction,
  NodePointProgram,
} from "sigma/rendering";
import { animateNodes } from "sigma/utils";
import { themeColor } from "../ui/theme";
import type { LayoutProgress, LayoutRequest } from "./layout_worker";
import type { EdgeAttributes, GraphElement, GraphNode, NodeAttributes, ResultGraph } from "./model";

const FONT = "Inter, sans-serif";
/** Larger graphs are drawn with plain points and lines, and without animation. */
const DETAILED_ELEMENTS = 1500;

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
        stagePadding: 56,
        edgeLabelFont: FONT,
        edgeLabelSize: 10,
        labelGridCellSize: 80,
        labelRenderedSizeThreshold: 4,
        minEdgeThickness: 1,
        minCameraRatio: 0.01,
        maxCameraRatio: 4,
        nodeProgramClasses: { point: NodePointProgram },
        edgeProgramClasses: {
          line: EdgeLineProgram,
          arrow: createEdgeArrowProgram({ lengthToThicknessRatio: 4, widenessToThicknessRatio: 3 }),
        },
        defaultNodeType: "point",
      });
    } catch (cause) {
      throw new Error("the graph view needs WebGL; enable it, or use the table", { cause });
    }
    this.sigma.on("clickNode", ({ node }) => onClick(graph.getNodeAttribute(node, "element")));
    this.sigma.on("clickEdge", ({ edge }) => onClick(graph.getEdgeAttribute(edge, "element")));
    this.sigma.on("clickStage", () => onClick());
    this.sigma.on("enterNode", () => container.classList.add("pointing"));
    this.sigma.on("leaveNode", () => container.classList.remove("pointing"));
    this.observer.observe(container);
  }

  private get isDetailed() {
    return this.graph.order + this.graph.size <= DETAILED_ELEMENTS;
  }

  style(colorOf: (node: GraphNode) => string, selected?: GraphElement) {
    const { graph, isDetailed } = this;
    const selectedKey = selected?.kind === "node" ? selected.key : "";
    const [plain, active] = [themeColor(isDetailed ? "edge" : "border"), themeColor("accent")];
    const radius = Math.max(2, Math.min(9, 42 / Math.sqrt(graph.order)));
    this.sigma.setSettings({
      defaultDrawNodeLabel: labelPainter(false),
      defaultDrawNodeHover: labelPainter(true),
      edgeLabelColor: { color: themeColor("muted") },
      renderEdgeLabels: graph.size <= 30,
      enableEdgeEvents: isDetailed,
      hideEdgesOnMove: !isDetailed,
      nodeReducer: (key, { x, y, label, element }) => ({
        x,
        y,
        label,
        type: isDetailed ? "circle" : "point",
        color: colorOf(element),
        size: radius * Math.min(2.4, 0.8 + Math.sqrt(graph.degree(key)) / 4),
        highlighted: key === selectedKey,
        forceLabel: graph.order <= 50,
      }),
      edgeReducer: (key, { label, element }) => ({
        label,
        type: isDetailed ? "arrow" : "line",
        size: graph.size <= 150 ? 2.2 : 1.4,
        color: element === selected || graph.hasExtremity(key, selectedKey) ? active : plain,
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
      links: graph.mapEdges((_key, _attributes, source, target) => ({
        source: indexes.get(source) ?? 0,
        target: indexes.get(target) ?? 0,
      })),
    } satisfies LayoutRequest);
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

  private stop() {
    this.worker?.terminate();
    this.stopAnimation?.();
  }
}
