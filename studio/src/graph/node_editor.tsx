// SPDX-License-Identifier: Apache-2.0
import { Eraser, KeyRound, Plus } from "lucide-react";
import { useState } from "react";
import { useApi, useRead, useWrite } from "../api/context";
import type { Schema } from "../api/schema";
import { Dialog, IconButton, Select } from "../ui/controls";
import { Failure, Loaded } from "../ui/states";
import { type Field, FIELD_TYPES, loadFields, updateStatement } from "./fields";
import { captionOf, type GraphNode } from "./model";

function FieldRow({
  field,
  isTyped,
  onChange,
}: {
  field: Field;
  isTyped: boolean;
  onChange: (field: Field) => void;
}) {
  const { name, type, text, isReadOnly } = field;
  const change = (changes: Partial<Field>) => onChange({ ...field, ...changes, isChanged: true });
  return (
    <div className="field">
      {field.isNew ? (
        <input
          aria-label="Property name"
          placeholder="Name"
          required
          autoFocus
          value={name}
          onChange={(event) => change({ name: event.target.value })}
        />
      ) : (
        <div>
          <strong>{name}</strong>
          {isTyped && <p className="muted small">{type}</p>}
        </div>
      )}
      <textarea
        aria-label={name || "Value"}
        rows={1}
        disabled={isReadOnly}
        placeholder={text === null ? "null" : ""}
        value={text ?? ""}
        onChange={(event) => change({ text: event.target.value })}
      />
      {!isTyped && (
        <Select
          label={`Type of ${name}`}
          options={FIELD_TYPES}
          value={type}
          onChange={(chosen) => change({ type: chosen })}
        />
      )}
      <IconButton
        icon={isReadOnly ? KeyRound : Eraser}
        label={isReadOnly ? "A key cannot change" : `Clear ${name}`}
        disabled={isTyped && !type.endsWith("?")}
        onClick={() => change({ text: null })}
      />
    </div>
  );
}

export function NodeEditor({
  node,
  schema,
  onClose,
}: {
  node: GraphNode;
  schema: Schema;
  onClose: () => void;
}) {
  const { branch } = useApi();
  const stored = useRead(["fields", node.key], (api) => loadFields(api, schema, node), {
    gcTime: 0,
  });
  const [edited, setEdited] = useState<Field[]>();
  const fields = edited ?? stored.data ?? [];
  const save = useWrite((api, input: Field[], key) =>
    api.post(
      "mutate",
      { lang: "cypher", branch, ...updateStatement(schema, node, input) },
      { key },
    ),
  );
  return (
    <Dialog
      title={`Edit ${captionOf(node)}`}
      action={`Commit to ${branch}`}
      disabled={save.isPending || !fields.some((field) => field.isChanged)}
      onSubmit={() => save.mutate(fields, { onSuccess: onClose })}
      onClose={onClose}
    >
      <Loaded read={stored}>
        {() =>
          fields.map((field, index) => (
            <FieldRow
              key={index}
              field={field}
              isTyped={schema.isTyped}
              onChange={(changed) => setEdited(fields.with(index, changed))}
            />
          ))
        }
      </Loaded>
      {!schema.isTyped && stored.data && (
        <div>
          <button
            type="button"
            onClick={() =>
              setEdited([...fields, { name: "", type: "String", text: "", isNew: true }])
            }
          >
            <Plus />
            Add property
          </button>
        </div>
      )}
      <Failure error={save.error} />
    </Dialog>
  );
}
