// SPDX-License-Identifier: Apache-2.0
// The selection, and the steps that change the picture. None of them writes to the graph.
import { useMutation } from "@tanstack/react-query";
import { EyeOff, Waypoints } from "lucide-react";
import { type KeyboardEvent, type RefObject, useState } from "react";
import { useApi } from "../api/context";
import type { GraphElement, GraphNode, ResultGraph } from "./model";
import type { Renderer } from "./renderer";

export function useExploration(model: ResultGraph, renderer: RefObject<Renderer | null>) {
  const api = useApi();
  const [selected, select] = useState<GraphElement>();
  const [, setRevision] = useState(0);
  const { mutate: expand, error } = useMutation({
    mutationFn: (node: GraphNode) => model.expand(api, node),
    // The button may be disabled by now, and would then keep the keys from working.
    onSuccess() {
      setRevision(model.revision);
      if (document.activeElement?.closest(".inspector footer")) renderer.current?.focus();
    },
  });
  const step = (change: () => void) => {
    change();
    setRevision(model.revision);
    if (selected && !model.has(selected)) select(undefined);
    renderer.current?.focus();
  };
  const dismiss = (node: GraphNode) => step(() => model.dismiss(node));
  const undo = () => step(() => model.undo());
  const press = (event: KeyboardEvent) => {
    const { key, ctrlKey, metaKey, shiftKey, altKey, target } = event;
    if ((target as Element).closest("dialog") || shiftKey || altKey) return;
    const node = selected?.kind === "node" && !ctrlKey && !metaKey ? selected : undefined;
    if (key === "z" && (ctrlKey || metaKey)) undo();
    else if (key === "Escape") step(() => select(undefined));
    else if (node && key === "e") expand(node);
    else if (node && (key === "Delete" || key === "Backspace")) dismiss(node);
    else return;
    event.preventDefault();
  };
  return { selected, select, expand, dismiss, undo, press, error };
}

interface Props {
  model: ResultGraph;
  node: GraphNode;
  onExpand: (node: GraphNode) => void;
  onDismiss?: (node: GraphNode) => void;
}

export function NodeSteps({ model, node, onExpand, onDismiss }: Props) {
  const expansion = model.expansions.get(node.key);
  return (
    <>
      <button
        disabled={expansion?.hasMore === false}
        title="Add its neighbours (E, or a double click)"
        onClick={() => onExpand(node)}
      >
        <Waypoints />
        {expansion?.hasMore ? "Expand more" : "Expand"}
      </button>
      {onDismiss && (
        <button
          title="Remove it from the picture, and not from the graph (Delete)"
          disabled={!model.has(node)}
          onClick={() => onDismiss(node)}
        >
          <EyeOff />
          Dismiss
        </button>
      )}
    </>
  );
}
