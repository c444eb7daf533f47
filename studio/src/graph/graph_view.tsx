// SPDX-License-Identifier: Apache-2.0
import { Maximize, Minus, Plus } from "lucide-react";
import { type KeyboardEvent, type RefObject, useEffect, useRef } from "react";
import { Dot, IconButton } from "../ui/controls";
import { shorten } from "../ui/format";
import { useTheme } from "../ui/theme";
import { useCaptions } from "./captions";
import type { Coloring, GraphElement, GraphNode, ResultGraph } from "./model";
import { Renderer } from "./renderer";

interface Props {
  model: ResultGraph;
  colorBy?: string;
  /** Replaces `colorBy`. */
  coloring?: Coloring;
  label?: string;
  ref?: RefObject<Renderer | null>;
  selected?: GraphElement;
  onClick: (element?: GraphElement) => void;
  /** A double click on a node. */
  onOpen?: (node: GraphNode) => void;
}

const KEYS: Record<string, (renderer: Renderer) => void> = {
  ArrowLeft: (renderer) => renderer.pan(-0.1, 0),
  ArrowRight: (renderer) => renderer.pan(0.1, 0),
  ArrowUp: (renderer) => renderer.pan(0, 0.1),
  ArrowDown: (renderer) => renderer.pan(0, -0.1),
  "+": (renderer) => renderer.zoom(1.5),
  "-": (renderer) => renderer.zoom(1 / 1.5),
  "0": (renderer) => renderer.fit(),
};

export function GraphView({
  model,
  colorBy = "",
  coloring,
  label = "Result graph",
  ref,
  selected,
  onClick,
  onOpen,
}: Props) {
  const container = useRef<HTMLDivElement>(null);
  const renderer = useRef<Renderer>(null);
  const theme = useTheme();
  const captions = useCaptions();
  const { order, size } = model.graph;
  useEffect(() => {
    if (!container.current) return;
    const created = new Renderer(container.current, model.graph, onClick, onOpen);
    renderer.current = created;
    if (ref) ref.current = created;
    return () => created.destroy();
  }, [model, onClick, onOpen, ref]);
  useEffect(
    () => renderer.current?.style((coloring ?? model.coloring(colorBy)).colorOf, selected),
    [model, onClick, onOpen, colorBy, coloring, captions, selected, theme, order, size],
  );
  useEffect(() => renderer.current?.layOut(), [model, onClick, onOpen, order, size]);
  const press = ({ key }: Pick<KeyboardEvent, "key">) => {
    if (renderer.current) KEYS[key]?.(renderer.current);
  };
  return (
    <div className="stage dotted">
      <div
        className="canvas"
        ref={container}
        role="application"
        aria-label={label}
        tabIndex={0}
        onKeyDown={press}
      />
      <div className="legend row wrap">
        {(coloring ?? model.coloring(colorBy)).groups
          .slice(0, colorBy ? 8 : 10)
          .map(({ name, count, color }) => (
            <span className="chip" key={name}>
              <Dot color={color} />
              {shorten(name, 24)}
              <span className="muted">{count.toLocaleString("en")}</span>
            </span>
          ))}
      </div>
      <div className="zoom">
        <IconButton icon={Plus} label="Zoom in" onClick={() => press({ key: "+" })} />
        <IconButton icon={Minus} label="Zoom out" onClick={() => press({ key: "-" })} />
        <IconButton icon={Maximize} label="Fit to view" onClick={() => press({ key: "0" })} />
      </div>
    </div>
  );
}
