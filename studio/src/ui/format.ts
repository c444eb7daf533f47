// SPDX-License-Identifier: Apache-2.0
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}

export function shorten(text: string, length: number): string {
  return text.length > length
    ? `${text.slice(0, length - 1).replace(/\p{Surrogate}$/u, "")}…`
    : text;
}

export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Adds a full stop unless the text has its own ending. */
export function wholeSentence(text: string): string {
  return sentence(text).replace(/(?<![.?!…])$/, ".");
}

/** Turns "dead_letter" into "Dead letter". */
export function heading(name: string): string {
  return sentence(name.replaceAll("_", " "));
}

const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

export function timeOf(iso: string): string {
  return TIME.format(new Date(iso));
}
