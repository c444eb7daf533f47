// SPDX-License-Identifier: Apache-2.0
// Stages a statement that writes, shows its changes, and commits them on request.
import { BraidError } from "braid-client";
import { CircleCheck, EyeOff } from "lucide-react";
import { useEffect, useState } from "react";
import { addTypes, type Page, withNodes } from "../api/changes";
import { type Body, errorBody, type GraphApi, type Table } from "../api/client";
import type { Schema } from "../api/schema";
import { type Total, Transaction } from "../api/transaction";
import { Results } from "../graph/results";
import { Changes } from "../ui/changes";
import { describeTotals } from "../ui/commit_title";
import { Form } from "../ui/controls";
import { sentence, shorten, wholeSentence } from "../ui/format";
import { Empty, Failure, Loading, Warnings } from "../ui/states";
import { type Commit, CommitStatus, MessageInput, Totals, useCommit } from "./commit";

type Statement = Body<"transactions/{id}/run">;
interface Staged {
  transaction: Transaction;
  totals: Total[];
  table: Table;
}
/** Has one member, or none while the statement runs. */
interface Preview {
  staged?: Staged;
  /** Why the statement cannot be previewed. */
  obstacle?: string;
  error?: Error;
}

async function stage(transaction: Transaction, statement: Statement): Promise<Preview> {
  try {
    const table = await transaction.run(statement);
    const { totals, is_complete } = await transaction.changes({ limit: 1 });
    return is_complete
      ? { staged: { transaction, totals, table } }
      : { obstacle: "it changes something other than nodes and edges" };
  } catch (error) {
    const { code, details } = errorBody(error);
    if (code !== "unsupported" && details?.resource !== "transaction_bytes") throw error;
    return {
      obstacle: `it cannot run as one transaction (${(error as Error).message})`,
    };
  }
}

function usePreview(api: GraphApi, statement: Statement, attempt: number): Preview {
  const [preview, setPreview] = useState<Preview>({});
  useEffect(() => {
    let isWanted = true;
    const begun = Transaction.begin(api);
    const close = () =>
      begun.then(
        (transaction) => transaction.close(),
        () => undefined,
      );
    void begun
      .then((transaction) => stage(transaction, statement))
      .catch((error: Error): Preview => ({ error }))
      .then((outcome) => {
        if (isWanted) setPreview(outcome);
        if (!outcome.staged?.totals.length) void close();
      });
    return () => {
      isWanted = false;
      setPreview({});
      void close();
    };
  }, [api, statement, attempt]);
  return preview;
}

function StagedRows({
  staged: { transaction, totals },
  commit,
  schema,
}: {
  staged: Staged;
  commit: Commit;
  schema: Schema;
}) {
  // Each write reloads all reads, also when the transaction has ended.
  const [pages] = useState(() => new Map<string | undefined, Page>());
  const load = async (_: GraphApi, range: { page_token?: string }) => {
    const page =
      pages.get(range.page_token) ??
      (await withNodes(commit.api, schema, await transaction.changes(range)));
    if (!pages.has(range.page_token)) await addTypes(page, commit.api, transaction);
    pages.set(range.page_token, page);
    return page;
  };
  return (
    <>
      <header className="bar">
        <h2>Preview</h2>
        <Totals totals={totals} />
        <span className="grow" />
        {commit.save.isIdle && <span className="muted">Nothing has been written yet.</span>}
      </header>
      <Changes cacheKey={[transaction.id]} load={load} />
    </>
  );
}

function Obstacle({ reason, branch }: { reason: string; branch: string }) {
  return (
    <Empty icon={EyeOff} title="This statement cannot be previewed">
      <p>{wholeSentence(reason)}</p>
      <p>Run it on {branch} anyway?</p>
    </Empty>
  );
}

/** After any other failure the commit may have happened, and sending it again finds that out. */
function isRefusal(error: Error | null): boolean {
  return (
    error instanceof BraidError &&
    error.code !== undefined &&
    ![429, 500, 503].includes(error.status)
  );
}

function titleOf(totals: Total[] = []): string {
  return shorten(sentence(describeTotals(totals)), 120) || "Run a statement";
}

interface Props {
  statement: Statement;
  schema: Schema;
  /** False once the editor has another text. */
  isCurrent: boolean;
  onDiscard: () => void;
}

function Finished({
  text,
  totals = [],
  table,
  schema,
}: {
  text: string;
  totals?: Total[];
  table?: Partial<Table>;
  schema: Schema;
}) {
  const { columns = [], rows = [], warnings } = table ?? {};
  return (
    <>
      <div className="notice" role="status">
        <CircleCheck />
        {text}
        <Totals totals={totals} />
      </div>
      <Warnings warnings={warnings} />
      {rows.length > 0 && <Results table={{ columns, rows }} schema={schema} isFixed />}
    </>
  );
}

export function WritePreview({ statement, schema, isCurrent, onDiscard }: Props) {
  const [attempt, setAttempt] = useState(0);
  const [returned, setReturned] = useState<Partial<Table>>();
  const [title, setTitle] = useState("");
  const commit = useCommit(title);
  const { api, save } = commit;
  const { staged, obstacle, error } = usePreview(api, statement, attempt);
  useEffect(() => setTitle(titleOf(staged?.totals)), [staged]);
  useEffect(() => {
    if (!isCurrent && save.isIdle) onDiscard();
  });
  const write = async (purpose: string, key: string) => {
    if (staged) return staged.transaction.commit(purpose);
    const body = { ...statement, branch: api.branch };
    setReturned((await api.post("mutate", body, { key, purpose })) as Partial<Table>);
  };
  if (save.isSuccess) {
    const text = `${staged ? "Committed to" : "Ran on"} ${api.branch}`;
    const table = commit.isProposal ? undefined : (staged?.table ?? returned);
    return <Finished text={text} totals={staged?.totals} table={table} schema={schema} />;
  }
  if (error)
    return errorBody(error).span ? (
      <Failure error={error} showsPosition />
    ) : (
      <CommitStatus commit={commit} error={error} />
    );
  if (staged?.totals.length === 0)
    return <Finished text="This statement changes nothing" table={staged.table} schema={schema} />;
  const hasEnded = staged && !commit.isWritten && isRefusal(save.error);
  const repeat = () => {
    save.reset();
    setAttempt(attempt + 1);
  };
  return (
    <>
      <Warnings warnings={staged?.table.warnings} />
      {staged && <StagedRows key={staged.transaction.id} {...{ staged, commit, schema }} />}
      {obstacle && <Obstacle reason={obstacle} branch={api.branch} />}
      {!staged && !obstacle && <Loading />}
      <CommitStatus commit={commit}>
        {staged && "Another commit has changed what this statement read, so nothing was committed."}
      </CommitStatus>
      <Form onSubmit={() => (hasEnded ? repeat() : commit.submit(write))}>
        <footer className="bar">
          <MessageInput commit={commit} />
          <button type="button" disabled={save.isPending} onClick={onDiscard}>
            Discard
          </button>
          <button
            className={hasEnded ? "" : "primary"}
            disabled={save.isPending || !(staged ?? obstacle)}
          >
            {hasEnded ? "Preview again" : obstacle ? "Run without a preview" : commit.action}
          </button>
        </footer>
      </Form>
    </>
  );
}
