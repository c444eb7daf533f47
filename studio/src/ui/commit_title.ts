// SPDX-License-Identifier: Apache-2.0
// Says in one line what a commit has changed.
import type { Page } from "../api/changes";
import type { Total } from "../api/transaction";
import { counted, heading, sentence } from "./format";

const VERBS = { deleted: "delete", updated: "update", inserted: "add" } as const;
/** With more parts than this, a title adds up the types. */
const PARTS_MAX = 3;
/** Of the types that are added up, the title names the largest. */
const NAMED_TYPES = 2;
const SURFACES: Record<string, string> = {
  "schema apply": "Change the schema",
  "cherry-pick": "Cherry-pick",
  "merge resolve": "Resolve conflicts",
  join: "Join duplicates",
};
const PLAIN_WRITES = ["mutate", "apply", "replace", "transaction"];

type Part = { verb: string; noun: string; type: string; count: number };

/** The parts have one verb and noun. */
function rowsOf(parts: [Part, ...Part[]]): string {
  const [{ noun, type }] = parts;
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  if (parts.length === 1) return counted(count, `${type} ${noun}`.trim());
  const types = parts.toSorted((a, b) => b.count - a.count).map((part) => part.type || "no label");
  if (types.length > NAMED_TYPES) types.splice(NAMED_TYPES, Infinity, "…");
  return `${counted(count, noun)} (${types.join(", ")})`;
}

function phrasesOf(parts: Part[]): string[] {
  const groups: [Part, ...Part[]][] = [];
  for (const part of parts) {
    const last = groups.at(-1);
    const isAlike = last?.[0].verb === part.verb && last[0].noun === part.noun;
    if (isAlike && parts.length > PARTS_MAX) last.push(part);
    else groups.push([part]);
  }
  return groups.map((group, index) => {
    const { verb } = group[0];
    return groups[index - 1]?.[0].verb === verb ? rowsOf(group) : `${verb} ${rowsOf(group)}`;
  });
}

/** Such as "delete 1 Stop node, 2 Bus edges and add 1 Depot node". Empty if no row changed. */
export function describeTotals(totals: Total[]): string {
  const parts = (["deleted", "updated", "inserted"] as const)
    .flatMap((outcome) =>
      totals
        .map((total) => ({
          verb: VERBS[outcome],
          noun: total.edge === undefined ? "node" : "edge",
          type: total.edge ?? total.type ?? "",
          count: total[outcome],
        }))
        .sort((a, b) => b.noun.localeCompare(a.noun)),
    )
    .filter(({ count }) => count > 0);
  const texts = phrasesOf(parts);
  return texts.length > 1 ? `${texts.slice(0, -1).join(", ")} and ${texts.at(-1)}` : texts.join();
}

/** Such as "add Stop.zone, drop an index on Stop (code)". */
function describeSchema(changes: Required<Page>["schema_changes"]): string {
  const texts = changes.map(({ change, type_name, property, before, after }) => {
    const [, kind, subject] =
      /^(index|constraint) .*? on \w+ (.*\))/.exec(after ?? before ?? "") ?? [];
    if (!kind) return `${change} ${type_name}${property ? `.${property}` : ""}`;
    const verb = after === null ? "drop" : before === null ? "add" : "alter";
    return `${verb} ${kind === "index" ? "an" : "a"} ${kind} on ${subject}`;
  });
  const rest = texts.splice(PARTS_MAX).length;
  return texts.join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

interface Titled {
  purpose: string | null;
  parents: string[];
  branch: string;
  surface: string;
  changes: Total[] | null;
  /** The log does not list these. */
  schemaChanges?: Page["schema_changes"];
}

export function titleOf({
  purpose,
  parents,
  branch,
  surface,
  changes,
  schemaChanges,
}: Titled): string {
  if (purpose) return purpose;
  const rows = describeTotals(changes ?? []);
  if (!rows && schemaChanges?.length && parents.length < 2)
    return `Schema: ${describeSchema(schemaChanges)}`;
  const isPlain = parents.length < 2 && PLAIN_WRITES.includes(surface);
  if (isPlain) return sentence(rows) || "Other change";
  const kind =
    parents.length > 1 ? `Merge into ${branch}` : (SURFACES[surface] ?? heading(surface));
  return rows ? `${kind}: ${rows}` : kind;
}

/** What a commit has changed, unless its title says that already. */
export function subtitleOf(commit: Titled): string {
  const rows = describeTotals(commit.changes ?? []);
  return titleOf(commit).toLowerCase().includes(rows.toLowerCase()) ? "" : rows;
}
