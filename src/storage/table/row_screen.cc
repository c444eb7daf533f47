// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_screen.h"

#include "base/util/references.h"
#include "base/value/value_text.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "storage/table/named_constraints.h"
#include "storage/table/row_errors.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

/// False for a failure to read the graph, or to use a temporary file.
bool is_fault_of_row(const Error& error) {
  if (error.detail("errno") != nullptr) return false;
  return error.kind() == ErrorKind::kInvalid ||
         (error.kind() != ErrorKind::kCorrupt && error.detail("row") != nullptr);
}

Error with_key_value(const Error& error, const schema::RecordType& type) {
  const bool is_property =
      type.key.size() == 1 && type.key[0].kind == schema::Member::Kind::property;
  return error.with("field", is_property ? type.properties[type.key[0].property].name : "id")
      .with("value", *error.detail("id"));
}

Error too_many_edges(const schema::Schema& schema, const RowRef& edge, std::uint64_t degree) {
  const schema::EdgeType& type = *schema.edge_type(edge.type.id);
  return wrong_cardinality(edge, type, schema.from_type(type), edge.change.row.src, degree)
      .with("field", "from")
      .with("value", edge.change.row.src);
}

}  // namespace

Status RowScreen::begin() { return stored_.look_for_unwritten(); }

Status RowScreen::add(RowWrite& write, UnknownEndpoints unknown) {
  Provisional row{.ordinal = write.ordinal};
  Status status = accept(write, unknown, row);
  if (status) return hold(std::move(row));
  if (!is_fault_of_row(status.error())) return status;
  if (!write.is_edge) BRAID_TRY(rejected_nodes_.set({write.type->id, row.change.row.id}));
  return options_.reject(write.ordinal, without_hidden_rows(image_, status.error()));
}

