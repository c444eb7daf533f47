// SPDX-License-Identifier: Apache-2.0
// Commits to the source of a proposal: an update, a join and a discard. Each names the shown commit.
import { Undo2 } from "lucide-react";
import { useState } from "react";
import { type Change, typeOf } from "../api/changes";
import { useWrite } from "../api/context";
import type { Branches, Pair } from "../api/merge";
import { ChangeName } from "../ui/changes";
import { reveal } from "../ui/contrast";
import { Dialog, IconButton } from "../ui/controls";
import { Failure } from "../ui/states";
import type { Pin, Review } from "./hooks";
import { exactTypes } from "./row_names";

export function UpdateSource({ review: { request, pin } }: { review: Review }) {
  const update = useWrite((api, commit: string, key) =>
    api.post("commands/request/update", { request: request.request, commit }, { key }),
  );
  return (
    <>
      <button disabled={update.isPending} onClick={() => update.mutate(pin.shown.commit ?? "")}>
        <span className="clip">Update from {request.target}</span>
      </button>
      <Failure error={update.error} />
    </>
  );
}

/** For an actor who may not merge the target into the source by hand. */
export function ResolveByUpdate({ review: { request, pin } }: { review: Review }) {
  const commit = pin.shown.commit ?? "";
  const update = useWrite((api, strategy: "ours" | "theirs", key) =>
    api.post("commands/request/update", { request: request.request, commit, strategy }, { key }),
  );
  return (
    <>
      <div className="row">
        <button disabled={update.isPending} onClick={() => update.mutate("ours")}>
          <span className="clip">Update, keeping {request.source}</span>
        </button>
        <button disabled={update.isPending} onClick={() => update.mutate("theirs")}>
          <span className="clip">Update, keeping {request.target}</span>
        </button>
      </div>
      <Failure error={update.error} />
    </>
  );
}

/** Without pairs, it joins the rows that share a unique value. */
export function JoinRows({
  branches,
  pin,
  pairs,
}: {
  branches: Branches;
  pin: Pin;
  pairs?: Pair[];
}) {
  const join = useWrite(async (api, chosen: Pair[], key) => {
    const typeFor = await exactTypes(api, pin.shown.commit);
    const wordsOf = (kind: string) => {
      const own = chosen.filter((one) => typeOf(one).kind === kind);
      return own.length > 0
        ? own.flatMap((one) => [typeFor(typeOf(one).type), one.id, one.target_id])
        : undefined;
    };
    const rows = { node: wordsOf("node"), edge: wordsOf("edge") };
    return api.post(
      "commands/branch/join",
      { ...branches, ...rows, if_commit: pin.shown.commit ?? "" },
      { key },
    );
  });
  return (
    <>
      <button
        disabled={join.isPending || pin.hasMoved || pairs?.length === 0}
        onClick={() => join.mutate(pairs ?? [])}
      >
        {pairs ? "Join the selected rows" : "Join them"}
      </button>
      <Failure error={join.error} />
    </>
  );
}

function effectOnApprovals({ request, rights, readiness }: Review): string {
  const approvers = request.reviews
    .filter((one) => one.counts && one.verdict === "approve")
    .map((one) => one.actor);
  const lapse = approvers.includes(rights.actor ?? "")
    ? `Your approval lapses${approvers.length > 1 ? ", as do the others" : ""}.`
    : approvers.length > 0
      ? "Its approvals lapse."
      : "";
  if (!rights.mayReview || request.author === rights.actor) return lapse;
  return readiness.protection?.independent
    ? `${lapse} You will be one of its writers, so another reviewer must approve it.`
    : `${lapse} You can approve it afterwards.`;
}

export function DiscardRow({ review, change }: { review: Review; change: Change }) {
  const { branches, pin, rights, request } = review;
  const [property, setProperty] = useState<string>();
  const discard = useWrite(async (api, name: string, key) => {
    const typeFor = await exactTypes(api, pin.shown.commit);
    const done = await api.post(
      "commands/branch/discard",
      {
        ...branches,
        [change.kind]: [typeFor(change.type.name), change.id],
        property: name ? [name] : undefined,
        if_commit: pin.shown.commit ?? "",
      },
      { key },
    );
    pin.follow((done as { commit: string }).commit);
    setProperty(undefined);
  });
  if (request.state !== "open" || !rights.mayPropose) return null;
  const names =
    change.op === "insert" ? Object.keys(change.after?.properties ?? {}) : change.changed;
  const close = () => setProperty(undefined);
  return (
    <>
      <IconButton
        icon={Undo2}
        label="Discard this change"
        disabled={pin.hasMoved}
        onClick={() => setProperty("")}
      />
      {property !== undefined && (
        <Dialog
          title="Discard a change"
          action="Discard"
          disabled={discard.isPending}
          onSubmit={() => discard.mutate(property)}
          onClose={close}
        >
          <p>
            <span className="muted">{change.type.name}</span>{" "}
            <strong>
              <ChangeName change={change} />
            </strong>
          </p>
          <p>
            This commits to {branches.source}. {effectOnApprovals(review)}
            {change.op === "insert" && change.kind === "node" && " The node goes with its edges."}
          </p>
          {["", ...(names ?? []).filter((name) => !name.startsWith("@"))].map((name) => (
            <label key={name} className="row">
              <input
                type="radio"
                name="part"
                checked={name === property}
                onChange={() => setProperty(name)}
              />
              {name ? <span>Only {reveal(name)}</span> : "The whole row"}
            </label>
          ))}
          <Failure error={discard.error} />
        </Dialog>
      )}
    </>
  );
}
