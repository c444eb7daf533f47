// SPDX-License-Identifier: Apache-2.0
// The property that names the nodes of each label.
import { member, type Row, textOf } from "../api/json";
import { shorten } from "../ui/format";
import { store, stored, useStored } from "../ui/stored";
import { briefText } from "../ui/vectors";
import { nameOfNode } from "./names";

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

/** The graph view asks for every caption each time that it draws. */
const names = new WeakMap<Row, string>();

export function captionFor(labels: string[], properties: Row, id: string): string {
  const chosen = captionProperty(labels[0] ?? "");
  const value = chosen === "@id" ? id : member(properties, chosen);
  if (value !== null) return shorten(briefText(value), 40);
  const name = names.get(properties) ?? shorten(nameOfNode(labels, properties, id), 40);
  names.set(properties, name);
  return name;
}
