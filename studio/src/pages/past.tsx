// SPDX-License-Identifier: Apache-2.0
// Chooses the commit that the query, search and schema pages read.
import { useMutation } from "@tanstack/react-query";
import { Clock } from "lucide-react";
import { type ReactNode, useMemo, useState } from "react";
import type { Table } from "../api/client";
import { ApiContext, useApi, useRead, useSchema } from "../api/context";
import { type Commit, useRevision } from "../api/log";
import type { Schema } from "../api/schema";
import { titleOf } from "../ui/commit_title";
import { closeMenu, Form, Menu } from "../ui/controls";
import { timeOf } from "../ui/format";
import { navigate } from "../ui/location";
import { Failure, Loaded } from "../ui/states";

function CommitChoice() {
  const api = useApi();
  const [text, setText] = useState("");
  const log = useRead(
    ["log"],
    () => api.post("commands/log", { branch: api.branch, limit: 30 }) as Promise<Table<Commit>>,
  );
  const choose = useMutation({
    // HEAD~1 would name another commit after the next write.
    async mutationFn(revision: string) {
      const state = (await api.get("snapshot", api.at(revision).state)) as {
        graph_commit_id: string | null;
      };
      closeMenu();
      navigate({ at: state.graph_commit_id ?? revision });
    },
  });
  return (
    <>
      <Form className="row" onSubmit={() => choose.mutate(text.trim())}>
        <input
          className="grow"
          aria-label="Revision"
          placeholder="A commit, a tag, HEAD~2 or 2026-01-31T12:00:00Z"
          required
          autoFocus
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <button>Go</button>
      </Form>
      <Failure error={choose.error ?? log.error} />
      <div className="scroll">
        {log.data?.rows.map((row) => (
          <button
            key={row.commit}
            className="item"
            aria-pressed={row.commit === api.state.snapshot}
            onClick={() => choose.mutate(row.commit)}
          >
            <strong className="clip">{titleOf(row)}</strong>
            <span className="muted small clip">
              {row.actor} · {timeOf(row.committed)}
            </span>
          </button>
        ))}
      </div>
    </>
  );
}

export function PastMenu() {
  return (
    <Menu icon={Clock} label="As of" isWide>
      <CommitChoice />
    </Menu>
  );
}

type View = (schema: Schema) => ReactNode;

function PastView({ at, children }: { at: string; children: View }) {
  const commit = useRevision(at).data;
  return (
    <>
      <div className="notice warning past">
        <Clock />
        <span className="grow clip" title={at}>
          Reading the graph as of <strong>{commit ? titleOf(commit) : at}</strong>
          {commit && ` · ${timeOf(commit.committed)}`}
        </span>
        <button onClick={() => navigate({ at: "" })}>Back to the present</button>
      </div>
      <Loaded read={useSchema()}>{children}</Loaded>
    </>
  );
}

/** Everything inside reads the revision `at`, with the schema of that time. */
export function Past({ at, children }: { at: string; children: View }) {
  const present = useApi();
  const api = useMemo(() => present.at(at), [present, at]);
  return (
    <ApiContext value={api}>
      <PastView key={at} at={at}>
        {children}
      </PastView>
    </ApiContext>
  );
}
