# SPDX-License-Identifier: Apache-2.0
"""What a graph must hold, worked out here and nowhere by Braid: plain dictionaries."""

import copy

FORMAT = 16  # docs/formats/directory.md


class Image:
    """The rows of one branch; key and version of its commits, oldest first."""

    def __init__(self):
        self.nodes = {}    # (type, slug): properties that are not null
        self.edges = []    # (type, from, to, properties that are not null)
        self.history = []
        self.schema = None  # its text, once it was changed

    def put(self, type_name, slug, **properties):
        """An upsert: properties that are not given stay."""
        row = self.nodes.setdefault((type_name, slug), {"slug": slug})
        row.update(properties)

    def join(self, type_name, source, target, **properties):
        self.edges.append((type_name, source, target, properties))

    def remove(self, type_name, slug):
        """A node goes with its edges. Slugs are unique over all types here."""
        del self.nodes[type_name, slug]
        self.edges = [edge for edge in self.edges if slug not in edge[1:3]]

    def rename(self, type_name, old, new):
        """Of a property of nodes. None as the new name drops it."""
        for (name, _), row in self.nodes.items():
            if name == type_name and old in row:
                value = row.pop(old)
                row.update({new: value} if new else {})

    def rows(self):
        """As rows_of() gives them for an export."""
        nodes = [[name, None, None, sorted(row.items())] for (name, _), row in self.nodes.items()]
        edges = [[name, source, target, sorted(row.items())]
                 for name, source, target, row in self.edges]
        return sorted(nodes + edges, key=order)


class Model:
    def __init__(self):
        self.branches = {"main": Image()}
        self.version = 0
        self.format = FORMAT
        self.uses_keys = False  # there was a key-value operation
        self.keys = {}         # (namespace, key): value; all branches share them
        self.key_history = []  # (idempotency key, kind of event) of each key-value commit
        self.has_revisions = False  # there was a merge, a schema change or a tag
        self.merges = {}       # idempotency key of a merge: version of its second parent
        self.tags = {}         # name: version
        self.pending = None    # the manual merge into main: (source, [resolution])

    def copy(self):
        return copy.deepcopy(self)

    def __getitem__(self, branch):
        return self.branches[branch]

    def commit(self, branch, key):
        self.version += 1
        self.branches[branch].history.append((key, self.version))

    def fork(self, name, source="main"):
        self.branches[name] = copy.deepcopy(self.branches[source])

    def set_key(self, key, value, namespace="default"):
        self.keys[namespace, key] = value


def rows_of(objects):
    """Rows of an export. The ids of edges are drawn by Braid, and no part of the model."""
    rows = []
    for row in objects:
        data = {name: value for name, value in row["data"].items()
                if value is not None and not ("edge" in row and name == "id")}
        rows.append([row.get("type") or row["edge"], row.get("from"), row.get("to"),
                     sorted(data.items())])
    return sorted(rows, key=order)


def order(row):
    type_name, source, target, data = row
    return type_name, source or "", target or "", [(name, str(value)) for name, value in data]
