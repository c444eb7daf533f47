// SPDX-License-Identifier: Apache-2.0
// What a merge deletes, and its totals by type.
import { Circle, MoveRight, TriangleAlert } from "lucide-react";
import { useState } from "react";
import { type Group, groupsOf, OUTCOMES, rowCount, type Subject, typeOf } from "../api/changes";
import type { Proposal } from "../api/review";
import type { Total } from "../api/transaction";
import { counted, sentence } from "../ui/format";
import { linkTo } from "../ui/location";
import { Totals } from "../write/commit";

const COLUMNS = ["insert", "update", "delete"] as const;
const SIGNS = { insert: "+", update: "", delete: "−" };
const LISTED_TYPES = 8;

type RowType = Pick<Group, "kind" | "type">;

/** The value of `type` in the URL. */
export const typeKey = ({ kind, type }: RowType) => `${kind}.${type}`;

export function subjectName(subject: Subject): string {
  return [typeOf(subject).type, subject.property].filter(Boolean).join(".");
}

export function TypeName({ kind, type }: RowType) {
  const Icon = kind === "node" ? Circle : MoveRight;
  return (
    <span className="row type-name" title={`${sentence(kind)} type`}>
      <Icon />
      <strong>{type || "No label"}</strong>
    </span>
  );
}

function lossOf(dropped: Proposal["dropped"][number]): string {
  const { property, edge, rows } = dropped;
  const name = subjectName(dropped);
  if (property) return `Drops the property ${name} with ${counted(rows, "value")}`;
  // An edge type may lose only one of its pairs of endpoints.
  if (edge) return `A schema change removes ${counted(rows, `${name} edge`)}`;
  return `Drops the type ${name} with ${counted(rows, "node")}`;
}

interface Props {
  proposal: Proposal;
  /** What the merge changes on the target. Absent until it is planned, and if it has conflicts. */
  effect?: Total[];
}

export function OtherEffect({ proposal, effect }: Props) {
  const textOf = (totals: Total[]) =>
    groupsOf(totals)
      .map((group) => JSON.stringify(group))
      .sort()
      .join();
  if (!effect || textOf(effect) === textOf(proposal.changes)) return null;
  return (
    <div className="notice warning losses" role="note" aria-label="Effect on the target">
      <TriangleAlert />
      <div>
        <strong>The effect on the target differs from the changes of the source</strong>
        {groupsOf(effect).length > 0 ? (
          <Totals totals={effect} />
        ) : (
          <p>No row of the target changes.</p>
        )}
      </div>
    </div>
  );
}

export function Losses(props: Pick<Proposal, "changes" | "dropped" | "properties">) {
  const { changes, dropped } = props;
  const cleared = props.properties.filter((one) => one.cleared > 0);
  const deletions = groupsOf(changes).filter((group) => group.op === "delete");
  if (deletions.length + dropped.length + cleared.length === 0) return null;
  const counts = ["node", "edge"].flatMap((kind) => {
    const count = rowCount(deletions.filter((group) => group.kind === kind));
    return count > 0 ? counted(count, kind) : [];
  });
  return (
    <div className="notice failure losses" role="note" aria-label="Data loss">
      <TriangleAlert />
      <div>
        {counts.length > 0 && <strong>Deletes {counts.join(" and ")}</strong>}
        {dropped.map((one, index) => (
          <strong key={index}>{lossOf(one)}</strong>
        ))}
        {cleared.map((one, index) => (
          <strong key={index}>
            Clears {counted(one.cleared, "value")} of {subjectName(one)}
          </strong>
        ))}
      </div>
    </div>
  );
}

function PropertyTotals({ properties }: Pick<Proposal, "properties">) {
  const columns = ["added", "changed", "cleared"] as const;
  if (properties.length === 0) return null;
  return (
    <details className="scroll">
      <summary className="bar">Updates by property</summary>
      <table>
        <thead>
          <tr>
            <th>Property</th>
            {columns.map((name) => (
              <th key={name} className="numeric">
                {sentence(name)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {properties.map((one, index) => (
            <tr key={index}>
              <td>{subjectName(one)}</td>
              {columns.map((name) => (
                <td key={name} className="numeric">
                  {one[name].toLocaleString("en")}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}

function TotalRow({ total, largest }: { total: Total; largest: number }) {
  const type = typeOf(total);
  const cells = COLUMNS.map((op) => ({ op, count: total[OUTCOMES[op]] }));
  return (
    <tr>
      <td>
        <TypeName {...type} />
      </td>
      {cells.map(({ op, count }) => (
        <td key={op} className="numeric muted">
          {count === 0 ? (
            "0"
          ) : (
            <a data-op={op} href={linkTo({ view: "", type: typeKey(type), op })}>
              {SIGNS[op] + count.toLocaleString("en")}
            </a>
          )}
        </td>
      ))}
      <td aria-hidden>
        <div className="shares">
          {cells.map(
            ({ op, count }) =>
              count > 0 && (
                <i key={op} data-op={op} style={{ width: `${(100 * count) / largest}%` }} />
              ),
          )}
        </div>
      </td>
    </tr>
  );
}

export function Summary({ proposal, effect }: Props) {
  const [isWhole, setWhole] = useState(false);
  const sizeOf = (total: Total) => total.inserted + total.updated + total.deleted;
  const totals = proposal.changes.toSorted(
    (a, b) => b.deleted - a.deleted || sizeOf(b) - sizeOf(a),
  );
  const largest = Math.max(...totals.map(sizeOf));
  const { length: schemaChanges } = proposal.schema;
  return (
    <section className="card totals" aria-label="Totals">
      <Losses {...proposal} />
      <OtherEffect proposal={proposal} effect={effect} />
      <div className="scroll">
        <table>
          <thead>
            <tr>
              <th>
                {counted(rowCount(groupsOf(totals)), "changed row")}
                {schemaChanges > 0 && `, ${counted(schemaChanges, "schema change")}`}
              </th>
              {COLUMNS.map((op) => (
                <th key={op} className="numeric">
                  {sentence(OUTCOMES[op])}
                </th>
              ))}
              <th aria-hidden />
            </tr>
          </thead>
          <tbody>
            {totals.slice(0, isWhole ? undefined : LISTED_TYPES).map((total, index) => (
              <TotalRow key={index} total={total} largest={largest} />
            ))}
          </tbody>
        </table>
      </div>
      {!isWhole && totals.length > LISTED_TYPES && (
        <footer className="bar">
          <button className="link" onClick={() => setWhole(true)}>
            Show all {counted(totals.length, "type")}
          </button>
        </footer>
      )}
      <PropertyTotals {...proposal} />
    </section>
  );
}
