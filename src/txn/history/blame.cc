// SPDX-License-Identifier: Apache-2.0
#include "txn/history/blame.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "base/value/convert.h"
#include "base/value/fields.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "storage/schema/evolution.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/finders.h"
#include "txn/history/history.h"
#include "txn/history/shown_rows.h"

namespace braid::history {

enum class TracedPart : std::uint8_t { kEdge, kLabel, kProperty };
using TracedKey = std::pair<TracedPart, std::string>;
/// Without nulls.
using TracedValues = std::map<TracedKey, Value>;

namespace {

constexpr env::Cap kTracedStepsMax{1024, 2, env::Beyond::kSpills};

std::string traced_name(const TracedKey& key) {
  return key.first == TracedPart::kLabel ? kLabelField : key.second;
}

bool has_traced_value(const TracedValues& values, const TracedKey& key, const Value& value) {
  const auto found = values.find(key);
  return found != values.end() && columnar::same_value(found->second, value);
}

schema::TypeRef type_in_parent(const schema::Schema& parent, const schema::Schema& child,
                               schema::TypeRef type) {
  if (const schema::RecordType* const same = table::type_of(parent, type->id))
    return {same, type.is_edge};
  if (parent.is_schemaless()) {  // a conversion keeps the ids of rows
    if (type.is_edge) return {&parent.edge_types().front(), true};
    return {&parent.node_types().front(), false};
  }
  const std::vector<schema::TypeRef> before = schema::types_of(parent);
  const std::vector<schema::TypeRef> after = schema::types_of(child);
  const schema::Pairing pairing = schema::pair_types(before, after);
  for (std::size_t i = 0; i < after.size(); ++i) {
    if (const auto paired = pairing[i]; paired && after[i]->id == type->id) return before[*paired];
  }
  return {};
}

/// For a merge that stands for an unknown author.
TracedCommit without_actor(CommitInfo merge) {
  merge.actor.reset();
  merge.principal.clear();
  return std::make_shared<const CommitInfo>(std::move(merge));
}

/// The last commit that can have changed the row or, under row rules, its visibility.
Result<Position> last_touched(const table::Image& image, schema::TypeRef type,
                              const table::StoredRow& stored) {
  Position last = stored.stamp;
  if (!image.is_restricted()) return last;
  if (const table::SchemaVersion* const version = image.schema_version())
    last = std::max(last, version->position);
  const schema::EdgeType* const edge = type.edge();
  if (edge == nullptr || !image.may_hide(type->id)) return last;
  const table::Image& whole = image.whole();
  BRAID_ASSIGN(const auto from, whole.find(image.schema().from_type(*edge).id, stored.row.src));
  BRAID_ASSIGN(const auto to, whole.find(image.schema().to_type(*edge).id, stored.row.dst));
  return std::max({last, from ? from->stamp : last, to ? to->stamp : last});
}

}  // namespace

struct RowTracer::Step {
  struct Parent {
    /// Absent if there is no such parent, or it has expired.
    std::optional<CommitView> view;
    bool has_expired = false;
    Revision revision;
  };
  TracedCommit commit;
  const schema::Schema* schema = nullptr;
  /// Until open_parents(), they have only their revisions.
  mutable std::array<Parent, 2> parents;
  std::vector<commit::JoinedRow> joined;
  /// Null unless a cleanup has stored them.
  std::shared_ptr<const MergeOrigins> origins;
  Charge memory;
  mutable std::map<TableId, TracedCommit> merged_commits;

  Status open_parents(const Store& store, const manifest::Root& root) const {
    for (Parent& parent : parents) {
      if (!parent.revision || parent.view || parent.has_expired) continue;
      Result<CommitView> view = view_of(store, root, parent.revision);
      if (!view && view.error().code() != ErrorCode::history_reclaimed) return view.error();
      parent.has_expired = !view;
      if (view) parent.view.emplace(*std::move(view));
    }
    return Unit{};
  }

