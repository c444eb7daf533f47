// SPDX-License-Identifier: Apache-2.0
// Shows Markdown from any author. The parser's tokens become elements, so no text is read as HTML.
import MarkdownIt, { type Token } from "markdown-it";
import { createElement, Fragment, type ReactNode, useMemo } from "react";

const parser = new MarkdownIt({ html: false, linkify: true });
// A relative link could name a route of the server, or replace the studio's place.
parser.validateLink = (url) => /^(https?:\/\/|mailto:)/i.test(url);

/** The parser limits the nesting of blocks, but not that of emphasis. */
const DEPTH_MAX = 100;

function isTooDeep({ children }: Token): boolean {
  let depth = 0;
  return !!children?.some(({ nesting }) => (depth += nesting) > DEPTH_MAX);
}

function leafOf(token: Token): ReactNode {
  switch (token.type) {
    case "inline":
      if (isTooDeep(token)) return token.content;
      return createElement(Fragment, null, ...nodesOf((token.children ?? []).values()));
    case "softbreak":
    case "hardbreak":
      return <br />;
    case "hr":
      return <hr />;
    case "code_inline":
      return <code>{token.content}</code>;
    case "fence":
    case "code_block":
      return <pre>{token.content}</pre>;
    // Loading an image would tell its host who reads the text.
    case "image":
      return `[${token.content || "Image"}: ${token.attrGet("src")}]`;
    default:
      return token.content;
  }
}

function elementOf(token: Token, children: ReactNode[]): ReactNode {
  // The paragraphs of a tight list are hidden.
  if (token.hidden) return createElement(Fragment, null, ...children);
  if (token.tag === "a") {
    const href = String(token.attrGet("href"));
    const link = { href, title: href, target: "_blank", rel: "noopener noreferrer" };
    return createElement("a", link, ...children);
  }
  // The page has its own first and second level of headings.
  const tag = token.tag.replace(/^h(\d)$/, (_, level) => `h${Math.min(6, Number(level) + 2)}`);
  const side = /right|center/.exec(String(token.attrGet("style")))?.[0];
  return createElement(tag, { start: token.attrGet("start"), "data-align": side }, ...children);
}

/** Reads up to the token that closes the current element. */
function nodesOf(tokens: Iterator<Token, undefined>): ReactNode[] {
  const nodes: ReactNode[] = [];
  for (let token; (token = tokens.next().value) && token.nesting >= 0;)
    nodes.push(token.nesting > 0 ? elementOf(token, nodesOf(tokens)) : leafOf(token));
  return nodes;
}

export function Markdown({ text, isClipped }: { text: string; isClipped?: boolean }) {
  const nodes = useMemo(() => nodesOf(parser.parse(text, {}).values()), [text]);
  return createElement("div", { className: "markdown", "data-clipped": isClipped }, ...nodes);
}
