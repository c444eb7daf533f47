// SPDX-License-Identifier: Apache-2.0
// The page of one merge request.
import { ArrowRight, CircleAlert } from "lucide-react";
import { useRead } from "../api/context";
import { planMerge, withTypes } from "../api/merge";
import type { MergeRequest, Readiness } from "../api/review";
import { sentence, timeOf, wholeSentence } from "../ui/format";
import { linkTo } from "../ui/location";
import { Markdown } from "../ui/markdown";
import { Loaded } from "../ui/states";
import { ResolveByUpdate } from "./amendments";
import { CheckList, Checks, checksOf } from "./checks";
import { Conversation, RowComments } from "./comments";
import { Conflicts, mirrored, PendingMerge } from "./conflicts";
import { CloseRequest, MergeBox, Outcome, Reviews, updateOfSource } from "./decisions";
import { Overlap } from "./findings";
import { InboxSteps } from "./inbox";
import { type Review, usePolled, useReview } from "./hooks";
import {
  BranchName,
  CommitId,
  Moved,
  Restricted,
  Share,
  STATE_ICONS,
  type Tab,
  Tabs,
} from "./parts";
import { Summary } from "./summary";
import { proposalTabs } from "./views";

/** A longer description is clipped beside the changes. */
const [EXCERPT_LENGTH, EXCERPT_LINES] = [280, 8];

function RequestConflicts({ review, found }: { review: Review; found: Readiness }) {
  const { source, target } = review.request;
  const merge = updateOfSource(review);
  const commits = [found.commit, review.readiness.target];
  const mayResolve = !!review.rights.mayUpdateSource;
  const mayUpdate = review.isRestricted && review.rights.mayPropose;
  const unlisted = found.conflict_count - found.conflicts.length;
  const needsPlan = mayResolve && unlisted === 0;
  const read = useRead(
    ["update", merge, commits, needsPlan],
    async (api) =>
      needsPlan
        ? (await planMerge(api, merge)).conflicts
        : withTypes(api, found.conflicts.map(mirrored), [found.base, ...commits]),
    { gcTime: 0, keepsPrevious: true },
  );
  return (
    <>
      <p className="muted">
        Resolving merges {target} into {source}. That makes a new commit to review, and earlier
        approvals lapse.
        {!mayResolve && !mayUpdate && ` You may not merge into ${source}.`}
      </p>
      {mayUpdate && <ResolveByUpdate review={review} />}
      <Loaded read={read}>
        {(conflicts) => (
          <Conflicts
            merge={merge}
            conflicts={conflicts}
            unlisted={unlisted}
            commits={commits}
            mayResolve={mayResolve}
          />
        )}
      </Loaded>
      {mayResolve && <PendingMerge into={source} />}
    </>
  );
}

function tabsOf(review: Review): Tab[] {
  const { shown, hasMoved } = review.pin;
  const { result } = review.readiness;
  const checks = checksOf(review);
  const failures = checks.filter(({ tone }) => tone === "bad").length;
  const tabs = shown.changes_available ? proposalTabs({ proposal: shown, review }) : [];
  tabs.push({
    name: "Conversation",
    count: review.request.comments.length,
    isKept: true,
    content: <Conversation review={review} />,
  });
  if (checks.length > 0) {
    tabs.push({
      name: "Checks",
      count: failures || checks.length,
      isAlarming: failures > 0,
      content: <Checks review={review} />,
    });
  }
  if (result?.conflict_count && !hasMoved) {
    tabs.push({
      name: "Conflicts",
      count: result.conflict_count,
      isAlarming: true,
      content: <RequestConflicts review={review} found={result} />,
    });
  }
  return tabs;
}

/** Tab then leads to the verdicts, and not through the navigation. */
function takeFocus(heading: HTMLElement | null) {
  if (document.activeElement === document.body) heading?.focus();
}

function Heading({ review: { request, pin, rights } }: { review: Review }) {
  const { state } = request;
  const Icon = STATE_ICONS[state];
  return (
    <header className="request-heading">
      <div className="row wrap">
        <h1 className="grow" tabIndex={-1} ref={takeFocus}>
          <bdi>{request.title}</bdi> <span className="muted">#{request.request}</span>
        </h1>
        {state === "open" && (rights.mayPropose || rights.mayReview) && (
          <CloseRequest request={request.request} />
        )}
        <Share />
        <InboxSteps request={request.request} />
      </div>
      <div className="row wrap">
        <span className="request-state" data-request={state}>
          <Icon />
          {sentence(state)}
        </span>
        <BranchName name={request.source} />
        {pin.shown.commit && <CommitId id={pin.shown.commit} />}
        <ArrowRight aria-label="into" />
        <BranchName name={request.target} />
        <span className="muted">
          Opened by <bdi>{request.author}</bdi>, {timeOf(request.opened)}
        </span>
      </div>
    </header>
  );
}

function Request({ request }: { request: MergeRequest }) {
  const review = useReview(request);
  const { shown } = review.pin;
  const { description } = request;
  const isLong =
    description.length > EXCERPT_LENGTH || description.split("\n").length > EXCERPT_LINES;
  return (
    <>
      <Heading review={review} />
      <Moved pin={review.pin} />
      {review.isRestricted && <Restricted />}
      {request.doubts.length > 0 && (
        <div className="notice warning losses" role="note" aria-label="Doubts">
          <CircleAlert />
          <div>
            <strong>The refresh doubts this version of its source</strong>
            {request.doubts.map((doubt, index) => (
              <p key={index}>{wholeSentence(doubt)}</p>
            ))}
          </div>
        </div>
      )}
      <div className="review-columns">
        <aside className="stack">
          {request.state === "open" ? <MergeBox review={review} /> : <Outcome request={request} />}
          <Reviews review={review} />
          <CheckList review={review} />
          <RowComments review={review} />
          {description && (
            <section className="card panel">
              <h2>Description</h2>
              <Markdown text={description} isClipped={isLong} />
              {isLong && <a href={linkTo({ view: "conversation" })}>Read all of it</a>}
            </section>
          )}
        </aside>
        <div className="stack">
          {shown.changes_available ? (
            <Summary proposal={shown} effect={review.readiness.effect} />
          ) : (
            <p className="notice warning">
              <CircleAlert />
              The changes are no longer available, because their history has been removed.
            </p>
          )}
          {review.readiness.result && (
            <Overlap
              {...review}
              found={review.readiness.result}
              mayJoin={review.rights.mayPropose}
            />
          )}
          <Tabs tabs={tabsOf(review)} />
        </div>
      </div>
    </>
  );
}

export function RequestPage({ number }: { number: string }) {
  const read = usePolled(["proposal", number], async (api) => {
    if (!/^\d{1,15}$/.test(number)) throw new Error("this link has no valid request number");
    return (await api.post("commands/request/show", { request: Number(number) })) as MergeRequest;
  });
  return <Loaded read={read}>{(request) => <Request request={request} />}</Loaded>;
}
