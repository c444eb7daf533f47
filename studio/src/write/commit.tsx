// SPDX-License-Identifier: Apache-2.0
// What statements, edits and reverts share: a message, and a merge request if the branch refuses.
import { GitPullRequest, ShieldCheck } from "lucide-react";
import { type ReactNode, useState } from "react";
import { errorBody, type GraphApi } from "../api/client";
import { newBranchName, useApi, useWrite, useWriteRights } from "../api/context";
import type { Total } from "../api/transaction";
import { counted, shorten } from "../ui/format";
import { navigate } from "../ui/location";
import { Failure } from "../ui/states";

// The server allows 4,096 and 512 bytes, and a UTF-16 code unit takes up to three.
const MESSAGE_LENGTH = 1300;
const TITLE_LENGTH = 170;

type Write = (message: string, key: string) => Promise<unknown>;
export type Commit = ReturnType<typeof useCommit>;

/** Write through `api`, which moves to a new branch if the user proposes the change. */
export function useCommit(title: string, onDone?: () => void) {
  const selected = useApi();
  const [api, setApi] = useState(selected);
  const [message, setMessage] = useState("");
  const [isWritten, setWritten] = useState(false);
  const isProposal = api.branch !== selected.branch;
  const save = useWrite(
    async (_, { write }: { write: Write; branch: string; content: unknown }, key) => {
      const text = message.trim() || title;
      if (!isWritten) await write(text, key);
      setWritten(true);
      if (!isProposal) return onDone?.();
      const fields = {
        source: api.branch,
        into: selected.branch,
        title: shorten(text, TITLE_LENGTH),
      };
      const { request } = (await api.post("commands/request/open", fields, {
        key: `${key}-request`,
      })) as { request: number };
      onDone?.();
      navigate({ page: "review", request: String(request) });
    },
  );
  const proposal = isWritten ? "Open the request" : "Commit and open a request";
  return {
    api,
    title,
    message,
    setMessage,
    isProposal,
    isWritten,
    save,
    action: isProposal ? proposal : `Commit to ${api.branch}`,
    /** A retry keeps its idempotency key as long as `content` stays the same. */
    submit: (write: Write, content?: unknown) =>
      save.mutate({ write, branch: api.branch, content }),
    moveTo(branch: GraphApi) {
      save.reset();
      setApi(branch);
    },
  };
}

export function MessageInput({ commit }: { commit: Commit }) {
  return (
    <input
      className="grow message"
      aria-label="Message"
      placeholder={`Message: ${commit.title}`}
      maxLength={MESSAGE_LENGTH}
      value={commit.message}
      onChange={(event) => commit.setMessage(event.target.value)}
    />
  );
}

function Propose({ commit, reason }: { commit: Commit; reason: string }) {
  const [name, setName] = useState(newBranchName);
  const create = useWrite(async (api, branch: string, key) => {
    await api.post("branches", { name: branch, from: api.branch }, { key });
    commit.moveTo(api.on(branch));
  });
  return (
    <>
      <div className="notice warning wrap" role="alert">
        <ShieldCheck />
        <div className="grow reason">
          <strong>{reason}</strong>
          <p>Make the change on a new branch, and request a merge.</p>
        </div>
        <input
          aria-label="New branch"
          value={name}
          onChange={(event) => setName(event.target.value)}
          onKeyDown={(event) => {
            if (event.key !== "Enter") return;
            event.preventDefault();
            create.mutate(name.trim());
          }}
        />
        <button
          type="button"
          className="primary"
          disabled={create.isPending}
          onClick={() => create.mutate(name.trim())}
        >
          Create branch and continue
        </button>
      </div>
      <Failure error={create.error} />
    </>
  );
}

/** `children` replace the error of a write that a concurrent commit has overtaken. */
export function CommitStatus({
  commit,
  error = commit.save.error,
  children,
}: {
  commit: Commit;
  error?: Error | null;
  children?: ReactNode;
}) {
  const { branch } = useApi();
  const { mayChange, mayBranch } = useWriteRights();
  const { code, details } = errorBody(error);
  if (details?.reason === "protected" && details.branch === commit.api.branch)
    return <Propose commit={commit} reason={`The branch ${branch} is protected`} />;
  if (code === "denied" && !commit.isProposal && !mayChange && mayBranch)
    return <Propose commit={commit} reason={`You may not change ${branch}`} />;
  if (children && ["read_set_changed", "stale_version"].includes(code ?? ""))
    return (
      <div className="notice failure" role="alert">
        {children}
      </div>
    );
  if (error && commit.isWritten) {
    const text = `committed to ${commit.api.branch}, but the request failed: ${error.message}`;
    return <Failure error={new Error(text)} />;
  }
  if (error || !commit.isProposal) return <Failure error={error} />;
  return (
    <div className="notice">
      <GitPullRequest />
      This change goes to {commit.api.branch}, with a request to merge it into {branch}.
    </div>
  );
}

/** Deletions come first. */
export function Totals({ totals }: { totals: Total[] }) {
  const kinds = [
    ["deleted", "delete"],
    ["updated", "update"],
    ["inserted", "insert"],
  ] as const;
  return (
    <div className="row wrap" role="group" aria-label="Totals">
      {kinds.map(([kind, state]) =>
        totals
          .filter((total) => total[kind] > 0)
          .map(({ type, edge, [kind]: count }, index) => (
            <span key={kind + index} className="badge" data-state={state}>
              {counted(count, edge === undefined ? `${type} node` : `${edge} edge`)} {kind}
            </span>
          )),
      )}
    </div>
  );
}
