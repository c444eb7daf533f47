// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/staging.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/memory_limit.h"
#include "base/util/error_reason.h"
#include "query/runtime/graph/derived_ids.h"
#include "query/runtime/graph/property_values.h"
#include "query/runtime/graph/virtual_edges.h"
#include "query/runtime/planning.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {
namespace {

class Stager {
 public:
  Stager(GraphView& graph, table::MutationBuilder& builder, const env::Crew& crew)
      : graph_(graph), builder_(builder), crew_(crew) {
    rows_.reserve(graph.changes().size());
    for (const auto& [position, changed] : graph.changes().tables) {  // nodes first
      const auto added = rows_.insert(rows_.end(), changed.rows.begin(), changed.rows.end());
      if (!std::is_sorted(added, rows_.end())) std::sort(added, rows_.end());
    }
  }

  /// `recorder` may be null.
  Result<table::BuiltChanges> run(UseRecorder* recorder) {
    ReadContext& context = graph_.context();
    BRAID_TRY(check_virtual_edges_unchanged(graph_));
    if (context.reads) context.reads->report(builder_, graph_.schema(), context.f32_as);
    if (context.reads) BRAID_TRY(context.reads->report_visibility(context.source, context.budget));
    builder_.watch([&context] { return context.budget.poll(); });
    for (const auto& [position, changed] : graph_.changes().tables) {
      if (!changed.rows.empty()) BRAID_TRY(announce(graph_.table_at(position), changed));
    }
    if (const auto& derived = graph_.changes().derived_ids) BRAID_TRY(derived->settle_all());
    table::FootprintBuilder returned(builder_.uses().salt());
    if (recorder != nullptr) BRAID_TRY(recorder->report(builder_.uses(), returned));
    std::map<TableId, std::vector<std::string>> removed;
    for (const auto& [element, draft] : rows_) {
      if (!draft->is_deleted || draft->is_new) continue;
      BRAID_TRY(context.budget.step());
      removed[graph_.table_of(element).type().id].emplace_back(graph_.id(element).text());
    }
    for (const auto& [table, ids] : removed) BRAID_TRY(builder_.remove_all(table, ids));
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      if (i % kRowsAhead == 0) read_ahead(i);
      if (rows_[i].second->is_deleted) continue;
      const Status written = write(i);
      if (!written) return located(in_statement(written.error()), rows_[i].second->span);
    }
    note_absorptions();
    auto built = std::move(builder_).finish();
    if (!built) return in_statement(built.error());
    built->notes.returned = std::move(returned);
    return built;
  }

 private:
  static constexpr std::size_t kRowsAhead = 4096;

  /// Reads the stored rows that the next drafts update, if they are many and small. edit() reads
  /// the others, and reports any error.
  void read_ahead(std::size_t first) {
    constexpr std::size_t kRowsPerTask = 256;
    constexpr std::uint64_t kBytesPerRowMax = 4096;
    ahead_.clear();
    const auto rows = std::span(rows_).subspan(first, std::min(kRowsAhead, rows_.size() - first));
    const auto is_edit = [](const auto& row) {
      return !row.second->is_new && !row.second->is_deleted;
    };
    if (crew_.is_alone() || std::ranges::count_if(rows, is_edit) < std::ptrdiff_t{4 * kRowsPerTask})
      return;
    std::vector<const TableReader*> tables;
    for (const auto& row : rows) tables.push_back(&graph_.table_of(row.first));
    ahead_.resize(rows.size());
    crew_.run((rows.size() + kRowsPerTask - 1) / kRowsPerTask, [&](std::size_t task) {
      const std::size_t end = std::min(rows.size(), (task + 1) * kRowsPerTask);
      for (std::size_t i = task * kRowsPerTask; i < end; ++i) {
        if (!is_edit(rows[i]) || tables[i]->shared_rows() == nullptr) continue;
        auto stored = tables[i]->copy_of(rows[i].first);
        if (!stored || !*stored) return;
        std::uint64_t bytes = 0;
        for (const Value& value : (*stored)->row.values) bytes += base::memory_of(value);
        ahead_[i] = *std::move(stored);
        if (bytes > kBytesPerRowMax) return;
      }
    });
  }