  const std::string& earlier_id(TableId table, const std::string& id) const {
    const auto at = std::ranges::lower_bound(joined, commit::JoinedRow{table, id, {}});
    return at != joined.end() && at->table == table && at->id == id ? at->earlier_id : id;
  }
};

struct RowTracer::RowVersion {
  /// The type in the tracer's image, and in this version.
  schema::TypeRef shown;
  schema::TypeRef type;
  std::string id;
  /// The endpoints of an edge as they are stored, and with the ids that later joins gave them.
  std::array<std::string, 2> ends;
  std::array<std::string, 2> shown_ends;
  /// For each property of `shown`, its counterpart in `type`, or null. Before a conversion from a
  /// schemaless graph, it is the property that the conversion made.
  std::vector<const schema::Property*> columns;
  bool exists = false;
  Position stamp;
  /// Under row rules it may be later than `stamp`.
  Position written;
  TracedValues values;

  Status read(const table::Image& image) {
    // Values are converted only if the type has changed.
    const auto reading =
        type->layout() == shown->layout() ? table::Reading::kReferences : table::Reading::kValues;
    BRAID_ASSIGN(const auto stored, image.row(type->id, id, reading));
    if (!stored) return Unit{};
    exists = true;
    stamp = stored->stamp;
    BRAID_ASSIGN(written, last_touched(image, type, *stored));
    if (type.is_edge) {
      ends = shown_ends = {stored->row.src, stored->row.dst};
      values[{TracedPart::kEdge, kFromField}] = stored->row.src;
      values[{TracedPart::kEdge, kToField}] = stored->row.dst;
    }
    if (shown->is_schemaless) add_schemaless(stored->row);
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (columns[i] == nullptr) continue;
      const schema::Property& property = shown->properties[i];
      Value value =
          columnar::convert_exactly(value_of(stored->row, *columns[i]), property.type.kind);
      if (!value.is_null()) values[{TracedPart::kProperty, property.name}] = std::move(value);
    }
    return Unit{};
  }

  /// Null for a label, an endpoint, or a property that is shown without a schema.
  const schema::Property* column_of(const TracedKey& key) const {
    if (key.first != TracedPart::kProperty || shown->is_schemaless) return nullptr;
    const auto found = std::ranges::find(shown->properties, key.second, &schema::Property::name);
    return columns[static_cast<std::size_t>(found - shown->properties.begin())];
  }

  /// The same under every later schema, because declared properties go by their ids.
  OriginKey origin_key(const TracedKey& key) const {
    std::string name = key.second;
    if (const schema::Property* const column = column_of(key))
      name = type->is_schemaless ? column->name : std::to_string(column->id.value);
    name.insert(name.begin(), static_cast<char>(key.first));
    return {base::xxh3_128(name, type->id.value).low, base::xxh3_128(id, stamp.value).low};
  }

  /// An edge has not moved if only the id of its endpoint has changed.
  void follow_ends(const RowVersion& later, const Step& step) {
    const schema::EdgeType& edges = *step.schema->edge_type(later.type->id);
    const std::array nodes{step.schema->from_type(edges).id, step.schema->to_type(edges).id};
    for (std::size_t i = 0; i < ends.size(); ++i) {
      if (ends[i] != later.ends[i] && ends[i] != step.earlier_id(nodes[i], later.ends[i])) continue;
      shown_ends[i] = later.shown_ends[i];
      values[{TracedPart::kEdge, i == 0 ? kFromField : kToField}] = shown_ends[i];
    }
  }

  void add_schemaless(const table::RowImage& row) {
    for (const std::string& label : table::labels_or_type(row)) {
      values[type.is_edge ? TracedKey(TracedPart::kEdge, kEdgeTypeField)
                          : TracedKey(TracedPart::kLabel, label)] = label;
    }
    const Value::Object& properties = table::schemaless_properties(row);
    for (std::size_t i = 0; i < properties.names.size(); ++i)
      values[{TracedPart::kProperty, properties.names[i]}] = properties.values[i];
  }

  Value value_of(const table::RowImage& row, const schema::Property& column) const {
    if (!type->is_schemaless)
      return row.values[static_cast<std::size_t>(&column - type->properties.data())];
    const Value* const found = columnar::find_field(table::schemaless_properties(row), column.name);
    if (found == nullptr) return {};
    auto typed = columnar::stored_as(*found, column.type);
    if (!typed) return *found;
    return *std::move(typed);
  }
};

/// Values that a version is known to have, and whose origin is still to be found.
struct RowTracer::Trail {
  RowVersion version;
  std::map<TracedKey, BlamedValue*> open;
  bool is_merged = false;
  /// False after a merge whose first parent has expired, and may have had the values too.
  bool is_complete = true;

