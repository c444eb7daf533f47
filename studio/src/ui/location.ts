// SPDX-License-Identifier: Apache-2.0
// The page, graph and branch are in the URL's fragment, so links and the Back button work.
import { useSyncExternalStore } from "react";

const REVISION_KEYS = ["at", "commit"] as const;
const REVIEW_KEYS = ["request", "source", "into", "state", "view", "type", "op", "row"] as const;
const SEARCH_KEYS = ["q", "in", "options", "hit"] as const;
const RETURN_KEY = "braid-return";

type Key =
  | "page"
  | "graph"
  | "branch"
  | (typeof REVISION_KEYS | typeof REVIEW_KEYS | typeof SEARCH_KEYS)[number];
type Changes = Partial<Record<Key, string>>;

function subscribe(notify: () => void) {
  addEventListener("hashchange", notify);
  return () => removeEventListener("hashchange", notify);
}

export function useLocation() {
  return new URLSearchParams(useSyncExternalStore(subscribe, () => location.hash.slice(1)));
}

/** An empty value removes its key. Naming a page, graph or branch removes the keys below it. */
export function linkTo(changes: Changes): string {
  const place = new URLSearchParams(location.hash.slice(1));
  const { page, graph, branch } = changes;
  if (graph || branch) for (const key of REVISION_KEYS) place.delete(key);
  if (page || graph || branch)
    for (const key of [...REVIEW_KEYS, ...SEARCH_KEYS]) place.delete(key);
  for (const [key, value] of Object.entries(changes)) {
    if (value) place.set(key, value);
    else place.delete(key);
  }
  return `#${place}`;
}

export function navigate(changes: Changes) {
  location.hash = linkTo(changes);
}

/** The URL of the current review. It names the graph, because the default depends on the actor. */
export function reviewAddress(graph: string): string {
  const kept = [...new URLSearchParams(location.hash.slice(1))].filter(([key]) =>
    REVIEW_KEYS.some((one) => one === key),
  );
  const place = new URLSearchParams([["page", "review"], ["graph", graph], ...kept]);
  return `${location.origin}${location.pathname}#${place}`;
}

/** A sign-in link replaces the fragment, so the place is stored until the user has signed in. */
export function rememberPlace() {
  sessionStorage.setItem(RETURN_KEY, location.hash);
}

export function restorePlace() {
  const place = sessionStorage.getItem(RETURN_KEY);
  sessionStorage.removeItem(RETURN_KEY);
  if (place && !location.hash) history.replaceState(null, "", place);
}
