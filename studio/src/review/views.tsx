// SPDX-License-Identifier: Apache-2.0
// The tabs that a request and a comparison share.
import { History } from "lucide-react";
import { groupsOf, loadCommit, rowCount } from "../api/changes";
import type { Proposal } from "../api/review";
import type { Commit } from "../api/log";
import { Changes } from "../ui/changes";
import { titleOf } from "../ui/commit_title";
import { timeOf } from "../ui/format";
import { Empty } from "../ui/states";
import { Totals } from "../write/commit";
import { Drawing } from "./drawing";
import { Avatar, CommitId, type Tab } from "./parts";
import { Fold, Rows, type RowsProps } from "./rows";

function CommitTitle({ commit }: { commit: Commit }) {
  const actor = commit.actor || "Unknown actor";
  return (
    <>
      <Avatar actor={actor} />
      <div className="grow">
        <strong>{titleOf(commit)}</strong>
        <p className="muted small">
          <bdi>{actor}</bdi> · {timeOf(commit.committed)}
        </p>
        <Totals totals={commit.changes ?? []} />
      </div>
      <CommitId id={commit.commit} />
    </>
  );
}

function Commits({ commits, has_more_commits: hasMore }: Proposal) {
  return (
    <section className="card commit-list">
      {commits.length === 0 && <Empty icon={History} title="No commits" />}
      {commits.map((commit) => (
        <Fold key={commit.commit} title={<CommitTitle commit={commit} />}>
          <Changes
            showsSchema
            cacheKey={[commit.commit, "endpoints"]}
            load={(api, page) => loadCommit(api, commit.commit, page)}
          />
        </Fold>
      ))}
      {hasMore && (
        <footer className="bar muted">
          Older commits are not listed. The totals and changes include them.
        </footer>
      )}
    </section>
  );
}

export function proposalTabs(props: RowsProps): Tab[] {
  const { proposal } = props;
  const count = rowCount(groupsOf(proposal.changes)) + proposal.schema.length;
  return [
    { name: "Changes", count, isKept: true, content: <Rows {...props} /> },
    { name: "Graph", content: <Drawing {...props} /> },
    {
      name: "Commits",
      count: proposal.has_more_commits ? undefined : proposal.commits.length,
      content: <Commits {...proposal} />,
    },
  ];
}
