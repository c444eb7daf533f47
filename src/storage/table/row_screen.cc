// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_screen.h"

#include "base/value/value_text.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "storage/table/row_errors.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

/// False for a failure to read the graph.
bool is_fault_of_row(const Error& error) {
  return error.kind() == ErrorKind::kInvalid ||
         (error.kind() != ErrorKind::kCorrupt && error.detail("row") != nullptr);
}

Error with_key_value(const Error& error, const schema::RecordType& type) {
  const bool is_property =
      type.key.size() == 1 && type.key[0].kind == schema::Member::Kind::property;
  return error.with("field", is_property ? type.properties[type.key[0].property].name : "id")
      .with("value", *error.detail("id"));
}

Error duplicate_value(const RowRef& row, std::uint32_t unique, const std::string& holder) {
  constexpr std::size_t kShownBytesMax = 200;
  const RowImage& image = row.change.row;
  std::string text;
  for (const schema::Member& member : row.type.uniques[unique]) {
    if (!text.empty()) text += ", ";
    if (member.kind == schema::Member::Kind::property) {
      columnar::append_json(text, image.values[member.property]);
    } else {
      text += member.kind == schema::Member::Kind::source ? image.src : image.dst;
    }
  }
  const Error error = not_unique(row, unique, holder);
  return text.size() <= kShownBytesMax ? error.with("value", text) : error;
}

}  // namespace

Status RowScreen::begin() {
  accepted_.reserve(options_.named_rows);
  return stored_.look_for_unwritten();
}

Status RowScreen::add(RowWrite& write, UnknownEndpoints unknown) {
  Provisional row{.ordinal = write.ordinal};
  Status status = accept(write, unknown, row);
  if (status || !is_fault_of_row(status.error())) return status;
  if (!write.is_edge) options_.rejected_nodes.emplace(write.type->id, row.change.row.id);
  return options_.reject(write.ordinal, without_hidden_rows(image_, status.error()));
}

Status RowScreen::accept(RowWrite& write, UnknownEndpoints unknown, Provisional& row) {
  if (unknown.any()) {
    const auto exists = [this](TableId table, std::string_view id) -> Result<bool> {
      if (accepted_.contains(table, id) ||
          options_.rejected_nodes.contains({table, std::string(id)}))
        return true;
      return node_exists(table, id);
    };
    BRAID_ASSIGN(write.type, choose_edge_table(image_.schema(), write, unknown, exists,
                                               options_.ambiguity_remedy));
  }
  const schema::RecordType& type = *write.type;
  const bool is_named = write.id || type.is_keyed();
  row.type = &type;
  BRAID_TRY(make_row(write, row.change.row));
  const std::string& id = row.change.row.id;
  std::optional<StoredRow> stored;
  if (is_named) {
    BRAID_ASSIGN(stored, stored_row(type.id, id));
  }
  if (stored) {
    if (options_.mode == WriteMode::append) return with_key_value(exists_already(write, id), type);
    BRAID_TRY(lay_over(write, options_.mode, *stored, row.change));
  } else if (type.is_schemaless) {
    complete_schemaless_row(row.change.row, nullptr);
  }
  const RowRef checked{type, row.change, row.ordinal};
  BRAID_TRY(validate_row(checked));
  BRAID_TRY(check_row_security(image_, checked));
  if (is_named && accepted_.contains(type.id, id))
    return with_key_value(occurs_twice(type, id, row.ordinal), type);
  std::vector<TupleKey> tuples;
  BRAID_TRY(check_uniques(row, tuples));
  if (write.is_edge) {
    BRAID_TRY(check_endpoints(checked));
    BRAID_TRY(count_edge(row));
  }
  if (is_named) accepted_.add(accepted_.hash_of(type.id, id));
  for (TupleKey& tuple : tuples) taken_[std::move(tuple)] = id;
  if (row.joins != nullptr) row.joins->arrivals.push_back(provisional_.size());
  if (row.joins != nullptr || !row.claims.empty()) provisional_.push_back(std::move(row));
  return Unit{};
}

Status RowScreen::check_endpoints(const RowRef& edge) const {
  const schema::Schema& schema = image_.schema();
  const schema::EdgeType& type = *schema.edge_type(edge.type.id);
  for (const bool is_source : {true, false}) {
    const schema::NodeType& nodes = is_source ? schema.from_type(type) : schema.to_type(type);
    const std::string& id = is_source ? edge.change.row.src : edge.change.row.dst;
    BRAID_ASSIGN(const bool exists, node_exists(nodes.id, id));
    if (!exists) return missing_endpoint(edge, nodes, id, is_source ? "from" : "to");
  }
  return Unit{};
}

Status RowScreen::check_uniques(Provisional& row, std::vector<TupleKey>& tuples) const {
  const schema::RecordType& type = *row.type;
  const RowRef checked{type, row.change, row.ordinal};
  for (std::uint32_t unique = 0; unique < type.uniques.size(); ++unique) {
    const auto tuple = unique_tuple(type, type.uniques[unique], row.change.row);
    if (!tuple) continue;
    const TupleKey& key = tuples.emplace_back(type.id, unique, *tuple);
    std::optional<std::string> holder;
    if (!options_.overwritten.contains(type.id)) {
      BRAID_ASSIGN(holder, stored_.unique_holder(type.id, unique, *tuple));
    }
    if (holder == row.change.row.id) continue;  // it keeps its value against any claim
    if (const auto other = taken_.find(key); other != taken_.end())
      return duplicate_value(checked, unique, other->second);
    if (!holder) continue;
    if (options_.mode == WriteMode::append) return duplicate_value(checked, unique, *holder);
    row.claims.push_back({key, *std::move(holder)});
  }
  return Unit{};
}