  /// A keyed edge that moves may get another id. It also absorbs the empty id, which says that the
  /// statement has not stated it.
  void note_absorptions() {
    for (const auto& [survivor, absorbed] : graph_.changes().absorptions) {
      const table::NotedRow row = noted(survivor);
      builder_.note_absorption({row, noted(absorbed)});
      const Draft* const draft = graph_.changes().find(survivor);
      if (draft != nullptr && draft->is_moved && !draft->has_given_id)
        builder_.note_absorption({row, {row.table, {}}});
    }
  }

  table::NotedRow noted(Element element) {
    return {graph_.table_of(element).type().id, std::string(graph_.id(element).text())};
  }

  /// Replaces the builder's ordinal of a row by the position in the statement that wrote it.
  Error in_statement(const Error& error) const {
    const std::string* const ordinal = error.detail("row");
    if (ordinal == nullptr || error.kind() == ErrorKind::kCorrupt) return error;
    const Error plain = base::without_span(base::without_detail(error, "row"));
    const std::size_t position = std::stoull(*ordinal);
    return position < rows_.size() ? located(plain, rows_[position].second->span) : plain;
  }

  /// The builder finds many rows faster in the numbered table than by a lookup for each.
  Status announce(TableReader& table, const TableChanges& changed) {
    const std::size_t rows = changed.rows.size();
    const auto edits =
        static_cast<std::size_t>(std::ranges::count_if(changed.rows, [](const auto& row) {
          return !row.second->is_new && !row.second->is_deleted;
        }));
    const ReadContext& context = graph_.context();
    const TableId id = table.type().id;
    const double lookups = static_cast<double>(rows) * context.options.rows_per_lookup;
    constexpr double kManyRows = 4096;
    const bool are_many = lookups >= kManyRows;
    // These lookups are cheaper than those of a query, and most batches commit to a new view.
    if (are_many && !context.source.image.is_restricted() &&
        lookups > 4 * (kManyRows + flushed_rows(context.source.image, id)))
      BRAID_TRY(table.numbered());
    return builder_.expect(id, rows - edits, edits, are_many ? table.shared_rows() : nullptr);
  }

  Status assign_document(const Draft& draft) {
    const auto& entries = draft.assigned;
    Value::Object document;
    document.names.reserve(entries.size());
    document.values.reserve(entries.size());
    for (const auto& [name, value] : entries) {
      if (value.is_null()) continue;
      BRAID_ASSIGN(Value member, graph_.to_value(value));
      document.names.emplace_back(name);
      document.values.push_back(std::move(member));
    }
    row_.assigned.emplace_back(schema::kPropertiesProperty, std::move(document));
    return Unit{};
  }

  Status assign(const Draft& draft) {
    const schema::RecordType& type = *row_.type;
    row_.assigned.clear();
    if (!type.is_schemaless) {
      for (const auto& [name, value] : draft.assigned) {
        const std::size_t position = position_of(name);
        BRAID_ASSIGN(Value stored, is_stored_as_is(value, type.properties[position].type)
                                       ? datum::to_value(value, {})
                                       : to_stored(value, type, name));
        row_.assigned.emplace_back(position, std::move(stored));
      }
      return Unit{};
    }
    if (draft.labels && row_.is_edge) {
      row_.assigned.emplace_back(schema::kTypeProperty, draft.labels->front());
    } else if (draft.labels) {
      row_.assigned.emplace_back(schema::kLabelsProperty,
                                 Value::List(draft.labels->begin(), draft.labels->end()));
    }
    return draft.is_new ? assign_document(draft) : Unit{};
  }

