// SPDX-License-Identifier: Apache-2.0
// The changed rows of a commit or a branch.
import { useInfiniteQuery } from "@tanstack/react-query";
import { Equal } from "lucide-react";
import type { ReactNode } from "react";
import {
  type Change,
  changesOf,
  type NamedNode,
  nodeOf,
  type Page,
  type RowState,
  type SchemaChange,
} from "../api/changes";
import type { GraphApi } from "../api/client";
import { useApi } from "../api/context";
import { type Row, stringify, type Value } from "../api/json";
import { captionFor, useCaptions } from "../graph/captions";
import { reveal, versionOf } from "./contrast";
import { Badge } from "./controls";
import { Difference, useContrast } from "./difference";
import { Empty, Loaded } from "./states";

export function nodeCaption({ type, id, labels, properties }: NamedNode): string {
  return reveal(captionFor(labels ?? [type], properties, id));
}

export function Ends({ ends: [from, to] }: { ends: [NamedNode, NamedNode] }) {
  return (
    <>
      <bdi title={`${from.type} ${from.id}`}>{nodeCaption(from)}</bdi>
      <span className="muted"> → </span>
      <bdi title={`${to.type} ${to.id}`}>{nodeCaption(to)}</bdi>
    </>
  );
}

/** Captions are not unique, so the id of a node follows its caption. */
export function NodeName({ node }: { node: NamedNode }) {
  const [caption, id] = [nodeCaption(node), reveal(node.id)];
  const isRepeated = [id, `${node.labels?.[0] ?? node.type} ${id}`].includes(caption);
  return (
    <>
      <bdi>{caption}</bdi> {!isRepeated && <bdi className="row-id">{id}</bdi>}
    </>
  );
}

function Update({ change, before, after }: { change: Change; before: RowState; after: RowState }) {
  const { changed = [], changed_before: earlierNames = changed } = change;
  const endName = (node?: NamedNode) =>
    versionOf(
      node && `${captionFor(node.labels ?? [node.type], node.properties, node.id)} (${node.id})`,
    );
  const version = ({ properties, typed }: RowState, name: string, index: number) =>
    Object.hasOwn(properties, name)
      ? versionOf(typed?.[index] ?? properties[name], typed?.[index] !== undefined)
      : versionOf(undefined);
  return (
    <>
      {stringify(before.labels) !== stringify(after.labels) && (
        <Difference
          name="(labels)"
          before={versionOf(before.labels ?? [])}
          after={versionOf(after.labels ?? [])}
        />
      )}
      {["(from)", "(to)"].map((name, index) => {
        const [old, now] = [before.ends?.[index], after.ends?.[index]];
        return (
          old?.id !== now?.id && (
            <Difference key={name} name={name} before={endName(old)} after={endName(now)} />
          )
        );
      })}
      {changed.map((name, index) => (
        <Difference
          key={name}
          name={name}
          before={version(before, earlierNames[index] ?? name, index)}
          after={version(after, name, index)}
        />
      ))}
    </>
  );
}

function Property({ name, value }: { name: string; value: Value }) {
  const { lines, toggle } = useContrast([versionOf(value), versionOf(null)]);
  return (
    <span>
      <bdi className="muted">{reveal(name)}</bdi> {lines[0]}
      {toggle}
    </span>
  );
}

function WholeRow({ properties, isDeleted }: { properties: Row; isDeleted: boolean }) {
  const Mark = isDeleted ? "del" : "ins";
  const values = Object.entries(properties).filter(([, value]) => value !== null);
  if (values.length === 0) return null;
  return (
    <Mark className="whole-row">
      {values.map(([name, value]) => (
        <Property key={name} name={name} value={value} />
      ))}
    </Mark>
  );
}

interface RowProps {
  change: Change;
  /** A heading above the row names its type and operation. */
  isGrouped?: boolean;
  /** A link has led to the row, so it scrolls into view. */
  isSought?: boolean;
  action?: ReactNode;
  children?: ReactNode;
}

export function ChangeName({ change }: { change: Change }) {
  const { ends } = change.after ?? change.before ?? {};
  return ends ? <Ends ends={ends} /> : <NodeName node={nodeOf(change)} />;
}

function scrollTo(element: HTMLElement | null) {
  element?.scrollIntoView({ block: "center" });
}

export function ChangedRow({ change, isGrouped, isSought, action, children }: RowProps) {
  useCaptions();
  const { type, id, op, before, after } = change;
  const { properties = {} } = after ?? before ?? {};
  return (
    <article className="change" aria-current={isSought} ref={isSought ? scrollTo : undefined}>
      <header className="row">
        {!isGrouped && <Badge state={op} />}
        {!isGrouped && <span className="muted">{type.name}</span>}
        <strong className="grow" title={id}>
          <ChangeName change={change} />
        </strong>
        {action}
      </header>
      {before && after ? (
        <Update change={change} before={before} after={after} />
      ) : (
        <WholeRow properties={properties} isDeleted={!after} />
      )}
      {children}
    </article>
  );
}

export function SchemaDifference({ type, edge, property, change, before, after }: SchemaChange) {
  return (
    <article className="change schema-change">
      <header className="row">
        <Badge state={change} />
        <strong>
          {type ?? edge}
          {property && `.${property}`}
        </strong>
      </header>
      {before !== after && (
        <Difference name="Declaration" before={versionOf(before)} after={versionOf(after)} />
      )}
    </article>
  );
}

interface Props {
  showsSchema?: boolean;
  cacheKey: unknown[];
  load: (api: GraphApi, page: { limit: number; page_token?: string }) => Promise<unknown>;
}

export function Changes({ showsSchema, cacheKey, load }: Props) {
  const api = useApi();
  const read = useInfiniteQuery({
    queryKey: [api.graph, { changes: cacheKey }],
    queryFn: ({ pageParam }) =>
      load(api, { limit: 100, page_token: pageParam || undefined }) as Promise<Page>,
    initialPageParam: "",
    getNextPageParam: (page) => page.next_page_token,
    select: ({ pages }) => ({
      changes: pages.flatMap(changesOf),
      schema: (showsSchema && pages[0]?.schema_changes) || [],
    }),
  });
  return (
    <Loaded read={read}>
      {({ changes, schema }) => (
        <div className="scroll">
          {schema.map((one, index) => (
            <SchemaDifference key={index} {...one} type={one.type_name} />
          ))}
          {changes.length + schema.length === 0 && <Empty icon={Equal} title="No rows changed" />}
          {changes.map((change, index) => (
            <ChangedRow key={index} change={change} />
          ))}
          {read.hasNextPage && (
            <footer className="bar">
              <button type="button" disabled={read.isFetching} onClick={() => read.fetchNextPage()}>
                Show more changes
              </button>
            </footer>
          )}
        </div>
      )}
    </Loaded>
  );
}
