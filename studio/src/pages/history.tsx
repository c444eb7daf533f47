// SPDX-License-Identifier: Apache-2.0
import { Clock, GitBranch, History, Search, Undo2 } from "lucide-react";
import { useState } from "react";
import { loadCommit, type Page } from "../api/changes";
import { type Body, errorBody, type GraphApi, type Table } from "../api/client";
import { useRead, useWriteRights } from "../api/context";
import { type Commit, readLog, useRevision } from "../api/log";
import { Changes } from "../ui/changes";
import { subtitleOf, titleOf } from "../ui/commit_title";
import { Form, PageHeading, Segments, Select } from "../ui/controls";
import { counted, sentence, timeOf } from "../ui/format";
import { navigate, useLocation } from "../ui/location";
import { Empty, Loaded } from "../ui/states";
import { paletteColor } from "../ui/theme";
import { Totals } from "../write/commit";
import { RevertDialog } from "../write/revert";
import { assignLanes, type LaneRow } from "./commit_lanes";

const BRANCHES_MAX = 20;
/** The server computes a whole diff in memory, so a larger one is loaded only on request. */
const AUTOMATIC_DIFF_ROWS = 100_000;
/** The title of each commit without changed rows takes one more request. */
const DESCRIBED_COMMITS = 20;
const ROW_HEIGHT = 56;
/** Many lanes move closer together, so that they leave room for the titles. */
const LANES_WIDTH = 80;
/** The placeholder of each kind of search. */
const SEARCHES = {
  purpose: "A part of the purpose",
  actor: "A part of the actor's name",
  source: "A part of the source's name",
  node: "A label and a key or id: Person ann",
  edge: "An edge type and an id",
} as const;
type Kind = keyof typeof SEARCHES;
const KINDS = Object.keys(SEARCHES) as Kind[];

function filterOf(kind: Kind, text: string): Body<"commands/log"> {
  if (!text) return { all_parents: true };
  if (kind !== "node" && kind !== "edge") return { all_parents: true, [`by_${kind}`]: text };
  const [, type, id] = /^(\S+)\s+(.+)$/.exec(text) ?? [];
  return { [kind]: type && id ? [type, id] : ["*", text] };
}

interface Head {
  branch: string;
  commit: string | null;
  committed: string | null;
}

async function loadHistory(
  api: GraphApi,
  hasAllBranches: boolean,
  limit: number,
  filter: Body<"commands/log">,
) {
  const { rows: heads } = (await api.post("commands/branch/list", {})) as Table<Head>;
  heads.sort((a, b) => (b.committed ?? "").localeCompare(a.committed ?? ""));
  const others = hasAllBranches ? heads.slice(0, BRANCHES_MAX).map((head) => head.branch) : [];
  const logs = await Promise.all(
    [...new Set([api.branch, ...others])].map(async (branch) => {
      try {
        return await readLog(api, { branch, limit: limit + 1, ...filter });
      } catch (error) {
        const { code = "" } = errorBody(error);
        if (branch !== api.branch && ["denied", "not_found"].includes(code)) return [];
        throw error;
      }
    }),
  );
  const commits = [...new Map(logs.flat().map((one) => [one.commit, one])).values()].sort(
    (a, b) => b.position - a.position,
  );
  // A search omits commits, so its lines would connect the wrong ones.
  const isSearch = Object.keys(filter).some((name) => name !== "all_parents");
  const listed = commits.slice(0, limit);
  const rows = isSearch
    ? listed.map((one) => ({ ...one, lane: 0, incoming: [], outgoing: [], passing: [] }))
    : assignLanes(listed, logs[0]?.[0]?.commit);
  const lastLane = Math.max(0, ...rows.flatMap((row) => [row.lane, ...row.outgoing]));
  const own = new Set(logs[0]?.map((one) => one.commit));
  return { heads, own, rows, lastLane, isSearch, hasMore: commits.length > limit };
}

