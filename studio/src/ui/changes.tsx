// SPDX-License-Identifier: Apache-2.0
// The changed rows of a commit or a branch.
import { useInfiniteQuery } from "@tanstack/react-query";
import { Equal } from "lucide-react";
import type { GraphApi } from "../api/client";
import { useApi } from "../api/context";
import { member, type Row, type Value } from "../api/json";
import { Badge } from "./controls";
import { ValueText } from "./data_table";
import { Empty, Loaded } from "./states";

interface RowState {
  properties: Row;
  labels?: string[];
  endpoints?: { from: string; to: string };
}
interface Change {
  type: { name: string };
  id: string;
  op: string;
  before?: RowState;
  after?: RowState;
  changed?: string[];
}
interface Page {
  changes: Change[];
  next_page_token?: string;
}

export function Difference({ name, before, after }: { name: string; before: Value; after: Value }) {
  return (
    <div className="difference">
      <span className="muted">{name}</span>
      <div>
        {before !== null && (
          <del>
            <ValueText value={before} />
          </del>
        )}
        {after !== null && (
          <ins>
            <ValueText value={after} />
          </ins>
        )}
      </div>
    </div>
  );
}

function ChangedRow({ change: { type, id, op, before, after, changed } }: { change: Change }) {
  const { endpoints, properties = {} } = after ?? before ?? {};
  return (
    <article className="change">
      <header className="row">
        <Badge state={op} />
        <span className="muted">{type.name}</span>
        <strong>{endpoints ? `${endpoints.from} → ${endpoints.to}` : id}</strong>
      </header>
      {before?.labels && after?.labels && String(before.labels) !== String(after.labels) && (
        <Difference name="(labels)" before={before.labels} after={after.labels} />
      )}
      {(changed ?? Object.keys(properties)).map((name) => (
        <Difference
          key={name}
          name={name}
          before={member(before?.properties, name)}
          after={member(after?.properties, name)}
        />
      ))}
    </article>
  );
}

interface Props {
  cacheKey: unknown[];
  load: (api: GraphApi, page: { limit: number; page_token?: string }) => Promise<unknown>;
}

export function Changes({ cacheKey, load }: Props) {
  const api = useApi();
  const read = useInfiniteQuery({
    queryKey: [api.graph, { changes: cacheKey }],
    queryFn: ({ pageParam }) =>
      load(api, { limit: 100, page_token: pageParam || undefined }) as Promise<Page>,
    initialPageParam: "",
    getNextPageParam: (page) => page.next_page_token,
    select: ({ pages }) => pages.flatMap((page) => page.changes),
  });
  return (
    <Loaded read={read}>
      {(changes) => (
        <div className="scroll">
          {changes.length === 0 && <Empty icon={Equal} title="No rows changed" />}
          {changes.map((change, index) => (
            <ChangedRow key={index} change={change} />
          ))}
          {read.hasNextPage && (
            <footer className="bar">
              <button disabled={read.isFetching} onClick={() => read.fetchNextPage()}>
                Show more changes
              </button>
            </footer>
          )}
        </div>
      )}
    </Loaded>
  );
}
