// SPDX-License-Identifier: Apache-2.0
import { Inbox } from "lucide-react";
import { useState } from "react";
import type { Table } from "../api/client";
import { useRead, useWrite } from "../api/context";
import { type Row, textOf } from "../api/json";
import { Badge, Dialog, PageHeading, Select } from "../ui/controls";
import { DataTable } from "../ui/data_table";
import { counted, heading } from "../ui/format";
import { Empty, Failure, Loaded } from "../ui/states";

const OPEN_STATES = ["submitted", "ready", "leased", "running"] as const;
const STATES = [...OPEN_STATES, "succeeded", "failed", "cancelled", "dead_letter"] as const;
const COLUMNS = ["id", "state", "payload", "priority", "attempt", "reason", ""];
const ITEMS_MAX = 1000;
const POLLING = { refetchInterval: 5000 };

function CancelDialog({
  tenant,
  id,
  onClose,
}: {
  tenant: string;
  id: string;
  onClose: () => void;
}) {
  const cancel = useWrite((api, item: string, key) =>
    api.post("commands/work/cancel", { tenant, id: item }, { key }),
  );
  const dependants = useRead(
    ["dependants", tenant, id],
    (api) =>
      api.post("commands/work/list", {
        tenant,
        dependants_of: id,
        limit: ITEMS_MAX,
      }) as Promise<Table>,
    { gcTime: 0 },
  );
  return (
    <Dialog
      title={`Cancel ${id}?`}
      action="Cancel item"
      disabled={cancel.isPending || !dependants.isSuccess}
      onSubmit={() => cancel.mutate(id, { onSuccess: onClose })}
      onClose={onClose}
    >
      <p>Workers can no longer claim or finish a cancelled item.</p>
      <Loaded read={dependants}>
        {({ rows }) =>
          rows.length > 0 && (
            <>
              <p className="notice warning">
                This also cancels {rows.length === ITEMS_MAX && "at least "}
                {counted(rows.length, "dependent item")}.
              </p>
              <div className="card excerpt">
                <DataTable table={{ columns: ["id", "queue", "payload"], rows }} nameOf={heading} />
              </div>
            </>
          )
        }
      </Loaded>
      <Failure error={cancel.error} />
    </Dialog>
  );
}

function Items({ tenant, queue }: { tenant: string; queue: string }) {
  const [state, setState] = useState<(typeof STATES)[number] | "">("");
  const [cancelling, setCancelling] = useState<string>();
  const read = useRead(
    ["items", tenant, queue, state],
    (api) =>
      api.post("commands/work/list", {
        tenant,
        queue,
        state: state || undefined,
        limit: ITEMS_MAX,
      }) as Promise<Table>,
    POLLING,
  );
  const cell = (column: string, row: Row) => {
    if (column === "state") return <Badge state={row.expired ? "expired" : textOf(row.state)} />;
    if (column === "")
      return (
        OPEN_STATES.some((open) => open === row.state) && (
          <button className="link" onClick={() => setCancelling(textOf(row.id))}>
            Cancel
          </button>
        )
      );
    return row[column] === null ? "" : undefined;
  };
  return (
    <section className="card fill">
      <header className="bar">
        <h2 className="grow">
          {read.data?.rows.length === ITEMS_MAX ? `The first ${ITEMS_MAX} items` : "Items"} in{" "}
          {queue}
        </h2>
        <Select<typeof state>
          label="State"
          options={["", ...STATES]}
          value={state}
          onChange={setState}
          nameOf={(name) => heading(name || "all states")}
        />
      </header>
      <Loaded read={read}>
        {({ rows }) =>
          rows.length > 0 ? (
            <DataTable table={{ columns: COLUMNS, rows }} nameOf={heading} cell={cell} />
          ) : (
            <Empty icon={Inbox} title="No items" />
          )
        }
      </Loaded>
      {cancelling && (
        <CancelDialog tenant={tenant} id={cancelling} onClose={() => setCancelling(undefined)} />
      )}
    </section>
  );
}

function Queues({ rows }: { rows: Row[] }) {
  const [chosen, setChosen] = useState<Row>();
  const selected =
    rows.find((row) => row.queue === chosen?.queue && row.tenant === chosen?.tenant) ?? rows[0];
  if (!selected) {
    return (
      <section className="card fill">
        <Empty icon={Inbox} title="No work queues">
          <p>
            A queue appears with its first item. Add one with <kbd>braid work submit</kbd>.
          </p>
        </Empty>
      </section>
    );
  }
  const cell = (column: string, row: Row) => {
    if (column === "queue")
      return (
        <button className="chip" aria-pressed={row === selected} onClick={() => setChosen(row)}>
          {textOf(row.queue)}
        </button>
      );
    return row[column] === 0 ? <span className="muted">–</span> : undefined;
  };
  return (
    <>
      <section className="card">
        <DataTable
          table={{ columns: ["queue", "tenant", ...STATES, "expired"], rows }}
          nameOf={heading}
          cell={cell}
        />
      </section>
      <Items tenant={textOf(selected.tenant)} queue={textOf(selected.queue)} />
    </>
  );
}

export function WorkPage() {
  const read = useRead(
    ["queues"],
    (api) => api.post("commands/work/stats", {}) as Promise<Table>,
    POLLING,
  );
  return (
    <>
      <PageHeading
        title="Work queues"
        hint="All branches share these queues. The page updates every five seconds."
      />
      <Loaded read={read}>{({ rows }) => <Queues rows={rows} />}</Loaded>
    </>
  );
}
