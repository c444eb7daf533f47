// SPDX-License-Identifier: Apache-2.0
// The conversation of a request, and the comments on a row.
import { GitCommitHorizontal, MessageSquarePlus, Trash2 } from "lucide-react";
import { type ReactNode, useState } from "react";
import { type Change, typeOf } from "../api/changes";
import { useApi, useWrite } from "../api/context";
import type { Comment, RowName } from "../api/review";
import type { Commit } from "../api/log";
import { ChangedRow } from "../ui/changes";
import { titleOf } from "../ui/commit_title";
import { Dialog, Form, IconButton } from "../ui/controls";
import { timeOf } from "../ui/format";
import { linkTo, useLocation } from "../ui/location";
import { Markdown } from "../ui/markdown";
import { recalled, useSessionState } from "../ui/session";
import { Failure } from "../ui/states";
import { DiscardRow } from "./amendments";
import type { Review } from "./hooks";
import { Avatar, CommitId, Mark } from "./parts";
import { exactTypes, useRowNames } from "./row_names";

const VERBS = {
  comment: "commented",
  approve: "approved",
  reject: "rejected",
  withdraw: "withdrew a review of",
};

const draftName = (request: number, row?: Change) => [
  "comment",
  request,
  row?.kind,
  row?.type.name,
  row?.id,
];

function Composer({
  request,
  row,
  commit = null,
  onClose,
}: {
  request: number;
  row?: Change;
  /** The commit whose changes include the row. */
  commit?: string | null;
  onClose?: () => void;
}) {
  const [text, setText] = useSessionState(draftName(request, row), "");
  const send = useWrite(async (api, input: string, key) => {
    const about = row && { [row.kind]: [(await exactTypes(api, commit))(row.type.name), row.id] };
    return api.post("commands/request/comment", { request, text: input, ...about }, { key });
  });
  const isDisabled = send.isPending || !text.trim();
  const finish = () => {
    setText("");
    onClose?.();
  };
  const submit = () => isDisabled || send.mutate(text, { onSuccess: finish });
  return (
    <Form className="composer" onSubmit={submit}>
      <textarea
        aria-label={row ? "Comment on the row" : "Comment on the request"}
        placeholder="Write a comment"
        autoFocus={!!row && !text}
        readOnly={send.isPending}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={({ key, ctrlKey, metaKey }) =>
          key === "Enter" && (ctrlKey || metaKey) && submit()
        }
      />
      <Failure error={send.error} />
      <div className="row end">
        {onClose && (
          <button type="button" onClick={finish}>
            Cancel
          </button>
        )}
        <button className="primary" disabled={isDisabled}>
          Comment
        </button>
      </div>
    </Form>
  );
}

function DeleteComment({ request, comment }: { request: number; comment: Comment }) {
  const [isAsking, setAsking] = useState(false);
  const remove = useWrite((api, id: number, key) =>
    api.post("commands/request/delete-comment", { request, comment: id }, { key }),
  );
  return (
    <>
      <IconButton icon={Trash2} label="Delete comment" onClick={() => setAsking(true)} />
      {isAsking && (
        <Dialog
          title="Delete this comment?"
          action="Delete"
          disabled={remove.isPending}
          onSubmit={() => remove.mutate(comment.id)}
          onClose={() => setAsking(false)}
        >
          <p className="prose">{comment.text}</p>
          {comment.kind !== "comment" && <p className="muted">The verdict stays in force.</p>}
          <Failure error={remove.error} />
        </Dialog>
      )}
    </>
  );
}

/** Says why a comment or a verdict may no longer apply. */
function caveatOf({ id, kind, actor, commit, row }: Comment, { request, pin }: Review) {
  if (kind === "comment" || kind === "withdraw")
    return row && commit !== pin.shown.commit && "On another commit";
  const last = request.comments.findLast((one) => one.actor === actor && one.kind !== "comment");
  if (commit === request.commit && last?.id !== id) return "Replaced";
  return (
    !request.reviews.some((one) => one.actor === actor && one.commit === commit && one.counts) &&
    "Lapsed"
  );
}

