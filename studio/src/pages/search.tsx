// SPDX-License-Identifier: Apache-2.0
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { Search, SlidersHorizontal } from "lucide-react";
import { useState } from "react";
import type { Body, GraphApi, Table } from "../api/client";
import { useApi } from "../api/context";
import { parseInput, stringify } from "../api/json";
import type { Schema } from "../api/schema";
import { Results } from "../graph/results";
import { Form, PageHeading, Select } from "../ui/controls";
import { navigate, useLocation } from "../ui/location";
import { Empty, Loaded } from "../ui/states";

const LIMIT = 100;
const LABELS_MAX = 50;
/** The label and the placeholder of each option. */
const OPTIONS = {
  where: ["Filter", '{"year": 2025}'],
  vector: ["Vector", "[0.1, 0.2]"],
  text_property: ["Text property", "Inferred"],
  vector_property: ["Vector property", "Inferred"],
  width: ["Width", "Measured"],
} as const;
type Option = keyof typeof OPTIONS;
type Options = Partial<Record<Option, string>>;
type Request = Omit<Body<"search">, "type">;

interface Target {
  title: string;
  hint: string;
  /** Without any, the search is a scan for a substring. */
  labels?: string[];
}

function targetsOf({ nodes }: Schema): [Target, ...Target[]] {
  const hint = `Ranks nodes by a question, by a vector or by both, and shows the best ${LIMIT}.`;
  const labels = nodes.filter(({ count }) => count > 0).map(({ name }) => name);
  return [
    { title: "All labels", hint, labels },
    ...nodes.map(({ name }) => ({ title: `Label ${name}`, hint, labels: [name] })),
    {
      title: "Any value, by substring",
      hint: `Scans for the first ${LIMIT} properties that contain your text, ignoring case.`,
    },
  ];
}

function requestOf(input: string, options: Options): Request {
  const given = (name: Option) => options[name]?.trim() || undefined;
  const isVector = /^\[[-+\d\s.,eE]+\]$/.test(input) && !given("vector");
  const json = (text: string | undefined, subject: string) => text && parseInput(text, subject);
  return {
    text: isVector || input === "" ? undefined : input,
    vector: json(isVector ? input : given("vector"), "the vector") as Request["vector"],
    where: json(given("where"), "the filter") as Request["where"],
    width: json(given("width"), "the width") as Request["width"],
    text_property: given("text_property"),
    vector_property: given("vector_property"),
  };
}

/** The scores of different labels are not comparable, so the best node of each comes first. */
function interleaved(tables: Table[], warnings: string[]): Table {
  const measure = tables[0]?.columns[1] ?? "score";
  const sign = measure === "score" ? -1 : 1;
  const hits = tables
    .flatMap(({ rows }) => rows.map((row, rank) => ({ row, rank, value: Number(row[measure]) })))
    .sort((a, b) => a.rank - b.rank || sign * (a.value - b.value));
  const seen = new Set<string>();
  const rows = hits
    .filter(({ row }) => seen.size < LIMIT && seen.size < seen.add(stringify(row.node)).size)
    .map(({ row, value }) => ({ ...row, [measure]: Number(value.toPrecision(3)) }));
  const all = [...warnings, ...tables.flatMap((table) => table.warnings ?? [])];
  return { columns: ["node", measure], rows, warnings: [...new Set(all)] };
}

/** A label that cannot be searched gives a warning, unless none can be. */
async function rank(
  api: GraphApi,
  labels: string[],
  request: Request,
  signal: AbortSignal,
): Promise<Table> {
  const [tables, failures, warnings]: [Table[], unknown[], string[]] = [[], [], []];
  if (labels.length > LABELS_MAX)
    warnings.push(`only the first ${LABELS_MAX} labels were searched; select another one`);
  for (const type of labels.slice(0, LABELS_MAX)) {
    try {
      const body = { type, ...api.state, limit: LIMIT, ...request };
      tables.push((await api.post("search", body, { signal })) as Table);
    } catch (error) {
      signal.throwIfAborted();
      failures.push(error);
      warnings.push(`${type} was not searched: ${(error as Error).message}`);
    }
  }
  if (tables.length === 0 && failures.length > 0) throw failures[0];
  return interleaved(tables, warnings);
}

function scan(api: GraphApi, text: string): Promise<Table> {
  return api.cypher(
    `MATCH (node) UNWIND keys(node) AS property
     WITH node, property, toStringOrNull(node[property]) AS text
     WHERE toLower(text) CONTAINS toLower($text)
     RETURN node, property, text LIMIT ${LIMIT}`,
    { text },
  );
}

