// SPDX-License-Identifier: Apache-2.0
// Approving, rejecting, merging and closing. Verdicts and the merge send the commit that is shown.
import { Check, GitMerge, GitPullRequestClosed, X } from "lucide-react";
import { useState } from "react";
import type { GraphApi } from "../api/client";
import { useWrite } from "../api/context";
import type { MergeRequest, Verdict } from "../api/review";
import { Dialog } from "../ui/controls";
import { counted, sentence, timeOf } from "../ui/format";
import { linkTo } from "../ui/location";
import { useSessionState } from "../ui/session";
import { Failure } from "../ui/states";
import { UpdateSource } from "./amendments";
import type { Review } from "./hooks";
import { MergeDialog } from "./merge_dialog";
import { Avatar, CommitId, Mark, Status } from "./parts";
import { Losses, OtherEffect } from "./summary";

const VERDICTS = {
  approve: { noun: "approval", effect: "It lapses if the source or the merge base moves." },
  reject: {
    noun: "rejection",
    effect: "It blocks the merge until you withdraw it or the source moves.",
  },
  withdraw: { noun: "withdrawal", effect: "It ends your approval or rejection." },
};

/** The merge that resolves the conflicts of a request. */
export function updateOfSource({ request, pin }: Review) {
  return { source: request.target, into: request.source, if_commit: pin.shown.commit ?? "" };
}

function VerdictDialog({
  review,
  verdict,
  onClose,
}: {
  review: Review;
  verdict: Verdict;
  onClose: () => void;
}) {
  const { shown, hasMoved } = review.pin;
  const { noun, effect } = VERDICTS[verdict];
  const [text, setText] = useSessionState(["reason", shown.request], "");
  const send = useWrite((api, input: string, key) => {
    const body = { request: shown.request, commit: shown.commit ?? "", text: input };
    return verdict === "approve"
      ? api.post("commands/request/approve", { ...body, base: shown.base ?? undefined }, { key })
      : api.post(`commands/request/${verdict}`, body, { key });
  });
  return (
    <Dialog
      title={
        verdict === "withdraw"
          ? "Withdraw your review"
          : `${sentence(verdict)} request #${shown.request}`
      }
      action={`Submit ${noun}`}
      disabled={send.isPending || hasMoved}
      onSubmit={() =>
        send.mutate(text, {
          onSuccess() {
            setText("");
            onClose();
          },
        })
      }
      onClose={onClose}
    >
      <p>
        The {noun} applies to commit <CommitId id={shown.commit} />. {effect}
      </p>
      {verdict === "approve" && <Losses {...shown} />}
      {verdict === "approve" && <OtherEffect proposal={shown} effect={review.readiness.effect} />}
      <textarea
        aria-label="Reason"
        placeholder="Comment (optional)"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
      <Failure
        error={
          hasMoved
            ? new Error("the changes are out of date; close this dialog and review the latest ones")
            : send.error
        }
      />
    </Dialog>
  );
}

function VerdictButtons({ review }: { review: Review }) {
  const { request, rights, pin } = review;
  const [verdict, setVerdict] = useState<Verdict>();
  if (!rights.mayReview) {
    return (
      rights.actor && <p className="muted small">You may comment, but not approve or reject.</p>
    );
  }
  const own = request.reviews.find((one) => one.actor === rights.actor && one.counts)?.verdict;
  const isAuthor = request.author === rights.actor;
  const button = (name: Verdict, Icon: typeof Check, tone: string) => (
    <button
      className="grow"
      disabled={pin.hasMoved || !pin.shown.commit || (isAuthor && name === "approve")}
      onClick={() => setVerdict(own === name ? "withdraw" : name)}
    >
      {own !== name && <Icon data-tone={tone} />}
      {own === name ? "Withdraw" : sentence(name)}
    </button>
  );
  return (
    <>
      <div className="row">
        {button("approve", Check, "good")}
        {button("reject", X, "bad")}
      </div>
      {isAuthor && <p className="muted small">You cannot approve your own request.</p>}
      {verdict && (
        <VerdictDialog review={review} verdict={verdict} onClose={() => setVerdict(undefined)} />
      )}
    </>
  );
}

export function Reviews({ review }: { review: Review }) {
  const { reviews, approvals, approvals_required: required, state } = review.request;
  return (
    <section className="card panel" aria-label="Reviews">
      <header className="row">
        <h2 className="grow">Reviews</h2>
        <span className="muted small">
          {required > 0 ? `${approvals} of ${counted(required, "approval")}` : "None required"}
        </span>
      </header>
      {reviews.map(({ actor, verdict, counts, commit, time }, index) => (
        <p key={index} className="row" title={`${actor}, commit ${commit}, ${timeOf(time)}`}>
          <Avatar actor={actor} />
          <span className="grow clip">{actor}</span>
          {counts ? (
            <span className="badge" data-state={verdict === "approve" ? "succeeded" : "failed"}>
              {verdict === "approve" ? "Approved" : "Rejected"}
            </span>
          ) : (
            <span className="badge">Lapsed {VERDICTS[verdict].noun}</span>
          )}
        </p>
      ))}
      {state === "open" && <VerdictButtons review={review} />}
    </section>
  );
}

