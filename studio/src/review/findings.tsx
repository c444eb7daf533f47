// SPDX-License-Identifier: Apache-2.0
// Where both branches have written the same thing: likely duplicates and combined values.
import { useState } from "react";
import type { Branches, Conflict, Findings, Pair } from "../api/merge";
import { reveal } from "../ui/contrast";
import { counted } from "../ui/format";
import { JoinRows } from "./amendments";
import type { Pin } from "./hooks";
import { Fold } from "./rows";
import { subjectName } from "./summary";

interface Props {
  found: Findings & { conflicts: Conflict[] };
  branches: Branches;
  pin: Pin;
  mayJoin?: boolean;
}

function Duplicates({ found: { duplicates }, mayJoin, ...source }: Props) {
  const [chosen, setChosen] = useState<Record<string, boolean>>({});
  if (!duplicates) return null;
  const { count, complete, pairs } = duplicates;
  const keyOf = (pair: Pair) => JSON.stringify(pair);
  const title = counted(count, "likely duplicate") + (complete ? "" : " among the first rows");
  return (
    <Fold startsOpen={count <= 5} title={<strong>{title}</strong>}>
      {pairs.map((pair) => (
        <label key={keyOf(pair)} className="bar">
          {mayJoin && (
            <input
              type="checkbox"
              checked={!!chosen[keyOf(pair)]}
              onChange={(event) => setChosen({ ...chosen, [keyOf(pair)]: event.target.checked })}
            />
          )}
          <bdi className="mono grow">{reveal(pair.subject)}</bdi>
        </label>
      ))}
      <footer className="bar">
        <span className="muted grow">
          The merge keeps both rows of each pair unless they are joined.
        </span>
        {mayJoin && <JoinRows {...source} pairs={pairs.filter((one) => chosen[keyOf(one)])} />}
      </footer>
    </Fold>
  );
}

export function Overlap(props: Props) {
  const { combined = [], duplicates, conflicts } = props.found;
  const joinable = conflicts.filter((one) => one.can_join).length;
  if (!duplicates && joinable + combined.length === 0) return null;
  return (
    <section className="card group" aria-label="Written by both branches">
      {joinable > 0 && (
        <div className="bar">
          <span className="grow">
            Both branches have inserted rows with {counted(joinable, "equal unique value")}. A join
            keeps all their properties and edges.
          </span>
          {props.mayJoin && <JoinRows {...props} />}
        </div>
      )}
      {combined.map((one, index) => (
        <p key={index} className="bar">
          The rule {one.rule} combines {counted(one.rows, "value")} of {subjectName(one)}.
        </p>
      ))}
      <Duplicates {...props} />
    </section>
  );
}
