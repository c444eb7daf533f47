// SPDX-License-Identifier: Apache-2.0
// The sources of a branch, with their keys and last refreshes.
import { FileInput, GitPullRequest } from "lucide-react";
import type { GraphApi, Table } from "../api/client";
import { useRead } from "../api/context";
import { type Row, textOf } from "../api/json";
import { readLog } from "../api/log";
import { listRequests } from "../api/review";
import { describeTotals } from "../ui/commit_title";
import { PageHeading } from "../ui/controls";
import { DataTable } from "../ui/data_table";
import { heading, sentence, timeOf } from "../ui/format";
import { linkTo } from "../ui/location";
import { Empty, Failure, Loaded } from "../ui/states";

const COLUMNS = ["name", "type", "key", "rows", "last_refresh"];

/** The search also finds longer names, so it may have to go on beyond its first commit. */
async function lastLoad(api: GraphApi, name: string, isFile = false) {
  const isNamed = (one: string) => one === name || (isFile && one.endsWith(`/${name}`));
  for (let limit = 1; ; limit *= 20) {
    const commits = await readLog(api, { by_source: name, all_parents: true, limit });
    const found = commits.find(({ sources }) => sources.some(isNamed));
    if (found || commits.length < limit) return found ?? null;
  }
}

/** The log has the location instead of the name for a first load that was given no name. */
function LastRefresh({ name, files }: { name: string; files: string }) {
  const fileName = files.replace(/.*\//, "");
  const { data, error } = useRead(
    ["last refresh", name, files],
    async (api) => (await lastLoad(api, name)) ?? (files ? lastLoad(api, fileName, true) : null),
  );
  if (data === null) return <span className="muted">Unknown</span>;
  if (!data) return <Failure error={error} />;
  return (
    <div className="byline">
      <a
        href={linkTo({
          page: "history",
          in: "source",
          q: data.sources.includes(name) ? name : fileName,
          commit: data.commit,
        })}
      >
        {timeOf(data.committed)}
      </a>
      <p className="muted small">
        {[data.actor, sentence(describeTotals(data.changes ?? []))].filter(Boolean).join(" · ")}
      </p>
    </div>
  );
}

function Proposals() {
  const read = useRead(["proposed refreshes"], async (api) =>
    (await listRequests(api, "open", 0)).filter(
      ({ source, target }) => target === api.branch && source.startsWith("refresh-"),
    ),
  );
  return read.data?.map(({ request, author }) => (
    <div key={request} className="notice warning byline">
      <GitPullRequest />
      <a href={linkTo({ page: "review", request: String(request) })}>
        A refresh by {author} waits in request #{request}
      </a>
    </div>
  ));
}

function cell(column: string, row: Row) {
  if (column === "last_refresh")
    return <LastRefresh name={textOf(row.name)} files={textOf(row.files ?? "")} />;
  if (column === "rows") return (row.rows as number).toLocaleString("en");
  if (column !== "name")
    return row[column] === null ? <span className="muted">None</span> : undefined;
  return (
    <>
      <strong>{textOf(row.name)}</strong>
      {[row.files, row.options].map(
        (text, index) =>
          text && (
            <p key={index} className="muted small prose">
              {textOf(text)}
            </p>
          ),
      )}
    </>
  );
}

export function SourcesPage() {
  const read = useRead(
    ["sources"],
    (api) => api.post("commands/source/list", { branch: api.branch }) as Promise<Table>,
  );
  return (
    <>
      <PageHeading
        title="Sources"
        hint="A refresh compares each source with its own last version."
      />
      <Proposals />
      <section className="card">
        <Loaded read={read}>
          {({ rows }) =>
            rows.length > 0 ? (
              <DataTable table={{ columns: COLUMNS, rows }} nameOf={heading} cell={cell} />
            ) : (
              <Empty icon={FileInput} title="No sources">
                <p>
                  A source appears with its first <kbd>braid load</kbd>.
                </p>
              </Empty>
            )
          }
        </Loaded>
      </section>
    </>
  );
}
