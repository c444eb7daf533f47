// SPDX-License-Identifier: Apache-2.0
// The property that names the nodes of each label.
import { member, type Row, textOf } from "../api/json";
import { shorten } from "../ui/format";
import { store, stored, useStored } from "../ui/stored";

const KEY = "braid-captions";

/** Empty if the user has chosen none. */
export function captionProperty(label: string): string {
  return textOf(member(stored<Row>(KEY, {}), label) ?? "");
}

export function chooseCaption(label: string, property: string) {
  store(KEY, { ...stored<Row>(KEY, {}), [label]: property });
}

/** Returns another value after each choice. */
export function useCaptions(): unknown {
  return useStored<Row>(KEY, {});
}

export function captionFor(labels: string[], properties: Row, id: string): string {
  const chosen = captionProperty(labels[0] ?? "");
  const value = chosen === "@id" ? id : member(properties, chosen);
  return shorten(
    textOf(value ?? properties.name ?? properties.title ?? properties.label ?? id),
    40,
  );
}
