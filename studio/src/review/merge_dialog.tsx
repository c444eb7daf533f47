// SPDX-License-Identifier: Apache-2.0
// The confirmation of a merge, with the totals of its plan.
import { type ReactNode, useState } from "react";
import type { GraphApi } from "../api/client";
import { useRead, useWrite } from "../api/context";
import { type Branches, type Merge, pinMerge } from "../api/merge";
import type { Proposal } from "../api/review";
import type { Total } from "../api/transaction";
import { Dialog } from "../ui/controls";
import { Failure, Loaded } from "../ui/states";
import { Totals } from "../write/commit";
import { CommitId } from "./parts";
import { Losses, subjectName } from "./summary";

interface Props {
  branches: Branches;
  proposal: Proposal;
  /** What changes on the target. */
  changes: Total[];
  mayDeleteSource?: boolean;
  disabled: boolean;
  merge: (api: GraphApi, deletesSource: boolean, key: string) => Promise<unknown>;
  onClose: () => void;
}

const effectOn = (branch: string, changes: Total[]) =>
  changes.length > 0 ? `These rows of ${branch} change:` : `No row of ${branch} changes.`;

export function MergeDialog({ branches: { source, into }, proposal, changes, ...props }: Props) {
  const [deletesSource, setDeletesSource] = useState(false);
  const merge = useWrite(props.merge);
  return (
    <Dialog
      title={`Merge ${source} into ${into}`}
      action={merge.isPending ? "Merging…" : "Confirm merge"}
      disabled={props.disabled || merge.isPending}
      onSubmit={() => merge.mutate(deletesSource)}
      onClose={props.onClose}
    >
      <p>
        This merges the source at commit <CommitId id={proposal.commit} />, and fails if it has
        moved.
      </p>
      <Losses {...proposal} changes={changes} />
      <p className="muted">{effectOn(into, changes)}</p>
      <Totals totals={changes} />
      {props.mayDeleteSource && (
        <label className="row">
          <input
            type="checkbox"
            checked={deletesSource}
            onChange={(event) => setDeletesSource(event.target.checked)}
          />
          Delete the source branch
        </label>
      )}
      <Failure error={merge.error} />
    </Dialog>
  );
}

/** Plans the merge first, because a resolution can delete rows that no conflict names. */
export function ResolvedMergeDialog({
  merge,
  onMerged,
  onClose,
  children,
}: {
  merge: Merge;
  onMerged?: () => void;
  onClose: () => void;
  children?: ReactNode;
}) {
  const read = useRead(["resolved plan", merge], (api) => pinMerge(api, merge), { gcTime: 0 });
  const commit = useWrite(async (api, pinned: Merge, key) => {
    await api.post("commands/branch/merge", pinned, { key });
    onClose();
    onMerged?.();
  });
  return (
    <Dialog
      title={`Merge ${merge.source} into ${merge.into}`}
      action={commit.isPending ? "Merging…" : "Confirm merge"}
      disabled={
        !read.isSuccess ||
        read.data.plan.outcome === "conflicts" ||
        read.isFetching ||
        commit.isPending
      }
      onSubmit={() => read.data && commit.mutate(read.data.pinned)}
      onClose={onClose}
    >
      {children}
      <Loaded read={read}>
        {({ plan: { outcome, changes, schema } }) =>
          outcome === "conflicts" ? (
            <p className="notice warning">Some conflicts remain, and need a choice of their own.</p>
          ) : (
            <>
              <p className="muted">{effectOn(merge.into, changes)}</p>
              <Totals totals={changes} />
              {schema.map((one, index) => (
                <p key={index} className={one.change === "drop" ? "notice failure" : undefined}>
                  Schema: {one.change} {subjectName(one)}
                  {one.change === "drop" && ", with its data"}
                </p>
              ))}
            </>
          )
        }
      </Loaded>
      <Failure error={commit.error} />
    </Dialog>
  );
}
