// SPDX-License-Identifier: Apache-2.0
// The steps of a reviewed merge.
import { type SchemaChange, type Subject, typeOf } from "./changes";
import { errorBody, type GraphApi } from "./client";
import type { Value } from "./json";
import type { Total } from "./transaction";
import { typedValues } from "./typed";

export interface Conflict extends Subject {
  conflict: string;
  kind: string;
  id: string | null;
  message: string;
  base: Value;
  ours: Value;
  theirs: Value;
  resolution: null | "ours" | "theirs" | "both" | { value: Value };
  subject?: string;
  ours_deletes?: string;
  theirs_deletes?: string;
  can_join?: boolean;
  can_keep_both?: boolean;
  ours_takes_back?: string[];
  theirs_takes_back?: string[];
  suggested_rule?: string;
  /** The values are plain JSON. Those of a plan are typed. */
  isPlain?: boolean;
}
export interface Branches {
  source: string;
  into: string;
}
export interface Merge extends Branches {
  /** The heads that the user has seen. The merge fails if one has moved. */
  if_source?: string;
  if_commit?: string;
  strategy?: "ours" | "theirs";
}
export type Heads = Record<"base" | "source" | "target", string | null>;
export interface Pair {
  type?: string;
  edge?: string;
  id: string;
  target_id: string;
  subject: string;
}
/** What a planned merge would do that is not a conflict. */
export interface Findings {
  combined?: (Subject & { rule: string; rows: number })[];
  duplicates?: { count: number; complete: boolean; pairs: Pair[] };
}
export interface Plan extends Findings {
  outcome: string;
  changes: Total[];
  base: string | null;
  source: string | null;
  conflicts: Conflict[];
  schema: SchemaChange[];
}
export type Choice = { ours: true } | { theirs: true } | { both: true } | { value: unknown };

/** The server reports a plan with conflicts as an error. */
function planIn(error: unknown) {
  if (errorBody(error).code !== "merge_conflicts") throw error;
  return errorBody(error).result;
}

export async function headsOf(api: GraphApi, { source, into }: Branches) {
  return (await api.post("commands/branch/merge-base", { source, into })) as Heads;
}

export async function planMerge(api: GraphApi, { source, into, strategy }: Merge) {
  return (await api
    .post("commands/branch/merge", { source, into, strategy, dry_run: true, typed_values: true })
    .catch(planIn)) as Plan;
}

/** For conflicts that came as plain JSON. `commits` are the base, ours and theirs. */
export async function withTypes(
  api: GraphApi,
  conflicts: Conflict[],
  commits: (string | null | undefined)[],
) {
  const cells = conflicts.map((one) => ({
    ...typeOf(one),
    id: one.id ?? "",
    names: commits.map(() => one.property ?? ""),
    values: [one.base, one.ours, one.theirs],
  }));
  const readers = commits.map((commit) => api.at(commit ?? ""));
  const found = await typedValues(readers, cells);
  return conflicts.map((one, index): Conflict => {
    const [base = one.base, ours = one.ours, theirs = one.theirs] = found[index] ?? [];
    return { ...one, base, ours, theirs, isPlain: !found[index] };
  });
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

/** Plans the merge, and pins it to the heads of that plan unless it is pinned already. */
export async function pinMerge(api: GraphApi, merge: Merge) {
  const { target } = await headsOf(api, merge);
  const plan = await planMerge(api, merge);
  const pinned: Merge = {
    ...merge,
    if_source: merge.if_source ?? plan.source ?? undefined,
    if_commit: merge.if_commit ?? target ?? undefined,
  };
  return { plan, pinned };
}

export async function resolveConflict(
  api: GraphApi,
  merge: Merge,
  conflict: string,
  choice: Choice,
) {
  const { into } = merge;
  if ((await pendingSource(api, into)) !== merge.source) {
    // A manual merge commits at once if it finds no conflict, so check that one remains.
    const { plan, pinned } = await pinMerge(api, merge);
    if (!plan.conflicts.some((one) => one.conflict === conflict)) {
      throw new Error("this conflict has changed; review the merge again");
    }
    await api.post("commands/branch/merge", { ...pinned, strategy: "manual" }).catch(planIn);
  }
  await api.post("commands/branch/resolve", { into, conflict, ...choice });
}
