// SPDX-License-Identifier: Apache-2.0
// The changed rows of a review, in one list for each type and operation.
import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { ChevronRight, Equal, ListFilter } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import {
  type Change,
  type Group,
  groupsOf,
  loadGroup,
  OPERATIONS,
  OUTCOMES,
  type Range,
  type SchemaChange,
  typeOf,
} from "../api/changes";
import { useApi } from "../api/context";
import type { Proposal } from "../api/review";
import { SchemaDifference } from "../ui/changes";
import { Segments, Select } from "../ui/controls";
import { counted, sentence } from "../ui/format";
import { navigate, useLocation } from "../ui/location";
import { Empty, Loaded } from "../ui/states";
import { DiscussedRow } from "./comments";
import { keepsResult, type Review } from "./hooks";
import { typeKey, TypeName } from "./summary";

const OPEN_GROUPS = 6;
const FIRST_ROWS = 10;
const PAGE_ROWS = 100;
/** A list loads up to so many rows by itself, to keep its place or to find the row of a link. */
const AUTOMATIC_ROWS = 1000;

export interface RowsProps {
  proposal: Proposal;
  /** Absent in a comparison, which has no comments. */
  review?: Review;
}

export function useFilter({ changes }: Proposal) {
  const place = useLocation();
  const type = place.get("type") ?? "";
  const op = OPERATIONS.find((one) => one === place.get("op")) ?? ("" as const);
  const groups = groupsOf(changes).filter(
    (group) => (!type || typeKey(group) === type) && (!op || group.op === op),
  );
  return { type, op, groups };
}

export function Filters({ proposal }: RowsProps) {
  const { type, op } = useFilter(proposal);
  const nameOf = (key: string) => {
    const [kind, ...name] = key.split(".");
    return key ? `${name.join(".") || "Unlabelled"} ${kind}s` : "All types";
  };
  return (
    <div className="row wrap">
      <Select
        icon={ListFilter}
        label="Type"
        options={["", ...proposal.changes.map((total) => typeKey(typeOf(total)))]}
        nameOf={nameOf}
        value={type}
        onChange={(chosen) => navigate({ type: chosen })}
      />
      <Segments
        label="Operation"
        options={["", ...OPERATIONS]}
        nameOf={(one) => (one ? sentence(OUTCOMES[one]) : "All")}
        value={op}
        onChange={(chosen) => navigate({ op: chosen })}
      />
    </div>
  );
}

/** The children are mounted, and so loaded, only while it is open. */
export function Fold({
  title,
  startsOpen = false,
  children,
}: {
  title: ReactNode;
  startsOpen?: boolean;
  children: ReactNode;
}) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <>
      <button className="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <ChevronRight />
        {title}
      </button>
      {isOpen && children}
    </>
  );
}

/** The id of an edge is unique only among those between the same node types. */
function rowKey({ id, before, after }: Change): string {
  const ends = (after ?? before)?.endpoints;
  return JSON.stringify([id, ends?.from_type, ends?.to_type]);
}

function GroupRows({
  range,
  group,
  first,
  review,
}: {
  range: Range;
  group: Group;
  first: number;
  review?: Review;
}) {
  const api = useApi();
  // Another commit starts with as many rows as the last one had.
  const shown = useRef(first);
  const start: { wanted: number; token?: string } = { wanted: 0 };
  const read = useInfiniteQuery({
    queryKey: [api.graph, "group", range.base, range.commit, group],
    queryFn: ({ pageParam: { wanted, token } }) =>
      loadGroup(
        api,
        range,
        group,
        wanted || Math.min(shown.current, group.count, AUTOMATIC_ROWS),
        token,
      ),
    placeholderData: keepPreviousData,
    initialPageParam: start,
    getNextPageParam({ token }, pages) {
      const left = group.count - pages.flatMap((page) => page.changes).length;
      return token && left > 0 ? { wanted: Math.min(left, PAGE_ROWS), token } : undefined;
    },
    select: ({ pages }) => pages.flatMap((page) => page.changes),
    staleTime: keepsResult,
    gcTime: 0,
  });
  const sought = useLocation().get("row");
  useEffect(() => {
    const { data = [], hasNextPage, isFetching, isError } = read;
    shown.current = Math.max(shown.current, data.length);
    const isMissing =
      sought && data.length < AUTOMATIC_ROWS && !data.some(({ id }) => id === sought);
    if (isMissing && hasNextPage && !isFetching && !isError) void read.fetchNextPage();
  });
  return (
    <Loaded read={read}>
      {(changes) => (
        <div aria-busy={read.isPlaceholderData} inert={read.isPlaceholderData}>
          {changes.map((change) => (
            <DiscussedRow key={rowKey(change)} change={change} review={review} isGrouped />
          ))}
          {read.hasNextPage && (
            <footer className="bar">
              <span className="muted grow">
                {changes.length.toLocaleString("en")} of {counted(group.count, group.kind)}
              </span>
              <button disabled={read.isFetching} onClick={() => read.fetchNextPage()}>
                Show more
              </button>
            </footer>
          )}
        </div>
      )}
    </Loaded>
  );
}

function SchemaChanges({ changes }: { changes: SchemaChange[] }) {
  if (changes.length === 0) return null;
  return (
    <section className="card group">
      <Fold startsOpen title={<strong>Schema</strong>}>
        {changes.map((change, index) => (
          <SchemaDifference key={index} {...change} />
        ))}
      </Fold>
    </section>
  );
}

export function Rows({ proposal, review }: RowsProps) {
  const { type, op, groups } = useFilter(proposal);
  const sought = useLocation().get("row");
  const first = groups.length === 1 ? PAGE_ROWS : FIRST_ROWS;
  const titleOf = (group: Group) => (
    <>
      <TypeName {...group} />
      <span className="badge" data-state={group.op}>
        {counted(group.count, group.kind)} {OUTCOMES[group.op]}
      </span>
    </>
  );
  return (
    <>
      <Filters proposal={proposal} />
      {!type && !op && <SchemaChanges changes={proposal.schema} />}
      {groups.length === 0 && (
        <section className="card">
          <Empty
            icon={Equal}
            title={type || op ? "No rows match the filters" : "No rows changed"}
          />
        </section>
      )}
      {groups.map((group, index) => (
        <section
          className="card group"
          key={JSON.stringify([type, op, typeKey(group), group.op, sought])}
        >
          <Fold startsOpen={index < OPEN_GROUPS || !!sought} title={titleOf(group)}>
            <GroupRows range={proposal} group={group} first={first} review={review} />
          </Fold>
        </section>
      ))}
    </>
  );
}