/** Adds the changes of the schema to the latest commits that have nothing else for a title. */
function useSchemaChanges<T extends Commit>(commits: T[]): T[] {
  const ids = commits
    .filter(({ purpose, changes }) => !purpose && !changes?.length)
    .slice(0, DESCRIBED_COMMITS)
    .map(({ commit }) => commit);
  const load = async (api: GraphApi) => {
    const pages = new Map<string, Page | undefined>();
    for (const id of ids) {
      // The history before a commit may have expired.
      const page = api.get("commits/{id}/changes", { limit: 1 }, { id }).catch(() => undefined);
      pages.set(id, (await page) as Page | undefined);
    }
    return pages;
  };
  const { data } = useRead(["schema changes", ids], load, { keepsPrevious: true });
  return commits.map((one) => ({ ...one, schemaChanges: data?.get(one.commit)?.schema_changes }));
}

function Lanes({ row, lastLane }: { row: LaneRow; lastLane: number }) {
  const step = Math.min(16, LANES_WIDTH / lastLane);
  const x = (lane: number) => 10 + step * lane;
  const [middle, own] = [ROW_HEIGHT / 2, x(row.lane)];
  const draw = (lanes: number[], path: (left: number) => string) =>
    lanes.map((lane) => <path key={lane} d={path(x(lane))} stroke={paletteColor(lane)} />);
  return (
    <svg
      width={x(lastLane) + 10}
      height={ROW_HEIGHT}
      fill="none"
      strokeWidth={step < 6 ? 1 : 2}
      aria-hidden
    >
      {draw(row.passing, (left) => `M${left},0V${ROW_HEIGHT}`)}
      {draw(row.incoming, (left) => `M${left},0Q${left},${middle} ${own},${middle}`)}
      {draw(row.outgoing, (left) => `M${own},${middle}Q${left},${middle} ${left},${ROW_HEIGHT}`)}
      <circle
        cx={own}
        cy={middle}
        r={4.5}
        stroke={paletteColor(row.lane)}
        fill={row.outgoing.length > 1 ? "var(--surface)" : paletteColor(row.lane)}
      />
    </svg>
  );
}

function CommitChanges({ commit, changes }: Commit) {
  const rows = (changes ?? []).reduce(
    (sum, one) => sum + one.inserted + one.updated + one.deleted,
    0,
  );
  const [isHeld, setHeld] = useState(rows > AUTOMATIC_DIFF_ROWS);
  if (isHeld) {
    return (
      <Empty icon={History} title={`This commit changed ${counted(rows, "row")}`}>
        <button onClick={() => setHeld(false)}>Load the changes</button>
      </Empty>
    );
  }
  return (
    <Changes showsSchema cacheKey={[commit]} load={(api, page) => loadCommit(api, commit, page)} />
  );
}

/** A link may name a commit that is older than those listed. */
function CommitPanel({
  id,
  listed,
  isElsewhere,
}: {
  id: string;
  listed?: Commit;
  isElsewhere: boolean;
}) {
  const read = useRevision(id);
  const { mayRevert } = useWriteRights();
  const [isReverting, setReverting] = useState(false);
  const obstacleOf = ({ branch }: Commit) => {
    if (!mayRevert) return "You may not revert commits of this branch";
    return isElsewhere ? `Select the branch ${branch} to revert it` : undefined;
  };
  const revert = () => {
    navigate({ commit: id });
    setReverting(true);
  };
  return (
    <aside className="column" aria-label="Commit">
      <Loaded read={listed ? { data: listed, error: null } : read}>
        {(commit) => (
          <>
            <header className="bar">
              <div className="grow">
                <h2>{titleOf(commit)}</h2>
                <p className="muted mono">{commit.commit}</p>
              </div>
              <button onClick={() => navigate({ page: "query", at: commit.commit })}>
                <Clock />
                Query here
              </button>
              <button
                disabled={isElsewhere || !mayRevert}
                title={obstacleOf(commit)}
                onClick={revert}
              >
                <Undo2 />
                Revert
              </button>
            </header>
            {!!commit.changes?.length && (
              <header className="bar">
                <Totals totals={commit.changes} />
              </header>
            )}
            <CommitChanges {...commit} />
            {isReverting && (
              <RevertDialog
                id={commit.commit}
                title={titleOf(commit)}
                onClose={() => setReverting(false)}
              />
            )}
          </>
        )}
      </Loaded>
    </aside>
  );
}

