// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/search_projection.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/util/hash.h"
#include "storage/search/segment_files.h"
#include "txn/projection/vector_graphs.h"

namespace braid::projection {
namespace {

/// The bytes of fragments whose text can be indexed in a brief run.
constexpr std::uint64_t kBriefTextBytes = std::uint64_t{4} << 20U;

class SearchProjection final : public Projection {
 public:
  SearchProjection(const Host& host, search::Kind kind)
      : Projection(host, search::name_of(kind)), kind_(kind) {}

  std::string_view description() const override {
    return kind_ == search::Kind::text ? "The words of strings with @fulltext or @index"
                                       : "HNSW graphs of vectors with @index";
  }

  bool applies_to(const schema::Schema& schema) const override {
    return !fields_of(schema).empty();
  }

  Result<ProjectionProgress> status(const RootPointer& root) const override {
    const search::SegmentFiles files(folder_.host().files, folder_.host().directory);
    BRAID_ASSIGN(const Needs needs, needed(root));
    ProjectionProgress progress;
    for (const auto& [key, index] : needs.vectors) {
      BRAID_ASSIGN(const auto pending, VectorGraphs(folder_, index.field, index.heads).pending());
      for (const base::Digest& fragment : pending) {
        const Segment& segment = needs.segments.at(search::segment_name(fragment, index.field));
        progress.rows_pending += segment.fragment.pin->summary.rows;
      }
    }
    if (kind_ == search::Kind::vector) return progress;
    for (const auto& [file, segment] : needs.segments) {
      BRAID_ASSIGN(const auto stored, files.read(segment.fragment.pin->digest, segment.field));
      if (!stored) progress.rows_pending += segment.fragment.pin->summary.rows;
    }
    return progress;
  }

  Status advance(const RootPointer& root, ProjectionEffort effort,
                 const MayGoOn& may_go_on) override {
    const bool is_brief = effort == ProjectionEffort::kBrief;
    if (is_brief && kind_ == search::Kind::vector) return Unit{};
    BRAID_ASSIGN(const Needs needs, needed(root));
    BRAID_ASSIGN(const std::vector<std::string> present, folder_.list());
    std::uint64_t bytes_left = is_brief ? kBriefTextBytes : UINT64_MAX;
    std::vector<std::string> kept;
    if (kind_ == search::Kind::text) tally().begin(rows_without_segment(needs, present));
    for (const auto& [file, segment] : needs.segments) {
      kept.push_back(file);
      const table::Pin& pin = *segment.fragment.pin;
      if (std::ranges::binary_search(present, file) || pin.size_bytes > bytes_left) continue;
      bytes_left -= pin.size_bytes;
      BRAID_ASSIGN(const auto rows,
                   history::image_of(store_, root, *segment.branch).open(segment.fragment));
      BRAID_ASSIGN(const auto built,
                   search::segment_file(pin, rows, segment.field, may_go_on, tally()));
      BRAID_TRY(folder_.put(file, built.bytes));
    }
    if (kind_ == search::Kind::text) return kept == present ? Unit{} : folder_.keep_only(kept);
    if (present == settled_files_ && needs.heads == settled_heads_) return Unit{};
    for (const auto& [key, index] : needs.vectors) {
      BRAID_ASSIGN(const auto graphs,
                   VectorGraphs(folder_, index.field, index.heads).advance(may_go_on, tally()));
      kept.insert(kept.end(), graphs.begin(), graphs.end());
    }
    BRAID_TRY(folder_.keep_only(kept));
    std::ranges::sort(kept);
    settled_files_ = std::move(kept);
    settled_heads_ = needs.heads;
    return Unit{};
  }

 private:
  struct Segment {
    const manifest::Branch* branch = nullptr;
    table::PinnedFragment fragment;
    search::Field field;
  };
  struct VectorIndex {
    search::Field field;
    std::vector<VectorGraphs::Head> heads = {};
  };
  struct Needs {
    std::map<std::string, Segment> segments;
    /// By Field::identity.
    std::map<std::uint64_t, VectorIndex> vectors;
    /// A hash of each head in `vectors`, with its identity.
    std::set<std::uint64_t> heads;
  };

  static std::uint64_t rows_without_segment(const Needs& needs,
                                            const std::vector<std::string>& present) {
    std::uint64_t rows = 0;
    for (const auto& [file, segment] : needs.segments) {
      if (!std::ranges::binary_search(present, file)) rows += segment.fragment.pin->summary.rows;
    }
    return rows;
  }

  std::vector<std::pair<TableId, search::Field>> fields_of(const schema::Schema& schema) const {
    std::vector<std::pair<TableId, search::Field>> out;
    const auto add = [&](const schema::RecordType& type) {
      for (const auto& field : search::indexed_fields(kind_, type))
        out.emplace_back(type.id, field);
    };
    std::ranges::for_each(schema.node_types(), add);
    std::ranges::for_each(schema.edge_types(), add);
    return out;
  }

  /// False if the table is too small for an index, or an earlier head has the same fragments.
  static bool add_head(std::span<const table::PinnedFragment> fragments, const search::Field& field,
                       Needs& needs) {
    std::uint64_t rows = 0;
    std::uint64_t hash = field.identity;
    for (const auto& each : fragments) {
      rows += each.pin->summary.rows;
      hash = base::xxh3_128(base::as_view(each.pin->digest), hash).low;
    }
    if (rows < search::kGraphVectorsMin || !needs.heads.insert(hash).second) return false;
    VectorIndex& index = needs.vectors.insert({field.identity, {field}}).first->second;
    VectorGraphs::Head& head = index.heads.emplace_back();
    for (const auto& each : fragments) head.insert(each.pin->digest);
    return true;
  }

  Result<Needs> needed(const RootPointer& root) const {
    Needs out;
    // Most branches have the schema and the files of another one.
    std::map<Position, std::vector<std::pair<TableId, search::Field>>> fields_by_catalog;
    std::set<std::pair<const search::Field*, std::vector<const table::Pin*>>> seen;
    for (const manifest::Branch* const branch : branch_heads(*root)) {
      const table::Image image = history::image_of(store_, root, *branch);
      const auto [fields, is_new] = fields_by_catalog.try_emplace(branch->catalog);
      if (is_new) fields->second = fields_of(image.schema());
      for (const auto& [table, field] : fields->second) {
        BRAID_ASSIGN(const auto fragments, image.fragments(table));
        std::vector<const table::Pin*> pins;
        for (const auto& each : fragments) pins.push_back(&*each.pin);
        if (!seen.emplace(&field, std::move(pins)).second) continue;
        if (kind_ == search::Kind::vector && !add_head(fragments, field, out)) continue;
        for (const auto& each : fragments)
          out.segments.insert(
              {search::segment_name(each.pin->digest, field), {branch, each, field}});
      }
    }
    return out;
  }

  const search::Kind kind_;
  // What the last advance() left and was for. The graphs need no work while both stay the same.
  std::vector<std::string> settled_files_;
  std::set<std::uint64_t> settled_heads_;
};

}  // namespace

std::unique_ptr<Projection> make_search_projection(const Host& host, search::Kind kind) {
  return std::make_unique<SearchProjection>(host, kind);
}

}  // namespace braid::projection
