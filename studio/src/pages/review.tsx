// SPDX-License-Identifier: Apache-2.0
import { ArrowRight, CircleAlert, CircleCheck, GitBranch, GitMerge } from "lucide-react";
import { useState } from "react";
import { useApi, useBranches, useRead, useWrite } from "../api/context";
import {
  type Branches,
  commitMerge,
  pendingSource,
  type Plan,
  planMerge,
  type SchemaChange,
} from "../api/merge";
import { Changes, Difference } from "../ui/changes";
import { Badge, PageHeading, Select } from "../ui/controls";
import { counted } from "../ui/format";
import { navigate } from "../ui/location";
import { Empty, Failure, Loaded, Loading } from "../ui/states";
import { Conflicts } from "./conflicts";

function SchemaDifference({ change }: { change: SchemaChange }) {
  return (
    <article className="change">
      <header className="row">
        <Badge state={change.change} />
        <span className="muted">Schema</span>
        <strong>{change.type ?? change.edge}</strong>
      </header>
      <Difference name={change.property ?? "(type)"} before={change.before} after={change.after} />
    </article>
  );
}

function PendingMerge({ into }: { into: string }) {
  const { data: source } = useRead(["pending", into], (api) => pendingSource(api, into));
  const abort = useWrite((api, target: string) =>
    api.post("commands/branch/abort", { into: target }),
  );
  if (!source) return null;
  return (
    <>
      <p className="muted">
        A merge of {source} is pending on {into}, and blocks other merges into it.
        <button className="link" onClick={() => abort.mutate(into)}>
          Discard its resolutions
        </button>
      </p>
      <Failure error={abort.error} />
    </>
  );
}

function Review(branches: Branches) {
  const { source, into } = branches;
  const {
    data: plan,
    error,
    isPending,
    isFetching,
  } = useRead(["plan", source, into], (api) => planMerge(api, branches), { gcTime: 0 });
  const merge = useWrite((api, reviewed: Plan, key) => commitMerge(api, branches, reviewed, key));
  if (isPending) return <Loading />;
  if (plan?.outcome === "already_up_to_date") {
    return (
      <section className="card fill">
        <Empty
          icon={GitMerge}
          title={merge.isIdle ? "Nothing to merge" : `Merged ${source} into ${into}`}
        >
          <p>
            {into} has every commit of {source}.
          </p>
          <button onClick={() => navigate({ page: "history", branch: into })}>View history</button>
        </Empty>
      </section>
    );
  }
  const unresolved = plan?.conflicts.filter((conflict) => !conflict.resolution).length ?? 0;
  return (
    <>
      {plan && (
        <div className={unresolved > 0 ? "notice warning" : "notice"} role="status">
          {unresolved > 0 ? <CircleAlert /> : <CircleCheck />}
          <strong className="grow">
            {unresolved > 0
              ? `Resolve ${counted(unresolved, "conflict")} to merge`
              : "Ready to merge"}
          </strong>
          <button
            className="primary"
            disabled={unresolved > 0 || merge.isPending || isFetching}
            onClick={() => merge.mutate(plan)}
          >
            <GitMerge />
            Merge into {into}
          </button>
        </div>
      )}
      <Failure error={error ?? merge.error} />
      <Conflicts conflicts={plan?.conflicts ?? []} branches={branches} />
      <PendingMerge into={into} />
      <section className="card">
        <header className="bar">
          <h2>Changes on {source}</h2>
        </header>
        {plan?.schema.map((change, index) => (
          <SchemaDifference key={index} change={change} />
        ))}
        <Changes
          cacheKey={[source, into, plan?.source]}
          load={(api, page) => api.get("branches/diff", { source, target: into, ...page })}
        />
      </section>
    </>
  );
}

export function ReviewPage() {
  const { branch } = useApi();
  const read = useBranches();
  const [chosen, setSource] = useState(branch);
  const [into, setInto] = useState("main");
  const names = read.data ?? [];
  const sources = names.filter((name) => name !== into);
  const source = sources.includes(chosen) ? chosen : sources[0];
  return (
    <>
      <PageHeading title="Review" hint="Compare two branches, resolve their conflicts and merge.">
        {source && (
          <>
            <Select
              icon={GitBranch}
              label="Source"
              options={sources}
              value={source}
              onChange={setSource}
            />
            <ArrowRight />
            <Select
              icon={GitBranch}
              label="Target"
              options={names}
              value={into}
              onChange={setInto}
            />
          </>
        )}
      </PageHeading>
      <Loaded read={read}>
        {() =>
          source ? (
            <Review key={JSON.stringify([source, into])} source={source} into={into} />
          ) : (
            <section className="card fill">
              <Empty icon={GitBranch} title="No branch to review">
                <p>Create a branch and change it. Its changes will appear here.</p>
              </Empty>
            </section>
          )
        }
      </Loaded>
    </>
  );
}