function CommentCard({
  comment,
  review,
  subject,
}: {
  comment: Comment;
  review: Review;
  subject?: ReactNode;
}) {
  const { id, actor, kind, text, deleted } = comment;
  const { rights, request } = review;
  const caveat = caveatOf(comment, review);
  return (
    <div className="comment">
      <header className="row wrap">
        <Avatar actor={actor} />
        <strong>{actor}</strong>
        <span className="muted">{id === 0 ? "opened this request" : VERBS[kind]}</span>
        {kind !== "comment" && <CommitId id={comment.commit} />}
        {!caveat && kind === "approve" && <Mark tone="good" />}
        {!caveat && kind === "reject" && <Mark tone="bad" />}
        {caveat && <span className="badge">{caveat}</span>}
        <span className="grow" />
        {text && (actor === rights.actor || rights.isAdmin) && (
          <DeleteComment request={request.request} comment={comment} />
        )}
        <time className="muted small">{timeOf(comment.time)}</time>
      </header>
      {subject}
      {text && (id === 0 ? <Markdown text={text} /> : <p className="prose">{text}</p>)}
      {deleted && (
        <p className="prose muted">
          <em>This comment was deleted.</em>
        </p>
      )}
    </div>
  );
}

/** The labels of a schemaless node may have changed since the comment. */
function isAbout(row: RowName, change: Change): boolean {
  const { kind, type } = typeOf(row);
  const hasLabels = !!(change.before?.labels ?? change.after?.labels);
  return row.id === change.id && kind === change.kind && (hasLabels || type === change.type.name);
}

export function DiscussedRow({
  review,
  ...row
}: {
  change: Change;
  isGrouped?: boolean;
  review?: Review;
}) {
  const { graph } = useApi();
  const [isWriting, setWriting] = useState<boolean>(
    () => !!review && !!recalled(graph, draftName(review.request.request, row.change), ""),
  );
  const isSought = useLocation().get("row") === row.change.id;
  if (!review) return <ChangedRow {...row} />;
  const { request, comments } = review.request;
  return (
    <ChangedRow
      {...row}
      isSought={isSought}
      action={
        <>
          <DiscardRow review={review} change={row.change} />
          <IconButton
            icon={MessageSquarePlus}
            label="Comment on this row"
            onClick={() => setWriting(true)}
          />
        </>
      }
    >
      {comments
        .filter((comment) => comment.row && isAbout(comment.row, row.change))
        .map((comment) => (
          <CommentCard key={comment.id} comment={comment} review={review} />
        ))}
      {isWriting && (
        <Composer
          request={request}
          row={row.change}
          commit={review.pin.shown.commit}
          onClose={() => setWriting(false)}
        />
      )}
    </ChangedRow>
  );
}

const linkToRow = ({ id }: RowName) => linkTo({ view: "", type: "", op: "", row: id });

/** Lists the rows that have comments, each with its last one. */
export function RowComments({ review: { request, pin } }: { review: Review }) {
  const about = request.comments.flatMap(({ row, text }) => (row ? { row, text } : []));
  const last = [...new Map(about.map((one) => [JSON.stringify(one.row), one])).values()];
  const nameOf = useRowNames(
    about.map(({ row }) => row),
    [pin.shown.commit, pin.shown.base],
  );
  if (last.length === 0) return null;
  return (
    <section className="card panel" aria-label="Comments on rows">
      <h2>Comments on rows</h2>
      {last.map(({ row, text }, index) => (
        <a key={index} href={linkToRow(row)}>
          <span className="clip">{nameOf(row)}</span>
          <span className="clip muted small">{text}</span>
        </a>
      ))}
    </section>
  );
}

function CommitEvent({ commit }: { commit: Commit }) {
  return (
    <p className="row event">
      <GitCommitHorizontal />
      <strong>{commit.actor}</strong>
      <span className="muted grow">{titleOf(commit)}</span>
      <CommitId id={commit.commit} />
    </p>
  );
}

export function Conversation({ review }: { review: Review }) {
  const { request, author, opened, description, comments } = review.request;
  const { commit, base, commits } = review.pin.shown;
  const nameOf = useRowNames(
    comments.flatMap(({ row }) => row ?? []),
    [commit, base],
  );
  const opening: Comment = {
    id: 0,
    actor: author,
    time: opened,
    commit,
    kind: "comment",
    text: description,
    row: null,
    deleted: false,
  };
  const when = (event: Comment | Commit) =>
    Date.parse("time" in event ? event.time : event.committed);
  const events = [...commits.toReversed(), ...comments].sort((a, b) => when(a) - when(b));
  const subjectOf = (row: RowName) => (
    <p className="subject">
      <bdi className="muted">{typeOf(row).type}</bdi>{" "}
      <a href={linkToRow(row)}>
        <strong>{nameOf(row)}</strong>
      </a>
    </p>
  );
  return (
    <>
      {[opening, ...events].map((event) =>
        "time" in event ? (
          <CommentCard
            key={event.id}
            comment={event}
            review={review}
            subject={event.row && subjectOf(event.row)}
          />
        ) : (
          <CommitEvent key={event.commit} commit={event} />
        ),
      )}
      <Composer request={request} />
    </>
  );
}
