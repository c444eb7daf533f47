// SPDX-License-Identifier: Apache-2.0
// Reads and writes one Blob property of one row.
#include "engine/data/blob_property.h"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "braid/blob.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/blob_range.h"
#include "storage/table/mutation_builder.h"
#include "txn/write/callers_function.h"
#include "txn/write/operation_rows.h"

namespace braid::blob {
namespace {

struct Cell {
  TableId table_id;
  std::size_t property = 0;
  table::RowPointer row;
};

Result<Cell> find_cell(const table::Image& image, const RowName& row, std::string_view property) {
  const schema::Schema& types = image.schema();
  if (types.is_schemaless()) {
    return Error(ErrorCode::unsupported, "a schemaless graph declares no Blob properties")
        .with("remedy", "store the bytes with `blob put`, and their digest in a property");
  }
  const std::string_view kind = row.is_edge ? "edge" : "node";
  bool has_type = false;
  // An edge type has one table for each pair of endpoint types.
  for (const schema::RecordType* const type : write::all_tables(types)) {
    const bool is_edge = types.edge_type(type->id) != nullptr;
    if (type->name != row.type || is_edge != row.is_edge) continue;
    has_type = true;
    const auto index = type->property_index(property);
    if (!index || type->properties[*index].type.kind != columnar::ScalarKind::blob) {
      return Error(ErrorCode::type_error,
                   fmt::format("{} has no Blob property \"{}\"", row.type, property))
          .with("type", row.type)
          .with("field", std::string(property));
    }
    BRAID_ASSIGN(auto pointer, image.find(type->id, row.id));
    if (pointer) return Cell{type->id, *index, *std::move(pointer)};
  }
  if (!has_type) {
    return Error(ErrorCode::type_error,
                 fmt::format("the schema has no {} type \"{}\"", kind, row.type))
        .with("type", row.type);
  }
  return Error(ErrorCode::not_found, fmt::format("the {} does not exist", kind))
      .with("type", row.type)
      .with("id", row.id);
}

Result<Value> value_of(const table::Image& image, const Cell& cell) {
  if (const auto* const stored = std::get_if<table::FragmentPointer>(&cell.row.place)) {
    return stored->fragment->value(stored->place, cell.property);
  }
  BRAID_ASSIGN(table::StoredRow logged, image.read(cell.table_id, cell.row));
  return std::move(logged.row.values[cell.property]);
}

// Digests are stored, so this encoding must not change.
base::Digest request_digest(const RowName& row, std::string_view property, std::string_view bytes) {
  base::ByteWriter name;
  name.u8(row.is_edge ? 1 : 0);
  name.bytes(row.type);
  name.bytes(row.id);
  name.bytes(property);
  return base::sha256({"blob property\n", name.view(), bytes});
}

base::Digest change_digest(const RowName& row, std::string_view property,
                           const PropertyChange& change) {
  const base::Digest plain = request_digest(row, property, change.bytes.value_or(""));
  if (change.bytes && !change.if_digest) return plain;
  base::ByteWriter conditions;
  conditions.u8(change.bytes ? 1 : 0);
  conditions.u8(change.if_digest ? 1 : 0);
  for (const std::string& digest : change.if_digest.value_or(std::vector<std::string>()))
    conditions.bytes(digest);
  return base::sha256({"blob property change\n", base::hex_of(plain), conditions.view()});
}

Error null_property(const RowName& row, std::string_view property) {
  return Error(ErrorCode::not_found, "the property is null")
      .with("type", row.type)
      .with("id", row.id)
      .with("field", std::string(property));
}

/// The digest of null is empty.
Result<Info> describe_cell(const table::Image& image, const Cell& cell) {
  if (const auto* const stored = std::get_if<table::FragmentPointer>(&cell.row.place)) {
    if (const auto* const chunks = stored->fragment->chunks_of(stored->place, cell.property))
      return Info{base::hex_of(chunks->digest), chunks->size_bytes};
  }
  BRAID_ASSIGN(const Value value, value_of(image, cell));
  if (value.is_null()) return Info{};
  const std::string& bytes = value.as<Blob>()->bytes;
  return Info{base::hex_of(base::sha256(bytes)), bytes.size()};
}

Status check_cell_digest(const table::Image& image, const Cell& cell,
                         const std::vector<std::string>& expected) {
  BRAID_ASSIGN(const Info info, describe_cell(image, cell));
  const auto matches = [&](const std::string& each) { return each == "*" || each == info.digest; };
  if (!info.digest.empty() && std::ranges::any_of(expected, matches)) return Unit{};
  return Error(ErrorCode::precondition_failed, "the property has another value; read it again");
}

}  // namespace

Result<Info> stat_property(const Snapshot& snapshot, const RowName& row,
                           std::string_view property) {
  return engine::guarded([&]() -> Result<Info> {
    BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kRead));
    BRAID_ASSIGN(const Cell cell, find_cell(core->image(), row, property));
    BRAID_ASSIGN(Info info, describe_cell(core->image(), cell));
    if (info.digest.empty()) return null_property(row, property);
    return info;
  });
}

