// SPDX-License-Identifier: Apache-2.0
// JSON that changes no value. JSON.stringify and JSON.parse alter some without an error.

/** The members of a request that are extended JSON if it has `typed_values`. */
const TYPED_MEMBERS = ["params", "where", "value"];
const INTEGER_MIN = -(2n ** 63n);
const INTEGER_MAX = 2n ** 64n - 1n;
const PASS_TYPED = "pass it in the parameters of a request with typed_values: true";

function refuse(path: string, kind: string, remedy: string): never {
  throw new TypeError(`${path} is ${kind}, which the request cannot carry; ${remedy}`);
}

function base64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

function encodeNumber(value: number, path: string, isTyped: boolean, isFloat = false): string {
  if (!Number.isFinite(value)) {
    return isTyped ? `{"$float":"${value}"}` : refuse(path, String(value), PASS_TYPED);
  }
  if (Object.is(value, -0)) return "-0.0";
  // The digits that JavaScript prints for a large number are another integer.
  const isInteger = !isFloat && Number.isSafeInteger(value);
  return isInteger || /[.e]/.test(String(value)) ? String(value) : `${value}.0`;
}

type Binary = ArrayBuffer | ArrayBufferView;

function encodeBinary(value: Binary, path: string, isTyped: boolean): string {
  const kind = kindOf(value);
  if (kind.endsWith("Array") && kind !== "Uint8Array") {
    const items = Array.from(value as unknown as Iterable<number | bigint>, (item, i) =>
      typeof item === "bigint"
        ? String(item)
        : encodeNumber(item, `${path}[${i}]`, isTyped, kind.startsWith("Float")),
    );
    return `[${items.join(",")}]`;
  }
  if (!isTyped) refuse(path, "bytes", `${PASS_TYPED}, or use Array.from() for a list of numbers`);
  const bytes = ArrayBuffer.isView(value)
    ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
    : new Uint8Array(value);
  return `{"$base64":"${base64(bytes)}"}`;
}

/** Unlike instanceof, this also knows the objects of another realm. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

/** A member that is undefined is absent. */
function encodeMembers(value: object, path: string, isTyped: (name: string) => boolean): string {
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .map(([name, member]) => {
      return `${JSON.stringify(name)}:${encode(member, `${path}.${name}`, isTyped(name))}`;
    });
  return `{${members.join(",")}}`;
}

function encode(value: unknown, path: string, isTyped: boolean): string {
  if (value === null || typeof value === "string" || typeof value === "boolean") {
    return JSON.stringify(value);
  }
  if (typeof value === "number") return encodeNumber(value, path, isTyped);
  if (typeof value === "bigint") {
    if (value >= INTEGER_MIN && value <= INTEGER_MAX) return String(value);
    refuse(path, "an integer of more than 64 bits", "pass it as a string");
  }
  if (typeof value !== "object") refuse(path, `of the type ${typeof value}`, "pass null for none");
  if (Array.isArray(value)) {
    return `[${Array.from(value, (item, i) => encode(item, `${path}[${i}]`, isTyped)).join(",")}]`;
  }
  const kind = kindOf(value);
  if (ArrayBuffer.isView(value) || kind === "ArrayBuffer") {
    return encodeBinary(value as Binary, path, isTyped);
  }
  if (kind === "Date") {
    if (!isTyped) refuse(path, "a Date", `${PASS_TYPED}, or pass its toISOString()`);
    return `{"$datetime":"${(value as Date).toISOString()}"}`;
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return encode((value as { toJSON(): unknown }).toJSON(), path, isTyped);
  }
  if (kind === "Object") return encodeMembers(value, path, () => isTyped);
  const conversion = kind === "Map" ? "Object.fromEntries()" : "Array.from()";
  const remedy = Symbol.iterator in value ? `convert it with ${conversion}` : "pass a plain value";
  return refuse(path, `of the type ${kind}`, remedy);
}

/** Returns the JSON of a request. Throws a TypeError for a value that would not arrive as it is. */
export function stringify(body: unknown): string {
  if (kindOf(body) !== "Object") return encode(body, "body", false);
  const isTyped = (body as { typed_values?: unknown }).typed_values === true;
  return encodeMembers(body as object, "body", (name) => isTyped && TYPED_MEMBERS.includes(name));
}

const LONG_INTEGER = /(?<![\d.])\d{16,}(?![\d.eE])/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** As JSON.parse, but an integer from 2^53 on is a bigint. */
export function parse(text: string): unknown {
  if (!LONG_INTEGER.test(text)) return JSON.parse(text);
  const marker = `${crypto.getRandomValues(new BigUint64Array(2)).join("-")}:`;
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${marker}${token}"` : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === "string" && value.startsWith(marker)
      ? BigInt(value.slice(marker.length))
      : value,
  );
}
