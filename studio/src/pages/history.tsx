// SPDX-License-Identifier: Apache-2.0
import { GitBranch, History } from "lucide-react";
import { useState } from "react";
import { errorBody, type GraphApi, type Table } from "../api/client";
import { useRead } from "../api/context";
import { Changes } from "../ui/changes";
import { PageHeading, Segments } from "../ui/controls";
import { counted, heading } from "../ui/format";
import { Empty, Loaded } from "../ui/states";
import { paletteColor } from "../ui/theme";
import { assignLanes, type LaneRow } from "./commit_lanes";

const BRANCHES_MAX = 20;
/** The server computes a whole diff in memory, so a larger one is loaded only on request. */
const AUTOMATIC_DIFF_ROWS = 100_000;
const ROW_HEIGHT = 56;
const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

interface Commit {
  commit: string;
  parents: string[];
  position: number;
  branch: string;
  surface: string;
  actor: string;
  purpose: string | null;
  committed: string;
  changes:
    { type?: string; edge?: string; inserted: number; updated: number; deleted: number }[] | null;
}
interface Head {
  branch: string;
  commit: string | null;
  committed: string | null;
}

async function loadHistory(api: GraphApi, hasAllBranches: boolean, limit: number) {
  const { rows: heads } = (await api.post("commands/branch/list", {})) as Table<Head>;
  heads.sort((a, b) => (b.committed ?? "").localeCompare(a.committed ?? ""));
  const others = hasAllBranches ? heads.slice(0, BRANCHES_MAX).map((head) => head.branch) : [];
  const logs = await Promise.all(
    [...new Set([api.branch, ...others])].map(async (branch) => {
      try {
        return (
          (await api.post("commands/log", {
            branch,
            limit: limit + 1,
            all_parents: true,
          })) as Table<Commit>
        ).rows;
      } catch (error) {
        if (branch !== api.branch && errorBody(error).code === "denied") return [];
        throw error;
      }
    }),
  );
  const commits = [...new Map(logs.flat().map((one) => [one.commit, one])).values()].sort(
    (a, b) => b.position - a.position,
  );
  const rows = assignLanes(commits.slice(0, limit), logs[0]?.[0]?.commit);
  const lastLane = Math.max(0, ...rows.flatMap((row) => [row.lane, ...row.outgoing]));
  return { heads, rows, lastLane, hasMore: commits.length > limit };
}

function titleOf({ purpose, parents, branch, surface, changes }: Commit): string {
  if (purpose) return purpose;
  if (parents.length > 1) return `Merge into ${branch}`;
  const types = (changes ?? []).map((change) => change.type ?? change.edge);
  return `${surface === "mutate" ? "Change" : heading(surface)} ${types.join(", ")}`;
}

function Lanes({ row, lastLane }: { row: LaneRow; lastLane: number }) {
  const x = (lane: number) => 10 + 16 * lane;
  const [middle, own] = [ROW_HEIGHT / 2, x(row.lane)];
  const draw = (lanes: number[], path: (left: number) => string) =>
    lanes.map((lane) => <path key={lane} d={path(x(lane))} stroke={paletteColor(lane)} />);
  return (
    <svg width={x(lastLane) + 10} height={ROW_HEIGHT} fill="none" strokeWidth={2} aria-hidden>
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
    <Changes
      cacheKey={[commit]}
      load={(api, page) => api.get("commits/{id}/changes", page, { id: commit })}
    />
  );
}

function Commits({
  history,
  onMore,
}: {
  history: Awaited<ReturnType<typeof loadHistory>>;
  onMore: () => void;
}) {
  const { heads, rows, lastLane, hasMore } = history;
  const [chosen, setChosen] = useState("");
  const selected = rows.find((row) => row.commit === chosen) ?? rows[0];
  if (!selected) return <Empty icon={History} title="No commits yet" />;
  return (
    <div className="split">
      <div className="column">
        <div className="scroll">
          {rows.map((row) => (
            <button
              key={row.commit}
              className="commit"
              aria-pressed={row === selected}
              onClick={() => setChosen(row.commit)}
            >
              <Lanes row={row} lastLane={lastLane} />
              <span className="grow">
                <strong className="clip">{titleOf(row)}</strong>
                <span className="muted small clip">
                  {row.actor} · {TIME.format(new Date(row.committed))}
                </span>
              </span>
              {heads
                .filter((head) => head.commit === row.commit)
                .slice(0, 3)
                .map(({ branch }) => (
                  <span key={branch} className="chip">
                    <GitBranch />
                    <span className="clip">{branch}</span>
                  </span>
                ))}
            </button>
          ))}
          {hasMore && (
            <footer className="bar">
              <button onClick={onMore}>Show older commits</button>
            </footer>
          )}
        </div>
      </div>
      <aside className="column" aria-label="Commit">
        <header className="bar">
          <div>
            <h2>{titleOf(selected)}</h2>
            <p className="muted mono">{selected.commit}</p>
          </div>
        </header>
        <CommitChanges key={selected.commit} {...selected} />
      </aside>
    </div>
  );
}

export function HistoryPage() {
  const [scope, setScope] = useState("Recent branches");
  const [limit, setLimit] = useState(100);
  const read = useRead(
    ["history", scope, limit],
    (api) => loadHistory(api, scope !== "This branch", limit),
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
      <section className="card fill">
        <Loaded read={read}>
          {(history) => <Commits history={history} onMore={() => setLimit(limit + 200)} />}
        </Loaded>
      </section>
    </>
  );
}
