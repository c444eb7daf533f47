// SPDX-License-Identifier: Apache-2.0
import { Eraser, KeyRound, Plus } from "lucide-react";
import { useState } from "react";
import { useRead } from "../api/context";
import type { Schema } from "../api/schema";
import { versionOf } from "../ui/contrast";
import { Dialog, IconButton, Select } from "../ui/controls";
import { VectorButton } from "../ui/data_table";
import { Difference, isSame } from "../ui/difference";
import { Loaded } from "../ui/states";
import { CommitStatus, MessageInput, useCommit } from "../write/commit";
import { type Field, FIELD_TYPES, loadNode, type NodeForm, saveNode } from "./fields";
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
  const [isOpen, setOpen] = useState(false);
  const brief = isOpen || field.isChanged ? undefined : field.brief;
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
      {brief ? (
        <div className="grow clip">
          <VectorButton text={brief} onClick={() => setOpen(true)} />
        </div>
      ) : (
        <textarea
          aria-label={name || "Value"}
          rows={1}
          disabled={isReadOnly}
          placeholder={text === null ? "null" : ""}
          value={text ?? ""}
          onChange={(event) => change({ text: event.target.value })}
        />
      )}
      {!isTyped && !brief && (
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

/** The user's changes on top of a newer version of the node. */
function rebased({ fields }: NodeForm, latest: NodeForm): NodeForm {
  const all = [...latest.fields, ...fields.filter((field) => field.isChanged)];
  return { ...latest, fields: [...new Map(all.map((field) => [field.name, field])).values()] };
}

function Differences({ before, changed }: { before: Field[]; changed: Field[] }) {
  const version = ({ text = null, type = "", brief }: Partial<Field> = {}, isBrief = false) =>
    text === null
      ? versionOf(null)
      : {
          text,
          type: type.toLowerCase().replace("?", ""),
          brief: brief && isBrief ? { text: brief, vectors: [text] } : undefined,
        };
  return (
    <div className="card change" role="group" aria-label="Changes">
      {changed.map((field, index) => {
        // An edited vector is compared number by number, and a cleared one appears by its size.
        const [old, now] = [
          version(
            before.find(({ name }) => name === field.name),
            field.text === null,
          ),
          version(field),
        ];
        return (
          !isSame(old, now) && <Difference key={index} name={field.name} before={old} after={now} />
        );
      })}
    </div>
  );
}

interface Props {
  node: GraphNode;
  schema: Schema;
  onClose: () => void;
}

export function NodeEditor({ node, schema, onClose }: Props) {
  const commit = useCommit(`Edit ${captionOf(node)}`, onClose);
  const { api, save } = commit;
  const stored = useRead(["fields", node.key, api.branch], () => loadNode(api, schema, node), {
    gcTime: 0,
  });
  // It keeps the version on which the user began, although `stored` is reloaded.
  const [edited, setEdited] = useState<NodeForm>();
  const form = edited ?? stored.data ?? { version: "", fields: [] };
  const setFields = (fields: Field[]) => setEdited({ ...form, fields });
  const add = () =>
    setFields([...form.fields, { name: "", type: "String", text: "", isNew: true }]);
  const changed = form.fields.filter((field) => field.isChanged);
  const reload = () => {
    if (stored.data) setEdited(rebased(form, stored.data));
    save.reset();
  };
  return (
    <Dialog
      title={commit.title}
      action={commit.action}
      disabled={save.isPending || changed.length === 0}
      onSubmit={() =>
        commit.submit(
          (message, key) => saveNode(api, schema, node, form, { message, key }),
          changed,
        )
      }
      onClose={onClose}
    >
      <Loaded read={stored}>
        {() =>
          form.fields.map((field, index) => (
            <FieldRow
              key={index}
              field={field}
              isTyped={schema.isTyped}
              onChange={(next) => setFields(form.fields.with(index, next))}
            />
          ))
        }
      </Loaded>
      {!schema.isTyped && stored.data && (
        <div>
          <button type="button" onClick={add}>
            <Plus />
            Add property
          </button>
        </div>
      )}
      {changed.length > 0 && <Differences before={stored.data?.fields ?? []} changed={changed} />}
      <MessageInput commit={commit} />
      <CommitStatus commit={commit}>
        <span className="grow">
          This node has changed since you opened it, so nothing was committed.
        </span>
        <button type="button" onClick={reload}>
          Reload and keep my edits
        </button>
      </CommitStatus>
    </Dialog>
  );
}
