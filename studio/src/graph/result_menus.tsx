// SPDX-License-Identifier: Apache-2.0
// The menus above a result.
import { Download, SlidersHorizontal } from "lucide-react";
import type { Table } from "../api/client";
import { useApi } from "../api/context";
import type { Schema } from "../api/schema";
import { closeMenu, Dot, Menu, Select } from "../ui/controls";
import { counted } from "../ui/format";
import { store, useStored } from "../ui/stored";
import { captionProperty, chooseCaption } from "./captions";
import { csvFile, download, jsonFile } from "./downloads";
import { labelColor, type ResultGraph } from "./model";
import { recordsOf } from "./result_table";

const CONNECTS_KEY = "braid-connects";

export function useConnects(): boolean {
  return useStored(CONNECTS_KEY, true);
}

interface DisplayProps {
  model: ResultGraph;
  schema: Schema;
  colorBy: string;
  onColorBy: (property: string) => void;
}

function DisplayChoices({ model, schema, colorBy, onColorBy }: DisplayProps) {
  const byLabel = new Map<string, Set<string>>();
  model.graph.forEachNode(
    (
      _,
      {
        element: {
          labels: [label = ""],
          properties,
        },
      },
    ) => {
      const names = byLabel.get(label) ?? new Set();
      for (const name of Object.keys(properties)) names.add(name);
      byLabel.set(label, names);
    },
  );
  return (
    <>
      <label className="row setting">
        <span className="grow">Connect result nodes</span>
        <input
          type="checkbox"
          checked={useConnects()}
          onChange={(event) => store(CONNECTS_KEY, event.target.checked)}
        />
      </label>
      <div className="row setting">
        <span className="grow">Colour by</span>
        <Select
          label="Colour by"
          options={["", ...[...byLabel.values()].flatMap((names) => [...names])]}
          nameOf={(name) => name || "Type"}
          value={colorBy}
          onChange={onColorBy}
        />
      </div>
      <p className="muted small setting">Captions</p>
      {[...byLabel].map(([label, names]) => (
        <div key={label} className="row setting">
          <Dot color={labelColor(schema, label)} />
          <span className="grow clip">{label || "No label"}</span>
          <Select
            label={`Caption of ${label}`}
            options={["", "@id", ...names]}
            nameOf={(name) => name || "Automatic"}
            value={captionProperty(label)}
            onChange={(name) => chooseCaption(label, name)}
          />
        </div>
      ))}
    </>
  );
}

export function DisplayMenu(props: DisplayProps) {
  return (
    <Menu icon={SlidersHorizontal} label="Display">
      <DisplayChoices {...props} />
    </Menu>
  );
}

type MakeFile = () => Blob | Promise<Blob | null> | undefined;

export function DownloadMenu({
  table,
  schema,
  image,
}: {
  table: Table;
  schema: Schema;
  image?: MakeFile;
}) {
  const { graph } = useApi();
  const name = table.hasMore ? `${graph}-first-${table.rows.length}` : graph;
  const rows = `${table.hasMore ? "The first " : ""}${counted(table.rows.length, "row")}`;
  const item = (format: string, hint: string, make: MakeFile) => (
    <button
      className="item"
      onClick={async () => {
        closeMenu();
        const file = await make();
        if (file) download(`${name}.${format.toLowerCase()}`, file);
      }}
    >
      <strong>{format}</strong>
      <span className="muted small clip">{hint}</span>
    </button>
  );
  return (
    <Menu icon={Download} label="Download">
      {item("CSV", `${rows}, for spreadsheets`, () => csvFile(recordsOf(table, schema)))}
      {item("JSON", rows, () => jsonFile(table))}
      {image && item("PNG", "The current view of the graph", image)}
    </Menu>
  );
}
