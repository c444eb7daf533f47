// SPDX-License-Identifier: Apache-2.0
#include "storage/table/change_builder.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/references.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/restored_type.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "storage/schema/default_value.h"
#include "storage/schema/schemaless.h"
#include "storage/state/keys.h"
#include "storage/table/built_table.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "storage/table/row_filter.h"
#include "storage/table/row_hash.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/validators.h"

namespace braid::table {
namespace {

// The row that a write makes of nothing: takes its ends and values.
Status make_fresh(RowWrite& write, RowImage& row) {
  row.src = std::move(write.src);
  row.dst = std::move(write.dst);
  row.values.resize(write.type->properties.size());
  for (auto& [index, value] : write.assigned) {
    BRAID_ASSERT(index < row.values.size());
    row.values[index] = std::move(value);
    Status fits = check_assigned(*write.type, index, row.values[index]);
    if (!fits) return std::move(fits).error().with("row", write.ordinal);
  }
  schema::fill_defaults(*write.type, row.values);
  return Unit{};
}

Status set_id(RowWrite& write, RowImage& row) {
  const schema::RecordType& type = *write.type;
  auto keyed = key_id(type, row);
  if (!keyed) return std::move(keyed).error().with("row", write.ordinal);
  if (*keyed) {
    row.id = **keyed;
    if (write.id && *write.id != row.id) {
      return row_error(
                 ErrorCode::constraint_violation,
                 fmt::format("the id of a keyed {} must be its key \"{}\"", type.name, row.id),
                 type, write.ordinal, *write.id)
          .with("constraint", "key")
          .with("field", "id");
    }
  } else {
    row.id = write.id ? *write.id : std::move(write.fresh_id);
  }
  if (row.id.empty()) {
    return row_error(ErrorCode::constraint_violation, "an id may not be empty", type, write.ordinal,
                     row.id)
        .with("constraint", "key")
        .with("field", "id");
  }
  for (const std::string* id : {&row.id, &row.src, &row.dst}) {
    if (id->size() <= kRowIdBytesMax) continue;
    return row_error(ErrorCode::resource_limit, "an id is too long", type, write.ordinal, *id)
        .with("resource", "row_id_bytes")
        .with("limit", kRowIdBytesMax)
        .with("actual", id->size());
  }
  return Unit{};
}

void append(std::vector<std::string> more, std::vector<std::string>& keys) {
  if (keys.empty()) {
    keys = std::move(more);
  } else {
    std::move(more.begin(), more.end(), std::back_inserter(keys));
  }
}

using Tables = std::map<TableId, BuiltTable>;

constexpr std::size_t kCacheLineBytes = 64;

// What a run of rows comes to, each on its own. Reads the rows and the image, and nothing else
// (T6). Every row changes its sums: in lines of its own, for which no other thread has to wait.
class alignas(kCacheLineBytes) Part {
 public:
  Part(const BuildOptions& options, const PendingRows& stored, const RowSource& rows,
       std::size_t begin, std::size_t end)
      : options_(&options),
        stored_(&stored),
        rows_(&rows),
        begin_(begin),
        end_(end),
        hash_(options.hash_salt),
        marker_(stored.image(), options.hash_salt) {}

  void count() {
    for (std::size_t index = begin_; index < end_; ++index) ++share_of(rows_->type(index)).rows;
  }

  /// Takes places in the tables.
  void enter(Tables& tables, const schema::Schema& schema) {
    for (auto& [type, share] : shares_) {
      const bool is_edge = schema.edge_type(type->id) != nullptr;
      share.table = &tables.try_emplace(type->id, *type, is_edge).first->second;
      share.next = share.table->expect(share.rows);
    }
  }

  void build() {
    RowWrite write;
    for (std::size_t index = begin_; index < end_; ++index) {
      rows_->read(index, write);
      const Turn turn{write.is_edge, index};
      Share& share = share_of(*write.type);
      const std::size_t place = share.next++;
      if (failure_ && failure_->turn < turn) continue;
      const Status in_time = stored_->step(index);
      const Result<bool> changes = in_time ? make(write, share.table->row(place)) : in_time.error();
      if (changes) {
        share.table->put(place, index, write.ordinal, !*changes);
      } else {
        keep_first(failure_, {turn, changes.error()});
      }
    }
  }

