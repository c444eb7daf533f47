// SPDX-License-Identifier: Apache-2.0
// The conflicts of a merge, resolved singly or all at once.
import { Check } from "lucide-react";
import { type ReactNode, useState } from "react";
import { useRead, useWrite } from "../api/context";
import { parseInput, type Value } from "../api/json";
import {
  type Choice,
  type Conflict,
  type Merge,
  pendingSource,
  resolveConflict,
} from "../api/merge";
import { reveal, versionOf } from "../ui/contrast";
import { Badge, Dialog } from "../ui/controls";
import { isSame, UnknownTypes, useContrast } from "../ui/difference";
import { counted, sentence } from "../ui/format";
import { Failure } from "../ui/states";
import { ResolvedMergeDialog } from "./merge_dialog";
import { useRowNames } from "./row_names";

const PAGE_CONFLICTS = 50;
const SIDES = ["ours", "theirs"] as const;
type Side = (typeof SIDES)[number];
type Resolution = Side | { json: string };

const branchOf = (merge: Merge, side: Side) => (side === "ours" ? merge.into : merge.source);

/** The server calls the branches "ours" and "theirs". */
function messageOf({ message }: Conflict, nameOf: (side: Side) => string): string {
  if (!/^(ours|theirs) (deleted|dropped|moved) /.test(message)) return sentence(message);
  return message.replace(/\b(ours|theirs)\b/g, (side) => nameOf(side as Side));
}

/** The same conflict in the merge of the opposite direction. */
export function mirrored(conflict: Conflict): Conflict {
  const message = messageOf(conflict, (side) => (side === "ours" ? "theirs" : "ours"));
  return {
    ...conflict,
    ours: conflict.theirs,
    theirs: conflict.ours,
    ours_deletes: conflict.theirs_deletes,
    theirs_deletes: conflict.ours_deletes,
    message,
  };
}

function choiceOf(input: Resolution): Choice {
  if (input === "ours") return { ours: true };
  return input === "theirs" ? { theirs: true } : { value: parseInput(input.json, "the value") };
}

function useResolve(merge: Merge, { conflict }: Conflict) {
  return useWrite((api, input: Resolution) =>
    resolveConflict(api, merge, conflict, choiceOf(input)),
  );
}

