// SPDX-License-Identifier: Apache-2.0
// Shows what the revert of a commit would do, and commits it or opens a request for it.
import { GitPullRequest, TriangleAlert } from "lucide-react";
import { type Change, groupsOf, rowCount, type RowState, typeOf, withNodes } from "../api/changes";
import { errorBody, type GraphApi } from "../api/client";
import { useRead, useWrite } from "../api/context";
import { member, type Row } from "../api/json";
import type { Conflict } from "../api/merge";
import { protectionOf } from "../api/review";
import { loadSchema } from "../api/schema";
import type { Total } from "../api/transaction";
import { plain } from "../api/typed";
import { Changes } from "../ui/changes";
import { Dialog } from "../ui/controls";
import { counted, shorten, wholeSentence } from "../ui/format";
import { navigate } from "../ui/location";
import { Failure, Loading } from "../ui/states";
import { CommitStatus, MessageInput, Totals, useCommit } from "./commit";

const CONFLICTS_SHOWN = 5;
const OPERATIONS = { inserted: "insert", updated: "update", deleted: "delete" } as const;
const NOTHING_TO_REVERT = "the branch no longer has these changes, so there is nothing to revert";

/** Its values are typed JSON. */
interface PlannedRow {
  change: keyof typeof OPERATIONS;
  type?: string;
  edge?: string;
  id: string;
  from?: string;
  to?: string;
  from_type?: string;
  to_type?: string;
  before_from?: string;
  before_to?: string;
  labels?: string[];
  before_labels?: string[];
  before: Row | null;
  after: Row | null;
  changed: string[];
}

interface Plan {
  outcome: string;
  changed_rows?: PlannedRow[];
  changes: Total[];
  schema: { change: string; type?: string; edge?: string; property?: string | null }[];
  conflicts: Conflict[];
  warnings?: string[];
  built_on: { actors: string[]; commit_count: number; branches: string[] };
}

async function planRevert(api: GraphApi, id: string) {
  try {
    const fields = { commit: id, branch: api.branch, dry_run: true, typed_values: true };
    return (await api.post("commands/revert", fields)) as Plan;
  } catch (error) {
    const { code, result } = errorBody(error);
    if (code !== "merge_conflicts") throw error;
    return result as Plan;
  }
}

function changeOf(row: PlannedRow): Change {
  const { from, to, from_type, to_type, labels, changed } = row;
  const stateOf = (values: Row | null, isBefore: boolean): RowState | undefined => {
    if (!values) return undefined;
    const ends = isBefore ? [row.before_from ?? from, row.before_to ?? to] : [from, to];
    return {
      properties: plain(values) as Row,
      typed: changed.map((name) => member(values, name)),
      labels: isBefore ? (row.before_labels ?? labels) : labels,
      endpoints:
        from === undefined
          ? undefined
          : { from: ends[0] ?? "", to: ends[1] ?? "", from_type, to_type },
    };
  };
  const { kind, type } = typeOf(row);
  return {
    kind,
    type: { name: type },
    id: row.id,
    op: OPERATIONS[row.change],
    changed,
    before: stateOf(row.before, true),
    after: stateOf(row.after, false),
  };
}

function PlannedRows({ plan, version }: { plan: Plan; version: number }) {
  const changes = (plan.changed_rows ?? []).map(changeOf);
  const total = rowCount(groupsOf(plan.changes));
  if (total === 0) return null;
  const load = async (api: GraphApi) => withNodes(api, await loadSchema(api), { changes });
  return (
    <>
      {changes.length > 0 && (
        <div className="card excerpt">
          <Changes cacheKey={["revert", version]} load={load} />
        </div>
      )}
      {changes.length < total && (
        <p className="muted">{counted(total - changes.length, "further row")} cannot be listed.</p>
      )}
    </>
  );
}

function Conflicts({ conflicts }: { conflicts: Conflict[] }) {
  return (
    <div className="notice failure" role="alert">
      <TriangleAlert />
      <div>
        <strong>
          Later commits changed the same data, so nothing was reverted. Revert them first.
        </strong>
        {conflicts
          .slice(0, CONFLICTS_SHOWN)
          .map(({ conflict, subject, type, edge, id, property }) => (
            <p key={conflict}>
              {[...(subject ? [subject] : [type ?? edge, id]), property]
                .filter(Boolean)
                .join(" · ")}
            </p>
          ))}
        {conflicts.length > CONFLICTS_SHOWN && <p>and {conflicts.length - CONFLICTS_SHOWN} more</p>}
      </div>
    </div>
  );
}

