// SPDX-License-Identifier: Apache-2.0
// The list of merge requests. It remembers its filter and its place while the user reviews them.
import {
  ArrowRight,
  ChevronDown,
  ChevronUp,
  GitCompareArrows,
  GitPullRequest,
  List,
} from "lucide-react";
import { useEffect, useState } from "react";
import { useApi, useBranches } from "../api/context";
import { type ListedRequest, listRequests } from "../api/review";
import { IconButton, PageHeading } from "../ui/controls";
import { counted, heading, timeOf } from "../ui/format";
import { useKeys } from "../ui/keys";
import { linkTo, navigate, useLocation } from "../ui/location";
import { recalled, remember, useSessionState } from "../ui/session";
import { Empty, Loaded } from "../ui/states";
import { usePolled } from "./hooks";
import { BranchName, STATE_ICONS } from "./parts";

const PAGE_REQUESTS = 50;
/** The inbox loads so many requests at once, unless it lists open ones. */
const ENDED_REQUESTS = 1000;

interface Filter {
  title: string;
  state: Parameters<typeof listRequests>[1];
  admits?: (request: ListedRequest) => unknown;
}

const FILTERS = {
  open: { title: "Open", state: "open" },
  mine: { title: "Needs me", state: "open", admits: (one) => one.needs_you },
  ready: { title: "Ready", state: "open", admits: (one) => one.ready },
  conflicts: { title: "Conflicts", state: "open", admits: (one) => one.conflicts },
  automatic: { title: "Merged automatically", state: "merged", admits: (one) => one.allowed_by },
  merged: { title: "Merged", state: "merged" },
  closed: { title: "Closed", state: "closed" },
  all: { title: "All", state: "all" },
} satisfies Record<string, Filter>;
type FilterName = keyof typeof FILTERS;
const FILTER_NAMES = Object.keys(FILTERS) as FilterName[];

const BLOCKERS: Record<string, string> = {
  rejected: "Rejected",
  held: "Waits for another request",
  no_changes: "No changes",
  merge_bases: "Needs an update",
  renamed: "Needs an update",
};

/** Returns the texts and tones of the badges. Only a request that nothing blocks gets a green one. */
function badgesOf(request: ListedRequest): [text: string, state?: string][] {
  const { state, allowed_by: condition, blockers, approvals, queue } = request;
  if (state !== "open")
    return [[condition ? `Merged automatically: ${condition}` : heading(state)]];
  if (request.ready) return [["Ready", "succeeded"]];
  const badges = (blockers?.split(" ") ?? []).map((reason): [string, string] => {
    if (reason === "approvals")
      return [`${approvals} of ${counted(request.approvals_required, "approval")}`, "behind"];
    if (reason === "conflicts") return [counted(request.conflicts ?? 0, "conflict"), "failed"];
    if (reason === "checks") return [`Checks ${request.checks}`, request.checks ?? ""];
    return [BLOCKERS[reason] ?? `Blocked: ${reason.replaceAll("_", " ")}`, "failed"];
  });
  if (queue === "sent_back") badges.push(["Sent back", "behind"]);
  if (request.queue_reason === "doubtful") badges.push(["Doubtful version", "behind"]);
  return badges.length > 0 ? badges : [["Not checked"]];
}

