// SPDX-License-Identifier: Apache-2.0
// The comparison of two branches, from which a user opens a request or merges directly.
import { ArrowRight, GitBranch, GitMerge, GitPullRequest } from "lucide-react";
import { useState } from "react";
import { errorBody, type GraphApi } from "../api/client";
import { useBranches, useRead, useWrite } from "../api/context";
import { type Branches, planMerge } from "../api/merge";
import { compare, listRequests, type Proposal } from "../api/review";
import { Form, PageHeading, Select } from "../ui/controls";
import { counted, shorten } from "../ui/format";
import { linkTo, navigate } from "../ui/location";
import { Empty, Failure, Loaded } from "../ui/states";
import { Conflicts, PendingMerge } from "./conflicts";
import { Overlap } from "./findings";
import { useHeads, usePin, usePolled, useProtection, useRights } from "./hooks";
import { MergeDialog } from "./merge_dialog";
import { Moved, Restricted, Share, Status, Tabs } from "./parts";
import { Summary } from "./summary";
import { proposalTabs } from "./views";

function useComparison(branches: Branches, latest: Proposal) {
  const pin = usePin(latest);
  const { commit, base } = pin.shown;
  const heads = useHeads(branches, latest);
  const target = heads.data?.target;
  const read = useRead(
    ["plan", branches, commit, { target }],
    async (api) => (heads.data ? planMerge(api, branches) : null),
    { gcTime: 0, keepsPrevious: true },
  );
  const error = read.error ?? heads.error;
  const isShown =
    !error && !pin.hasMoved && read.data?.source === commit && read.data.base === base;
  const rights = useRights(branches);
  const { data: protection } = useProtection(branches.into);
  return {
    branches,
    pin,
    target,
    error,
    rights,
    isRestricted: !!rights.isRestricted,
    protection,
    plan: isShown ? read.data : null,
    mayMerge: !!rights.mayMerge && protection === null,
    merge: { ...branches, if_source: commit ?? "" },
  };
}
type Comparison = ReturnType<typeof useComparison>;

function NewRequest({ comparison: { branches, pin, rights } }: { comparison: Comparison }) {
  const [title, setTitle] = useState(shorten(pin.shown.commits.at(-1)?.purpose ?? "", 120));
  const [description, setDescription] = useState("");
  const existing = useRead(["open requests"], (api) => listRequests(api, "open", 0)).data?.find(
    ({ source, target }) => source === branches.source && target === branches.into,
  );
  const open = useWrite(async (api, text: { title: string; description: string }, key) => {
    const { request } = (await api.post(
      "commands/request/open",
      { ...branches, ...text },
      { key },
    )) as { request: number };
    navigate({ page: "review", graph: api.graph, request: String(request) });
  });
  if (existing) {
    return (
      <section className="card panel">
        <h2>A request is open</h2>
        <a href={linkTo({ page: "review", request: String(existing.request) })}>
          #{existing.request} {existing.title}
        </a>
      </section>
    );
  }
  return (
    <Form className="card panel" onSubmit={() => open.mutate({ title, description })}>
      <h2>New request</h2>
      {rights.mayPropose === false ? (
        <p className="muted">Only an actor who may change {branches.source} can open a request.</p>
      ) : (
        <>
          <input
            aria-label="Title"
            placeholder="Title"
            required
            value={title}
            onChange={(event) => setTitle(event.target.value)}
          />
          <textarea
            aria-label="Description"
            placeholder="What should reviewers know? You can use Markdown."
            value={description}
            onChange={(event) => setDescription(event.target.value)}
          />
          <Failure error={open.error} />
          <button className="primary" disabled={open.isPending}>
            <GitPullRequest />
            Open request
          </button>
        </>
      )}
    </Form>
  );
}

function PlanStatus({ comparison: { pin, plan, error } }: { comparison: Comparison }) {
  if (pin.hasMoved) return <Status tone="warn">This page is out of date</Status>;
  if (error) return <Status tone="idle">Not checked</Status>;
  if (!plan) return <Status tone="busy">Looking for conflicts</Status>;
  const count = plan.conflicts.filter((one) => !one.resolution).length;
  if (count === 0)
    return (
      <Status tone="good">
        {plan.conflicts.length > 0 ? "Conflicts resolved" : "No conflicts"}
      </Status>
    );
  return (
    <Status tone="bad">
      <a href={linkTo({ view: "conflicts" })}>{counted(count, "conflict")} to resolve</a>
    </Status>
  );
}

