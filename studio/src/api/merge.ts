// SPDX-License-Identifier: Apache-2.0
// The steps of a reviewed merge.
import { errorBody, type GraphApi } from "./client";
import type { Value } from "./json";

interface Subject {
  type?: string;
  edge?: string;
  property: string | null;
}
export interface Conflict extends Subject {
  conflict: string;
  id: string | null;
  message: string;
  base: Value;
  ours: Value;
  theirs: Value;
  resolution: null | "ours" | "theirs" | { value: Value };
}
export interface SchemaChange extends Subject {
  change: string;
  before: string | null;
  after: string | null;
}
export interface Branches {
  source: string;
  into: string;
}
export interface Plan {
  outcome: string;
  source: string | null;
  conflicts: Conflict[];
  schema: SchemaChange[];
}
export type Choice = { ours: true } | { theirs: true } | { value: unknown };

/** The server reports a plan with conflicts as an error. */
function planIn(error: unknown) {
  if (errorBody(error).code !== "merge_conflicts") throw error;
  return errorBody(error).result;
}

export async function planMerge(api: GraphApi, branches: Branches) {
  return (await api
    .post("commands/branch/merge", { ...branches, dry_run: true })
    .catch(planIn)) as Plan;
}

/** The source of the manual merge that is pending on a branch. */
export async function pendingSource(api: GraphApi, into: string): Promise<string | null> {
  try {
    return ((await api.post("commands/branch/conflicts", { into })) as { merging: string }).merging;
  } catch (error) {
    if (errorBody(error).code === "not_found") return null;
    throw error;
  }
}

export async function resolveConflict(
  api: GraphApi,
  branches: Branches,
  conflict: string,
  choice: Choice,
) {
  const { into } = branches;
  if ((await pendingSource(api, into)) !== branches.source) {
    // A manual merge commits at once if it finds no conflict, so check that one remains.
    const head = (await api.get("snapshot", { branch: into })) as { graph_commit_id: string };
    const plan = await planMerge(api, branches);
    if (!plan.conflicts.some((one) => one.conflict === conflict)) {
      throw new Error("this conflict has changed; review the merge again");
    }
    await api
      .post("commands/branch/merge", {
        ...branches,
        strategy: "manual",
        if_commit: head.graph_commit_id,
      })
      .catch(planIn);
  }
  await api.post("commands/branch/resolve", { into, conflict, ...choice });
}

export async function commitMerge(api: GraphApi, branches: Branches, reviewed: Plan, key: string) {
  if ((await planMerge(api, branches)).source !== reviewed.source) {
    throw new Error("the source has new commits; review them and merge again");
  }
  await api.post("commands/branch/merge", branches, { key });
}
