// SPDX-License-Identifier: Apache-2.0
// The checks of a request: their states, and the rows that make them fail.
import { RefreshCw } from "lucide-react";
import { isRow, member, type Row, textOf } from "../api/json";
import type { CheckResult } from "../api/review";
import { NodeName } from "../ui/changes";
import { IconButton } from "../ui/controls";
import { DataTable, ValueText } from "../ui/data_table";
import { counted, sentence } from "../ui/format";
import { linkTo } from "../ui/location";
import { Failure } from "../ui/states";
import type { Review } from "./hooks";
import { Mark, type Tone } from "./parts";

function stateOf({ pin, readiness }: Review, result?: CheckResult): [Tone, string] {
  // The merge has run the checks itself.
  if (pin.shown.state === "merged") return ["good", "Passed"];
  if (readiness.isRunning) return ["busy", "Running"];
  if (!result) return ["idle", "Not run"];
  if (result.passed) return ["good", "Passed"];
  if (result.error) return ["bad", "Error"];
  return ["bad", `${result.has_more_rows ? "Over " : ""}${counted(result.rows.length, "row")}`];
}

/** Failures come first. */
export function checksOf(review: Review) {
  const { result: found, protection } = review.readiness;
  const queries = review.request.state === "open" ? protection?.checks : [];
  return review.request.checks
    .map((name) => {
      const result = found?.checks.find(
        (one) => one.name === name && one.error?.details?.reason !== "row_rules",
      );
      const [tone, state] = stateOf(review, result);
      return { name, result, tone, state, query: queries?.find((one) => one.name === name)?.query };
    })
    .sort((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
}

function nodeCell(column: string, row: Row) {
  const value = member(row, column);
  if (!isRow(value)) return;
  const { "@id": id, "@labels": labels, ...properties } = value;
  if (typeof id !== "string" || !Array.isArray(labels)) return;
  return (
    <>
      <strong>
        <NodeName node={{ type: "", id, labels: labels.map(textOf), properties }} />
      </strong>
      <p className="muted">
        <ValueText value={properties} />
      </p>
    </>
  );
}

export function Checks({ review }: { review: Review }) {
  return (
    <>
      <p className="muted">
        A check passes if its query returns no rows on the merged result. The merge runs the checks
        again.
      </p>
      {checksOf(review).map(({ name, result, tone, state, query }) => (
        <section className="card check" key={name} aria-label={name}>
          <div className="bar">
            <Mark tone={tone} />
            <h2 className="grow">{name}</h2>
            <span data-tone={tone}>{state}</span>
          </div>
          {query && <pre className="mono">{query}</pre>}
          {result?.error && <Failure error={new Error(result.error.message)} />}
          {result?.warnings.map((warning, index) => (
            <p key={index} className="notice warning">
              {sentence(warning)}
            </p>
          ))}
          {result && result.rows.length > 0 && <DataTable table={result} cell={nodeCell} />}
          {result?.has_more_rows && (
            <footer className="bar muted">Further rows are not listed.</footer>
          )}
        </section>
      ))}
    </>
  );
}

export function CheckList({ review }: { review: Review }) {
  const { request, readiness, pin, isRestricted } = review;
  if (request.checks.length === 0) return null;
  return (
    <section className="card panel" aria-label="Checks">
      <header className="row">
        <h2 className="grow">Checks</h2>
        {request.state === "open" && !isRestricted && (
          <IconButton
            icon={RefreshCw}
            label="Run the checks again"
            disabled={readiness.isRunning || pin.hasMoved}
            onClick={readiness.rerun}
          />
        )}
      </header>
      {checksOf(review).map(({ name, tone, state }) => (
        <a key={name} className="row" href={linkTo({ view: "checks" })} title={name}>
          <Mark tone={tone} />
          <span className="grow clip">{name}</span>
          <span className="small" data-tone={tone}>
            {state}
          </span>
        </a>
      ))}
    </section>
  );
}
