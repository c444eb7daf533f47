// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/judged_versions.h"

#include <deque>
#include <optional>

#include "storage/table/row_hash.h"
#include "txn/history/ancestry_index.h"
#include "txn/history/last_versions.h"

namespace braid::engine {
namespace {

using history::CommitView;

Position parent_position(const history::CommitLinks& links) {
  return links.first_parent().value_or(manifest::CommitRef{}).position;
}

/// Null if the commit has expired.
Result<std::optional<CommitView>> view_if_kept(const history::Store& store,
                                               const manifest::Root& root, Position commit) {
  history::Revision revision;
  if (commit != Position{}) {
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, commit));
    revision = manifest::CommitRef{links.meta.id, commit};
  }
  Result<CommitView> view = history::view_of(store, root, revision);
  if (view) return std::optional(*std::move(view));
  if (revision && view.error().code() == ErrorCode::history_reclaimed)
    return std::optional<CommitView>();
  return view.error();
}

class DeletionSearch {
 public:
  DeletionSearch(const CallerRules& rules, const manifest::Root& root,
                 std::span<const schema::TypeRef> types, RowPositions& deleted)
      : rules_(rules), root_(root), types_(types), deleted_(deleted) {}

  Status run(Position after, Position up_to) {
    std::vector<Position> passed;
    for (Position at = up_to; at > after;) {
      BRAID_TRY(rules_.store.step_commit());
      BRAID_ASSIGN(const history::CommitLinks links, history::links_at(rules_.store, at));
      passed.push_back(at);
      const bool may_delete =
          links.meta.catalog == at || has_rows(links.meta, &manifest::TableCounts::removed, types_);
      if (!may_delete) {
        at = parent_position(links);
        continue;
      }
      BRAID_ASSIGN(const CommitView later, first_kept(std::exchange(passed, {})));
      BRAID_ASSIGN(const CommitView earlier,
                   kept_view(rules_.store, root_, parent_position(links)));
      BRAID_TRY(search_span(earlier, later, at));
      at = head_position(earlier);
    }
    return Unit{};
  }

 private:
  /// Whether the commit has such a change in one of the types.
  bool has_rows(const manifest::CommitMeta& meta, std::uint64_t manifest::TableCounts::* kind,
                std::span<const schema::TypeRef> types) const {
    const schema::Schema& schema = root_.catalogs->schema_at(meta.catalog);
    return std::ranges::any_of(types, [&](schema::TypeRef type) {
      return std::ranges::any_of(counterparts_in(schema, type), [&](schema::TypeRef each) {
        const auto counts = std::ranges::find(meta.tables, each->id, &manifest::TableCounts::table);
        return counts != meta.tables.end() && (*counts).*kind > 0;
      });
    });
  }

  /// `commits` are newest first.
  Result<CommitView> first_kept(const std::vector<Position>& commits) const {
    for (auto commit = commits.rbegin(); commit != commits.rend(); ++commit) {
      BRAID_TRY(rules_.store.step_commit());
      BRAID_ASSIGN(auto view, view_if_kept(rules_.store, root_, *commit));
      if (view) return *std::move(view);
    }
    return Error(ErrorCode::history_reclaimed, "cleanup has removed this version of the graph");
  }

  /// All commits between the two have expired, and their versions with them. If one has updated a
  /// table, any row that is gone may have been hidden first, including those that a merge brought.
  /// Only its mark can show that it was not.
  Status search_span(const CommitView& earlier, const CommitView& later, Position deletion) {
    std::vector<bool> has_lost_versions(types_.size());
    std::vector<Position> merged;
    BRAID_ASSIGN(history::CommitLinks links, history::links_at(rules_.store, head_position(later)));
    while (parent_position(links) > head_position(earlier)) {
      BRAID_TRY(rules_.store.step_commit());
      BRAID_ASSIGN(links, history::links_at(rules_.store, parent_position(links)));
      for (std::size_t i = 0; i < types_.size(); ++i) {
        if (has_rows(links.meta, &manifest::TableCounts::updated, types_.subspan(i, 1)))
          has_lost_versions[i] = true;
      }
      if (!links.parents.empty() && links.parents.back() != links.first_parent())
        merged.push_back(links.parents.back().position);
    }
    BRAID_ASSIGN(const auto written,
                 history::WrittenRows::for_diff(rules_.store, root_, earlier, later));
    for (std::size_t i = 0; i < types_.size(); ++i)
      BRAID_TRY(add_gone(types_[i], {earlier, later, deletion, has_lost_versions[i]}, &written));
    for (const Position commit : merged) {
      BRAID_ASSIGN(const CommitView source, kept_view(rules_.store, root_, commit));
      if (source.image.branch() == earlier.image.branch() || !source.branch.head) continue;
      for (std::size_t i = 0; i < types_.size(); ++i)
        BRAID_TRY(add_gone(types_[i], {source, later, deletion, has_lost_versions[i]}, nullptr));
    }
    return Unit{};
  }

