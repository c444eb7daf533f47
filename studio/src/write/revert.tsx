// SPDX-License-Identifier: Apache-2.0
// Shows what the revert of a commit would do, and commits it or opens a request for it.
import { GitPullRequest, TriangleAlert } from "lucide-react";
import { loadCommit } from "../api/changes";
import { errorBody, type GraphApi } from "../api/client";
import { useRead, useWrite } from "../api/context";
import type { Conflict } from "../api/merge";
import type { Total } from "../api/transaction";
import { Changes } from "../ui/changes";
import { Dialog } from "../ui/controls";
import { counted, shorten } from "../ui/format";
import { navigate } from "../ui/location";
import { Failure } from "../ui/states";
import { CommitStatus, MessageInput, Totals, useCommit } from "./commit";

const CONFLICTS_SHOWN = 5;
const OPPOSITES: Record<string, string> = {
  insert: "delete",
  delete: "insert",
  add: "drop",
  drop: "add",
  relax: "tighten",
  tighten: "relax",
};
const NOTHING_TO_REVERT = "the branch no longer has these changes, so there is nothing to revert";

interface Plan {
  changes: Total[];
  schema: { change: string; type?: string; edge?: string; property?: string | null }[];
  conflicts: Conflict[];
  warnings?: string[];
  built_on: { actors: string[]; commit_count: number; branches: string[] };
}

async function planRevert(api: GraphApi, id: string) {
  try {
    const fields = { commit: id, branch: api.branch, dry_run: true };
    return (await api.post("commands/revert", fields)) as Plan;
  } catch (error) {
    const { code, result } = errorBody(error);
    if (code !== "merge_conflicts") throw error;
    return result as Plan;
  }
}

async function isProtected(api: GraphApi) {
  const { rows } = (await api.post("commands/branch/protections", {})) as {
    rows: { branch: string }[];
  };
  return rows.some(({ branch }) => branch === api.branch);
}

async function inverseOf(api: GraphApi, id: string, range: { limit: number; page_token?: string }) {
  const page = await loadCommit(api, id, range);
  return {
    ...page,
    changes: page.changes.map((row) => ({
      ...row,
      op: OPPOSITES[row.op] ?? row.op,
      before: row.after,
      after: row.before,
      changed: row.changed?.map((name, index) => row.changed_before?.[index] || name),
      changed_before: row.changed,
    })),
    schema_changes: page.schema_changes?.map((one) => ({
      ...one,
      change: OPPOSITES[one.change] ?? one.change,
    })),
  };
}

function Conflicts({ conflicts }: { conflicts: Conflict[] }) {
  return (
    <div className="notice failure" role="alert">
      <TriangleAlert />
      <div>
        <strong>
          Later commits changed the same data, so nothing was reverted. Revert them first.
        </strong>
        {conflicts.slice(0, CONFLICTS_SHOWN).map(({ conflict, type, edge, id, property }) => (
          <p key={conflict}>{[type ?? edge, id, property].filter(Boolean).join(" · ")}</p>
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
  const plan = useRead(["revert plan", id], (selected) => planRevert(selected, id));
  const protection = useRead(["is protected"], isProtected);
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
  const opensRequest = protection.data === true && errorBody(propose.error).code !== "denied";
  const failed = errorBody(opensRequest ? propose.error : save.error).result as Plan | undefined;
  const conflicts = (failed ?? plan.data)?.conflicts ?? [];
  const isBusy = save.isPending || propose.isPending || plan.isPending || protection.isPending;
  return (
    <Dialog
      title={commit.title}
      action={opensRequest ? "Open a request" : commit.action}
      disabled={isBusy || !plan.data || conflicts.length > 0}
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
      <div className="card excerpt">
        <Changes cacheKey={["revert", id]} load={(_, page) => inverseOf(api, id, page)} />
      </div>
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