  std::optional<Failure>& failure() { return failure_; }
  void take(BuiltChanges& out, RowHash& hash, RowMarker& marker,
            std::vector<std::string>& edge_keys) {
    append(std::exchange(keys_[0], {}), out.footprint.keys);
    append(std::exchange(keys_[1], {}), edge_keys);
    std::move(moved_.begin(), moved_.end(), std::back_inserter(out.moved));
    hash.add(std::move(hash_));
    marker.add_rows(std::move(marker_));
    out.counts.nodes_inserted += counts_.nodes_inserted;
    out.counts.nodes_updated += counts_.nodes_updated;
    out.counts.edges_inserted += counts_.edges_inserted;
    out.counts.edges_updated += counts_.edges_updated;
  }

 private:
  // Of one table, the rows of this part.
  struct Share {
    std::size_t rows = 0;
    BuiltTable* table = nullptr;
    std::size_t next = 0;
  };

  // False if the row is as the client wants it already.
  Result<bool> make(RowWrite& write, RowChange& change) {
    BRAID_TRY(make_row(write, change.row));
    const TableId table = write.type->id;
    // Nobody else can write a row whose id was drawn for it.
    if (write.id || write.type->is_keyed()) {
      keys_[write.is_edge ? 1 : 0].push_back(
          state::row_version_prefix(table, stored_->image().branch(), change.row.id));
    }
    BRAID_ASSIGN(const auto pointer, stored_->find_stored(table, change.row.id));
    if (!pointer) {
      if (write.type->is_schemaless) complete_schemaless_row(change.row, nullptr);
      BRAID_TRY(validate_row({*write.type, change, write.ordinal}, stored_->poll()));
      count(write, nullptr, change);
      return true;
    }
    const WriteMode mode = options_->mode_of(write.ordinal);
    BRAID_ASSIGN(StoredRow stored, mode == WriteMode::append
                                       ? stored_->image().read(table, *pointer)
                                       : brief_row(stored_->image(), table, *pointer));
    if (mode == WriteMode::append) return exists_already(write, change.row.id, &stored.row);
    RowNote note = note_of_load(write, mode, stored.row, change.row);
    BRAID_ASSIGN(const bool changes, lay_over(write, mode, stored, change));
    if (changes) note.add_changes(*write.type, stored.row, change.row);
    marker_.add_row(*write.type, std::move(note), change.row, stored.stamp);
    BRAID_TRY(validate_row({*write.type, change, write.ordinal}, stored_->poll()));
    if (changes) {
      count(write, &stored.row, change);
      note_move(table, stored.row, change.row);
    } else {
      change.row.values = {};
    }
    return changes;
  }

  void note_move(TableId table, const RowImage& before, const RowImage& after) {
    if (before.src == after.src && before.dst == after.dst) return;
    moved_.push_back({table, before.id, before.src == after.src ? "" : before.src,
                      before.dst == after.dst ? "" : before.dst});
  }

  // Rows of one type come together, mostly.
  Share& share_of(const schema::RecordType& type) {
    if (&type != last_type_) {
      last_share_ = &shares_[&type];
      last_type_ = &type;
    }
    return *last_share_;
  }

  void count(const RowWrite& write, const RowImage* stored, const RowChange& change) {
    hash_.replace(*write.type, write.is_edge, stored, &change.row);
    const bool is_update = stored != nullptr;
    if (write.is_edge) {
      (is_update ? counts_.edges_updated : counts_.edges_inserted) += 1;
    } else {
      (is_update ? counts_.nodes_updated : counts_.nodes_inserted) += 1;
    }
  }