function OtherValue({ conflict, merge }: { conflict: Conflict; merge: Merge }) {
  const [json, setJson] = useState<string>();
  const resolve = useResolve(merge, conflict);
  const close = () => setJson(undefined);
  return (
    <>
      <button className="link" onClick={() => setJson("")}>
        Enter another value
      </button>
      {json !== undefined && (
        <Dialog
          title={`Set ${conflict.property}`}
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
    </>
  );
}

interface CardProps {
  conflict: Conflict;
  merge: Merge;
  name: ReactNode;
  isEditable: boolean;
}

function ConflictCard({ conflict, merge, name, isEditable }: CardProps) {
  const { resolution, property, id } = conflict;
  const resolve = useResolve(merge, conflict);
  const version = (value: Value) =>
    id && !property && value === null
      ? { text: "No such row", type: "" }
      : versionOf(value, !conflict.isPlain);
  const sides = [version(conflict.ours), version(conflict.theirs)] as const;
  const entered = resolution && typeof resolution === "object" ? [version(resolution.value)] : [];
  const { lines, toggle } = useContrast([version(conflict.base), ...sides, ...entered]);
  return (
    <article className="change">
      <header className="row wrap">
        <Badge state={resolution ? "resolved" : "conflict"} />
        <span className="muted">{conflict.type ?? conflict.edge}</span>
        <strong className="grow">
          {name}
          {id && property && " · "}
          {reveal(property ?? "")}
        </strong>
        {toggle}
        {isEditable && property && id && <OtherValue conflict={conflict} merge={merge} />}
      </header>
      <p className="muted">{messageOf(conflict, (side) => branchOf(merge, side))}</p>
      <div className="sides">
        <div className="side base">
          <p>Common ancestor</p>
          {lines[0]}
        </div>
        {SIDES.map((side, index) => (
          <div key={side} className="side" data-chosen={resolution === side}>
            {isEditable ? (
              <button
                aria-pressed={resolution === side}
                onClick={() => resolve.isPending || resolve.mutate(side)}
              >
                {resolution === side && <Check />}
                <span className="clip">Use {branchOf(merge, side)}</span>
              </button>
            ) : (
              <p>{branchOf(merge, side)}</p>
            )}
            {lines[1 + index]}
            {conflict[`${side}_deletes`] && (
              <p className="small" data-tone="bad">
                Deletes <bdi>{reveal(conflict[`${side}_deletes`] ?? "")}</bdi>
              </p>
            )}
          </div>
        ))}
        {lines[3] && (
          <div className="side" data-chosen>
            <p>Entered value</p>
            {lines[3]}
          </div>
        )}
      </div>
      {conflict.kind.startsWith("divergent") && isSame(...sides) && <UnknownTypes />}
      <Failure error={resolve.error} />
    </article>
  );
}

export function PendingMerge({ into }: { into: string }) {
  const { data: source } = useRead(["pending", into], (api) => pendingSource(api, into));
  const abort = useWrite((api, target: string) =>
    api.post("commands/branch/abort", { into: target }),
  );
  if (!source) return null;
  return (
    <>
      <p className="muted">
        A merge of {source} is pending on {into}, and blocks other merges into it.
        <button className="link" onClick={() => abort.mutate(into)}>
          Discard its resolutions
        </button>
      </p>
      <Failure error={abort.error} />
    </>
  );
}

/** Without `side`, the merge uses only the stored resolutions. */
export function FinishMerge({
  merge,
  side,
  onMerged,
}: {
  merge: Merge;
  side?: Side;
  onMerged?: () => void;
}) {
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <button className={side ? undefined : "primary"} onClick={() => setAsking(true)}>
        <span className="clip">
          {side
            ? `Use ${branchOf(merge, side)} for all`
            : `Merge ${merge.source} into ${merge.into}`}
        </span>
      </button>
      {isAsking && (
        <ResolvedMergeDialog
          merge={{ ...merge, strategy: side }}
          onMerged={onMerged}
          onClose={() => setAsking(false)}
        >
          {side && (
            <p>
              Each unresolved conflict gets the version of <strong>{branchOf(merge, side)}</strong>.
            </p>
          )}
        </ResolvedMergeDialog>
      )}
    </>
  );
}

interface Props {
  merge: Merge;
  conflicts: Conflict[];
  /** The conflicts beyond the list. If there are any, all must be resolved at once. */
  unlisted?: number;
  /** The heads of both branches, for the captions. */
  commits: (string | null | undefined)[];
  mayResolve: boolean;
  onMerged?: () => void;
}

export function Conflicts({
  merge,
  conflicts,
  unlisted = 0,
  commits,
  mayResolve,
  onMerged,
}: Props) {
  const [limit, setLimit] = useState(PAGE_CONFLICTS);
  const shown = conflicts.slice(0, limit).map((one) => ({ ...one, id: one.id ?? "" }));
  const nameOf = useRowNames(
    shown.filter((one) => one.id),
    commits,
  );
  const unresolved = conflicts.filter((one) => !one.resolution).length + unlisted;
  return (
    <section className="card" aria-label="Conflicts">
      <header className="bar">
        <h2 className="grow">
          {unresolved > 0
            ? counted(unresolved, "unresolved conflict")
            : "All conflicts are resolved"}
        </h2>
        {mayResolve &&
          (unresolved > 0 ? SIDES : [undefined]).map((side) => (
            <FinishMerge key={side ?? ""} merge={merge} side={side} onMerged={onMerged} />
          ))}
      </header>
      {shown.map((conflict) => (
        <ConflictCard
          key={conflict.conflict}
          conflict={conflict}
          merge={merge}
          name={nameOf(conflict)}
          isEditable={mayResolve && unlisted === 0}
        />
      ))}
      {conflicts.length + unlisted > limit && (
        <footer className="bar">
          <span className="muted grow">
            {shown.length.toLocaleString("en")} of{" "}
            {counted(conflicts.length + unlisted, "conflict")}
          </span>
          {conflicts.length > limit && (
            <button onClick={() => setLimit(limit + PAGE_CONFLICTS)}>Show more conflicts</button>
          )}
        </footer>
      )}
    </section>
  );
}