function OptionFields({ value, onChange }: { value: Options; onChange: (next: Options) => void }) {
  return (
    <div className="row wrap">
      {(Object.keys(OPTIONS) as Option[]).map((name) => (
        <label key={name} className="row">
          <span className="muted">{OPTIONS[name][0]}</span>
          <input
            size={name === "width" ? 8 : 14}
            placeholder={OPTIONS[name][1]}
            value={value[name] ?? ""}
            onChange={(event) => onChange({ ...value, [name]: event.target.value })}
          />
        </label>
      ))}
    </div>
  );
}

/** The URL holds the search, so that the Back button returns to it. */
interface Asked {
  title: string;
  text: string;
  options?: Options;
}

const chosenIn = (targets: ReturnType<typeof targetsOf>, title: string) =>
  targets.find((one) => one.title === title) ?? targets[0];

function Hits({ schema, asked }: { schema: Schema; asked: Asked }) {
  const api = useApi();
  const { labels } = chosenIn(targetsOf(schema), asked.title);
  const read = useQuery({
    queryKey: [api.graph, api.state, "search", asked],
    queryFn: ({ signal }) =>
      labels
        ? rank(api, labels, requestOf(asked.text, asked.options ?? {}), signal)
        : scan(api, asked.text),
  });
  // Going back from a hit starts the view again at its table.
  const hasHit = useLocation().has("hit");
  const [view, setView] = useState({ hasHit, returns: 0 });
  if (view.hasHit !== hasHit) setView({ hasHit, returns: view.returns + Number(!hasHit) });
  return (
    <Loaded read={read}>
      {(table) => (
        <Results
          key={view.returns}
          table={table}
          schema={schema}
          prefersTable
          isOutdated={read.isFetching}
          onSelect={() => navigate({ hit: "1" })}
        />
      )}
    </Loaded>
  );
}

function SearchForm({ schema, asked }: { schema: Schema; asked?: Asked }) {
  const cache = useQueryClient();
  const { graph, state } = useApi();
  const targets = targetsOf(schema);
  const [title, setTitle] = useState(asked?.title ?? targets[0].title);
  const [text, setText] = useState(asked?.text ?? "");
  const [options, setOptions] = useState(asked?.options);
  const { labels, ...target } = chosenIn(targets, title);
  const search = () => {
    const next = { title, text: text.trim(), options };
    void cache.invalidateQueries({ queryKey: [graph, state, "search", next] });
    const given = options && new URLSearchParams(options).toString();
    navigate({ in: title, q: next.text, options: given ?? "", hit: "" });
  };
  return (
    <>
      <PageHeading title="Search" hint={target.hint} />
      <Form className="stack" onSubmit={search}>
        <div className="row">
          <Select
            label="Search in"
            options={targets.map((one) => one.title)}
            value={target.title}
            onChange={setTitle}
          />
          <input
            className="grow"
            type="search"
            aria-label="Search for"
            placeholder={labels ? "A question, some words or a vector" : "A part of a value"}
            required={!labels || !options?.vector}
            autoFocus
            value={text}
            onChange={(event) => setText(event.target.value)}
          />
          <button
            type="button"
            disabled={!labels}
            aria-expanded={options !== undefined}
            onClick={() => setOptions(options ? undefined : {})}
          >
            <SlidersHorizontal />
            Options
          </button>
          <button className="primary">
            <Search />
            Search
          </button>
        </div>
        {labels && options && <OptionFields value={options} onChange={setOptions} />}
      </Form>
    </>
  );
}

export function SearchPage({ schema }: { schema: Schema }) {
  const place = useLocation();
  const [title, options] = [place.get("in"), place.get("options")];
  const asked = title
    ? {
        title,
        text: place.get("q") ?? "",
        options: options ? Object.fromEntries(new URLSearchParams(options)) : undefined,
      }
    : undefined;
  return (
    <>
      <SearchForm key={`form ${stringify(asked)}`} schema={schema} asked={asked} />
      <section className="card fill">
        {asked ? (
          <Hits key={stringify(asked)} schema={schema} asked={asked} />
        ) : (
          <Empty icon={Search} title="Find a node">
            <p>Select a result to inspect it, edit it or draw its neighbours.</p>
          </Empty>
        )}
      </section>
    </>
  );
}