function Consequences({ plan }: { plan: Plan }) {
  const { actors, commit_count: count, branches } = plan.built_on;
  const notes = [
    ...plan.schema.map(({ change, type, edge, property }) => {
      const name = [type ?? edge, property].filter(Boolean).join(".");
      return `Schema: ${change} ${name}${change === "drop" ? ", with its data" : ""}`;
    }),
    ...(count > 0 ? [`Built on it: ${counted(count, "commit")} by ${actors.join(", ")}`] : []),
    ...(branches.length > 0 ? [`Open branches that have it: ${branches.join(", ")}`] : []),
    ...(plan.warnings ?? []),
  ];
  return (
    <>
      <Totals totals={plan.changes} />
      {notes.map((note) => (
        <div key={note} className="notice warning">
          <TriangleAlert />
          {note}
        </div>
      ))}
    </>
  );
}

export function RevertDialog({
  id,
  title,
  onClose,
}: {
  id: string;
  title: string;
  onClose: () => void;
}) {
  const commit = useCommit(`Revert "${shorten(title, 60)}"`, onClose);
  const { api, save } = commit;
  const plan = useRead(["revert plan", id], (selected) => planRevert(selected, id), { gcTime: 0 });
  const protection = useRead(["own protection"], (selected) =>
    protectionOf(selected, selected.branch),
  );
  const write = async (purpose: string, key: string) => {
    const fields = { commit: id, branch: api.branch, purpose };
    const done = (await api.post("commands/revert", fields, { key })) as { commit?: string | null };
    if (!done.commit) throw new Error(NOTHING_TO_REVERT);
  };
  const propose = useWrite(async (selected, purpose: string, key) => {
    const fields = { commit: id, branch: selected.branch, purpose, request: true };
    const done = (await selected.post("commands/revert", fields, { key })) as { request?: number };
    if (!done.request) throw new Error(NOTHING_TO_REVERT);
    onClose();
    navigate({ page: "review", request: String(done.request) });
  });
  // A policy may allow only certain names for new branches. CommitStatus then asks for one.
  const opensRequest = !!protection.data && errorBody(propose.error).code !== "denied";
  const failed = errorBody(opensRequest ? propose.error : save.error).result as Plan | undefined;
  const conflicts = (failed ?? plan.data)?.conflicts ?? [];
  const isEmpty = plan.data?.outcome === "already_up_to_date";
  const isBusy = save.isPending || propose.isPending || plan.isPending || protection.isPending;
  return (
    <Dialog
      title={commit.title}
      action={opensRequest ? "Open a request" : commit.action}
      disabled={isBusy || !plan.data || isEmpty || conflicts.length > 0}
      onSubmit={() =>
        opensRequest ? propose.mutate(commit.message.trim() || commit.title) : commit.submit(write)
      }
      onClose={onClose}
    >
      <p className="muted">
        A new commit takes back these changes, except those that other work has made too. The
        history and later commits are kept.
      </p>
      {plan.data && <Consequences plan={plan.data} />}
      {plan.isPending && <Loading />}
      {plan.data && <PlannedRows plan={plan.data} version={plan.dataUpdatedAt} />}
      {isEmpty && <p className="notice warning">{wholeSentence(NOTHING_TO_REVERT)}</p>}
      <Failure error={plan.error} />
      <MessageInput commit={commit} />
      {conflicts.length > 0 && <Conflicts conflicts={conflicts} />}
      {conflicts.length === 0 && !save.error && <Failure error={propose.error} />}
      {conflicts.length === 0 && !opensRequest && <CommitStatus commit={commit} />}
      {conflicts.length === 0 && opensRequest && (
        <div className="notice">
          <GitPullRequest />
          The branch {api.branch} is protected. The revert goes to a new branch, with a request.
        </div>
      )}
    </Dialog>
  );
}