function Heads({ names }: { names: string[] }) {
  const first = names.includes("main") ? "main" : names[0];
  if (!first) return null;
  return (
    <span className="chip" title={names.join(", ")}>
      <GitBranch />
      <span className="clip">{first}</span>
      {names.length > 1 && <span className="muted">+{names.length - 1}</span>}
    </span>
  );
}

function Commits({
  history,
  onMore,
}: {
  history: Awaited<ReturnType<typeof loadHistory>>;
  onMore: () => void;
}) {
  const { heads, own, lastLane, hasMore } = history;
  const rows = useSchemaChanges(history.rows);
  const chosen = useLocation().get("commit") || rows[0]?.commit;
  const selected = rows.find((row) => row.commit === chosen);
  if (!chosen)
    return (
      <Empty icon={History} title={history.isSearch ? "No commit matches" : "No commits yet"} />
    );
  return (
    <div className="split history">
      <div className="column">
        <div className="scroll">
          {rows.map((row) => (
            <button
              key={row.commit}
              className="commit"
              aria-pressed={row === selected}
              onClick={() => navigate({ commit: row.commit })}
            >
              <Lanes row={row} lastLane={lastLane} />
              <span className="grow">
                <strong className="clip" title={titleOf(row)}>
                  {titleOf(row)}
                </strong>
                <span className="muted small clip">
                  {[row.actor, timeOf(row.committed), subtitleOf(row)].filter(Boolean).join(" · ")}
                </span>
              </span>
              <Heads
                names={heads
                  .filter((head) => head.commit === row.commit)
                  .map((head) => head.branch)}
              />
            </button>
          ))}
          {hasMore && (
            <footer className="bar">
              <button onClick={onMore}>Show older commits</button>
            </footer>
          )}
        </div>
      </div>
      <CommitPanel
        key={chosen}
        id={chosen}
        listed={selected}
        isElsewhere={!!selected && !own.has(chosen)}
      />
    </div>
  );
}

function SearchForm({ kind, text }: { kind: Kind; text: string }) {
  const [draft, setDraft] = useState({ kind, text });
  return (
    <Form
      className="row"
      onSubmit={() => navigate({ in: draft.kind, q: draft.text.trim(), commit: "" })}
    >
      <Select
        label="Search by"
        options={KINDS}
        nameOf={sentence}
        value={draft.kind}
        onChange={(chosen) => setDraft({ ...draft, kind: chosen })}
      />
      <input
        className="grow"
        type="search"
        aria-label="Search the history"
        placeholder={SEARCHES[draft.kind]}
        value={draft.text}
        onChange={(event) => setDraft({ ...draft, text: event.target.value })}
      />
      <button>
        <Search /> Search
      </button>
    </Form>
  );
}

export function HistoryPage() {
  const [scope, setScope] = useState("Recent branches");
  const [limit, setLimit] = useState(100);
  const place = useLocation();
  const kind = KINDS.find((one) => one === place.get("in")) ?? "purpose";
  const text = place.get("q") ?? "";
  const read = useRead(
    ["history", scope, limit, kind, text],
    (api) => loadHistory(api, scope !== "This branch", limit, filterOf(kind, text)),
    { keepsPrevious: true },
  );
  return (
    <>
      <PageHeading title="History" hint="Select a commit to see what it changed.">
        <Segments
          label="Scope"
          options={["Recent branches", "This branch"]}
          value={scope}
          onChange={setScope}
        />
      </PageHeading>
      <SearchForm key={kind + text} kind={kind} text={text} />
      <section className="card fill" aria-busy={read.isPlaceholderData}>
        <Loaded read={read}>
          {(history) => <Commits history={history} onMore={() => setLimit(limit + 200)} />}
        </Loaded>
      </section>
    </>
  );
}
