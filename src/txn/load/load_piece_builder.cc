// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_piece_builder.h"

#include <algorithm>
#include <utility>

#include "storage/state/keys.h"
#include "storage/table/index_definition.h"
#include "storage/table/large_values.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/revision_change.h"

namespace braid::write {

void FirstRowError::add(std::size_t ordinal, Error error) {
  const env::Lock lock(mutex_);
  if (ordinal >= ordinal_) return;
  ordinal_ = ordinal;
  status_ = std::move(error);
}

Status FirstRowError::status() {
  const env::Lock lock(mutex_);
  return status_;
}

PieceBuilder::PieceBuilder(PieceContext& context, const TablePlan& table, std::uint64_t number)
    : context_(context),
      plan_(context.plan),
      table_(table),
      type_(*table.type),
      is_edge_(table.edge != nullptr),
      needs_values_(plan_.image.may_hide(type_.id)),
      cost_(type_),
      views_(type_),
      stored_(plan_.image, table.stored),
      hash_(plan_.options.build.hash_salt),
      checks_(context.checks),
      uniques_(context.uniques, type_),
      // A piece is larger than planned if its rows vary in size, or if it removes rows.
      files_([this](const table::FragmentOptions& format) { return begin_file(format); },
             {.table = &context.sizes.at(type_.id),
              .weight_max = plan_.options.piece_bytes / 4 * 5 + 1,
              .crew = plan_.options.build.crew}),
      origin_{type_.id, number << 36U} {
  format_.batch_bytes = std::min<std::uint64_t>(format_.batch_bytes, plan_.options.piece_bytes / 3);
  out_.counts.table = type_.id;
  out_.uses = table::FootprintBuilder(plan_.options.build.hash_salt);
}

Status PieceBuilder::begin(std::string_view first_id) { return stored_.seek(first_id); }

Status PieceBuilder::next_row() {
  if (++origin_.sequence % kRowsPerPoll != 0) return Unit{};
  BRAID_TRY(plan_.options.progress.add(kRowsPerPoll));
  return plan_.options.go_on();
}

Status PieceBuilder::add_block(std::size_t block) {
  BRAID_ASSIGN(const LoadRows::BlockRows rows, plan_.rows.block(block));
  for (std::size_t i = 0; i < rows.packed->size(); ++i) {
    const table::PackedRow row = rows.packed->row(i);
    if (rows.packed->types()[row.type_number] != &type_) continue;
    origin_.ordinal = rows.first_ordinal + i;
    if (origin_.ordinal > context_.error.ordinal()) break;
    BRAID_TRY(next_row());
    BRAID_TRY(add_new(*views_.id_of(row), row));
  }
  return Unit{};
}

Status PieceBuilder::add(std::string_view id, const table::PackedRow& row, std::size_t ordinal) {
  if (ordinal > context_.error.ordinal()) return next_row();
  if (id == previous_id_ && !id.empty()) {
    context_.error.add(ordinal, table::occurs_twice(type_, id, ordinal));
    return Unit{};
  }
  previous_id_ = id;
  BRAID_ASSIGN(const table::RowPointer* const pointer, find_stored(id));
  BRAID_TRY(next_row());
  origin_.ordinal = ordinal;
  if (!row.generated_id) {  // no other row or transaction knows a generated id
    if (!is_edge_) BRAID_TRY(checks_.add_node(table_, id));
    if (plan_.has_keys && !table_.is_overwritten)
      out_.keys.push_back(state::row_version_prefix(type_.id, plan_.image.branch(), id));
  }
  if (pointer == nullptr) return add_new(id, row);
  BRAID_TRY(add_values(row, pointer));
  return stored_.next();
}

Status PieceBuilder::add_departure(std::string_view id) {
  BRAID_TRY(next_row());
  if (id == previous_id_) return Unit{};
  previous_id_ = id;
  BRAID_ASSIGN(const table::RowPointer* const pointer, find_stored(id));
  if (pointer == nullptr) return Unit{};
  if (plan_.has_keys)
    out_.keys.push_back(state::row_version_prefix(type_.id, plan_.image.branch(), id));
  BRAID_ASSIGN(table::StoredRow stored, plan_.image.read(type_.id, *pointer));
  BRAID_TRY(remove(std::move(stored)));
  return stored_.next();
}

Result<const table::RowPointer*> PieceBuilder::find_stored(std::string_view id) {
  if (!stored_.valid()) return nullptr;
  BRAID_TRY(table_.is_overwritten ? remove_before(id) : stored_.seek(id));
  if (!stored_.valid() || stored_.id() != id) return nullptr;
  BRAID_ASSIGN(const bool is_visible, plan_.image.is_visible(type_.id, id, stored_.pointer()));
  return is_visible ? &stored_.pointer() : nullptr;
}

Status PieceBuilder::remove_before(std::optional<std::string_view> end_id) {
  while (stored_.valid() && (!end_id || stored_.id() < *end_id)) {
    BRAID_TRY(next_row());
    BRAID_ASSIGN(table::StoredRow stored, plan_.image.read(type_.id, stored_.pointer()));
    if (type_.is_schemaless ? table_.overwritten_labels.matches(stored.row) : !table_.keeps_rows) {
      BRAID_TRY(remove(std::move(stored)));
    } else if (is_edge_) {
      BRAID_TRY(checks_.keep_edge(*table_.edge, stored.row, origin_.sequence));
    } else {
      BRAID_TRY(checks_.add_node(table_, stored.row.id));
    }
    BRAID_TRY(stored_.next());
  }
  return Unit{};
}

Status PieceBuilder::remove(table::StoredRow stored) {
  hash_.replace(type_, is_edge_, &stored.row, nullptr);
  ++out_.counts.removed;
  BRAID_TRY(uniques_.give_up(stored.row));
  change_ = {table::ChangeKind::remove, stored.stamp, std::move(stored.row)};
  std::ranges::fill(change_.row.values, Value());
  origin_.ordinal = table::kNoOrdinal;
  BRAID_TRY(count_edge(change_.row.src, NodeChecks::Fact::kLosesEdge));
  BRAID_TRY(prepare_file(change_.row.id.size()));
  return write_change();
}

Status PieceBuilder::add_new(std::string_view id, const table::PackedRow& packed) {
  const table::RowView* const view = needs_values_ ? nullptr : views_.read(packed, id);
  if (view == nullptr) return add_values(packed, nullptr);
  hash_.insert(type_, is_edge_, *view);
  if (table::copy_unique_values(type_, *view, change_.row))
    BRAID_TRY(uniques_.take(change_.row, origin_.ordinal));
  BRAID_TRY(note_insert(id, packed.src, packed.dst));
  BRAID_TRY(prepare_file(packed.size_bytes()));
  if (file_ == nullptr) return Unit{};
  return file_->writer().insert(*view);
}

Result<bool> PieceBuilder::make_change(table::StoredRow* stored) {
  const table::WriteMode mode = plan_.options.build.mode_of(write_.ordinal);
  change_.kind = table::ChangeKind::insert;
  change_.previous = {};
  change_.row.values.clear();
  BRAID_TRY(table::make_row(write_, change_.row));
  bool differs = true;
  if (stored != nullptr) {
    if (mode == table::WriteMode::append)
      return table::exists_already(write_, change_.row.id, &stored->row);
    table::RowNote note = table::note_of_load(write_, mode, stored->row, change_.row);
    BRAID_ASSIGN(differs, table::lay_over(write_, mode, *stored, change_));
    if (differs) note.add_changes(type_, stored->row, change_.row);
    out_.uses.add(type_.id, change_.row.id, note.use);
    if (differs && plan_.image.is_restricted())
      out_.ruled.insert(
          table::newly_ruled_labels(plan_.image, type_.id, &stored->row, change_.row));
  } else if (type_.is_schemaless) {
    table::complete_schemaless_row(change_.row, nullptr);
  }
  const table::RowRef row{type_, change_, write_.ordinal};
  BRAID_TRY(table::validate_row(row, plan_.options.go_on));
  if (differs) BRAID_TRY(table::check_row_security(plan_.image, row));
  return differs;
}

Status PieceBuilder::add_values(const table::PackedRow& packed, const table::RowPointer* pointer) {
  packed.read(type_, write_);
  write_.ordinal = origin_.ordinal;
  table::StoredRow stored;
  if (pointer != nullptr) {
    BRAID_ASSIGN(stored, table::brief_row(plan_.image, type_.id, *pointer));
  }
  const Result<bool> differs = make_change(pointer != nullptr ? &stored : nullptr);
  if (!differs) {
    context_.error.add(origin_.ordinal, differs.error());
    return Unit{};
  }
  const table::RowImage& row = change_.row;
  if (!*differs) return is_edge_ ? checks_.keep_edge(*table_.edge, row, origin_.sequence) : Unit{};
  hash_.replace(type_, is_edge_, pointer != nullptr ? &stored.row : nullptr, &row);
  BRAID_TRY(uniques_.take(row, origin_.ordinal));
  BRAID_TRY(pointer != nullptr ? note_update(stored.row) : note_insert(row.id, row.src, row.dst));
  BRAID_TRY(prepare_file(packed.size_bytes()));
  return write_change();
}

Status PieceBuilder::note_insert(std::string_view id, std::string_view src, std::string_view dst) {
  ++out_.counts.inserted;
  if (is_edge_) {
    BRAID_TRY(count_edge(src, NodeChecks::Fact::kGainsEdge));
    return note_endpoints(src, dst);
  }
  if (table_.limited_edges.empty()) return Unit{};
  return checks_.add_fact(table_, id, NodeChecks::Fact::kIsNew, origin_);
}

Status PieceBuilder::note_update(const table::RowImage& before) {
  ++out_.counts.updated;
  BRAID_TRY(uniques_.give_up(before));
  if (!is_edge_) return Unit{};
  const table::RowImage& after = change_.row;
  if (before.src != after.src) {
    BRAID_TRY(count_edge(before.src, NodeChecks::Fact::kLosesEdge));
    BRAID_TRY(count_edge(after.src, NodeChecks::Fact::kGainsEdge));
  }
  if (before.src != after.src || before.dst != after.dst) {
    BRAID_TRY(note_move({type_.id, before.id, before.src == after.src ? "" : before.src,
                         before.dst == after.dst ? "" : before.dst}));
  }
  return note_endpoints(after.src, after.dst);
}

Status PieceBuilder::note_move(table::EdgeMove move) {
  for (const std::string* const node : {&move.old_src, &move.old_dst}) {
    if (!node->empty()) context_.moved_bytes += commit::moved_edge_memory(move.id, *node);
  }
  out_.moved.push_back(std::move(move));
  if (context_.moved_bytes <= plan_.options.moved_bytes) return Unit{};
  return Error(ErrorCode::resource_limit,
               "the list of edges whose endpoints change does not fit in the memory of the load")
      .with("resource", "moved_edges_bytes")
      .with("limit", plan_.options.moved_bytes)
      .with("remedy", "raise <memory>, or move fewer edges in one load"_refs);
}

Status PieceBuilder::note_endpoints(std::string_view src, std::string_view dst) {
  BRAID_TRY(checks_.add_endpoint(*table_.sources, src, NodeChecks::Fact::kIsSource, origin_));
  return checks_.add_endpoint(*table_.targets, dst, NodeChecks::Fact::kIsTarget, origin_);
}

Status PieceBuilder::count_edge(std::string_view src, NodeChecks::Fact fact) {
  if (table_.counted_as == nullptr) return Unit{};
  NodeChecks::Origin origin = origin_;
  if (origin.ordinal == table::kNoOrdinal) origin.id = change_.row.id;
  return checks_.add_fact(*table_.sources, src, fact, origin);
}

Status PieceBuilder::write_change() {
  if (file_ == nullptr) return Unit{};
  table::FragmentRow row{std::move(change_.row), change_.previous, std::nullopt,
                         change_.kind == table::ChangeKind::remove};
  Status appended = file_->append(row);
  change_.row = std::move(row.row);  // for its memory
  return appended;
}

Status PieceBuilder::prepare_file(std::size_t packed_bytes) {
  const PieceOptions& options = plan_.options;
  if (options.is_dry_run || context_.error.ordinal() != table::kNoOrdinal) {
    file_ = nullptr;
    files_.abandon();
    return Unit{};
  }
  format_.with_previous = stored_.valid() && (options.build.mode != table::WriteMode::append ||
                                              (is_edge_ && options.build.derived != nullptr));
  format_.with_removed = stored_.valid() && (table_.is_overwritten || table_.may_lose_edges);
  BRAID_TRY(files_.next_row(format_, cost_.bytes(1, packed_bytes)));
  return Unit{};
}

Result<std::unique_ptr<table::FragmentTarget>> PieceBuilder::begin_file(
    const table::FragmentOptions& format) {
  // The schema of the image outlives the file.
  BRAID_ASSIGN(auto file,
               context_.store.begin(context_.operation, context_.files++,
                                    {std::shared_ptr<const void>(), &type_}, is_edge_, format));
  file_ = file.get();
  return std::unique_ptr<table::FragmentTarget>(std::move(file));
}

Result<BuiltPiece> PieceBuilder::finish(std::optional<std::string_view> end_id) {
  if (context_.error.ordinal() != table::kNoOrdinal) return BuiltPiece();
  if (table_.is_overwritten) BRAID_TRY(remove_before(end_id));
  BRAID_TRY(checks_.finish());
  BRAID_TRY(uniques_.finish());
  BRAID_TRY(files_.finish(out_.pins));
  out_.hash_parts = hash_.parts();
  out_.labels = hash_.labels();
  return std::move(out_);
}

}  // namespace braid::write
