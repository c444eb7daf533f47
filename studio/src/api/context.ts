// SPDX-License-Identifier: Apache-2.0
// The selected graph and branch, and hooks that read and change them.
import { keepPreviousData, useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { createContext, useContext, useRef } from "react";
import { type GraphApi, newKey } from "./client";
import { stringify } from "./json";
import { loadSchema } from "./schema";

export const ApiContext = createContext<GraphApi | null>(null);

export function useApi(): GraphApi {
  const api = useContext(ApiContext);
  if (!api) throw new Error("no graph is selected");
  return api;
}

/** Caches a read under the graph, the branch, the revision and `key`. */
export function useRead<T>(
  key: unknown[],
  read: (api: GraphApi) => Promise<T>,
  {
    keepsPrevious,
    ...options
  }: { keepsPrevious?: boolean; refetchInterval?: number; gcTime?: number } = {},
) {
  const api = useApi();
  return useQuery({
    queryKey: [api.graph, api.state, ...key],
    queryFn: () => read(api),
    placeholderData: keepsPrevious ? keepPreviousData : undefined,
    ...options,
  });
}

/** Runs a write and reloads all reads. Repeating a failed write reuses its idempotency key. */
export function useWrite<Input, Output>(
  write: (api: GraphApi, input: Input, key: string) => Promise<Output>,
) {
  const api = useApi();
  const cache = useQueryClient();
  const attempt = useRef({ text: "", key: "" });
  return useMutation({
    mutationKey: ["write"],
    async mutationFn(input: Input) {
      const text = stringify([api.graph, api.branch, input]);
      if (attempt.current.text !== text) attempt.current = { text, key: newKey() };
      const output = await write(api, input, attempt.current.key);
      attempt.current.text = "";
      return output;
    },
    onSettled: () => cache.invalidateQueries(),
  });
}

export function useSchema() {
  return useRead(["schema"], loadSchema);
}

export function useBranches() {
  return useRead(
    ["branches"],
    async (api) => ((await api.get("branches")) as { branches: string[] }).branches,
  );
}

export function newBranchName(): string {
  return `change-${Date.now().toString(36)}`;
}

/** Decides only which controls are enabled. The server authorises each write. */
export function useWriteRights() {
  const { data } = useRead(
    ["access to a new branch"],
    (api) =>
      api.get("access", { branch: api.branch, target_branch: newBranchName() }) as Promise<{
        actions: string[];
        has_row_rules?: boolean;
      }>,
  );
  const [mayChange, mayBranch] = ["change", "branch_create"].map(
    (one) => !!data?.actions.includes(one),
  );
  const mayWrite = mayChange || mayBranch;
  return { mayChange, mayBranch, mayWrite, mayRevert: mayWrite && !data?.has_row_rules };
}

export function useAccess() {
  return useRead(
    ["access"],
    (api) =>
      api.get("access", { branch: api.branch }) as Promise<{ actor_id: string; actions: string[] }>,
  );
}
