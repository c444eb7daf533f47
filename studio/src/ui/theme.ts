// SPDX-License-Identifier: Apache-2.0
// The theme follows the system until the user chooses one.
import { useSyncExternalStore } from "react";

const PALETTE = [
  "#7470f0",
  "#16a794",
  "#e8912d",
  "#e0598b",
  "#3b9be8",
  "#84ad32",
  "#b165dd",
  "#e2604f",
  "#c9a80e",
  "#1fb6d4",
  "#a5714b",
  "#2f9147",
  "#d447c4",
  "#3d68c4",
  "#f09a8c",
  "#7c8a4d",
  "#8391a7",
] as const;
const system = matchMedia("(prefers-color-scheme: dark)");
const listeners = new Set<() => void>();
const current = () => localStorage.getItem("braid-theme") ?? (system.matches ? "dark" : "light");

function apply() {
  document.documentElement.dataset.theme = current();
  for (const notify of listeners) notify();
}

function subscribe(notify: () => void) {
  listeners.add(notify);
  return () => listeners.delete(notify);
}

export function startTheme() {
  system.addEventListener("change", apply);
  addEventListener("storage", apply);
  apply();
}

export function toggleTheme() {
  localStorage.setItem("braid-theme", current() === "dark" ? "light" : "dark");
  apply();
}

export function useTheme() {
  return useSyncExternalStore(subscribe, current);
}

export function paletteColor(index: number): string {
  return PALETTE.at(index % PALETTE.length) ?? PALETTE[0];
}

export function themeColor(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
}