  struct Span {
    const CommitView& earlier;
    const CommitView& later;
    Position deletion;
    bool has_lost_versions = false;
  };

  /// Whether an expired commit of the span may have deleted a row that exists at both of its ends.
  Result<bool> was_deleted_between(const Span& span, schema::TypeRef type,
                                   const std::string& id) const {
    const history::AncestryIndex index(rules_.store, root_);
    const std::uint64_t hash =
        table::row_mark_hash(table::content_hash_salt(rules_.store.graph), id);
    const Position last{head_position(span.later).value - 1};
    for (const table::LineageStep& step : span.later.image.lineage()) {
      const history::CommitSpan expired{step.branch, head_position(span.earlier),
                                        std::min(step.up_to, last)};
      for (const schema::TypeRef each : counterparts_in(span.earlier.image.schema(), type)) {
        for (const auto& [kind, row] : {std::pair(table::MarkKind::kRemoved, hash),
                                        std::pair(table::MarkKind::kDeleted, hash),
                                        std::pair(table::MarkKind::kDeleted, std::uint64_t{0})}) {
          BRAID_ASSIGN(const auto marks, index.marks(kind, each->id, row, expired, 1));
          if (!marks.empty()) return true;
        }
      }
    }
    return false;
  }

  /// Whether each expired version with which the row was deleted had the values that the rules read
  /// in the version with this stamp.
  Result<bool> ended_as_kept(const Span& span, schema::TypeRef type, const std::string& id,
                             Position stamp) const {
    if (table::type_of(span.earlier.image.schema(), type->id) == nullptr) return false;
    const std::uint64_t hash =
        table::row_mark_hash(table::content_hash_salt(rules_.store.graph), id);
    const history::CommitSpan expired{manifest::kMainIncarnation, head_position(span.earlier),
                                      head_position(span.later)};
    if (std::ranges::any_of(span.later.image.lineage(), [&](const table::LineageStep& step) {
          return step.branch == manifest::kMainIncarnation && step.up_to < expired.up_to;
        }))
      return false;
    BRAID_ASSIGN(const auto marks, history::AncestryIndex(rules_.store, root_)
                                       .marks(table::MarkKind::kRemoved, type->id, hash, expired));
    return !marks.empty() && std::ranges::all_of(marks, [&](const table::Mark& mark) {
      const auto last = history::LastVersion::decode(mark.detail);
      return last && last->kept == stamp &&
             !rules_.reads_any(span.earlier.version(), type->id, last->changed);
    });
  }

  /// Without `written`, it looks at all rows.
  Status add_gone(schema::TypeRef type, const Span& span, const history::WrittenRows* written) {
    history::IdMerge ids;
    for (const schema::TypeRef each : counterparts_in(span.earlier.image.schema(), type)) {
      const bool is_listed = written != nullptr && !lacks_written_ids(*written, each->id) &&
                             table::type_of(span.later.image.schema(), each->id) != nullptr;
      BRAID_TRY(is_listed
                    ? written->add_written(each->id, 0, ids)
                    : history::add_stored_ids(rules_.store, span.earlier.image, each->id, 0, ids));
    }
    VersionReader before(rules_, span.earlier, type);
    VersionReader after(rules_, span.later, type);
    return visit_id_blocks(ids, [&](std::span<const std::string> block) -> Status {
      BRAID_ASSIGN(const auto was, before.find(block));
      BRAID_ASSIGN(const auto is, after.find(block));
      for (std::size_t i = 0; i < block.size(); ++i) {
        if (!was[i].exists() || !(was[i].is_hidden || span.has_lost_versions) ||
            is[i].stamp == was[i].stamp)
          continue;
        BRAID_ASSIGN(const bool was_deleted, is[i].exists()
                                                 ? was_deleted_between(span, type, block[i])
                                                 : Result<bool>(true));
        if (!was_deleted) continue;
        BRAID_ASSIGN(const bool was_visible,
                     was[i].is_hidden ? Result<bool>(false)
                                      : ended_as_kept(span, type, block[i], was[i].stamp));
        if (was_visible) continue;
        deleted_.set(type->id, block[i],
                     std::max(span.deletion, deleted_.find(type->id, block[i])));
      }
      return Unit{};
    });
  }