  /// Whether the source of the value's merge had it from the target, where `commit` is.
  bool is_inherited(const BlamedValue& blamed, const CommitInfo& commit) const {
    return !is_complete && blamed.merge != nullptr && blamed.merge->branch == commit.branch;
  }
};

Result<std::shared_ptr<const RowTracer::Step>> RowTracer::step_at(Position position) {
  BRAID_TRY(store_.step_commit());
  if (const auto known = steps_.find(position); known != steps_.end()) return known->second;
  const auto step = std::make_shared<Step>();
  step->schema = &image_.schema();
  std::array<Revision, 2> parents = {head_, merged_};
  if (position != Position{}) {
    BRAID_ASSIGN(const ReadCommit read, read_commit(store_, position));
    BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
    step->commit = std::make_shared<const CommitInfo>(to_info(store_, root_, read));
    step->schema = &root_.catalogs->schema_at(links.meta.catalog);
    step->memory = Charge(store_);
    BRAID_TRY(step->memory.grow(sizeof(Step) + memory_of(*step->commit)));
    if (read.commit.transaction) step->joined = read.commit.transaction->revision.joined;
    BRAID_TRY(step->memory.grow(2 * sizeof(commit::JoinedRow) * step->joined.size()));
    parents = {links.first_parent(), std::nullopt};
    if (!links.parents.empty() && parents[0] != links.parents.back())
      parents[1] = links.parents.back();
    BRAID_ASSIGN(step->origins, origins_of(position));
    if (step->origins != nullptr) BRAID_TRY(step->memory.grow(step->origins->memory_bytes()));
  }
  for (std::size_t i = 0; i < parents.size(); ++i) step->parents[i].revision = parents[i];
  // The newest commits stay, because every row's history starts among them.
  if (steps_.size() == kTracedStepsMax()) steps_.erase(steps_.begin());
  return steps_[position] = step;
}

RowTracer::Origins RowTracer::origins_of(Position commit) const {
  if (read_origins_) return read_origins_(commit);
  BRAID_ASSIGN(const auto text, stored_origins(root_, commit));
  return MergeOrigins::parse_shared(text.value_or(""));
}

Result<TracedCommit> RowTracer::commit_at(Position position) {
  if (position == Position{}) return TracedCommit();
  BRAID_ASSIGN(const auto step, step_at(position));
  return step->commit;
}

Result<RowTracer::RowVersion> RowTracer::current(schema::TypeRef type,
                                                 const std::string& id) const {
  RowVersion version;
  version.shown = version.type = type;
  version.id = id;
  if (!type->is_schemaless) {
    for (const schema::Property& property : type->properties) version.columns.push_back(&property);
  }
  BRAID_TRY(version.read(image_));
  if (merged_) version.written = {};
  return version;
}

Result<RowTracer::RowVersion> RowTracer::in_parent(const RowVersion& later, const Step& step,
                                                   std::size_t parent) const {
  BRAID_TRY(step.open_parents(store_, root_));
  RowVersion version;
  const std::optional<CommitView>& view = step.parents[parent].view;
  const schema::RecordType* const written = table::type_of(*step.schema, later.type->id);
  if (!view || written == nullptr) return version;
  version.type = type_in_parent(view->image.schema(), *step.schema, later.type);
  if (!version.type || (written->is_schemaless && !version.type->is_schemaless)) return version;
  version.shown = later.shown;
  version.id = step.earlier_id(later.type->id, later.id);
  version.columns = later.columns;
  if (!written->is_schemaless && version.type.record != later.type.record) {
    // A property keeps its id until the row is written (T19). The commit itself may change it.
    const schema::Pairing pairing = schema::pair_properties(*version.type.record, *written);
    for (const schema::Property*& column : version.columns) {
      if (column == nullptr) continue;
      const auto found = std::ranges::find(written->properties, column->id, &schema::Property::id);
      column = found == written->properties.end() ? nullptr : &*found;
      if (column == nullptr || version.type->is_schemaless) continue;
      const auto paired = pairing[static_cast<std::size_t>(found - written->properties.begin())];
      column = paired ? &version.type->properties[*paired] : nullptr;
    }
  }
  BRAID_TRY(store_.step_row());
  BRAID_TRY(version.read(view->image));
  if (!version.exists && version.id != later.id) {  // one parent of a merge has the new id
    version.id = later.id;
    BRAID_TRY(version.read(view->image));
  }
  if (version.exists && version.type.is_edge) version.follow_ends(later, step);
  if (version.exists && step.commit != nullptr && version.written >= later.written) {
    return Error(ErrorCode::corrupt, "a row is newer than the commit that holds it")
        .with("position", later.written.value);
  }
  return version;
}

