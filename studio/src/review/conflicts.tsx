// SPDX-License-Identifier: Apache-2.0
// The conflicts of a merge, resolved singly or all at once.
import { Check } from "lucide-react";
import { type ReactNode, useState } from "react";
import { useRead, useWrite } from "../api/context";
import { isRow, member, parseInput, type Row, type Value } from "../api/json";
import {
  type Choice,
  type Conflict,
  type Merge,
  pendingSource,
  resolveConflict,
} from "../api/merge";
import { unwrap } from "../api/typed";
import { reveal, type Version, versionOf } from "../ui/contrast";
import { Badge, Dialog } from "../ui/controls";
import { isSame, UnknownTypes, useContrast } from "../ui/difference";
import { counted, sentence } from "../ui/format";
import { Failure } from "../ui/states";
import { ResolvedMergeDialog } from "./merge_dialog";
import { useRowNames } from "./row_names";

const PAGE_CONFLICTS = 50;
const SIDES = ["ours", "theirs"] as const;
type Side = (typeof SIDES)[number];
type Resolution = Side | "both" | { json: string };

const branchOf = (merge: Merge, side: Side) => (side === "ours" ? merge.into : merge.source);

/** The server calls the branches "ours" and "theirs". A quoted value may have these words too. */
function withNames(message: string, nameOf: (side: Side) => string): string {
  const words = /"(?:[^"\\]|\\.)*"|`[^`]*`|\b(ours|theirs)\b/g;
  return message.replace(words, (text, side?: Side) => (side ? nameOf(side) : text));
}

function messageOf({ message }: Conflict, nameOf: (side: Side) => string): string {
  return withNames(/^(ours|theirs) /.test(message) ? message : sentence(message), nameOf);
}

/** The same conflict in the merge of the opposite direction. */
export function mirrored(conflict: Conflict): Conflict {
  const message = withNames(conflict.message, (side) => (side === "ours" ? "theirs" : "ours"));
  return {
    ...conflict,
    ours: conflict.theirs,
    theirs: conflict.ours,
    ours_deletes: conflict.theirs_deletes,
    theirs_deletes: conflict.ours_deletes,
    ours_takes_back: conflict.theirs_takes_back,
    theirs_takes_back: conflict.ours_takes_back,
    message,
  };
}

function choiceOf(input: Resolution): Choice {
  return typeof input === "string"
    ? ({ [input]: true } as Choice)
    : { value: parseInput(input.json, "the value") };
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

/** Lists all that a choice removes of the other side's work. */
function Losses({ conflict, side }: { conflict: Conflict; side: Side }) {
  const [deleted, takenBack = []] = [conflict[`${side}_deletes`], conflict[`${side}_takes_back`]];
  return (
    <>
      {deleted && (
        <p className="small" data-tone="bad">
          Deletes <bdi>{reveal(deleted)}</bdi>
        </p>
      )}
      {takenBack.map((text, index) => (
        <p key={index} className="small" data-tone="bad">
          Takes back: <bdi>{reveal(text)}</bdi>
        </p>
      ))}
    </>
  );
}

/** Shows the versions of a whole row by their properties. The ids of its endpoints are left out. */
function RowVersion({ conflict, side }: { conflict: Conflict; side: Side | "base" }) {
  const rows = [conflict.base, conflict.ours, conflict.theirs].map(propertiesOf);
  const own = propertiesOf(conflict[side]);
  if (!own)
    return (
      <span className="value" data-type="blank">
        No such row
      </span>
    );
  const names = Object.keys(own).filter((name) => own[name] !== null);
  if (names.length === 0)
    return (
      <span className="value" data-type="blank">
        The row, without properties
      </span>
    );
  const index = ["base", ...SIDES].indexOf(side);
  return names.map((name) => (
    <PropertyVersion
      key={name}
      name={name}
      index={index}
      versions={rows.map((row) => versionOf(member(row ?? own, name), !conflict.isPlain))}
    />
  ));
}

function propertiesOf(value: Value): Row | undefined {
  const [, row] = unwrap(value);
  if (!isRow(row)) return undefined;
  return Object.fromEntries(
    Object.entries(row).filter(([name]) => !/^@(id|src|dst|from|to|type)/.test(name)),
  );
}

function PropertyVersion({
  name,
  versions,
  index,
}: {
  name: string;
  versions: Version[];
  index: number;
}) {
  const { lines, toggle } = useContrast(versions);
  return (
    <div>
      <bdi className="muted">{reveal(name)}</bdi> {lines[index]} {toggle}
    </div>
  );
}

function Explanation({ conflict, merge }: Pick<CardProps, "conflict" | "merge">) {
  return (
    <>
      {" "}
      <p className="muted">{messageOf(conflict, (side) => branchOf(merge, side))}</p>
      {conflict.subject && !conflict.property && (
        <p className="mono muted prose">{reveal(conflict.subject)}</p>
      )}
      {conflict.suggested_rule && (
        <p className="muted small prose">
          A rule would merge such values: <span className="mono">{conflict.suggested_rule}</span>
        </p>
      )}
    </>
  );
}

function ConflictCard({ conflict, merge, name, isEditable }: CardProps) {
  const { resolution, property, id } = conflict;
  const resolve = useResolve(merge, conflict);
  const version = (value: Value) => versionOf(value, !conflict.isPlain);
  const sides = [version(conflict.ours), version(conflict.theirs)] as const;
  const entered = resolution && typeof resolution === "object" ? [version(resolution.value)] : [];
  const { lines, toggle } = useContrast([version(conflict.base), ...sides, ...entered]);
  const values = [conflict.base, conflict.ours, conflict.theirs];
  const isWholeRow = !!id && !property && values.every((one) => one === null || propertiesOf(one));
  const hasValues = !conflict.can_keep_both;
  const shown = (side: Side | "base", index: number) =>
    hasValues && (isWholeRow ? <RowVersion conflict={conflict} side={side} /> : lines[index]);
  const choice = (chosen: Side | "both", text: string) => (
    <button
      aria-pressed={resolution === chosen}
      onClick={() => resolve.isPending || resolve.mutate(chosen)}
    >
      {resolution === chosen && <Check />} <span className="clip">{text}</span>
    </button>
  );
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
        {hasValues && !isWholeRow && toggle}
        {isEditable && hasValues && property && id && (
          <OtherValue conflict={conflict} merge={merge} />
        )}
      </header>
      <Explanation conflict={conflict} merge={merge} />
      <div className="sides">
        {hasValues && (
          <div className="side base">
            <p>Common ancestor</p>
            {shown("base", 0)}
          </div>
        )}
        {SIDES.map((side, index) => (
          <div key={side} className="side" data-chosen={resolution === side}>
            {isEditable && choice(side, `Use ${branchOf(merge, side)}`)}
            {!isEditable && <p>{branchOf(merge, side)}</p>}
            {shown(side, 1 + index)}
            <Losses conflict={conflict} side={side} />
          </div>
        ))}
        {conflict.can_keep_both && isEditable && (
          <div className="side" data-chosen={resolution === "both"}>
            {choice("both", "Keep both")}
            <p className="small">Takes nothing back</p>
          </div>
        )}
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
  // No strategy decides a stale conflict.
  const needsOwnChoice = conflicts.some((one) => one.kind === "stale" && !one.resolution);
  return (
    <section className="card" aria-label="Conflicts">
      <header className="bar">
        <h2 className="grow">
          {unresolved > 0
            ? counted(unresolved, "unresolved conflict")
            : "All conflicts are resolved"}
        </h2>
        {mayResolve &&
          !needsOwnChoice &&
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