Status read_property(const Snapshot& snapshot, const RowName& row, std::string_view property,
                     const ExportSink& sink, const Range& range) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const auto* const readable, engine::authorised_core(snapshot, Action::kRead));
    const engine::SnapshotCore& core = *readable;
    BRAID_ASSIGN(const Cell cell, find_cell(core.image(), row, property));
    if (const auto* const stored = std::get_if<table::FragmentPointer>(&cell.row.place)) {
      if (const auto* const chunks = stored->fragment->chunks_of(stored->place, cell.property)) {
        return engine::read_blob_range(*core.core(), *chunks, range,
                                       core.permit().interruptible(sink));
      }
    }
    BRAID_ASSIGN(const Value value, value_of(core.image(), cell));
    if (value.is_null()) return null_property(row, property);
    const std::string_view bytes = value.as<Blob>()->bytes;
    BRAID_TRY(engine::check_blob_range(range, bytes.size()));
    return write::call_out("sink", [&] { return sink(bytes.substr(range.offset, range.length)); });
  });
}

Result<Receipt> put_property(Graph& graph, const RowName& row, std::string_view property,
                             std::string_view bytes, const WriteOptions& options) {
  return change_property(graph, row, property, {bytes}, options);
}

Result<Receipt> change_property(Graph& graph, const RowName& row, std::string_view property,
                                const PropertyChange& change, const WriteOptions& options) {
  return engine::guarded([&]() -> Result<Receipt> {
    const engine::Permit permit(graph);
    BRAID_ASSIGN(auto* const allowed, permit.core({engine::need::change(options.branch, "apply")}));
    engine::GraphCore& core = *allowed;
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    write::WriteRequest request;
    request.method = write::Method::apply;
    request.digest = change_digest(row, property, change);
    request.vectors = engine::make_vector_table(
        core, engine::callers_limits(permit.caller(), {default_query_memory_bytes()}));
    const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
      BRAID_ASSIGN(const Cell cell, find_cell(image, row, property));
      if (change.if_digest) BRAID_TRY(check_cell_digest(image, cell, *change.if_digest));
      std::vector<std::pair<std::size_t, Value>> assigned;
      assigned.emplace_back(cell.property,
                            change.bytes ? Value(Blob{std::string(*change.bytes)}) : Value());
      table::MutationBuilder builder(image, {writer->hash_salt(), request.vectors.get()});
      builder.read_key(cell.table_id, row.id);
      BRAID_TRY(builder.update(cell.table_id, row.id, assigned));
      return std::move(builder).finish();
    };
    request.plan =
        [&](const std::shared_ptr<const schema::Catalog>&) -> Result<write::WriteRequest::Plan> {
      return write::WriteRequest::Plan{build, write::WhenTouched::kPreparedAgain};
    };
    return write::commit_request(*writer, request, *permit.options(options));
  });
}

}  // namespace braid::blob