function DirectMerge({ comparison, onMerged }: { comparison: Comparison; onMerged: () => void }) {
  const { branches, pin, plan, error, rights, protection, mayMerge } = comparison;
  const [isAsking, setAsking] = useState(false);
  if (isAsking && pin.hasMoved) setAsking(false);
  const isBlocked = !plan || plan.outcome === "conflicts";
  const merge = (api: GraphApi, delete_branch: boolean, key: string) =>
    api
      .post("commands/branch/merge", { ...comparison.merge, delete_branch }, { key })
      .then(onMerged);
  return (
    <section className="card panel" aria-label="Merge">
      <PlanStatus comparison={comparison} />
      {errorBody(error).code !== "denied" && <Failure error={error} />}
      {protection && (
        <p className="muted">{branches.into} is protected, and changes only through a request.</p>
      )}
      {!protection && rights.actor && !rights.mayMerge && (
        <p className="muted">You may not merge into {branches.into}.</p>
      )}
      {mayMerge && (
        <>
          <button disabled={isBlocked} onClick={() => setAsking(true)}>
            <GitMerge />
            Merge without a request
          </button>
          <PendingMerge into={branches.into} />
        </>
      )}
      {isAsking && (
        <MergeDialog
          branches={branches}
          proposal={pin.shown}
          changes={(plan ?? pin.shown).changes}
          mayDeleteSource={rights.mayDeleteSource}
          disabled={isBlocked}
          merge={merge}
          onClose={() => setAsking(false)}
        />
      )}
    </section>
  );
}

function UpToDate({ title, branches: { source, into } }: { title: string; branches: Branches }) {
  return (
    <section className="card fill">
      <Empty icon={GitMerge} title={title}>
        <p>
          {into} has the commits of {source}.
        </p>
        <button onClick={() => navigate({ page: "history", branch: into })}>View history</button>
      </Empty>
    </section>
  );
}

function Differences({
  branches,
  latest,
  onMerged,
}: {
  branches: Branches;
  latest: Proposal;
  onMerged: () => void;
}) {
  const comparison = useComparison(branches, latest);
  const { pin, plan, merge, target, mayMerge } = comparison;
  const tabs = proposalTabs({ proposal: pin.shown });
  if (plan?.conflicts.length) {
    tabs.push({
      name: "Conflicts",
      count: plan.conflicts.length,
      isAlarming: plan.outcome === "conflicts",
      content: (
        <Conflicts
          merge={merge}
          conflicts={plan.conflicts}
          commits={[plan.source, target]}
          mayResolve={mayMerge}
          onMerged={onMerged}
        />
      ),
    });
  }
  return (
    <>
      <Moved pin={pin} />
      {comparison.isRestricted && <Restricted />}
      {pin.shown.commit === pin.shown.base ? (
        <UpToDate title="Nothing to merge" branches={branches} />
      ) : (
        <div className="review-columns">
          <aside className="stack">
            <NewRequest comparison={comparison} />
            <DirectMerge comparison={comparison} onMerged={onMerged} />
          </aside>
          <div className="stack">
            <Summary
              proposal={pin.shown}
              effect={plan?.outcome === "conflicts" ? undefined : plan?.changes}
            />
            {plan && (
              <Overlap {...comparison} found={plan} mayJoin={comparison.rights.mayPropose} />
            )}
            <Tabs tabs={tabs} />
          </div>
        </div>
      )}
    </>
  );
}

function Compared({ branches }: { branches: Branches }) {
  const [isMerged, setMerged] = useState(false);
  const read = usePolled(["proposal", branches], (api) => compare(api, branches), {
    enabled: !isMerged,
  });
  if (isMerged)
    return (
      <UpToDate title={`Merged ${branches.source} into ${branches.into}`} branches={branches} />
    );
  return (
    <Loaded read={read}>
      {(latest) => (
        <Differences branches={branches} latest={latest} onMerged={() => setMerged(true)} />
      )}
    </Loaded>
  );
}

export function ComparisonPage({ source, into }: Branches) {
  const names = useBranches().data ?? [];
  const choose = (chosen: Partial<Branches>) =>
    navigate({ page: "review", source, into, ...chosen });
  return (
    <>
      <PageHeading
        title="Compare branches"
        hint="What the source has changed since its merge base with the target."
      >
        <Select
          icon={GitBranch}
          label="Source"
          options={names}
          value={source}
          onChange={(name) => choose({ source: name })}
        />
        <ArrowRight />
        <Select
          icon={GitBranch}
          label="Target"
          options={names}
          value={into}
          onChange={(name) => choose({ into: name })}
        />
        <Share />
      </PageHeading>
      <Compared key={JSON.stringify([source, into])} branches={{ source, into }} />
    </>
  );
}
