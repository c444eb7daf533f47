// SPDX-License-Identifier: Apache-2.0
// The list of merge requests. The URL can select one of them, or a comparison, instead.
import { ArrowRight, GitCompareArrows, GitPullRequest } from "lucide-react";
import { useState } from "react";
import { useApi, useBranches, useRead } from "../api/context";
import { type ListedRequest, listRequests, STATES } from "../api/review";
import { ComparisonPage } from "../review/comparison";
import { BranchName, STATE_ICONS } from "../review/parts";
import { RequestPage } from "../review/request";
import { PageHeading, Segments } from "../ui/controls";
import { counted, sentence, timeOf } from "../ui/format";
import { linkTo, navigate, useLocation } from "../ui/location";
import { Empty, Loaded } from "../ui/states";

const PAGE_REQUESTS = 50;

function Progress({ state, approvals, approvals_required: required, rejections }: ListedRequest) {
  if (state !== "open") return <span className="badge">{sentence(state)}</span>;
  if (rejections > 0)
    return (
      <span className="badge" data-state="failed">
        Rejected
      </span>
    );
  if (approvals < required)
    return (
      <span className="badge" data-state="behind">
        {approvals} of {counted(required, "approval")}
      </span>
    );
  return (
    approvals > 0 && (
      <span className="badge" data-state="succeeded">
        Approved
      </span>
    )
  );
}

function RequestLink({ request }: { request: ListedRequest }) {
  const { graph } = useApi();
  const Icon = STATE_ICONS[request.state];
  return (
    <a className="request-link" href={linkTo({ graph, request: String(request.request) })}>
      <Icon data-request={request.state} />
      <div className="grow">
        <div className="row">
          <h2 className="clip">{request.title}</h2>
          <Progress {...request} />
          {!!request.conflicts && (
            <span className="badge" data-state="failed">
              {counted(request.conflicts, "conflict")}
            </span>
          )}
          {request.checks && (
            <span
              className="badge"
              data-state={request.checks === "passed" ? "succeeded" : request.checks}
            >
              Checks {request.checks}
            </span>
          )}
        </div>
        <p className="muted small">
          #{request.request} opened by <bdi>{request.author}</bdi>, {timeOf(request.opened)}
          {typeof request.size === "number" && ` · ${counted(request.size, "changed row")}`}
        </p>
      </div>
      <span className="row">
        <BranchName name={request.source} />
        <ArrowRight aria-label="into" />
        <BranchName name={request.target} />
      </span>
    </a>
  );
}

function RequestList() {
  const { graph, branch } = useApi();
  const wanted = useLocation().get("state");
  const state = STATES.find((one) => one === wanted) ?? "open";
  const [limit, setLimit] = useState(PAGE_REQUESTS);
  const read = useRead(["requests", state, limit], (api) => listRequests(api, state, limit + 1), {
    keepsPrevious: true,
    refetchInterval: 10_000,
  });
  const source = [branch, ...(useBranches().data ?? [])].find((name) => name !== "main");
  return (
    <>
      <PageHeading
        title="Merge requests"
        hint="Review the changes of a branch before they are merged."
      >
        <Segments
          label="State"
          options={STATES}
          nameOf={sentence}
          value={state}
          onChange={(chosen) => navigate({ state: chosen })}
        />
        <button className="primary" disabled={!source} onClick={() => navigate({ graph, source })}>
          <GitCompareArrows />
          Compare branches
        </button>
      </PageHeading>
      <section className="card">
        <Loaded read={read}>
          {(requests) => (
            <>
              {requests.length === 0 && (
                <Empty
                  icon={GitPullRequest}
                  title={state === "all" ? "No requests" : `No ${state} requests`}
                >
                  <p>
                    {source
                      ? "Compare two branches to open a request or to merge."
                      : "No branch to review. Create a branch and change it first."}
                  </p>
                </Empty>
              )}
              {requests.slice(0, limit).map((request) => (
                <RequestLink key={request.request} request={request} />
              ))}
              {requests.length > limit && (
                <footer className="bar">
                  <button onClick={() => setLimit(limit + PAGE_REQUESTS)}>
                    Show older requests
                  </button>
                </footer>
              )}
            </>
          )}
        </Loaded>
      </section>
    </>
  );
}

export function ReviewPage() {
  const place = useLocation();
  const [request, source] = [place.get("request"), place.get("source")];
  return (
    <div className="review stack">
      {request && <RequestPage key={request} number={request} />}
      {!request && source && <ComparisonPage source={source} into={place.get("into") ?? "main"} />}
      {!request && !source && <RequestList />}
    </div>
  );
}
