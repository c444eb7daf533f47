// SPDX-License-Identifier: Apache-2.0
import { acceptCompletion, autocompletion, closeBrackets } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, setDiagnostics } from "@codemirror/lint";
import { Compartment } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { useEffect, useRef } from "react";
import { errorBody } from "../api/client";
import type { Schema } from "../api/schema";
import { completion, highlighting, type Language } from "./languages";

const syntax = new Compartment();
const EXTENSIONS = [
  lineNumbers(),
  history(),
  closeBrackets(),
  bracketMatching(),
  syntax.of([]),
  // The page handles Mod-Enter. Tab leaves the editor unless it accepts a completion.
  keymap.of([
    { key: "Mod-Enter", run: () => true },
    { key: "Tab", run: acceptCompletion },
    ...defaultKeymap,
    ...historyKeymap,
  ]),
  EditorView.contentAttributes.of({ "aria-label": "Query" }),
  syntaxHighlighting(
    HighlightStyle.define([
      { tag: tags.keyword, color: "var(--accent)" },
      { tag: tags.string, color: "var(--good)" },
      { tag: [tags.number, tags.atom], color: "var(--warn)" },
      { tag: tags.typeName, color: "var(--info)" },
      { tag: tags.comment, color: "var(--muted)" },
    ]),
  ),
  EditorView.theme({
    "&": { maxHeight: "32vh" },
    "&.cm-focused": { outline: "none" },
    ".cm-scroller": { font: "13px/22px var(--mono)" },
    ".cm-content": { padding: "10px 0", minHeight: "86px", caretColor: "var(--text)" },
    ".cm-gutters": {
      background: "var(--surface)",
      color: "var(--muted)",
      border: "none",
      padding: "0 6px",
    },
    ".cm-tooltip": {
      background: "var(--surface)",
      border: "1px solid var(--border)",
      borderRadius: "8px",
      boxShadow: "var(--shadow)",
      overflow: "hidden",
    },
    ".cm-tooltip.cm-tooltip-autocomplete > ul > li": {
      padding: "5px 10px",
      fontFamily: "var(--mono)",
    },
    ".cm-tooltip-autocomplete ul li[aria-selected]": {
      background: "var(--accent-soft)",
      color: "var(--accent)",
    },
    ".cm-completionDetail": { float: "right", color: "var(--muted)", fontStyle: "normal" },
    ".cm-lintRange-error": { backgroundColor: "var(--bad-soft)" },
  }),
];

/** The server counts UTF-8 bytes, and the editor counts UTF-16 code units. */
function diagnostics(text: string, error: Error | null): Diagnostic[] {
  const { span } = errorBody(error);
  if (!error || !span) return [];
  const bytes = new TextEncoder().encode(text);
  const offset = (byte: number) => new TextDecoder().decode(bytes.subarray(0, byte)).length;
  return [
    {
      from: offset(span.byte),
      to: offset(span.byte + (span.length ?? 1)),
      severity: "error",
      message: error.message,
    },
  ];
}

interface Props {
  initialText: string;
  /** Each new object replaces the text, as a step that can be undone. */
  recalled?: { query: string };
  language: Language;
  schema: Schema;
  error: Error | null;
  onChange: (text: string) => void;
}

export function Editor(props: Props) {
  const { language, schema, error, recalled } = props;
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latest = useRef(props);
  useEffect(() => {
    latest.current = props;
  });
  useEffect(() => {
    // In a shadow root, CodeMirror needs no <style> element, which the page's policy forbids.
    const root = host.current?.shadowRoot ?? host.current?.attachShadow({ mode: "open" });
    const report = EditorView.updateListener.of((update) => {
      if (update.docChanged) latest.current.onChange(update.state.sliceDoc());
    });
    const editor = new EditorView({
      root,
      parent: root,
      doc: latest.current.initialText,
      extensions: [EXTENSIONS, report],
    });
    view.current = editor;
    return () => editor.destroy();
  }, []);
  const applied = useRef(recalled);
  useEffect(() => {
    const editor = view.current;
    if (!editor || !recalled || recalled === applied.current) return;
    applied.current = recalled;
    editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: recalled.query } });
    editor.focus();
  }, [recalled]);
  useEffect(() => {
    const complete = autocompletion({ override: [completion(language, schema)], icons: false });
    view.current?.dispatch({ effects: syntax.reconfigure([highlighting(language), complete]) });
  }, [language, schema]);
  useEffect(() => {
    const editor = view.current;
    editor?.dispatch(setDiagnostics(editor.state, diagnostics(editor.state.sliceDoc(), error)));
  }, [error]);
  return <div className="editor" ref={host} />;
}
