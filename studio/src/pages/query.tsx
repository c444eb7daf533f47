// SPDX-License-Identifier: Apache-2.0
import { useIsMutating, useMutation } from "@tanstack/react-query";
import { Braces, Clock, ListTree, Play, Square } from "lucide-react";
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { errorBody } from "../api/client";
import { useApi, useRead } from "../api/context";
import { parseInput } from "../api/json";
import { firstRows } from "../api/rows";
import { type Schema, withProperties } from "../api/schema";
import { Editor } from "../editor/editor";
import { firstQuery, type Language, LANGUAGES, languagesOf } from "../editor/languages";
import { isSame, RecentMenu, type Statement, useRecent } from "../editor/recent";
import { CurrentResults } from "../graph/results";
import { Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { Empty, Failure, Loading } from "../ui/states";
import { WritePreview } from "../write/preview";
import { Sample, TypeCounts } from "./overview";
import { PastMenu } from "./past";

const FIRST_ROWS = 1_000;
const ROWS_MAX = 100_000;

interface Run extends Statement {
  explain?: boolean;
  limit?: number;
}

/** The editor's texts, which survive a reload and a change of branch. */
function useDraft(schema: Schema) {
  const { graph } = useApi();
  const [drafts, setDrafts] = useState<Record<string, string>>({});
  const [recalled, setRecalled] = useState<Statement>();
  // The editor keeps the text that it began with, also after the graph has changed.
  const [firstSchema] = useState(schema);
  const keyOf = (name: string) => JSON.stringify(["braid-draft", graph, name]);
  const get = (name: string) => drafts[name] ?? sessionStorage.getItem(keyOf(name));
  const set = (texts: Record<string, string>) => {
    setDrafts((old) => ({ ...old, ...texts }));
    for (const [name, text] of Object.entries(texts)) sessionStorage.setItem(keyOf(name), text);
  };
  const lang = languagesOf(schema).find((one) => one === get("language")) ?? "cypher";
  const hasParameters = get("panel") === "open";
  const statement: Statement = {
    lang,
    query: get(lang) ?? firstQuery(lang, firstSchema),
    parameters: (hasParameters && get("parameters")) || "",
  };
  const recall = (entry: Statement) => {
    const { lang: language, query, parameters } = entry;
    set({ language, [language]: query, parameters, panel: parameters && "open" });
    setRecalled({ ...entry });
  };
  return { statement, hasParameters, set, recalled, recall };
}

/** Every statement is first sent as a read. The server refuses it if it writes. */
function useExecution() {
  const api = useApi();
  const recent = useRecent();
  const isWriting = useIsMutating({ mutationKey: ["write"] }) > 0;
  const running = useRef<AbortController>(null);
  useEffect(() => () => running.current?.abort(), []);
  const read = useMutation({
    async mutationFn({ lang, query, parameters, explain, limit = FIRST_ROWS }: Run) {
      running.current = new AbortController();
      const start = performance.now();
      const params = parseInput(parameters.trim() || "{}", "the parameters") as Record<
        string,
        unknown
      >;
      const request = { lang, query, params };
      // A schemaless graph accepts CREATE INDEX as a read, and then ignores it.
      if (!explain && /^\s*CREATE\s+(\w+\s+)?INDEX\b/i.test(query)) return { write: request };
      try {
        const table = await firstRows(api, { ...request, explain }, limit, running.current.signal);
        const reload = (signal: AbortSignal) =>
          firstRows(api, { ...request, explain }, limit, signal);
        return { table, reload, elapsedMs: Math.round(performance.now() - start) };
      } catch (error) {
        if (errorBody(error).details?.method === "mutate") return { write: request };
        throw error;
      }
    },
  });
  const stop = () => {
    running.current?.abort();
    read.reset();
  };
  const run = (request: Run) => {
    // A new result would hide the outcome of the commit.
    if (isWriting) return;
    const { lang, query, parameters } = request;
    stop();
    recent.add({ lang, query, parameters });
    read.mutate(request);
  };
  const clear = () => isWriting || stop();
  return { read, recent, run, stop, clear };
}

function Outcome({
  execution: { read, run, stop },
  schema,
  isCurrent,
}: {
  execution: ReturnType<typeof useExecution>;
  schema: Schema;
  isCurrent: boolean;
}) {
  const isPast = useApi().state.snapshot !== undefined;
  if (read.isPending) return <Loading />;
  if (read.error) return <Failure error={read.error} showsPosition />;
  if (read.data?.table) {
    const { table, elapsedMs, reload } = read.data;
    const limit = 10 * table.rows.length;
    return (
      <>
        <CurrentResults
          key={read.submittedAt}
          reload={reload}
          table={table}
          elapsedMs={elapsedMs}
          schema={schema}
          prefersTable={limit > ROWS_MAX}
        />
        {table.hasMore && (
          <div className="notice warning strip">
            <span className="grow">
              Showing the first {counted(table.rows.length, "row")} of a larger result.
            </span>
            {limit <= ROWS_MAX && (
              <button onClick={() => run({ ...read.variables, limit })}>
                Show up to {counted(limit, "row")}
              </button>
            )}
          </div>
        )}
      </>
    );
  }
  if (read.data && isPast) {
    return (
      <Empty icon={Clock} title="A past commit cannot be changed">
        <p>Go back to the present to run this statement.</p>
      </Empty>
    );
  }
  if (read.data)
    return (
      <WritePreview
        key={read.submittedAt}
        statement={read.data.write}
        isCurrent={isCurrent}
        schema={schema}
        onDiscard={stop}
      />
    );
  return <Sample schema={schema} />;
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
        <button className="primary" title="Ctrl Enter" onClick={() => run(statement)}>
          <Play />
          Run
        </button>
      )}
    </>
  );
}