// An expired commit keeps its actor and its counts for each table, but not the ids of its rows.
Result<TracedCommit> RowTracer::merged_commit(const Step& merge, TableId table) const {
  TracedCommit& known = merge.merged_commits[table];
  if (known != nullptr) return known;
  std::optional<CommitInfo> newest;
  const auto writes_table = [table](const manifest::TableCounts& counts) {
    return counts.table == table && counts.inserted + counts.updated > 0;
  };
  const auto visit = [&](Ancestor& own) -> Result<bool> {
    if (own.links.parents.size() > 1 || std::ranges::none_of(own.links.meta.tables, writes_table))
      return true;
    BRAID_ASSIGN(const ReadCommit read, as_commit(store_, std::move(own.record)));
    if (!newest) {
      newest = to_info(store_, root_, read);
    } else if (read.commit.batch.context.principal != newest->principal || image_.may_hide(table)) {
      newest.reset();  // under row rules, the newest may have written only hidden rows
    }
    return newest.has_value();
  };
  BRAID_TRY(visit_own_commits(store_, merge.parents[1].revision, merge.parents[0].revision, visit));
  return known = newest ? std::make_shared<const CommitInfo>(*std::move(newest))
                        : without_actor(*merge.commit);
}

Status RowTracer::apply_origins(Trail& trail, const Step& step) {
  const RowVersion& version = trail.version;
  const schema::RecordType* const written = table::type_of(*step.schema, version.type->id);
  // The origins were traced without row rules, and may name a commit that wrote a hidden version.
  if (step.origins == nullptr || version.stamp != version.written || written == nullptr ||
      image_.may_hide(version.shown->id))
    return Unit{};
  for (const auto& [key, blamed] : std::exchange(trail.open, {})) {
    const schema::Property* const column = version.column_of(key);
    if (column != nullptr && !written->is_schemaless && written->property(column->id) == nullptr) {
      trail.open.emplace(key, blamed);
      continue;
    }
    const Origin& origin = step.origins->find(version.origin_key(key));
    BRAID_ASSIGN(blamed->commit, commit_at(origin.commit));
    if (!origin.has_actor) blamed->commit = without_actor(*blamed->commit);
    blamed->is_complete = trail.is_complete && origin.is_complete;
    if (!trail.is_merged || trail.is_inherited(*blamed, *step.commit)) {
      BRAID_ASSIGN(blamed->merge, commit_at(origin.merge));
    }
  }
  return Unit{};
}

Status RowTracer::follow(Trail trail, std::vector<Trail>& trails) {
  BRAID_ASSIGN(const auto step, step_at(trail.version.written));
  BRAID_TRY(apply_origins(trail, *step));
  if (trail.open.empty()) return Unit{};
  BRAID_TRY(step->open_parents(store_, root_));
  const auto& [first, second] = step->parents;
  for (std::size_t parent = 0; parent < 2 && !trail.open.empty(); ++parent) {
    Trail next;
    next.is_complete = trail.is_complete && !first.has_expired;
    next.is_merged = trail.is_merged || parent == 1;
    BRAID_ASSIGN(next.version, in_parent(trail.version, *step, parent));
    for (const auto& [key, value] : std::exchange(next.version.values, {})) {
      const auto open = trail.open.find(key);
      if (open == trail.open.end() || !columnar::same_value(value, open->second->value)) continue;
      if (next.is_merged && !trail.is_merged) open->second->merge = step->commit;
      next.open.insert(trail.open.extract(open));
    }
    if (!next.open.empty()) trails.push_back(std::move(next));
  }
  if (trail.open.empty()) return Unit{};
  const bool has_expired = first.has_expired || second.has_expired;
  TracedCommit author = step->commit;
  if (author != nullptr && second.has_expired) {
    BRAID_ASSIGN(author, merged_commit(*step, trail.version.type->id));
  } else if (author != nullptr && second.revision && has_expired) {
    author = without_actor(*author);
  }
  for (const auto& [key, blamed] : trail.open) {
    blamed->commit = author;
    blamed->is_complete = trail.is_complete && !has_expired;
    const bool is_inherited = step->commit != nullptr && trail.is_inherited(*blamed, *step->commit);
    if (is_inherited) blamed->merge = nullptr;
    if (second.has_expired && (is_inherited || !trail.is_merged)) blamed->merge = step->commit;
  }
  return Unit{};
}