Status RowScreen::accept(RowWrite& write, UnknownEndpoints unknown, Provisional& row) {
  if (unknown.any()) {
    const auto exists = [this](TableId table, std::string_view id) -> Result<bool> {
      BRAID_ASSIGN(const bool is_rejected, rejected_nodes_.contains({table, id}));
      if (is_rejected) return true;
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
    if (options_.mode == WriteMode::append)
      return with_key_value(exists_already(write, id, &stored->row), type);
    BRAID_TRY(lay_over(write, options_.mode, *stored, row.change));
  } else if (type.is_schemaless) {
    complete_schemaless_row(row.change.row, nullptr);
  }
  const RowRef checked{type, row.change, row.ordinal};
  BRAID_TRY(validate_row(checked, stored_.poll()));
  BRAID_TRY(check_row_security(image_, checked));
  if (is_named) {
    BRAID_ASSIGN(const bool is_repeated, known_.contains({type.id, id, kAccepted}));
    if (is_repeated) return with_key_value(occurs_twice(type, id, row.ordinal), type);
  }
  std::vector<TupleKey> tuples;
  BRAID_TRY(check_uniques(row, tuples));
  if (write.is_edge) {
    BRAID_TRY(check_endpoints(checked));
    BRAID_TRY(count_edge(row));
  }
  if (is_named) BRAID_TRY(known_.set({type.id, id, kAccepted}));
  for (const TupleKey& tuple : tuples) BRAID_TRY(known_.set_text(key_of(tuple), id));
  return Unit{};
}

SpillMap::Key RowScreen::key_of(const TupleKey& tuple) {
  return {std::get<0>(tuple), std::get<2>(tuple), kFirstTuple + std::get<1>(tuple)};
}

Status RowScreen::hold(Provisional row) {
  if (!row.may_exceed_cardinality && row.claims.empty()) return Unit{};
  RowImage& image = row.change.row;
  image.values = unique_values(*row.type, image.values);
  provisional_bytes_ += 2 * (sizeof(Provisional) + image.id.size() + image.src.size()) +
                        image.dst.size() + image.values.size() * sizeof(Value);
  for (const Claim& claim : row.claims)
    provisional_bytes_ +=
        2 * (sizeof(Claim) + std::get<2>(claim.tuple).size() + claim.holder.size());
  provisional_.push_back(std::move(row));
  if (provisional_bytes_ + known_.memory_bytes() <= options_.memory_bytes) return Unit{};
  return Error(ErrorCode::resource_limit,
               "too many rows are valid only if other rows of the load give up a unique value or "
               "move an edge")
      .with("resource", "dependent_rows_bytes")
      .with("limit", options_.memory_bytes)
      .with("remedy", "raise <memory>, or load fewer rows at a time"_refs);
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
  for (const std::uint32_t unique : uniques_for(type, row.change.row)) {
    const auto tuple = unique_tuple(type, type.uniques[unique], row.change.row);
    if (!tuple) continue;
    const TupleKey& key = tuples.emplace_back(type.id, unique, *tuple);
    std::optional<std::string> holder;
    if (!options_.overwritten.contains(type.id)) {
      BRAID_ASSIGN(holder, stored_.unique_holder(type.id, unique, *tuple));
    }
    if (holder == row.change.row.id) continue;  // it keeps its value against any claim
    BRAID_ASSIGN(const auto other, known_.get_text(key_of(key)));
    if (other) return not_unique(checked, unique, *other);
    if (!holder) continue;
    if (options_.mode == WriteMode::append) return not_unique(checked, unique, *holder);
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
  std::optional<RowKey> old_source;
  for (const schema::EdgeType& table : image_.schema().tables_of(type)) {
    if ((table.id != type.id && !may_change_table) || options_.overwritten.contains(table.id))
      continue;
    BRAID_ASSIGN(const auto stored, stored_row(table.id, row.change.row.id));
    if (stored) old_source = source_of(table, stored->row.src);
  }
  RowKey source = source_of(type, row.change.row.src);
  if (source == old_source) return Unit{};
  BRAID_ASSIGN(const std::uint64_t edges, add_to_degree(source, 1));
  if (!is_replace && edges > *type.cardinality.max) {
    BRAID_TRY(add_to_degree(source, -1));
    return too_many_edges(image_.schema(), {type, row.change, row.ordinal}, edges);
  }
  if (old_source) BRAID_TRY(add_to_degree(*old_source, -1));
  if (!is_replace) return Unit{};
  // Later edges are rejected first, so this one stays if it fits beside all stored and earlier
  // ones.
  BRAID_ASSIGN(const std::uint64_t peak, add_to_degree(source, 1, kPeakDegree));
  row.may_exceed_cardinality = peak > *type.cardinality.max;
  row.joins = std::move(source);
  row.leaves = std::move(old_source);
  return Unit{};
}

RowScreen::RowKey RowScreen::source_of(const schema::EdgeType& type,
                                       const std::string& node) const {
  return {tables_with_same_source(image_.schema(), type).front()->id, node};
}

Result<std::uint64_t> RowScreen::degree_of(const RowKey& source, Space space) const {
  BRAID_ASSIGN(const std::uint64_t known, known_.get({source.first, source.second, space}));
  if (known != 0) return known - 1;
  std::uint64_t degree = 0;
  if (options_.overwritten.contains(source.first)) return degree;
  const schema::Schema& schema = image_.schema();
  for (const auto* table : tables_with_same_source(schema, *schema.edge_type(source.first))) {
    BRAID_ASSIGN(const std::uint64_t edges, stored_.out_degree(table->id, source.second));
    degree += edges;
  }
  return degree;
}

Result<std::uint64_t> RowScreen::add_to_degree(const RowKey& source, std::int64_t edges,
                                               Space space) {
  BRAID_ASSIGN(std::uint64_t degree, degree_of(source, space));
  if (edges > 0 || degree > 0) degree += static_cast<std::uint64_t>(edges);
  BRAID_TRY(known_.set({source.first, source.second, space}, degree + 1));
  return degree;
}

Status RowScreen::settle() {
  // A stack, so that the last edges of a node are rejected first, and failed claims before those.
  std::vector<Withdrawal> work;
  std::multimap<RowKey, Withdrawal> arrivals_by_source;
  for (std::size_t i = 0; i < provisional_.size(); ++i) {
    if (provisional_[i].may_exceed_cardinality)
      arrivals_by_source.emplace(*provisional_[i].joins, work.emplace_back(i, nullptr));
  }
  std::multimap<RowKey, Withdrawal> claims_by_holder;
  for (std::size_t i = provisional_.size(); i-- > 0;) {
    const TableId table = provisional_[i].type->id;
    for (const Claim& claim : provisional_[i].claims) {
      claims_by_holder.emplace(RowKey(table, claim.holder), Withdrawal(i, &claim));
      BRAID_ASSIGN(const bool is_rewritten, known_.contains({table, claim.holder, kAccepted}));
      BRAID_ASSIGN(const auto taker, known_.get_text(key_of(claim.tuple)));
      if (!is_rewritten || taker == claim.holder) work.emplace_back(i, &claim);
    }
  }
  const auto check_again = [&](const std::multimap<RowKey, Withdrawal>& rows, const RowKey& key) {
    for (auto [next, end] = rows.equal_range(key); next != end; ++next)
      work.push_back(next->second);
  };
  std::vector<bool> is_withdrawn(provisional_.size());
  while (!work.empty()) {
    const auto [index, claim] = work.back();
    work.pop_back();
    if (is_withdrawn[index]) continue;
    const Provisional& row = provisional_[index];
    const RowRef checked{*row.type, row.change, row.ordinal};
    if (claim != nullptr) {
      BRAID_TRY(withdraw(row, not_unique(checked, std::get<1>(claim->tuple), claim->holder)));
    } else {
      BRAID_ASSIGN(const std::uint64_t edges, degree_of(*row.joins));
      if (edges <= image_.schema().edge_type(row.type->id)->cardinality.max) continue;
      BRAID_TRY(withdraw(row, too_many_edges(image_.schema(), checked, edges)));
    }
    is_withdrawn[index] = true;
    // The stored row keeps its source and its unique values.
    if (row.leaves) check_again(arrivals_by_source, *row.leaves);
    check_again(claims_by_holder, {row.type->id, row.change.row.id});
  }
  provisional_.clear();
  provisional_bytes_ = 0;
  return Unit{};
}

Status RowScreen::withdraw(const Provisional& row, const Error& error) {
  BRAID_TRY(known_.set({row.type->id, row.change.row.id, kAccepted}, 0));
  if (image_.schema().node_type(row.type->id) != nullptr)
    BRAID_TRY(rejected_nodes_.set({row.type->id, row.change.row.id}));
  if (row.joins) BRAID_TRY(add_to_degree(*row.joins, -1));
  if (row.leaves) BRAID_TRY(add_to_degree(*row.leaves, 1));
  return options_.reject(row.ordinal, without_hidden_rows(image_, error));
}

Result<std::optional<StoredRow>> RowScreen::stored_row(TableId table, std::string_view id) const {
  BRAID_ASSIGN(const auto pointer, stored_.find_stored(table, id));
  if (!pointer) return std::optional<StoredRow>();
  BRAID_ASSIGN(StoredRow row, image_.read(table, *pointer));
  return std::optional(std::move(row));
}

Result<bool> RowScreen::node_exists(TableId table, std::string_view id) const {
  BRAID_ASSIGN(const bool is_accepted, known_.contains({table, id, kAccepted}));
  if (is_accepted) return true;
  if (options_.overwritten.contains(table)) return false;
  BRAID_ASSIGN(const auto pointer, stored_.find_stored(table, id));
  return pointer.has_value();
}

}  // namespace braid::table
