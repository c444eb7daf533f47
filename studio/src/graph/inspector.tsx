// SPDX-License-Identifier: Apache-2.0
import { Pencil, X } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { useApi, useRead, useWriteRights } from "../api/context";
import type { Row } from "../api/json";
import type { Schema } from "../api/schema";
import { IconButton, Segments } from "../ui/controls";
import { ValueText } from "../ui/data_table";
import { Loaded } from "../ui/states";
import {
  captionOf,
  elementOf,
  type GraphElement,
  type GraphNode,
  matchElement,
  type ResultGraph,
} from "./model";
import { NodeEditor } from "./node_editor";
import { Blame, Finders, RowHistory } from "./node_history";

interface Props {
  element: GraphElement;
  schema: Schema;
  model: ResultGraph;
  isFixed?: boolean;
  onClose: () => void;
  children: ReactNode;
}

function Heading({ type, title, onClose }: { type: string; title: string; onClose: () => void }) {
  return (
    <header className="row">
      <div className="grow">
        <p className="muted">{type}</p>
        <h2>{title}</h2>
      </div>
      <IconButton icon={X} label="Close inspector" onClick={onClose} />
    </header>
  );
}

function Properties({ properties }: { properties: Row }) {
  const entries = Object.entries(properties);
  return (
    <dl className="scroll">
      {entries.length === 0 && <dt>No properties</dt>}
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            <ValueText value={value} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** `children` are the properties. */
function Details({ children, ...row }: Pick<Props, "element" | "schema" | "children">) {
  const [tab, setTab] = useState("Properties");
  return (
    <>
      <Finders {...row} />
      <Segments
        label="Details"
        options={["Properties", "Blame", "History"]}
        value={tab}
        onChange={setTab}
      />
      {tab === "Properties" && children}
      {tab === "Blame" && <Blame {...row} />}
      {tab === "History" && <RowHistory {...row} />}
    </>
  );
}

/** Reads the node again, because the result may be older than the last edit. */
function NodeDetails({
  element,
  schema,
  model,
  isFixed,
  onClose,
  children,
}: Props & { element: GraphNode }) {
  const [isEditing, setEditing] = useState(false);
  const { mayWrite } = useWriteRights();
  const isPast = useApi().state.snapshot !== undefined;
  const read = useRead(["node", element.key], async (api) => {
    const { rows } = await api.cypher(`${matchElement(schema, element)} RETURN n`, {
      id: element.id,
    });
    const found = elementOf(schema, rows[0]?.n);
    if (found?.kind !== "node") throw new Error("this node no longer exists on the branch");
    return found;
  });
  const node = read.data ?? element;
  useEffect(() => {
    if (model.has(node)) model.put(node);
  }, [model, node]);
  return (
    <>
      <Heading type={node.labels.join(", ") || "Node"} title={captionOf(node)} onClose={onClose} />
      <Details element={node} schema={schema}>
        <Loaded read={read}>{({ properties }) => <Properties properties={properties} />}</Loaded>
      </Details>
      <footer className="bar">
        {children}
        <button
          disabled={isPast || isFixed || !mayWrite || !read.isSuccess}
          onClick={() => setEditing(true)}
        >
          <Pencil />
          Edit
        </button>
      </footer>
      {isEditing && <NodeEditor node={node} schema={schema} onClose={() => setEditing(false)} />}
    </>
  );
}

export function Inspector(props: Props) {
  const { element, onClose } = props;
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus(), [element]);
  return (
    <aside className="inspector" aria-label="Inspector" ref={panel} tabIndex={-1}>
      {element.kind === "node" ? (
        <NodeDetails key={element.key} {...props} element={element} />
      ) : (
        <>
          <Heading
            type={element.type}
            title={props.model.endsOf(element).join(" → ")}
            onClose={onClose}
          />
          <Details element={element} schema={props.schema}>
            <Properties properties={element.properties} />
          </Details>
        </>
      )}
    </aside>
  );
}