  Status edit(const TableReader& table, std::size_t position) {
    const Element element = rows_[position].first;
    const Draft& draft = *rows_[position].second;
    if (!ahead_.empty() && ahead_[position % kRowsAhead]) {
      edit_.stored = std::move(ahead_[position % kRowsAhead]);
    } else {
      BRAID_ASSIGN(edit_.stored, table.copy_of(element));
    }
    edit_.assigned.swap(row_.assigned);
    edit_.members.clear();
    std::uint64_t counted = kDraftBytes;
    for (const auto& [name, value] : draft.assigned) {
      counted += kAssignmentBytes + (2 * value.total_bytes());
      if (!row_.type->is_schemaless) continue;
      BRAID_ASSIGN(Value member, graph_.to_value(value));
      edit_.members.emplace_back(name, std::move(member));
    }
    BRAID_ASSIGN(const std::uint64_t bytes, builder_.edit(row_.type->id, table.id(element), edit_));
    if (bytes <= counted) return Unit{};
    kept_bytes_ += bytes - counted;
    if (memory_.resize(kept_bytes_)) return Unit{};
    return Error(ErrorCode::resource_limit, "the updated rows do not fit in the process's memory")
        .with("resource", "memory")
        .with("limit", env::bytes_for(env::MemoryShare::kWork))
        .with("remedy", "update fewer rows at a time, with CALL { ... } IN TRANSACTIONS");
  }

  /// Of the row's next property. Most rows assign the same ones as the row before.
  std::size_t position_of(std::string_view name) {
    if (positions_.size() == row_.assigned.size()) positions_.push_back(0);
    std::size_t& position = positions_[row_.assigned.size()];
    const auto& properties = row_.type->properties;
    if (position >= properties.size() || properties[position].name.data() != name.data())
      position = *row_.type->property_index(name);
    return position;
  }

  std::string_view endpoint_id(Element node) {
    if (const Draft* const draft = graph_.changes().find(node); draft && draft->is_new)
      return draft->id;
    const TableReader& table = graph_.table_of(node);
    const std::string_view id = table.id(node);
    builder_.read_existence(table.type().id, id);
    return id;
  }

  Status write(std::size_t position) {
    const auto [element, draft] = rows_[position];
    const TableReader& table = graph_.table_of(element);
    row_.type = &table.type();
    row_.is_edge = table.edge_type() != nullptr;
    BRAID_TRY(assign(*draft));
    if (!draft->is_new) return edit(table, position);
    row_.ordinal = position;
    if (draft->has_given_id) {
      row_.id = draft->id;
    } else {
      row_.id.reset();
      row_.fresh_id = draft->id;
    }
    // GraphWriter has checked that no edge ends at a deleted node.
    row_.src = row_.is_edge ? endpoint_id(draft->source) : "";
    row_.dst = row_.is_edge ? endpoint_id(draft->target) : "";
    BRAID_ASSIGN(const std::optional<std::string> taken,
                 builder_.create(row_, draft->is_moved && draft->has_given_id));
    if (!taken) return Unit{};
    return Error(ErrorCode::key_conflict,
                 fmt::format("{} \"{}\" already exists", row_.type->name, *taken),
                 {{"type", row_.type->name},
                  {"id", *taken},
                  {"remedy", "MERGE on the key alone, then SET the other properties"}});
  }

  GraphView& graph_;
  table::MutationBuilder& builder_;
  const env::Crew& crew_;
  std::vector<std::pair<Element, const Draft*>> rows_;
  /// Empty, or the stored rows of the current kRowsAhead of `rows_`, as far as they were read.
  std::vector<std::optional<table::StoredRow>> ahead_;
  table::RowWrite row_;
  table::MutationBuilder::Edit edit_;
  std::vector<std::size_t> positions_;
  /// The commit holds whole rows. The values that the statement did not assign count for the
  /// process, but not against the statement's own limit.
  std::uint64_t kept_bytes_ = 0;
  env::BuildMemory memory_{"update"};
};

}  // namespace

Result<table::BuiltChanges> stage_changes(GraphView& graph, UseRecorder* recorder,
                                          table::MutationBuilder builder, const env::Crew& crew) {
  return Stager(graph, builder, crew).run(recorder);
}

}  // namespace braid::runtime
