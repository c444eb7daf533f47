// SPDX-License-Identifier: Apache-2.0
// State that lasts as long as the browser's tab: it survives other pages, a reload and a sign-in.
import { useState } from "react";
import { useApi } from "../api/context";

const keyOf = (graph: string, name: unknown[]) => JSON.stringify(["braid-state", graph, ...name]);

export function recalled<T>(graph: string, name: unknown[], initial: T): T {
  return (JSON.parse(sessionStorage.getItem(keyOf(graph, name)) ?? "null") as T | null) ?? initial;
}

export function remember(graph: string, name: unknown[], value: unknown) {
  if (value === "") sessionStorage.removeItem(keyOf(graph, name));
  else sessionStorage.setItem(keyOf(graph, name), JSON.stringify(value));
}

/** Works like useState(). `name` must not change while the component is mounted. */
export function useSessionState<T>(name: unknown[], initial: T) {
  const { graph } = useApi();
  const [value, setValue] = useState(() => recalled(graph, name, initial));
  const set = (next: T) => {
    remember(graph, name, next);
    setValue(next);
  };
  return [value, set] as const;
}