Status RowScreen::count_edge(Provisional& row) {
  const schema::EdgeType& type = *image_.schema().edge_type(row.type->id);
  if (!type.cardinality.max) return Unit{};
  const bool is_replace = options_.mode == WriteMode::replace;
  const bool may_change_table =
      is_replace && row.change.kind == ChangeKind::insert && can_change_table(type);
  Degree* old_source = nullptr;
  for (const schema::EdgeType& table : image_.schema().tables_of(type)) {
    if ((table.id != type.id && !may_change_table) || options_.overwritten.contains(table.id))
      continue;
    BRAID_ASSIGN(const auto stored, stored_row(table.id, row.change.row.id));
    if (!stored) continue;
    BRAID_ASSIGN(old_source, degree_of(table, stored->row.src));
  }
  BRAID_ASSIGN(Degree* const source, degree_of(type, row.change.row.src));
  if (source == old_source) return Unit{};
  if (!is_replace && source->edges >= *type.cardinality.max) {
    return wrong_cardinality({type, row.change, row.ordinal}, type, image_.schema().from_type(type),
                             row.change.row.src, source->edges + 1)
        .with("field", "from")
        .with("value", row.change.row.src);
  }
  source->edges += 1;
  if (old_source != nullptr) old_source->edges -= 1;
  if (is_replace) {
    row.joins = source;
    row.leaves = old_source;
  }
  return Unit{};
}

Result<RowScreen::Degree*> RowScreen::degree_of(const schema::EdgeType& type,
                                                const std::string& source) {
  const auto tables = tables_with_same_source(image_.schema(), type);
  const auto [entry, is_new] = degrees_.try_emplace({tables.front()->id, source});
  if (!is_new || options_.overwritten.contains(type.id)) return &entry->second;
  for (const schema::EdgeType* table : tables) {
    BRAID_ASSIGN(const std::uint64_t edges, stored_.out_degree(table->id, source));
    entry->second.edges += edges;
  }
  return &entry->second;
}

Status RowScreen::settle() {
  // A stack, so that the last edges of a node are rejected first, and failed claims before those.
  std::vector<Withdrawal> work;
  for (std::size_t i = 0; i < provisional_.size(); ++i) work.emplace_back(i, nullptr);
  std::multimap<RowKey, Withdrawal> claims_by_holder;
  for (std::size_t i = provisional_.size(); i-- > 0;) {
    const TableId table = provisional_[i].type->id;
    for (const Claim& claim : provisional_[i].claims) {
      claims_by_holder.emplace(RowKey(table, claim.holder), Withdrawal(i, &claim));
      if (!is_accepted(table, claim.holder) || taken_[claim.tuple] == claim.holder)
        work.emplace_back(i, &claim);
    }
  }
  while (!work.empty()) {
    const auto [index, claim] = work.back();
    work.pop_back();
    const Provisional& row = provisional_[index];
    if (claim == nullptr && !exceeds_cardinality(row)) continue;
    const RowKey key(row.type->id, row.change.row.id);
    if (!withdrawn_.insert(key).second) continue;
    BRAID_TRY(options_.reject(row.ordinal, without_hidden_rows(image_, error_of(row, claim))));
    // The stored row keeps its source and its unique values.
    if (row.joins != nullptr) row.joins->edges -= 1;
    if (row.leaves != nullptr) {
      row.leaves->edges += 1;
      for (const std::size_t arrival : row.leaves->arrivals) work.emplace_back(arrival, nullptr);
    }
    for (auto [next, end] = claims_by_holder.equal_range(key); next != end; ++next)
      work.push_back(next->second);
  }
  provisional_.clear();
  taken_.clear();
  degrees_.clear();
  return Unit{};
}

bool RowScreen::exceeds_cardinality(const Provisional& row) const {
  return row.joins != nullptr &&
         row.joins->edges > image_.schema().edge_type(row.type->id)->cardinality.max;
}

Error RowScreen::error_of(const Provisional& row, const Claim* claim) const {
  const RowRef checked{*row.type, row.change, row.ordinal};
  if (claim != nullptr) return duplicate_value(checked, std::get<1>(claim->tuple), claim->holder);
  const schema::EdgeType& type = *image_.schema().edge_type(row.type->id);
  return wrong_cardinality(checked, type, image_.schema().from_type(type), row.change.row.src,
                           row.joins->edges)
      .with("field", "from")
      .with("value", row.change.row.src);
}

Result<std::optional<StoredRow>> RowScreen::stored_row(TableId table, std::string_view id) const {
  BRAID_ASSIGN(const auto pointer, stored_.find_stored(table, id));
  if (!pointer) return std::optional<StoredRow>();
  BRAID_ASSIGN(StoredRow row, image_.read(table, *pointer));
  return std::optional(std::move(row));
}

Result<bool> RowScreen::node_exists(TableId table, std::string_view id) const {
  if (is_accepted(table, id)) return true;
  if (options_.overwritten.contains(table)) return false;
  BRAID_ASSIGN(const auto pointer, stored_.find_stored(table, id));
  return pointer.has_value();
}

bool RowScreen::is_accepted(TableId table, std::string_view id) const {
  return accepted_.contains(table, id) &&
         (withdrawn_.empty() || !withdrawn_.contains({table, std::string(id)}));
}

}  // namespace braid::table
