// SPDX-License-Identifier: Apache-2.0
import { errorBody, type GraphApi, type Table } from "../api/client";
import { useRead, useWrite } from "../api/context";
import { type Row, textOf } from "../api/json";
import { Badge, PageHeading } from "../ui/controls";
import { DataTable } from "../ui/data_table";
import { heading } from "../ui/format";
import { Failure, Loaded } from "../ui/states";

type Action = "enable" | "disable" | "advance" | "rebuild";
const COLUMNS = ["projection", "state", "commits_pending", "rows_pending", "bytes", ""];

async function loadProjections(api: GraphApi) {
  const list = (await api.post("commands/projection/list", {})) as Table;
  let failure: Error | null = null;
  // The command fails if a projection is damaged, which is when Rebuild is needed.
  const status = (await api.post("commands/projection/status", {}).catch((error: Error) => {
    failure = error;
    return errorBody(error).result ?? { rows: [] };
  })) as Table;
  const rows = list.rows.map((row): Row => ({
    state: "unknown",
    ...row,
    ...status.rows.find((one) => one.projection === row.projection),
  }));
  return { rows, failure };
}

function actionsOf({ state, optional }: Row): Action[] {
  if (state === "unused") return [];
  if (state === "disabled") return ["enable"];
  const actions: Action[] = state === "behind" ? ["advance", "rebuild"] : ["rebuild"];
  return optional ? [...actions, "disable"] : actions;
}

export function ProjectionsPage() {
  const read = useRead(["projections"], loadProjections);
  const change = useWrite((api, { action, name }: { action: Action; name: string }) =>
    api.post(`commands/projection/${action}`, { name }),
  );
  const cell = (column: string, row: Row) => {
    const name = textOf(row.projection);
    if (column === "projection")
      return (
        <>
          <strong>{name}</strong>
          <p className="muted">{textOf(row.description)}</p>
        </>
      );
    if (column === "state") return <Badge state={textOf(row.state)} />;
    if (column !== "") return (row[column] as number | undefined)?.toLocaleString("en");
    return (
      <div className="row end">
        {actionsOf(row).map((action) => (
          <button
            key={action}
            aria-label={`${heading(action)} ${name}`}
            disabled={change.isPending}
            onClick={() => change.mutate({ action, name })}
          >
            {heading(action)}
          </button>
        ))}
      </div>
    );
  };
  return (
    <>
      <PageHeading
        title="Projections"
        hint="Indexes derived from the commits. Lag makes a read slower but does not change its result."
      />
      <Failure error={change.error ?? read.data?.failure ?? null} />
      <section className="card">
        <Loaded read={read}>
          {({ rows }) => (
            <DataTable table={{ columns: COLUMNS, rows }} nameOf={heading} cell={cell} />
          )}
        </Loaded>
      </section>
    </>
  );
}
