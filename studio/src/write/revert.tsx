// SPDX-License-Identifier: Apache-2.0
// Shows the inverse of a commit, and applies it.
import { TriangleAlert } from "lucide-react";
import { loadCommit } from "../api/changes";
import { errorBody, type GraphApi } from "../api/client";
import { useRead } from "../api/context";
import type { Conflict } from "../api/merge";
import type { Total } from "../api/transaction";
import { Changes } from "../ui/changes";
import { Dialog } from "../ui/controls";
import { shorten } from "../ui/format";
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

export function RevertDialog({
  id,
  title,
  totals,
  onClose,
}: {
  id: string;
  title: string;
  totals: Total[];
  onClose: () => void;
}) {
  const commit = useCommit(`Revert "${shorten(title, 60)}"`, onClose);
  const { api, save } = commit;
  const first = useRead(["revert", id], () => inverseOf(api, id, { limit: 1 }));
  const { conflicts } = (errorBody(save.error).result ?? {}) as { conflicts?: Conflict[] };
  const write = async (purpose: string, key: string) => {
    const done = (await api.post(
      "commands/revert",
      { commit: id, branch: api.branch, purpose },
      { key },
    )) as { commit?: string | null };
    if (!done.commit)
      throw new Error("the branch no longer has these changes, so there is nothing to revert");
  };
  return (
    <Dialog
      title={commit.title}
      action={commit.action}
      disabled={save.isPending || !first.data}
      onSubmit={() => commit.submit(write)}
      onClose={onClose}
    >
      <p className="muted">
        A new commit makes these changes. The history and later commits are kept.
      </p>
      <Totals
        totals={totals.map((one) => ({ ...one, inserted: one.deleted, deleted: one.inserted }))}
      />
      {first.data?.schema_changes?.map(({ change, type_name, property }, index) => (
        <div key={index} className="notice warning">
          <TriangleAlert />
          Schema: {change} {type_name}
          {property && `.${property}`}
          {change === "drop" && ", with its data"}
        </div>
      ))}
      <div className="card excerpt">
        <Changes cacheKey={["revert", id]} load={(_, page) => inverseOf(api, id, page)} />
      </div>
      <Failure error={first.error} />
      <MessageInput commit={commit} />
      {conflicts?.length ? <Conflicts conflicts={conflicts} /> : <CommitStatus commit={commit} />}
    </Dialog>
  );
}
