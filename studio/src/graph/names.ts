// SPDX-License-Identifier: Apache-2.0
// Finds the name of a node among its properties.
import type { Row } from "../api/json";

const GIVEN_NAMES = ["firstname", "givenname", "forename"];
const FAMILY_NAMES = ["lastname", "familyname", "surname"];
const TITLES = `title label caption headline subject
  nom nombre nome naam navn namn nazwa bezeichnung titel titre titulo título
  имя название 名前 名称 姓名 이름`.split(/\s+/);
const TEXTS = `code symbol login handle email slug path url
  question summary description desc text content body message`.split(/\s+/);
/** A name that begins so belongs to another party, such as the recipient of an order. */
const OTHER_PARTY =
  /^(ship(ping|to)?|bill(ing|to)?|delivery|parent|owner|(created|updated)by)name$/;
/** A ULID, a UUID or a hash. */
const GENERATED_ID = /^([0-9A-HJKMNP-TV-Z]{26}|[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12,})$/i;
/** With more texts than this, none of them stands for the node. */
const TELLING_TEXTS = 2;

interface Scalar {
  /** In lower case, and without separators. */
  name: string;
  text: string;
  isString: boolean;
}

const fold = (name: string) => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");

/** Sorted by name, so that typed and schemaless graphs agree. A list of texts gives its first. */
function scalarsOf(properties: Row): Scalar[] {
  return Object.entries(properties)
    .flatMap(([name, given]) => {
      const value = Array.isArray(given) && typeof given[0] === "string" ? given[0] : given;
      if (name.startsWith("@") || typeof value === "object" || typeof value === "boolean")
        return [];
      const text = String(value);
      return text.trim() ? { name: fold(name), text, isString: typeof value === "string" } : [];
    })
    .sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
}

/** `key` is a number or a generated id, which says little without the label. */
function nameByKey(label: string, key: string, strings: Scalar[]): string {
  const texts = strings.filter(
    ({ name, text }) =>
      /\p{L}/u.test(text) &&
      !/^\d+-\d\d-\d\d/.test(text) &&
      !GENERATED_ID.test(text) &&
      !name.endsWith("id"),
  );
  const isGenerated = GENERATED_ID.test(key);
  if (isGenerated && texts[0]) return texts[0].text;
  const name = `${label} ${isGenerated ? `…${key.slice(-6)}` : key}`.trim();
  return texts[0] && texts.length <= TELLING_TEXTS ? `${name}: ${texts[0].text}` : name;
}

export function nameOfNode(labels: string[], properties: Row, id: string): string {
  const scalars = scalarsOf(properties);
  const strings = scalars.filter(({ isString }) => isString);
  const first = (names: string[], among = scalars) =>
    names.map((name) => among.find((one) => one.name === name)).find(Boolean)?.text;
  const stems = labels
    .map(fold)
    .flatMap((label) => [label, label.replace(/s$/, ""), label.replace(/ies$/, "y")]);
  const own = (...suffixes: string[]) => suffixes.flatMap((end) => stems.map((one) => one + end));
  const ownKey = first([...own("id"), "id", "key", ...own("key", "code", "number")]);
  // An order with its own id, customer_id and customer_name is not named after the customer.
  const isForeign = (name: string) =>
    ownKey !== undefined && (OTHER_PARTY.test(name) || first([name.replace(/name$/, "id")]));
  const matching = (pattern: RegExp) =>
    strings.find(({ name }) => pattern.test(name) && !(name.endsWith("name") && isForeign(name)))
      ?.text;
  const [given, family] = [first(GIVEN_NAMES), first(FAMILY_NAMES)];
  const name =
    first(["name", "displayname", "fullname", ...own("name", "title")]) ??
    // Beside these two, a title is that of a job.
    (given && family && `${given} ${family}`) ??
    first(TITLES) ??
    matching(/name$/) ??
    matching(/^name|(title|label)$/) ??
    first([...own("", "description"), ...TEXTS], strings);
  const key = ownKey ?? id;
  if (name !== undefined) return name;
  return /^\d+$/.test(key) || GENERATED_ID.test(key)
    ? nameByKey(labels[0] ?? "", key, strings)
    : key;
}
