// SPDX-License-Identifier: Apache-2.0
// Shows the versions of a value, with their differences marked.
import { useMemo, useState } from "react";
import { contrast, type Piece, SIGN, reveal, type Version } from "./contrast";

/** More signs than this stay plain text, which a browser lays out much faster. */
const STYLED_SIGNS = 500;

function PieceText({ text, isChanged, isGap }: Piece) {
  const Tag = isChanged ? "mark" : "span";
  const parts = text.split(SIGN, 2 * STYLED_SIGNS);
  return (
    <Tag className={isGap ? "gap" : undefined}>
      {parts.length < 2 * STYLED_SIGNS
        ? parts.map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))
        : text}
    </Tag>
  );
}

/** An element for each version, and a button if they leave something out. */
export function useContrast(versions: Version[]) {
  const [isWhole, setWhole] = useState(false);
  const key = JSON.stringify(versions);
  const lines = useMemo(() => contrast(JSON.parse(key), isWhole), [key, isWhole]);
  const isPartial =
    versions.some(({ brief }) => brief) ||
    lines.some(({ pieces }) => pieces.some(({ isGap }) => isGap));
  return {
    lines: lines.map(({ type, label, pieces }, side) => (
      <span key={side} className="value" data-type={type || "blank"}>
        {pieces.map((piece, index) => (
          <PieceText key={index} {...piece} />
        ))}
        {label && <small> {label}</small>}
      </span>
    )),
    toggle: (isWhole || isPartial) && (
      <button type="button" className="link" onClick={() => setWhole(!isWhole)}>
        {isWhole ? "Show less" : "Show all"}
      </button>
    ),
  };
}

export const isSame = (a: Version, b: Version) => a.text === b.text && a.type === b.type;

export function UnknownTypes() {
  return <p data-tone="warn">The values differ in a type or form that could not be read.</p>;
}

/** The caller knows that the value has changed. */
export function Difference({
  name,
  before,
  after,
}: {
  name: string;
  before: Version;
  after: Version;
}) {
  const { lines, toggle } = useContrast([before, after]);
  const isHidden = isSame(before, after);
  return (
    <div className="difference">
      <bdi className="muted">{reveal(name)}</bdi>
      <div>
        {(before.type || !after.type) && !isHidden && <del>{lines[0]}</del>}
        {(after.type || !before.type) && <ins>{lines[1]}</ins>}
        {isHidden && <UnknownTypes />}
        {toggle}
      </div>
    </div>
  );
}
