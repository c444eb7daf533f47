// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import {
  Braces,
  CircleCheck,
  GitCommitHorizontal,
  ListTree,
  Play,
  Square,
  Waypoints,
} from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { errorBody, type Table } from "../api/client";
import { useApi, useRead, useWrite } from "../api/context";
import { parseInput } from "../api/json";
import { type Schema, withSamples } from "../api/schema";
import { Editor } from "../editor/editor";
import { firstQuery, type Language, LANGUAGES, languagesOf } from "../editor/languages";
import { Results } from "../graph/results";
import { Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { Empty, Failure, Loading } from "../ui/states";

const ROWS_MAX = 50_000;

interface Statement {
  lang: Language;
  query: string;
  parameters: string;
  explain?: boolean;
}
interface Receipt extends Partial<Table> {
  commit: object | null;
  affected_nodes: number;
  affected_edges: number;
}

function requestOf({ lang, query, parameters }: Statement, branch: string) {
  const params = parseInput(parameters.trim() || "{}", "the parameters") as Record<string, unknown>;
  return { lang, query, params, branch };
}

/** Text that survives a reload and a change of branch. */
function useDraft(name: string, initial: string) {
  const key = JSON.stringify(["braid-draft", useApi().graph, name]);
  const [drafts, setDrafts] = useState<Record<string, string>>({});
  const set = (text: string) => {
    setDrafts((old) => ({ ...old, [key]: text }));
    sessionStorage.setItem(key, text);
  };
  return [drafts[key] ?? sessionStorage.getItem(key) ?? initial, set] as const;
}

/** Every statement is first sent as a read. The server refuses it if it writes. */
function useExecution() {
  const api = useApi();
  const running = useRef<AbortController>(null);
  useEffect(() => () => running.current?.abort(), []);
  const read = useMutation({
    async mutationFn(statement: Statement) {
      running.current = new AbortController();
      const start = performance.now();
      const body = {
        ...requestOf(statement, api.branch),
        explain: statement.explain,
        max_rows: ROWS_MAX,
      };
      const table = (await api.post("query", body, { signal: running.current.signal })) as Table;
      return { table, elapsedMs: Math.round(performance.now() - start) };
    },
  });
  const write = useWrite(
    (_, statement: Statement, key) =>
      api.post("mutate", requestOf(statement, api.branch), { key }) as Promise<Receipt>,
  );
  const stop = () => {
    running.current?.abort();
    read.reset();
  };
  const run = (statement: Statement) => {
    if (write.isPending) return;
    stop();
    write.reset();
    read.mutate(statement);
  };
  return { read, write, run, stop };
}

function Outcome({
  execution: { read, write },
  schema,
  isCurrent,
}: {
  execution: ReturnType<typeof useExecution>;
  schema: Schema;
  isCurrent: boolean;
}) {
  const { branch } = useApi();
  if (read.isPending || write.isPending) return <Loading />;
  if (write.data) {
    const {
      commit,
      affected_nodes: nodes,
      affected_edges: edges,
      columns = [],
      rows = [],
    } = write.data;
    return (
      <>
        <div className="notice" role="status">
          <CircleCheck />
          {commit ? `Committed to ${branch}` : "Finished"}: {counted(nodes, "node")} and{" "}
          {counted(edges, "edge")} changed.
        </div>
        {rows.length > 0 && <Results table={{ columns, rows }} schema={schema} />}
      </>
    );
  }
  if (read.data) return <Results key={read.submittedAt} {...read.data} schema={schema} />;
  const failure =
    write.error ?? (errorBody(read.error).details?.method === "mutate" ? null : read.error);
  if (failure) return <Failure error={failure} showsPosition />;
  if (read.isError && isCurrent) {
    return (
      <Empty icon={GitCommitHorizontal} title="This statement changes the graph">
        <p>Nothing has been written yet.</p>
        <button className="primary" onClick={() => write.mutate(read.variables)}>
          Commit to {branch}
        </button>
      </Empty>
    );
  }
  return (
    <Empty icon={Waypoints} title="Run a query to explore the graph">
      <p>Return nodes, edges or paths to draw them. Click a node to add its neighbours.</p>
      <p>
        <kbd>Ctrl Enter</kbd> runs the query, and <kbd>Ctrl Space</kbd> completes a name.
      </p>
    </Empty>
  );
}

function RunButtons({
  execution: { read, run, stop },
  statement,
}: {
  execution: ReturnType<typeof useExecution>;
  statement: Statement;
}) {
  return (
    <>
      <button className="quiet" onClick={() => run({ ...statement, explain: true })}>
        <ListTree />
        Explain
      </button>
      {read.isPending ? (
        <button onClick={stop}>
          <Square />
          Stop
        </button>
      ) : (
        <button className="primary" onClick={() => run(statement)}>
          <Play />
          Run
        </button>
      )}
    </>
  );
}

export function QueryPage({ schema }: { schema: Schema }) {
  const [chosen, setLanguage] = useDraft("language", "cypher");
  const lang = languagesOf(schema).find((one) => one === chosen) ?? "cypher";
  const [query, setQuery] = useDraft(lang, firstQuery(lang, schema));
  const [parameters, setParameters] = useDraft("parameters", "");
  const [panel, setPanel] = useDraft("parameters panel", "closed");
  const hasParameters = panel === "open";
  const sampled = useRead(["samples", schema], (api) => withSamples(api, schema));
  const execution = useExecution();
  const { read, write, run } = execution;
  const statement = { lang, query, parameters: hasParameters ? parameters : "" };
  const isCurrent =
    read.variables?.query === query && read.variables.parameters === statement.parameters;
  return (
    <>
      <section
        className="card"
        onKeyDown={(event) => {
          if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) run(statement);
        }}
      >
        <header className="bar">
          <Segments<Language>
            label="Language"
            options={languagesOf(schema)}
            value={lang}
            onChange={setLanguage}
            nameOf={(one) => LANGUAGES[one].title}
          />
          <span className="grow" />
          <button
            className="quiet"
            aria-pressed={hasParameters}
            onClick={() => setPanel(hasParameters ? "closed" : "open")}
          >
            <Braces />
            Parameters
          </button>
          <RunButtons execution={execution} statement={statement} />
        </header>
        <Editor
          key={lang}
          language={lang}
          schema={sampled.data ?? schema}
          initialText={query}
          onChange={setQuery}
          error={isCurrent ? (write.error ?? read.error) : null}
        />
        {hasParameters && (
          <footer className="bar">
            <textarea
              className="mono grow"
              aria-label="Parameters"
              rows={1}
              spellCheck={false}
              placeholder='{"name": "value"}'
              value={parameters}
              onChange={(event) => setParameters(event.target.value)}
            />
          </footer>
        )}
      </section>
      <section className="card fill">
        <Outcome execution={execution} schema={schema} isCurrent={isCurrent} />
      </section>
    </>
  );
}