function Assessment({ review }: { review: Review }) {
  const { result, error, isRunning, isReady, rerun } = review.readiness;
  if (review.pin.hasMoved) return <Status tone="warn">This page is out of date</Status>;
  if (isRunning) return <Status tone="busy">Checking the merge</Status>;
  if (isReady) return <Status tone="good">Ready to merge</Status>;
  if (!result) {
    return (
      <>
        <Status tone="idle">Not checked</Status>
        <Failure error={error} />
        <button onClick={rerun}>Check again</button>
      </>
    );
  }
  const isWaiting = result.blockers.every(({ reason }) => reason === "approvals");
  const needsUpdate =
    result.conflict_count === 0 &&
    result.blockers.some(({ reason }) => reason === "merge_bases" || reason === "renamed");
  return (
    <>
      <Status tone={isWaiting ? "warn" : "bad"}>
        {isWaiting ? "Waiting for approval" : "Merging is blocked"}
      </Status>
      {result.blockers.map(({ reason, message, remedy }, index) => (
        <p key={index} className="blocker" title={sentence(remedy)}>
          <Mark tone={reason === "approvals" ? "idle" : "bad"} />
          {reason === "checks" || reason === "conflicts" ? (
            <a href={linkTo({ view: reason })}>{sentence(message)}</a>
          ) : (
            <span>{sentence(message)}</span>
          )}
        </p>
      ))}
      {needsUpdate && review.rights.mayPropose && <UpdateSource review={review} />}
    </>
  );
}

const QUEUE_REASONS: Record<string, string> = {
  approvals: "it passes no condition",
  touched: "it touches later changes of the target",
  conflicts: "it conflicts with the target",
  checks: "a check has failed",
  doubtful: "the refresh has doubts",
  schema: "it changes the schema",
};

function QueueNote({ queue, queue_reason: reason }: MergeRequest) {
  if (!queue) return null;
  const action = queue === "sent_back" ? "sent it back" : "left it to a person";
  return (
    <p className="muted small">
      {queue === "waiting"
        ? "It waits in the merge queue."
        : `The merge queue has ${action}: ${QUEUE_REASONS[reason ?? ""] ?? reason}.`}
    </p>
  );
}

export function MergeBox({ review }: { review: Review }) {
  const { readiness, rights, pin, branches } = review;
  const [isAsking, setAsking] = useState(false);
  if (isAsking && pin.hasMoved) setAsking(false);
  // The merge runs the checks itself, so it need not wait while they are repeated.
  const isBlocked = pin.hasMoved || !readiness.result?.ready;
  const merge = async (api: GraphApi, delete_branch: boolean, key: string) => {
    try {
      await api.post(
        "commands/request/merge",
        { request: pin.shown.request, commit: pin.shown.commit ?? "", delete_branch },
        { key },
      );
    } catch (error) {
      readiness.rerun();
      throw error;
    }
  };
  return (
    <section className="card panel" aria-label="Merge">
      <Assessment review={review} />
      <QueueNote {...review.request} />
      {rights.mayMerge ? (
        <button className="primary" disabled={isBlocked} onClick={() => setAsking(true)}>
          <GitMerge />
          <span className="clip">Merge into {branches.into}</span>
        </button>
      ) : (
        rights.actor && <p className="muted small">You may not merge into {branches.into}.</p>
      )}
      {isAsking && (
        <MergeDialog
          branches={branches}
          proposal={pin.shown}
          changes={(readiness.result ?? pin.shown).changes}
          mayDeleteSource={rights.mayDeleteSource}
          disabled={isBlocked}
          merge={merge}
          onClose={() => setAsking(false)}
        />
      )}
    </section>
  );
}

export function Outcome({ request }: { request: MergeRequest }) {
  const { state, target, ended, ended_by: actor, merge_commit: commit } = request;
  return (
    <section className="card panel" aria-label="Merge">
      {state === "merged" ? (
        <Status tone="merged">Merged into {target}</Status>
      ) : (
        <Status tone="idle">Closed without merging</Status>
      )}
      <p className="muted">
        {ended ? `By ${actor}, ${timeOf(ended)}` : "One of its branches was deleted."}
      </p>
      {request.allowed_by && (
        <p className="muted">
          {request.allowed_by === "approvals"
            ? "Its approvals"
            : `The condition ${request.allowed_by}`}{" "}
          allowed the queue to merge it.
        </p>
      )}
      {commit && (
        <a className="row" href={linkTo({ page: "history", branch: target, commit })}>
          <span className="grow">View the merge commit</span>
          <CommitId id={commit} />
        </a>
      )}
    </section>
  );
}

export function CloseRequest({ request }: { request: number }) {
  const [isAsking, setAsking] = useState(false);
  const close = useWrite((api, input: number, key) =>
    api.post("commands/request/close", { request: input }, { key }),
  );
  return (
    <>
      <button className="quiet" onClick={() => setAsking(true)}>
        <GitPullRequestClosed />
        Close request
      </button>
      {isAsking && (
        <Dialog
          title={`Close request #${request}`}
          action="Close without merging"
          dismissal="Keep it open"
          disabled={close.isPending}
          onSubmit={() => close.mutate(request)}
          onClose={() => setAsking(false)}
        >
          <p>
            The branch and the comments are kept, but unfinished resolutions of its conflicts are
            not. A closed request cannot be reopened.
          </p>
          <Failure error={close.error} />
        </Dialog>
      )}
    </>
  );
}
