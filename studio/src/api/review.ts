// SPDX-License-Identifier: Apache-2.0
// Merge requests and branch comparisons.
import type { Commit } from "./log";
import type { Range, SchemaChange, Subject } from "./changes";
import type { GraphApi, Table } from "./client";
import type { Branches, Conflict, Findings } from "./merge";
import type { Total } from "./transaction";

export type Verdict = "approve" | "reject" | "withdraw";

/** What one commit has changed since its merge base. */
export interface Proposal extends Range {
  changes: Total[];
  schema: SchemaChange[];
  dropped: (Subject & { rows: number })[];
  properties: (Subject & { added: number; changed: number; cleared: number })[];
  commits: Commit[];
  has_more_commits: boolean;
}
export interface RowName {
  type?: string;
  edge?: string;
  id: string;
}
export interface Comment {
  id: number;
  actor: string;
  time: string;
  commit: string | null;
  kind: Verdict | "comment";
  text: string;
  row: RowName | null;
  deleted: boolean;
}
interface RequestHead {
  request: number;
  state: "open" | "merged" | "closed";
  title: string;
  author: string;
  source: string;
  target: string;
  approvals: number;
  approvals_required: number;
  rejections: number;
  opened: string;
  queue: "waiting" | "referred" | "sent_back" | null;
  queue_reason: string | null;
  allowed_by: string | null;
}
export interface ListedRequest extends RequestHead {
  size?: number | null;
  conflicts?: number | null;
  checks?: "passed" | "failed" | "not run" | null;
  ready?: boolean | null;
  /** The reasons, with spaces between them. */
  blockers?: string | null;
  needs_you?: boolean | null;
}
export interface MergeRequest extends RequestHead, Proposal {
  description: string;
  merge_commit: string | null;
  ended: string | null;
  ended_by: string | null;
  checks: string[];
  reviews: { actor: string; time: string; verdict: Verdict; commit: string; counts: boolean }[];
  comments: Comment[];
  doubts: string[];
  changes_available: boolean;
}
export interface CheckResult extends Table {
  name: string;
  passed: boolean;
  has_more_rows: boolean;
  warnings: string[];
  error: { message: string; details?: { reason?: string } } | null;
}
export interface Readiness extends Range, Findings {
  ready: boolean;
  blockers: { reason: string; message: string; remedy: string }[];
  checks: CheckResult[];
  changes: Total[];
  conflict_count: number;
  conflicts: Conflict[];
}
export interface Protection {
  branch: string;
  checks: { name: string; query: string }[];
  independent: boolean;
}
interface Access {
  actor_id: string;
  actions: string[];
  graph_wide: string[];
  has_row_rules?: boolean;
}

export function isSameRange(a: Range, b: Range): boolean {
  return a.commit === b.commit && a.base === b.base;
}

export async function listRequests(
  api: GraphApi,
  state: RequestHead["state"] | "all",
  limit: number,
) {
  return ((await api.post("commands/request/list", { state, limit })) as Table<ListedRequest>).rows;
}

export async function compare(api: GraphApi, { source, into }: Branches): Promise<Proposal> {
  const page = (await api.get("branches/diff", {
    source,
    target: into,
    summary: true,
    limit: 1,
  })) as {
    from_commit_id: string | null;
    to_commit_id: string | null;
    summary: Omit<Proposal, keyof Range>;
  };
  return { ...page.summary, base: page.from_commit_id, commit: page.to_commit_id };
}

export async function protectionOf(api: GraphApi, branch: string) {
  const { rows } = (await api.post("commands/branch/protections", {})) as Table<Protection>;
  return rows.find((row) => row.branch === branch) ?? null;
}

/** Decides only which controls appear. The server authorises each write. */
export async function rightsOn(api: GraphApi, { source, into }: Branches) {
  const access = (branch: string, target_branch: string) =>
    api.get("access", { branch, target_branch }) as Promise<Access>;
  const [forward, backward] = await Promise.all([access(source, into), access(into, source)]);
  return {
    actor: forward.actor_id,
    isRestricted: forward.has_row_rules === true,
    isAdmin: forward.graph_wide.includes("admin"),
    mayPropose: forward.actions.includes("change"),
    mayReview: forward.actions.includes("branch_review"),
    mayMerge: forward.actions.includes("branch_merge"),
    mayUpdateSource: backward.actions.includes("branch_merge"),
    mayDeleteSource: source !== "main" && backward.actions.includes("branch_delete"),
  };
}
export type Rights = Partial<Awaited<ReturnType<typeof rightsOn>>>;
