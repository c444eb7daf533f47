// SPDX-License-Identifier: Apache-2.0
// Assigns commits to the columns of the commit graph.

export interface LaneRow {
  lane: number;
  /** The lanes that reach the commit from above, leave it downwards, and pass it. */
  incoming: number[];
  outgoing: number[];
  passing: number[];
}

/** Requires children before their parents. The first lane is reserved for the commit `head`. */
export function assignLanes<T extends { commit: string; parents: string[] }>(
  commits: T[],
  head?: string,
): (T & LaneRow)[] {
  const awaited: (string | undefined)[] = [undefined];
  const lanesWhere = (test: (id: string) => boolean) =>
    awaited.flatMap((id, lane) => (id && test(id) ? [lane] : []));
  const freeLane = () => {
    const lane = awaited.indexOf(undefined, 1);
    return lane < 0 ? awaited.length : lane;
  };
  return commits.map((entry) => {
    const incoming = lanesWhere((id) => id === entry.commit);
    const passing = lanesWhere((id) => id !== entry.commit);
    const lane = entry.commit === head ? 0 : (incoming[0] ?? freeLane());
    for (const ended of incoming) awaited[ended] = undefined;
    const outgoing = entry.parents.map((parent, index) => {
      const next = index === 0 ? lane : freeLane();
      awaited[next] = parent;
      return next;
    });
    return { ...entry, lane, incoming, outgoing, passing };
  });
}
