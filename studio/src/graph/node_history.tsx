// SPDX-License-Identifier: Apache-2.0
// Who set each property of a node or edge, and the commits that changed it.
import { useState } from "react";
import { useRead } from "../api/context";
import type { Value } from "../api/json";
import type { Schema } from "../api/schema";
import { versionOf } from "../ui/contrast";
import { ValueText } from "../ui/data_table";
import { Difference } from "../ui/difference";
import { timeOf } from "../ui/format";
import { linkTo } from "../ui/location";
import { Loaded } from "../ui/states";
import { type GraphElement, matchElement } from "./model";

const PAGE_CHANGES = 200;
const CAUSE = "commit, actor, time, purpose, complete";

interface Cause {
  commit: string;
  actor: string | null;
  time: string;
  purpose: string | null;
  merged_by?: string | null;
  complete: boolean;
}
interface Change extends Cause {
  property: string | null;
  before: Value;
  after: Value;
}
interface Props {
  element: GraphElement;
  schema: Schema;
}

function Byline({ commit, actor, time, purpose, merged_by, complete }: Cause) {
  return (
    <div className="byline small">
      <a href={linkTo({ page: "history", commit })}>{purpose || `Commit …${commit.slice(-8)}`}</a>
      <p className="muted">
        {complete
          ? [actor, timeOf(time), merged_by && `merged by ${merged_by}`].filter(Boolean).join(" · ")
          : `${timeOf(time)} or earlier; older history has expired`}
      </p>
    </div>
  );
}

const keyOf = (element: GraphElement) =>
  element.kind === "node" ? element.key : [element.type, element.id];

interface Blamed extends Cause {
  property: string;
  value: Value;
  finders: { actor: string | null }[];
}

function useBlame({ element, schema }: Props) {
  const columns = `property, value, merged_by, finders, ${CAUSE}`;
  return useRead(["blame", keyOf(element)], (api) =>
    api.cypher<Blamed>(
      `${matchElement(schema, element)} CALL history.blame(n) YIELD ${columns} RETURN ${columns}`,
      { id: element.id },
    ),
  );
}

function FoundBy({ rows, least }: { rows: Blamed[]; least: number }) {
  const actors = new Set(
    rows.flatMap(({ finders }) => finders.flatMap(({ actor }) => actor ?? [])),
  );
  return (
    actors.size >= least && (
      <p className="muted small finders">Found by {[...actors].sort().join(", ")}</p>
    )
  );
}

/** Names every actor who has written one of the row's values, or found it in place. */
export function Finders(props: Props) {
  return <FoundBy rows={useBlame(props).data?.rows ?? []} least={1} />;
}

export function Blame(props: Props) {
  const read = useBlame(props);
  return (
    <Loaded read={read}>
      {({ rows }) => (
        <dl className="scroll">
          {rows.map((row, index) => (
            <div key={index}>
              <dt>{row.property}</dt>
              <dd>
                <ValueText value={row.value} />
                <Byline {...row} />
                <FoundBy rows={[row]} least={2} />
              </dd>
            </div>
          ))}
        </dl>
      )}
    </Loaded>
  );
}

export function RowHistory({ element, schema }: Props) {
  const [limit, setLimit] = useState(PAGE_CHANGES);
  const columns = `property, before, after, ${CAUSE}`;
  const read = useRead(
    ["changes", keyOf(element), limit],
    async (api) => {
      const { rows } = await api.typed(
        `${matchElement(schema, element)} CALL history.changes(n) YIELD ${columns}
         RETURN {property: property, before: before, after: after, commit: commit, actor: actor,
           time: toString(time), purpose: purpose, complete: complete} LIMIT ${limit}`,
        { id: element.id },
      );
      return rows.map(({ values }) => (values[0] as unknown as { $object: Change }).$object);
    },
    { keepsPrevious: true },
  );
  return (
    <Loaded read={read}>
      {(rows) => (
        <div className="scroll">
          {[...new Map(rows.map((row) => [row.commit, row])).values()].map((cause) => (
            <article className="change" key={cause.commit}>
              <Byline {...cause} />
              {rows.map(
                ({ commit, property, before, after }, index) =>
                  commit === cause.commit &&
                  property !== null && (
                    <Difference
                      key={index}
                      name={property}
                      before={versionOf(before, true)}
                      after={versionOf(after, true)}
                    />
                  ),
              )}
            </article>
          ))}
          {rows.length === limit && (
            <footer className="bar">
              <button onClick={() => setLimit(limit + PAGE_CHANGES)}>Show older changes</button>
            </footer>
          )}
        </div>
      )}
    </Loaded>
  );
}