  const CallerRules& rules_;
  const manifest::Root& root_;
  std::span<const schema::TypeRef> types_;
  RowPositions& deleted_;
};

}  // namespace

VersionReader::VersionReader(const history::Store& store, const table::Image& image,
                             std::shared_ptr<const table::RowFilter> filter, schema::TypeRef type)
    : image_(image), filter_(std::move(filter)) {
  for (const schema::TypeRef each : counterparts_in(image.schema(), type))
    tables_.emplace_back(each->id, std::make_unique<history::TableReader>(store, image, each));
}

Result<std::vector<JudgedVersion>> VersionReader::find(std::span<const std::string> ids) {
  std::vector<JudgedVersion> versions(ids.size());
  for (const auto& [table, reader] : tables_) {
    std::vector<history::FoundRow> found(ids.size());
    BRAID_TRY(reader->find(ids, found));
    BRAID_ASSIGN(const std::vector<bool> passed, test(table, found));
    auto passes = passed.begin();
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const history::FoundRow& row = found[i];
      if (!row) continue;
      versions[i].stamp = std::max(versions[i].stamp, row->stamp);
      if (!*passes++) versions[i].is_hidden = true;
    }
  }
  return versions;
}

Result<std::vector<bool>> VersionReader::test(TableId table,
                                              std::span<const history::FoundRow> found) const {
  std::deque<table::RowBlock> blocks;
  std::deque<table::StoredRow> decoded;
  std::vector<table::RowFilter::Row> rows;
  for (const history::FoundRow& row : found) {
    if (!row) continue;
    if (const auto* const at = std::get_if<table::FragmentPointer>(&row->place)) {
      blocks.push_back({.source = at->fragment, .batch = at->place.batch, .pinned = {}});
      rows.push_back({nullptr, &blocks.back(), at->place.row});
    } else {
      BRAID_ASSIGN(decoded.emplace_back(), image_.read(table, *row));
      rows.push_back({&decoded.back().row});
    }
  }
  if (rows.empty()) return std::vector<bool>();
  return filter_->test(image_, table, rows);
}

std::vector<schema::TypeRef> counterparts_in(const schema::Schema& other, schema::TypeRef type) {
  const schema::RecordType* const same = table::type_of(other, type->id);
  if (same != nullptr) return {{same, other.edge_type(type->id) != nullptr}};
  std::vector<schema::TypeRef> found = schema::types_of(other);
  std::erase_if(found, [&](schema::TypeRef each) {
    return each.is_edge != type.is_edge ||
           (!each->is_schemaless && !type->is_schemaless && each->name != type->name);
  });
  return found;
}

Status visit_id_blocks(history::IdMerge& ids,
                       const std::function<Status(std::span<const std::string>)>& visit) {
  constexpr std::size_t kBlockRows = 256;
  std::vector<std::string> block;
  for (bool has_more = true; has_more; block.clear()) {
    while (has_more && block.size() < kBlockRows) {
      BRAID_ASSIGN(auto entry, ids.next());
      has_more = entry.has_value();
      if (entry) block.push_back(std::move(entry->first));
    }
    if (!block.empty()) BRAID_TRY(visit(block));
  }
  return Unit{};
}

Result<CommitView> kept_view(const history::Store& store, const manifest::Root& root,
                             Position commit) {
  for (;;) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(auto view, view_if_kept(store, root, commit));
    if (view) return *std::move(view);
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, commit));
    commit = parent_position(links);
  }
}

Status add_hidden_deletions(const CallerRules& rules, const manifest::Root& root,
                            std::span<const schema::TypeRef> types, Position after, Position up_to,
                            RowPositions& deleted) {
  return DeletionSearch(rules, root, types, deleted).run(after, up_to);
}

Result<bool> may_have_ended_hidden(const CallerRules& rules, const manifest::Root& root,
                                   schema::TypeRef type, const std::string& id) {
  const auto head = root.branch(manifest::kMainIncarnation)->head;
  bool may_differ = true;
  for (Position at = head ? head->position : Position{}; at != Position{};) {
    BRAID_TRY(rules.store.step_commit());
    if (may_differ) {
      BRAID_ASSIGN(const auto view, view_if_kept(rules.store, root, at));
      if (!view) return true;
      BRAID_ASSIGN(const auto found, VersionReader(rules, *view, type).find({&id, 1}));
      if (found.front().exists()) return found.front().is_hidden;
    }
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(rules.store, at));
    may_differ = links.meta.catalog == at ||
                 std::ranges::any_of(links.meta.tables, [&](const manifest::TableCounts& each) {
                   return each.table == type->id && each.removed > 0;
                 });
    at = parent_position(links);
  }
  return false;
}

}  // namespace braid::engine
