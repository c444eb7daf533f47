// SPDX-License-Identifier: Apache-2.0
// The page, graph and branch are in the URL's fragment, so links and the Back button work.
import { useSyncExternalStore } from "react";

type Changes = Partial<Record<"page" | "graph" | "branch", string>>;

function subscribe(notify: () => void) {
  addEventListener("hashchange", notify);
  return () => removeEventListener("hashchange", notify);
}

export function useLocation() {
  return new URLSearchParams(useSyncExternalStore(subscribe, () => location.hash.slice(1)));
}

export function linkTo(changes: Changes): string {
  const current = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  return `#${new URLSearchParams({ ...current, ...changes })}`;
}

export function navigate(changes: Changes) {
  location.hash = linkTo(changes);
}