function RequestLink({ request }: { request: ListedRequest }) {
  const { graph } = useApi();
  const Icon = STATE_ICONS[request.state];
  return (
    <a
      className="request-link"
      data-number={request.request}
      href={linkTo({ graph, request: String(request.request) })}
    >
      <Icon data-request={request.state} />
      <div className="grow">
        <div className="row wrap">
          <h2 className="clip">{request.title}</h2>
          {badgesOf(request).map(([text, state], index) => (
            <span key={index} className="badge" data-state={state}>
              {text}
            </span>
          ))}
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

function matches({ request, title, author, source, target }: ListedRequest, search: string) {
  const text = `#${request} ${title} ${author} ${source} ${target}`.toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

function moveFocus(step: number) {
  const links = [...document.querySelectorAll<HTMLElement>(".request-link")];
  links[Math.max(0, links.findIndex((one) => one === document.activeElement) + step)]?.focus();
}

/** It begins at the request that was open last, or at the next one if that has left the list. */
function Requests({ requests, onMore }: { requests: ListedRequest[]; onMore?: () => void }) {
  const { graph } = useApi();
  const [last] = useState(() => recalled(graph, ["last request"], 0));
  const start = last === 0 ? -1 : requests.findIndex(({ request }) => request <= last);
  const [wanted, setWanted] = useState(PAGE_REQUESTS);
  const limit = Math.max(wanted, start + PAGE_REQUESTS / 2);
  const current = requests[start]?.request;
  useEffect(() => {
    const link = document.querySelector<HTMLElement>(`[data-number="${current}"]`);
    if (document.activeElement?.closest("input, .request-link")) return;
    link?.focus({ preventScroll: true });
    link?.scrollIntoView({ block: "center" });
  }, [current]);
  useEffect(
    () =>
      remember(
        graph,
        ["inbox order"],
        requests.map(({ request }) => request),
      ),
    [graph, requests],
  );
  const hasMore = requests.length > limit;
  return (
    <>
      {requests.slice(0, limit).map((request) => (
        <RequestLink key={request.request} request={request} />
      ))}
      {(hasMore || onMore) && (
        <footer className="bar">
          <button onClick={hasMore ? () => setWanted(limit + PAGE_REQUESTS) : onMore}>
            Show older requests
          </button>
        </footer>
      )}
    </>
  );
}

function useRequests(state: Filter["state"], limit: number, enabled = true) {
  const read = usePolled(["requests", state, limit], (api) => listRequests(api, state, limit), {
    enabled,
    isKept: true,
  });
  return { read, isCut: limit > 0 && read.data?.length === limit };
}

function useFilter() {
  const { graph } = useApi();
  const wanted = useLocation().get("state") ?? recalled(graph, ["inbox filter"], "open");
  const name = FILTER_NAMES.find((one) => one === wanted) ?? "open";
  useEffect(() => remember(graph, ["inbox filter"], name), [graph, name]);
  return name;
}

function FilterTabs({
  current,
  countOf,
  onChoose,
}: {
  current: FilterName;
  countOf: (filter: Filter) => string | undefined;
  onChoose: () => void;
}) {
  return (
    <div className="tabs" role="navigation" aria-label="Filters">
      {FILTER_NAMES.map((name) => {
        const count = name !== "all" && countOf(FILTERS[name]);
        return (
          <a
            key={name}
            href={linkTo({ state: name })}
            aria-current={name === current}
            onClick={onChoose}
          >
            {FILTERS[name].title}
            {count && <span className="badge">{count}</span>}
          </a>
        );
      })}
    </div>
  );
}

function NoRequests({ isFiltered, hasBranch }: { isFiltered: boolean; hasBranch: boolean }) {
  return (
    <Empty icon={GitPullRequest} title={isFiltered ? "No requests match" : "No open requests"}>
      <p>
        {hasBranch
          ? "Compare two branches to open a request or to merge."
          : "No branch to review. Create a branch and change it first."}
      </p>
    </Empty>
  );
}

export function Inbox() {
  const { graph, branch } = useApi();
  const name = useFilter();
  const [search, setSearch] = useSessionState(["inbox search"], "");
  const [limit, setLimit] = useState(ENDED_REQUESTS);
  const lists = {
    open: useRequests("open", 0),
    merged: useRequests("merged", limit),
    closed: useRequests("closed", limit),
    all: useRequests("all", limit, name === "all"),
  };
  const listedIn = ({ state, admits }: Filter) =>
    lists[state].read.data?.filter((one) => (!admits || admits(one)) && matches(one, search));
  const countOf = (filter: Filter) =>
    listedIn(filter)
      ?.length.toLocaleString("en")
      .concat(lists[filter.state].isCut ? "+" : "");
  const { read, isCut } = lists[FILTERS[name].state];
  const requests = listedIn(FILTERS[name]) ?? [];
  const source = [branch, ...(useBranches().data ?? [])].find((one) => one !== "main");
  const restart = () => remember(graph, ["last request"], "");
  useKeys({
    j: () => moveFocus(1),
    k: () => moveFocus(-1),
    "/": () => document.querySelector<HTMLElement>(".review [type=search]")?.focus(),
  });
  return (
    <>
      <PageHeading title="Merge requests" hint="Press J and K to move between requests.">
        <input
          type="search"
          aria-label="Search requests"
          placeholder="Title, author or branch"
          value={search}
          onChange={(event) => {
            restart();
            setSearch(event.target.value);
          }}
        />
        <button className="primary" disabled={!source} onClick={() => navigate({ graph, source })}>
          <GitCompareArrows /> Compare branches
        </button>
      </PageHeading>
      <FilterTabs current={name} countOf={countOf} onChoose={restart} />
      <section className="card" aria-busy={read.isFetching && !read.isFetchedAfterMount}>
        <Loaded read={read}>
          {() => (
            <>
              {requests.length === 0 && (
                <NoRequests isFiltered={name !== "open" || !!search} hasBranch={!!source} />
              )}
              <Requests
                key={name + search}
                requests={requests}
                onMore={isCut ? () => setLimit(limit + ENDED_REQUESTS) : undefined}
              />
            </>
          )}
        </Loaded>
      </section>
    </>
  );
}

/** Leads from a request to its neighbours in the list that the inbox showed last. */
export function InboxSteps({ request }: { request: number }) {
  const { graph } = useApi();
  const [order] = useState(() => recalled<number[]>(graph, ["inbox order"], []));
  useEffect(() => remember(graph, ["last request"], request), [graph, request]);
  const [next, previous] = [
    order.find((one) => one < request),
    order.findLast((one) => one > request),
  ];
  const open = (number?: number) => () =>
    number && navigate({ graph, page: "review", request: String(number) });
  const back = () => navigate({ page: "review" });
  useKeys({ j: open(next), k: open(previous), u: back });
  return (
    <span className="row steps">
      {order.includes(request) && (
        <span className="muted small">
          {order.indexOf(request) + 1} of {order.length}
        </span>
      )}
      <IconButton
        icon={ChevronUp}
        label="Previous request (K)"
        disabled={!previous}
        onClick={open(previous)}
      />
      <IconButton
        icon={ChevronDown}
        label="Next request (J)"
        disabled={!next}
        onClick={open(next)}
      />
      <IconButton icon={List} label="Back to the list (U)" onClick={back} />
    </span>
  );
}
