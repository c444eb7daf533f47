// SPDX-License-Identifier: Apache-2.0
import { Check } from "lucide-react";
import { useState } from "react";
import { useWrite } from "../api/context";
import { parseInput } from "../api/json";
import { type Branches, type Choice, type Conflict, resolveConflict } from "../api/merge";
import { Badge, Dialog } from "../ui/controls";
import { ValueText } from "../ui/data_table";
import { sentence } from "../ui/format";
import { Failure } from "../ui/states";

const PAGE_CONFLICTS = 50;
type Resolution = "ours" | "theirs" | { json: string };

function choiceOf(input: Resolution): Choice {
  if (input === "ours") return { ours: true };
  return input === "theirs" ? { theirs: true } : { value: parseInput(input.json, "the value") };
}

function ConflictCard({ conflict, branches }: { conflict: Conflict; branches: Branches }) {
  const { resolution, property } = conflict;
  const [json, setJson] = useState<string>();
  const resolve = useWrite((api, input: Resolution) =>
    resolveConflict(api, branches, conflict.conflict, choiceOf(input)),
  );
  const side = (name: "ours" | "theirs", action: string) => (
    <div className="side" data-chosen={resolution === name}>
      <button
        aria-pressed={resolution === name}
        onClick={() => resolve.isPending || resolve.mutate(name)}
      >
        {resolution === name && <Check />}
        <span className="clip">{action}</span>
      </button>
      <ValueText value={conflict[name]} />
    </div>
  );
  const close = () => setJson(undefined);
  return (
    <article className="change">
      <header className="row wrap">
        <Badge state={resolution ? "resolved" : "conflict"} />
        <span className="muted">{conflict.type ?? conflict.edge}</span>
        <strong>{[conflict.id, property].filter(Boolean).join(" · ")}</strong>
        <span className="muted grow">{sentence(conflict.message)}</span>
        {property && conflict.id && (
          <button className="link" onClick={() => setJson("")}>
            Enter another value
          </button>
        )}
      </header>
      <div className="sides">
        <div className="side base">
          <p>Common ancestor</p>
          <ValueText value={conflict.base} />
        </div>
        {side("ours", `Keep ${branches.into}`)}
        {side("theirs", `Take ${branches.source}`)}
        {resolution && typeof resolution === "object" && (
          <div className="side" data-chosen>
            <p>Your value</p>
            <ValueText value={resolution.value} />
          </div>
        )}
      </div>
      {json === undefined ? (
        <Failure error={resolve.error} />
      ) : (
        <Dialog
          title={`Set ${property}`}
          action="Use this value"
          disabled={resolve.isPending}
          onSubmit={() => resolve.mutate({ json }, { onSuccess: close })}
          onClose={close}
        >
          <input
            className="mono"
            aria-label="Value as JSON"
            placeholder='JSON, such as "text" or 42'
            required
            value={json}
            onChange={(event) => setJson(event.target.value)}
          />
          <Failure error={resolve.error} />
        </Dialog>
      )}
    </article>
  );
}

export function Conflicts({ conflicts, branches }: { conflicts: Conflict[]; branches: Branches }) {
  const [limit, setLimit] = useState(PAGE_CONFLICTS);
  if (conflicts.length === 0) return null;
  return (
    <section className="card">
      <header className="bar">
        <h2>Conflicts</h2>
      </header>
      {conflicts.slice(0, limit).map((conflict) => (
        <ConflictCard key={conflict.conflict} conflict={conflict} branches={branches} />
      ))}
      {conflicts.length > limit && (
        <footer className="bar">
          <button onClick={() => setLimit(limit + PAGE_CONFLICTS)}>Show more conflicts</button>
        </footer>
      )}
    </section>
  );
}