  const BuildOptions* options_;
  const PendingRows* stored_;
  const RowSource* rows_;
  std::size_t begin_;
  std::size_t end_;
  std::vector<EdgeMove> moved_;
  std::map<const schema::RecordType*, Share> shares_;
  const schema::RecordType* last_type_ = nullptr;
  Share* last_share_ = nullptr;
  std::vector<std::string> keys_[2];  // of nodes, of edges
  RowHash hash_;
  RowMarker marker_;
  RowCounts counts_;
  std::optional<Failure> failure_;
};

// From so many rows on, looking for tables that were never written pays.
constexpr std::size_t kLookRows = 1'024;
constexpr std::size_t kRowsOfTask = 4'096;

std::vector<Part> make_parts(const RowSource& rows, const BuildOptions& options,
                             const PendingRows& stored) {
  const std::size_t part_rows =
      options.crew.is_alone() ? std::max<std::size_t>(rows.size(), 1) : kRowsOfTask;
  std::vector<Part> parts;
  for (std::size_t begin = 0; begin < rows.size(); begin += part_rows) {
    parts.emplace_back(options, stored, rows, begin, std::min(begin + part_rows, rows.size()));
  }
  return parts;
}

// The largest tables come first, so that none is left over for one thread alone.
std::vector<BuiltTable*> by_size(Tables& tables) {
  std::vector<BuiltTable*> out;
  for (auto& [id, table] : tables) out.push_back(&table);
  std::stable_sort(out.begin(), out.end(), [](const auto* left, const auto* right) {
    return left->size() > right->size();
  });
  return out;
}

// The first failure of all, if any.
std::optional<Failure> build_tables(std::vector<Part>& parts, Tables& tables,
                                    const schema::Schema& schema, const env::Crew& crew) {
  crew.run(parts.size(), [&](std::size_t i) { parts[i].count(); });
  for (Part& part : parts) part.enter(tables, schema);
  const std::vector<BuiltTable*> all = by_size(tables);
  crew.run(all.size(), [&](std::size_t i) { all[i]->begin(); });
  crew.run(parts.size(), [&](std::size_t i) { parts[i].build(); });
  crew.run(all.size(), [&](std::size_t i) { all[i]->sort(); });
  std::optional<Failure> failure;
  for (Part& part : parts) {
    if (part.failure()) keep_first(failure, *std::move(part.failure()));
  }
  for (BuiltTable* table : all) {
    if (table->failure()) keep_first(failure, *std::move(table->failure()));
  }
  return failure;
}

Status check_plain_json(const Value& value) {
  const Value* const found = columnar::find_non_json(value);
  if (found == nullptr) return Unit{};
  const std::string actual =
      found->is<double>() ? "a number that is not finite" : columnar::describe(*found);
  return Error(ErrorCode::type_error, "a Json value cannot contain " + actual)
      .with("expected", "Json")
      .with("actual", actual)
      .with("remedy", "convert it to a string");
}

std::vector<std::string> overwrite_labels_of(const RowImage& row) {
  std::vector<std::string> names = labels_or_type(row);
  if (names.empty()) names.emplace_back();
  return names;
}

/// Selects the stored rows that an overwrite replaces, and records that it relies on them.
std::function<bool(const RowImage&)> overwritten_rows(const RowSource& rows,
                                                      const BuildOptions& options,
                                                      schema::TypeRef table,
                                                      FootprintBuilder& uses) {
  const schema::RecordType& type = *table.record;
  OverwrittenLabels loaded;
  if (!type.is_schemaless) {
    loaded.add_reads(table, uses);
    return [](const RowImage&) { return true; };
  }
  for (const EmptiedType& emptied : options.emptied) {
    if (emptied.type->id == type.id) loaded.add(emptied);
  }
  RowWrite write;
  for (std::size_t i = 0; i < rows.size() && !options.is_derived(i); ++i) {
    if (rows.type(i).id != type.id) continue;
    rows.read(i, write);
    loaded.add(write);
  }
  loaded.add_reads(table, uses);
  return [labels = std::move(loaded)](const RowImage& row) { return labels.matches(row); };
}

Status remove_overwritten(const RowSource& rows, const BuildOptions& options, const Image& image,
                          Tables& tables, RowHash& hash, BuiltChanges& out) {
  const schema::Schema& schema = image.schema();
  std::set<TableId> ids;
  for (const EmptiedType& emptied : options.emptied) ids.insert(emptied.type->id);
  for (std::size_t i = 0; i < rows.size() && !options.is_derived(i); ++i)
    ids.insert(rows.type(i).id);
  for (const schema::EdgeType& edge : schema.edge_types()) {
    if (!ids.contains(edge.id)) continue;
    for (const schema::EdgeType& other : schema.tables_of(edge)) ids.insert(other.id);
  }
  for (const TableId id : ids) {
    const schema::RecordType& type = *type_of(schema, id);
    const bool is_edge = schema.edge_type(id) != nullptr;
    BuiltTable& table = tables.try_emplace(id, type, is_edge).first->second;
    out.footprint.tables.push_back(id);
    BRAID_TRY(table.remove_others(image, hash, out.counts,
                                  overwritten_rows(rows, options, {&type, is_edge}, out.uses)));
  }
  return Unit{};
}

Status remove_edges(const std::map<TableId, std::set<std::string>>& leaving, const Image& image,
                    Tables& tables, RowHash& hash, BuiltChanges& out) {
  for (const auto& entry : leaving) {
    const schema::EdgeType& type = *image.schema().edge_type(entry.first);
    BuiltTable& table = tables.try_emplace(type.id, type, true).first->second;
    for (const std::string& id : entry.second)
      out.footprint.keys.push_back(state::row_version_prefix(type.id, image.branch(), id));
    const auto leaves = [&](const RowImage& row) { return entry.second.contains(row.id); };
    BRAID_TRY(table.remove_others(image, hash, out.counts, leaves));
  }
  return Unit{};
}

/// Removes the edges that a replace has inserted into another table of their type.
Status remove_from_old_tables(const Image& image, Tables& tables, RowHash& hash,
                              BuiltChanges& out) {
  std::map<TableId, std::set<std::string>> leaving;
  for (auto& [id, table] : tables) {
    const schema::EdgeType* const edge = image.schema().edge_type(id);
    if (edge == nullptr || !can_change_table(*edge)) continue;
    for (const RowChange& change : table.rows().changes) {
      if (change.kind != ChangeKind::insert) continue;
      for (const schema::EdgeType& other : image.schema().tables_of(*edge)) {
        if (other.id == id) continue;
        out.footprint.keys.push_back(
            state::row_version_prefix(other.id, image.branch(), change.row.id));
        BRAID_ASSIGN(const auto stored, image.find(other.id, change.row.id));
        if (stored) leaving[other.id].insert(change.row.id);
      }
    }
  }
  return remove_edges(leaving, image, tables, hash, out);
}

}  // namespace

void OverwrittenLabels::add(RowWrite& loaded) {
  RowImage row;
  row.values.resize(loaded.type->properties.size());
  for (auto& [index, value] : loaded.assigned) row.values[index] = std::move(value);
  for (std::string& name : overwrite_labels_of(row)) names_.insert(std::move(name));
}

bool OverwrittenLabels::matches(const RowImage& stored) const {
  return std::ranges::any_of(overwrite_labels_of(stored),
                             [&](const std::string& name) { return names_.contains(name); });
}

void OverwrittenLabels::add_reads(schema::TypeRef type, FootprintBuilder& uses) const {
  if (!type->is_schemaless) uses.add_whole(type->name, type.is_edge);
  for (const std::string& name : names_) uses.add_whole(name, type.is_edge);
}

bool can_change_table(const schema::EdgeType& type) {
  return type.table_count > 1 && std::ranges::all_of(type.key, [](const schema::Member& member) {
           return member.kind == schema::Member::Kind::property;
         });
}

Status make_row(RowWrite& write, RowImage& row) {
  BRAID_TRY(make_fresh(write, row));
  return set_id(write, row);
}

Status check_assigned(const schema::RecordType& type, std::size_t property, const Value& value) {
  if (value.is_null()) return Unit{};
  Status fits = columnar::check_value(type.properties[property].type, value);
  if (fits && type.properties[property].type.kind == columnar::ScalarKind::json &&
      !type.is_schemaless && !columnar::is_reference(value))
    fits = check_plain_json(value);
  if (fits) return fits;
  return std::move(fits)
      .error()
      .with("type", type.name)
      .with("field", type.properties[property].name);
}

bool note_move(TableId table, const RowImage& before, const RowImage& after,
               std::vector<EdgeMove>& moves) {
  if (before.src == after.src && before.dst == after.dst) return false;
  moves.push_back({table, after.id, before.src == after.src ? "" : before.src,
                   before.dst == after.dst ? "" : before.dst});
  return true;
}

bool same_values(const RowImage& left, const RowImage& right) {
  for (std::size_t i = 0; i < left.values.size(); ++i) {
    if (!columnar::same_value(left.values[i], right.values[i])) return false;
  }
  return true;
}

Error other_ends(const RowWrite& write, const RowImage& stored) {
  return row_error(ErrorCode::key_conflict,
                   fmt::format("{} already joins \"{}\" to \"{}\"",
                               cited_row(*write.type, stored.id, &stored), stored.src, stored.dst),
                   *write.type, write.ordinal, stored.id)
      .with("remedy",
            "give the edge an id of its own, or move it by loading with <mode replace>"_refs);
}

Error exists_already(const RowWrite& write, std::string_view id, const RowImage* stored) {
  return row_error(ErrorCode::key_conflict, cited_row(*write.type, id, stored) + " exists already",
                   *write.type, write.ordinal, id);
}

Result<std::string> id_of(RowWrite write) {
  RowImage row;
  BRAID_TRY(make_row(write, row));
  return std::move(row.id);
}

Error occurs_twice(const schema::RecordType& type, std::string_view id, std::size_t ordinal) {
  return row_error(ErrorCode::key_conflict, cited_row(type, id) + " occurs twice in this load",
                   type, ordinal, id)
      .with("remedy",
            type.is_schemaless
                ? "give each row once; all labels share one set of ids, so tables with overlapping "
                  "ids each need an ID space, as in <rename 'id=id:ID(Product)'>"_refs
                : "give each row once");
}

Result<std::optional<std::string>> key_id(const schema::RecordType& type, const RowImage& row) {
  if (!type.is_keyed()) return std::optional<std::string>();
  if (type.key.size() == 1 && type.key.front().kind == schema::Member::Kind::property) {
    if (const auto* const number = row.values[type.key.front().property].as<std::int64_t>();
        number != nullptr &&
        type.properties[type.key.front().property].type.kind == columnar::ScalarKind::i64)
      return std::optional(std::to_string(*number));
  }
  static const columnar::PropertyType kEndpointType;  // a String
  const Value src(row.src);
  const Value dst(row.dst);
  std::vector<columnar::KeyMember> members;
  for (const schema::Member& member : type.key) {
    switch (member.kind) {
      case schema::Member::Kind::source: members.push_back({&kEndpointType, &src}); break;
      case schema::Member::Kind::target: members.push_back({&kEndpointType, &dst}); break;
      case schema::Member::Kind::field:
      case schema::Member::Kind::label: break;  // only named constraints have these
      case schema::Member::Kind::property: {
        const schema::Property& property = type.properties[member.property];
        const Value& value = row.values[member.property];
        if (value.is_null()) {
          return Error(ErrorCode::constraint_violation,
                       fmt::format("{} needs a value for its key {}", type.name, property.name))
              .with("type", type.name)
              .with("constraint", "required")
              .with("field", property.name);
        }
        members.push_back({&property.type, &value});
        break;
      }
    }
  }
  auto text = columnar::key_text(members);
  if (!text) return std::move(text).error().with("type", type.name);
  return std::optional(*std::move(text));
}

Result<BuiltChanges> build_changes(const RowSource& rows, const BuildOptions& options,
                                   const Image& image, const std::function<Status()>& poll) {
  PendingRows pending(image);
  pending.watch(poll);
  if (rows.size() >= kLookRows) BRAID_TRY(pending.look_for_unwritten());
  std::vector<Part> parts = make_parts(rows, options, pending);
  // What is one part is not worth the waking of others.
  const env::Crew crew = parts.size() > 1 ? options.crew : env::Crew();
  Tables tables;
  if (auto failure = build_tables(parts, tables, image.schema(), crew)) {
    return std::move(failure->error);
  }

  BuiltChanges out;
  RowHash hash(options.hash_salt);
  std::vector<std::string> edge_keys;
  RowMarker marker(image, options.hash_salt);
  for (Part& part : parts) part.take(out, hash, marker, edge_keys);
  BRAID_TRY(std::move(marker).finish(out));
  append(std::move(edge_keys), out.footprint.keys);
  if (options.mode == WriteMode::replace)
    BRAID_TRY(remove_from_old_tables(image, tables, hash, out));
  for (const EdgeMove& move : out.moved) {
    if (!move.old_src.empty()) pending.note_old_source(move.table, move.id, move.old_src);
  }
  if (options.derived != nullptr)
    BRAID_TRY(remove_edges(options.derived->removed, image, tables, hash, out));
  if (options.mode == WriteMode::overwrite)
    BRAID_TRY(remove_overwritten(rows, options, image, tables, hash, out));
  for (auto& [id, table] : tables) {
    if (!table.rows().changes.empty()) pending.add_table(id, std::move(table.rows()));
  }
  pending.index(crew);
  // T7: with validate_row() of each row, all that the schema demands.
  BRAID_TRY(validate_image(pending, out.footprint, crew));
  for (auto& [id, table] : std::move(pending).take()) {
    out.changes.tables.push_back({id, std::move(table.changes)});
  }
  BRAID_TRY(mark_newly_ruled(image, options.hash_salt, out.changes, out.marks));
  out.changes.hash_parts = hash.parts();
  out.terms = written_terms(hash.labels(), out, image.schema());
  return out;
}

}  // namespace braid::table
