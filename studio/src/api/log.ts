// SPDX-License-Identifier: Apache-2.0
// The commits of a branch.
import type { Body, GraphApi, Table } from "./client";
import { useRead } from "./context";
import type { Total } from "./transaction";

export interface Commit {
  commit: string;
  parents: string[];
  position: number;
  branch: string;
  surface: string;
  actor: string;
  purpose: string | null;
  committed: string;
  sources: string[];
  changes: Total[] | null;
}
export async function readLog(api: GraphApi, fields: Body<"commands/log">) {
  return ((await api.post("commands/log", { branch: api.branch, ...fields })) as Table<Commit>)
    .rows;
}

/** The commit that a revision names. */
export function useRevision(revision: string) {
  return useRead(["revision", revision], async (api) => {
    const [commit] = await readLog(api, { at: revision, limit: 1 });
    if (!commit) throw new Error("this revision has no commit");
    return commit;
  });
}
