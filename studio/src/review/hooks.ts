// SPDX-License-Identifier: Apache-2.0
// The reads of a review. The page shows one commit until the user asks for a newer one.
import { keepPreviousData, useIsFetching, useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import type { Range } from "../api/changes";
import type { GraphApi } from "../api/client";
import { useApi, useRead } from "../api/context";
import { type Branches, headsOf } from "../api/merge";
import {
  isSameRange,
  type MergeRequest,
  type Proposal,
  protectionOf,
  type Readiness,
  type Rights,
  rightsOn,
} from "../api/review";

const POLL_MS = 5000;
/** A poll waits at least this many times as long as the last one took. */
const POLL_PAUSE = 30;

/** A `staleTime` for a result that its key determines. Writes neither reload it nor wait for it. */
export const keepsResult = ({ state }: { state: { data: unknown } }) =>
  state.data === undefined ? 0 : "static";

export function usePolled<T>(
  key: unknown[],
  read: (api: GraphApi) => Promise<T>,
  { enabled = true, isPaused = false, isKept = false } = {},
) {
  const api = useApi();
  const durationMs = useRef(0);
  return useQuery({
    queryKey: [api.graph, ...key],
    async queryFn() {
      const start = performance.now();
      const result = await read(api);
      durationMs.current = performance.now() - start;
      return result;
    },
    enabled,
    gcTime: isKept ? undefined : 0,
    structuralSharing: true,
    refetchOnWindowFocus: true,
    refetchInterval: ({ state }) =>
      !isPaused && state.data !== undefined && Math.max(POLL_MS, POLL_PAUSE * durationMs.current),
  });
}

/**
 * Reloads the read "proposal" once it is out of date. The poll pauses during a read "plan", which a
 * busy target would otherwise restart for ever.
 */
export function useHeads(branches: Branches, latest: Range, enabled = true) {
  const { graph, state } = useApi();
  const cache = useQueryClient();
  const isPaused = useIsFetching({ queryKey: [graph, state, "plan"] }) > 0;
  const read = usePolled(["heads", branches], (api) => headsOf(api, branches), {
    enabled,
    isPaused,
  });
  const { data } = read;
  const isBehind = data && !isSameRange(latest, { commit: data.source, base: data.base });
  useEffect(() => {
    if (isBehind)
      void cache.invalidateQueries({ queryKey: [graph, "proposal"] }, { cancelRefetch: false });
  }, [cache, graph, isBehind]);
  return read;
}

export function useProtection(branch: string) {
  return useRead(["protection", branch], (api) => protectionOf(api, branch));
}

export function useRights(branches: Branches): Rights {
  const { data } = useRead(["rights", branches], (api) => rightsOn(api, branches));
  if (!data?.isRestricted) return data ?? {};
  return { actor: data.actor, isRestricted: true, mayPropose: data.mayPropose };
}

export interface Pin<T = Proposal> {
  shown: T;
  latest: T;
  hasMoved: boolean;
  advance: () => void;
  /** Shows this commit once it is the latest. The user has made it on the one that is shown. */
  follow: (commit: string) => void;
}

/** Follows `latest` only while it has the commit and the merge base that are shown. */
export function usePin<T extends Proposal>(latest: T): Pin<T> {
  const [shown, show] = useState(latest);
  const hasMoved = !isSameRange(shown, latest);
  const [own, follow] = useState<string>();
  const isOwn = latest.commit === own && latest.base === shown.base;
  if ((!hasMoved || isOwn) && shown !== latest) show(latest);
  return { shown, latest, hasMoved, advance: () => show(latest), follow };
}

/** Runs `request check`, and runs it again whenever one of its inputs changes. */
function useReadiness({ shown, latest, hasMoved }: Pin<MergeRequest>, branches: Branches) {
  const api = useApi();
  const { request, state, approvals, approvals_required, rejections, checks } = latest;
  const heads = useHeads(branches, latest, state === "open");
  const protection = useProtection(branches.into);
  const target = heads.data?.target;
  const inputs = [
    shown.commit,
    shown.base,
    target,
    state,
    approvals,
    approvals_required,
    rejections,
    checks,
  ];
  const read = useQuery({
    queryKey: [api.graph, api.state, "plan", request, inputs, protection.data],
    queryFn: ({ signal }) =>
      api.post("commands/request/check", { request }, { signal }) as Promise<Readiness>,
    enabled: !hasMoved && !heads.isLoading && !protection.isLoading,
    placeholderData: keepPreviousData,
    staleTime: "static",
    gcTime: 0,
  });
  const { data, error } = read;
  const result = data && !error && state === "open" && isSameRange(data, shown) ? data : undefined;
  const isCurrent = !hasMoved && !read.isFetching && !read.isPlaceholderData;
  return {
    result,
    effect: result?.conflict_count === 0 ? result.changes : undefined,
    error,
    target,
    protection: protection.data,
    isRunning: state === "open" && !hasMoved && !(isCurrent && (result ?? error)),
    isReady: isCurrent && result?.ready === true,
    rerun: () => void read.refetch(),
  };
}

export function useReview(request: MergeRequest) {
  const branches = { source: request.source, into: request.target };
  const pin = usePin(request);
  const readiness = useReadiness(pin, branches);
  const rights = useRights(branches);
  return { request, branches, pin, readiness, isRestricted: !!rights.isRestricted, rights };
}
export type Review = ReturnType<typeof useReview>;