function Parameters({ text, onChange }: { text: string; onChange: (text: string) => void }) {
  return (
    <footer className="bar">
      <textarea
        className="mono grow"
        aria-label="Parameters"
        rows={1}
        spellCheck={false}
        placeholder='{"name": "value"}'
        value={text}
        onChange={(event) => onChange(event.target.value)}
      />
    </footer>
  );
}

export function QueryPage({ schema }: { schema: Schema }) {
  const { statement, hasParameters, set, recalled, recall } = useDraft(schema);
  const { lang, query } = statement;
  const complete = useRead(["properties", schema], (api) => withProperties(api, schema));
  const execution = useExecution();
  const { read, recent, run, clear } = execution;
  const isCurrent = read.variables !== undefined && isSame(read.variables, statement);
  const press = ({ key, ctrlKey, metaKey }: KeyboardEvent) => {
    if (key === "Enter" && (ctrlKey || metaKey)) run(statement);
    if (!ctrlKey || (key !== "ArrowUp" && key !== "ArrowDown")) return;
    const entries = recent.entries.filter((entry) => entry.lang === lang);
    const index = entries.findIndex((entry) => isSame(entry, statement));
    const next = entries[index + (key === "ArrowUp" ? 1 : -1)];
    if (next) recall(next);
  };
  const runCypher = (text: string) => {
    const entry = { lang: "cypher", query: text, parameters: "" } as const;
    recall(entry);
    run(entry);
  };
  return (
    <>
      <TypeCounts schema={schema} showsSample={read.isIdle} onSample={clear} onRun={runCypher} />
      <section className="card" onKeyDown={press}>
        <header className="bar">
          <Segments<Language>
            label="Language"
            options={languagesOf(schema)}
            value={lang}
            onChange={(language) => set({ language })}
            nameOf={(one) => LANGUAGES[one].title}
          />
          <span className="grow" />
          <RecentMenu recent={recent} onChoose={recall} />
          <PastMenu />
          <button
            className="quiet"
            aria-pressed={hasParameters}
            onClick={() => set({ panel: hasParameters ? "" : "open" })}
          >
            <Braces />
            Parameters
          </button>
          <RunButtons execution={execution} statement={statement} />
        </header>
        <Editor
          key={lang}
          language={lang}
          schema={complete.data ?? schema}
          initialText={query}
          recalled={recalled}
          onChange={(text) => set({ [lang]: text })}
          error={isCurrent ? read.error : null}
        />
        {hasParameters && (
          <Parameters text={statement.parameters} onChange={(parameters) => set({ parameters })} />
        )}
      </section>
      <section className="card fill">
        <Outcome execution={execution} schema={schema} isCurrent={isCurrent} />
      </section>
    </>
  );
}