Result<std::vector<BlamedValue>> RowTracer::blame(schema::TypeRef type, const std::string& id) {
  BRAID_ASSIGN(RowVersion version, current(type, id));
  BRAID_ASSIGN(std::vector<BlamedValue> values, blame(std::move(version)));
  if (finders_ == nullptr) {
    const manifest::Branch* const branch = root_.branch(image_.branch());
    if (branch != nullptr && branch->head == head_) {
      finders_ = std::make_shared<Finders>(store_, root_, *branch, true);
    } else {
      BRAID_ASSIGN(const CommitView past, view_of(store_, root_, head_));
      finders_ = std::make_shared<Finders>(store_, root_, past.branch, false);
    }
  }
  for (BlamedValue& each : values) BRAID_TRY(table::load_values(each.value));
  BRAID_TRY(finders_->add(type, id, values));
  return values;
}

Status RowTracer::add_origins(schema::TypeRef type, const std::string& id,
                              std::vector<MergeOrigins::Entry>& entries) {
  BRAID_ASSIGN(RowVersion version, current(type, id));
  std::size_t at = entries.size();
  for (const auto& value : version.values) entries.push_back({version.origin_key(value.first), {}});
  BRAID_ASSIGN(const std::vector<BlamedValue> values, blame(std::move(version)));
  for (const BlamedValue& value : values) {
    entries[at++].origin = {value.commit->position,
                            value.merge ? value.merge->position : Position{}, value.is_complete,
                            !value.commit->principal.empty()};
  }
  return Unit{};
}

Result<Position> RowTracer::written_before(schema::TypeRef type, const std::string& id) {
  BRAID_ASSIGN(const RowVersion version, current(type, id));
  if (!version.exists) return Position{};
  BRAID_ASSIGN(const auto step, step_at(version.written));
  BRAID_ASSIGN(const RowVersion before, in_parent(version, *step, 0));
  return before.stamp;
}

Result<std::vector<BlamedValue>> RowTracer::blame(RowVersion version) {
  std::vector<Trail> trails(1);
  Trail& first = trails.front();
  first.version = std::move(version);
  std::vector<BlamedValue> blamed;
  if (!first.version.exists) return blamed;
  blamed.reserve(first.version.values.size());  // the trails point into it
  for (auto& [key, value] : first.version.values) {
    blamed.push_back({traced_name(key), std::move(value)});
    first.open[key] = &blamed.back();
  }
  while (!trails.empty()) {
    Trail trail = std::move(trails.back());
    trails.pop_back();
    BRAID_TRY(follow(std::move(trail), trails));
  }
  return blamed;
}

Result<std::vector<ValueChange>> RowTracer::changes(schema::TypeRef type, const std::string& id) {
  std::vector<ValueChange> found;
  Charge memory(store_);
  BRAID_ASSIGN(RowVersion after, current(type, id));
  while (after.exists) {
    BRAID_ASSIGN(const auto step, step_at(after.written));
    BRAID_ASSIGN(RowVersion before, in_parent(after, *step, 0));
    std::optional<RowChange::Kind> kind;
    if (!step->parents[0].has_expired)
      kind = before.exists ? RowChange::Kind::kUpdated : RowChange::Kind::kInserted;
    for (const auto& [key, value] : before.values) after.values.try_emplace(key);
    for (auto& [key, value] : after.values) {
      if (has_traced_value(before.values, key, value)) continue;
      Value old = before.values.contains(key) ? before.values.at(key) : Value();
      BRAID_TRY(table::load_values(old));
      BRAID_TRY(table::load_values(value));
      BRAID_TRY(memory.grow(sizeof(ValueChange) + base::memory_of(old) + base::memory_of(value) +
                            step->memory.bytes()));
      found.push_back({kind, traced_name(key), std::move(old), std::move(value), step->commit});
    }
    after = std::move(before);
  }
  return found;
}

}  // namespace braid::history
