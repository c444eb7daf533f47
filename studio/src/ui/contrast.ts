// SPDX-License-Identifier: Apache-2.0
// Writes the versions of a value as lines that look different if the versions differ.
import { diffArrays } from "diff";
import { isRow, stringify, type Value } from "../api/json";
import { unwrap } from "../api/typed";
import { counted } from "./format";
import { vectorText } from "./vectors";

/** In UTF-16 units. */
const [CONTEXT, SHORT_TEXT, EXCERPT, DIFFED_TEXT] = [50, 240, 2000, 1_000_000];
/** A word diff takes up to this many edits, and words times edits. */
const [EDITS, STEPS] = [500, 4_000_000];
/** The flags of a character. */
const [CHANGED, SHOWN, SPELLED] = [1, 2, 4];

const WORD = /[\p{L}\p{N}\p{M}]{1,24}|[^]/gu;
const INVISIBLE = /[\p{C}\p{Z}\p{DI}\u2800\ufffc]/u;
const SCRIPTS = [/[ -~]/, /\p{sc=Cyrillic}/u, /\p{sc=Greek}/u, /\p{sc=Han}/u, /\p{L}/u];
const NAMES: Record<string, string> = {
  " ": "SP",
  "\t": "TAB",
  "\n": "LF",
  "\r": "CR",
  "\u00a0": "NBSP",
};
/** Stands for a character. Text that has this form gets a sign for its bracket. */
export const SIGN = /(⟨[A-Z][A-Z+\d]+⟩)/;

export interface Version {
  text: string;
  type: string;
  /** Present if the value has vectors: the text with their sizes, and their own texts. */
  brief?: { text: string; vectors: string[] };
}
export interface Piece {
  text: string;
  isChanged: boolean;
  /** The text says how much is left out. */
  isGap: boolean;
}
type Line = Version & { flags: Uint8Array };

function joined(items: Version[], type: string, write: (texts: string[]) => string): Version {
  const text = write(items.map((item) => item.text));
  const vectors = items.flatMap((item) => item.brief?.vectors ?? []);
  if (vectors.length === 0) return { text, type };
  return {
    text,
    type,
    brief: { text: write(items.map((item) => (item.brief ?? item).text)), vectors },
  };
}

/** `isTyped`: the value is typed JSON. Undefined stands for a property that is absent. */
export function versionOf(given: Value | undefined, isTyped = false, isNested = false): Version {
  if (given === undefined || given === null)
    return { text: given === null ? "null" : "not set", type: "" };
  const [marker, value] = isTyped ? unwrap(given) : [undefined, given];
  const inner = (item: Value) => versionOf(item, isTyped, true);
  if (Array.isArray(value)) {
    const list = joined(value.map(inner), "list", (texts) => `[${texts.join(", ")}]`);
    const size = vectorText(value);
    return size ? { ...list, brief: { text: size, vectors: [list.text] } } : list;
  }
  if (isRow(value)) {
    const names = Object.keys(value).map((name) => inner(name).text);
    const write = (texts: string[]) =>
      `{${texts.map((text, at) => `${names[at]}: ${text}`).join(", ")}}`;
    return joined(Object.values(value).map(inner), "map", write);
  }
  if (typeof value === "boolean") return { text: String(value), type: "boolean" };
  if (typeof value !== "string")
    return { text: String(value), type: isTyped ? "integer" : "number" };
  if (!isNested || marker === "float") return { text: value, type: marker ?? "string" };
  return { text: marker ? `${marker}(${stringify(value)})` : stringify(value), type: "" };
}

/** A part of `text`, with a sign for each character that a reader could miss. */
export function reveal(text: string, start = 0, end = text.length, flags = 0): string {
  const part = text.slice(start, end);
  const isBlank = part.trim() === "";
  const needsSign = (letter: string, at: number) => {
    const [previous = "", next = "\n"] = [text[at - 1], text[at + 1]];
    if (letter === " ")
      return (
        !at || /[\r\n]/.test(next) || (flags & CHANGED && (isBlank || /\s/.test(previous + next)))
      );
    if (letter === "\n" || letter === "\t") return flags & CHANGED || at === text.length - 1;
    if (letter === "⟨" && /[A-Z]/.test(next)) return true;
    const isInEmoji = /[\p{ExtPict}\p{EMod}]\ufe0f?[\u200d\ufe0f]$/u.test(
      text.slice(Math.max(0, at - 3), at + 1),
    );
    return flags & SPELLED || (INVISIBLE.test(letter) && (flags & CHANGED || !isInEmoji));
  };
  return part.replace(/[^!-~]/gu, (letter, offset: number) => {
    if (!needsSign(letter, start + offset)) return letter;
    const code = letter.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    const sign = `⟨${NAMES[letter] ?? `U+${code}`}⟩`;
    return letter === "\n" ? `${sign}\n` : INVISIBLE.test(letter) ? sign : letter + sign;
  });
}

/** As with two normal forms of "é", a Latin and a Cyrillic "a", or two kinds of hyphen. */
function mayLookAlike(...texts: [string, string]): boolean {
  const [a = [], b = []] = texts.map((text) =>
    [...text.slice(0, 4 * CONTEXT).normalize("NFKC")].slice(0, CONTEXT),
  );
  const script = (letter = "") => SCRIPTS.findIndex((one) => one.test(letter));
  const isAlike = (one: string, at: number) =>
    one === b[at] || script(one) !== script(b[at]) || /\p{P}/u.test(one);
  return a.length === b.length && a.every(isAlike);
}

