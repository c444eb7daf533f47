// SPDX-License-Identifier: Apache-2.0
// Shortcuts of single letters.
import { useEffect } from "react";

/** The keys do nothing while the user types, or while a dialog is open. */
export function useKeys(actions: Record<string, () => void>) {
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      const { key, ctrlKey, metaKey, altKey, target } = event;
      const isTyping = target instanceof Element && target.closest("input, textarea, select");
      if (ctrlKey || metaKey || altKey || isTyping || document.querySelector("dialog")) return;
      if (!Object.hasOwn(actions, key)) return;
      event.preventDefault();
      actions[key]?.();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  });
}
