// SPDX-License-Identifier: Apache-2.0
// The statements that an actor has run on a graph in this browser, newest first.
import { ListRestart } from "lucide-react";
import { useState } from "react";
import { useAccess, useApi } from "../api/context";
import { closeMenu, Menu } from "../ui/controls";
import { shorten, timeOf } from "../ui/format";
import { store, useStored } from "../ui/stored";
import { type Language, LANGUAGES } from "./languages";

const ENTRIES_MAX = 100;
const LENGTH_MAX = 20_000;

export interface Statement {
  lang: Language;
  query: string;
  parameters: string;
}
type Recent = ReturnType<typeof useRecent>;

export function isSame(a: Statement, b: Statement): boolean {
  return a.lang === b.lang && a.query === b.query && a.parameters === b.parameters;
}

export function useRecent() {
  const actor = useAccess().data?.actor_id;
  const key = JSON.stringify(["braid-recent", useApi().graph, actor]);
  const entries = useStored<(Statement & { time: string })[]>(key, []);
  return {
    entries,
    clear: () => store(key, []),
    add(statement: Statement) {
      const { query, parameters } = statement;
      if (actor === undefined || !query.trim() || query.length + parameters.length > LENGTH_MAX)
        return;
      const others = entries.filter((entry) => !isSame(entry, statement));
      store(
        key,
        [{ ...statement, time: new Date().toISOString() }, ...others].slice(0, ENTRIES_MAX),
      );
    },
  };
}

export function RecentMenu({
  recent,
  onChoose,
}: {
  recent: Recent;
  onChoose: (statement: Statement) => void;
}) {
  const [filter, setFilter] = useState("");
  const shown = recent.entries.filter(({ query }) =>
    query.toLowerCase().includes(filter.toLowerCase()),
  );
  return (
    <Menu icon={ListRestart} label="Recent" isWide>
      <div className="row">
        <input
          className="grow"
          type="search"
          aria-label="Filter"
          placeholder="Filter"
          autoFocus
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
        />
        <button className="quiet" onClick={recent.clear}>
          Clear all
        </button>
      </div>
      <div className="scroll">
        {shown.length === 0 && <p className="empty muted">No statements</p>}
        {shown.map((entry, index) => (
          <button
            key={index}
            className="item"
            title={shorten(entry.query, 1000)}
            onClick={() => {
              closeMenu();
              onChoose(entry);
            }}
          >
            <span className="mono clip">{shorten(entry.query, 200)}</span>
            <span className="muted small clip">
              {[LANGUAGES[entry.lang].title, timeOf(entry.time), entry.parameters]
                .filter(Boolean)
                .join(" · ")}
            </span>
          </button>
        ))}
      </div>
    </Menu>
  );
}