/** Each stretch that differs, as its start and end in `a` and in `b`. */
function stretches(a: string, b: string) {
  type Stretch = [number, number, number, number];
  if (a === b) return [];
  const [old = [], now = []] =
    a.length + b.length > DIFFED_TEXT ? [] : [a, b].map((text) => text.match(WORD) ?? []);
  const maxEditLength = Math.min(EDITS, STEPS / (old.length + now.length));
  const found: Stretch[] = [];
  let [x, y] = [0, 0];
  for (const { value, added, removed } of diffArrays(old, now, { maxEditLength }) ?? []) {
    const { length } = value.join("");
    const last = found.at(-1);
    const next: Stretch = [x, (x += added ? 0 : length), y, (y += removed ? 0 : length)];
    if (!added && !removed) continue;
    if (last?.[1] === next[0]) [last[1], last[3]] = [x, y];
    else found.push(next);
  }
  if (found.length > 0) return found;
  // Beyond the bounds, all between the first and the last difference counts as changed.
  let [head, tail] = [0, 0];
  while (a[head] === b[head]) head++;
  while (head + tail < Math.min(a.length, b.length) && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return [[head, a.length - tail, head, b.length - tail] as Stretch];
}

/** Keeps surrogate pairs whole. */
function flag({ text, flags }: Line, start: number, end: number, bits: number) {
  const splits = (at: number) => Number((text.codePointAt(at - 1) ?? 0) > 0xffff);
  const stop = Math.min(text.length, end + splits(end));
  for (let at = Math.max(0, start - splits(start)); at < stop; at++)
    flags[at] = (flags[at] ?? 0) | bits;
}

function flagDifferences(a: Line, b: Line) {
  let [room, previous] = [EXCERPT, 0];
  for (const [start, end, otherStart, otherEnd] of stretches(a.text, b.text)) {
    const isSubtle = mayLookAlike(a.text.slice(start, end), b.text.slice(otherStart, otherEnd));
    const mark = (line: Line, from: number, to: number) => {
      flag(line, from, to, CHANGED);
      if (isSubtle) flag(line, from, Math.min(to, from + CONTEXT), SPELLED);
      if (room <= 0) return;
      flag(line, from - CONTEXT, Math.min(to, from + SHORT_TEXT), SHOWN);
      flag(line, to - CONTEXT, to + CONTEXT, SHOWN);
    };
    mark(a, start, end);
    mark(b, otherStart, otherEnd);
    room -= Math.min(end - previous, 2 * CONTEXT);
    previous = end;
  }
}

function piecesOf(line: Line, isWhole: boolean): Piece[] {
  const { text, flags } = line;
  if (isWhole || text.length <= SHORT_TEXT) flag(line, 0, text.length, SHOWN);
  if (!flags.some(Boolean)) flag(line, 0, SHORT_TEXT, SHOWN);
  const pieces: Piece[] = [];
  const kindAt = (at: number) => ((flags[at] ?? 0) & SHOWN ? flags[at] : 0);
  for (let start = 0, end = 0; start < text.length; start = end) {
    let bits = 0;
    while (end < text.length && kindAt(end) === kindAt(start)) bits |= flags[end++] ?? 0;
    const isChanged = !!(bits & CHANGED);
    const isGap = !(bits & SHOWN) && end - start > CONTEXT;
    const gap = `… ${counted(end - start, "character")}${isChanged ? " with changes" : ""} …`;
    pieces.push({ text: isGap ? gap : reveal(text, start, end, bits), isChanged, isGap });
  }
  return text ? pieces : [{ text: "⟨EMPTY⟩", isChanged: false, isGap: false }];
}

/** Numbers the versions by their vectors, if those differ. Their sizes alone would look equal. */
function variantsOf(versions: Version[]): string[] {
  const keys = versions.map(({ brief }) => brief?.vectors.join());
  const distinct = [...new Set(keys)].filter((key) => key !== undefined);
  return keys.map((key) =>
    key && distinct.length > 1 ? `variant ${distinct.indexOf(key) + 1}` : "",
  );
}

/**
 * Marks in each version what differs from any other. `label` is its type or variant, where that
 * matters. Vectors appear by their size unless `isWhole`.
 */
export function contrast(versions: Version[], isWhole = false) {
  const variants = isWhole ? [] : variantsOf(versions);
  const lines = versions.map(({ type, brief, text: whole }) => {
    const text = brief && !isWhole ? brief.text : whole;
    return { type, text, flags: new Uint8Array(text.length) };
  });
  const present = lines.filter(({ type }) => type);
  for (const [index, line] of present.entries())
    for (const other of present.slice(index + 1)) flagDifferences(line, other);
  return lines.map((line, index) => {
    const { text, type } = line;
    // A string that could pass for a missing value, or beside one for another type.
    const isDisguised =
      type === "string" &&
      (/^(null|not set|No such row)$/.test(text) ||
        (present.length < lines.length && /^(true|false|-?[\d.]+)$/.test(text)));
    const hasLabel = isDisguised || present.some((other) => other.type !== type);
    const label = [hasLabel && type, variants[index]].filter(Boolean).join(", ");
    return { type, label, pieces: piecesOf(line, isWhole) };
  });
}
