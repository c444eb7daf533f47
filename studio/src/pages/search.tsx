// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { Search } from "lucide-react";
import { useState } from "react";
import { type GraphApi, identifier, type Table } from "../api/client";
import { useApi } from "../api/context";
import { member, parseInput, type Row } from "../api/json";
import type { Property, Schema } from "../api/schema";
import { Results } from "../graph/results";
import { Form, PageHeading, Select } from "../ui/controls";
import { Empty, Loaded } from "../ui/states";

const LIMIT = 100;

interface Target {
  title: string;
  hint: string;
  search: (api: GraphApi, text: string) => Promise<Table>;
}

function rankedTarget(type: string, { name, type: valueType }: Property): Target {
  const isVector = valueType.startsWith("Vector");
  return {
    title: `${type}.${name}`,
    hint: isVector
      ? `Finds the ${LIMIT} nodes nearest to a vector such as [0.1, 0.2], or to the embedding of a text.`
      : `Finds the ${LIMIT} nodes that best match your words.`,
    async search(api, text) {
      const input =
        isVector && text.startsWith("[")
          ? { vector: parseInput(text, "the vector") as number[] }
          : { text };
      const property = isVector ? { vector_property: name } : { text_property: name };
      const table = (await api.post("search", {
        type,
        branch: api.branch,
        limit: LIMIT,
        ...property,
        ...input,
      })) as Table;
      if (isVector) return table;
      const rows = table.rows.map((row) => ({
        ...row,
        text: member(row.node as Row, name),
        score: Number(Number(row.score).toPrecision(3)),
      }));
      return { columns: ["node", "text", "score"], rows };
    },
  };
}

function scanTarget(label?: string): Target {
  return {
    title: label === undefined ? "All nodes" : `Label ${label}`,
    hint: `Scans for the first ${LIMIT} properties that contain your text, ignoring case.`,
    search: (api, text) =>
      api.cypher(
        `MATCH (node${label === undefined ? "" : `:${identifier(label)}`})
       UNWIND keys(node) AS property
       WITH node, property, toStringOrNull(node[property]) AS text
       WHERE toLower(text) CONTAINS toLower($text)
       RETURN node, property, text LIMIT ${LIMIT}`,
        { text },
      ),
  };
}

function targetsOf(schema: Schema): Target[] {
  if (!schema.isTyped) return [scanTarget(), ...schema.nodes.map(({ name }) => scanTarget(name))];
  const ranked = (accepts: (property: Property) => unknown) =>
    schema.nodes.flatMap((type) =>
      type.properties.filter(accepts).map((one) => rankedTarget(type.name, one)),
    );
  return [
    ...ranked((one) => one.isFulltext),
    scanTarget(),
    ...ranked((one) => !one.isFulltext && /^(String|Vector)/.test(one.type)),
  ];
}

export function SearchPage({ schema }: { schema: Schema }) {
  const api = useApi();
  const targets = targetsOf(schema);
  const [title, setTitle] = useState(targets[0]?.title);
  const [text, setText] = useState("");
  const target = targets.find((one) => one.title === title) ?? scanTarget();
  const search = useMutation({ mutationFn: () => target.search(api, text.trim()) });
  return (
    <>
      <PageHeading title="Search" hint={target.hint} />
      <Form className="row" onSubmit={() => search.mutate()}>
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
          placeholder="Search for…"
          required
          autoFocus
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <button className="primary">
          <Search />
          Search
        </button>
      </Form>
      <section className="card fill">
        {search.isIdle ? (
          <Empty icon={Search} title="Find a node">
            <p>Select a result to inspect it, edit it or draw its neighbours.</p>
          </Empty>
        ) : (
          <Loaded read={search}>
            {(table) => (
              <Results key={search.submittedAt} table={table} schema={schema} prefersTable />
            )}
          </Loaded>
        )}
      </section>
    </>
  );
}
