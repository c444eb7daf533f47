// SPDX-License-Identifier: Apache-2.0
// Values in the browser's local storage, which all tabs share.
import { useSyncExternalStore } from "react";

const values = new Map<string, unknown>();
const listeners = new Set<() => void>();

function subscribe(notify: () => void) {
  listeners.add(notify);
  return () => listeners.delete(notify);
}

addEventListener("storage", () => {
  values.clear();
  for (const notify of listeners) notify();
});

export function stored<T>(key: string, initial: T): T {
  if (!values.has(key)) values.set(key, JSON.parse(localStorage.getItem(key) ?? "null") ?? initial);
  return values.get(key) as T;
}

export function store(key: string, value: unknown) {
  values.set(key, value);
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // The storage is full, so the value lasts until the page is reloaded.
  }
  for (const notify of listeners) notify();
}

export function useStored<T>(key: string, initial: T): T {
  return useSyncExternalStore(subscribe, () => stored(key, initial));
}
