// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/search_projection.h"

#include <algorithm>
#include <map>

#include "storage/search/segment_files.h"
#include "storage/search/vector_segment.h"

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
    BRAID_ASSIGN(const Segments segments, needed(root));
    ProjectionProgress progress;
    for (const auto& [file, segment] : segments) {
      BRAID_ASSIGN(const auto stored, files.read(*segment.fragment.pin, segment.field));
      if (!stored) progress.rows_pending += segment.fragment.pin->summary.rows;
    }
    return progress;
  }

  Status advance(const RootPointer& root, ProjectionEffort effort,
                 const MayGoOn& may_go_on) override {
    const bool is_brief = effort == ProjectionEffort::kBrief;
    if (is_brief && kind_ == search::Kind::vector) return Unit{};
    BRAID_ASSIGN(const Segments segments, needed(root));
    BRAID_ASSIGN(const std::vector<std::string> present, folder_.list());
    std::uint64_t bytes_left = is_brief ? kBriefTextBytes : UINT64_MAX;
    std::vector<std::string> kept;
    for (const auto& [file, segment] : segments) {
      kept.push_back(file);
      const table::Pin& pin = *segment.fragment.pin;
      if (std::ranges::binary_search(present, file) || pin.size_bytes > bytes_left) continue;
      bytes_left -= pin.size_bytes;
      BRAID_ASSIGN(const auto rows,
                   history::image_of(store_, root, *segment.branch).open(segment.fragment));
      BRAID_ASSIGN(const auto bytes, search::segment_file(pin, rows, segment.field, may_go_on));
      BRAID_TRY(folder_.put(file, bytes));
    }
    return kept == present ? Unit{} : folder_.keep_only(std::move(kept));
  }

 private:
  struct Segment {
    const manifest::Branch* branch = nullptr;
    table::PinnedFragment fragment;
    search::Field field;
  };
  using Segments = std::map<std::string, Segment>;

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

  Result<Segments> needed(const RootPointer& root) const {
    Segments out;
    for (const manifest::Branch* const branch : branch_heads(*root)) {
      const table::Image image = history::image_of(store_, root, *branch);
      for (const auto& [table, field] : fields_of(image.schema())) {
        BRAID_ASSIGN(const auto fragments, image.fragments(table));
        for (const auto& each : fragments) {
          if (kind_ == search::Kind::text || each.pin->summary.rows >= search::kGraphVectorsMin)
            out.insert({search::segment_name(*each.pin, field), {branch, each, field}});
        }
      }
    }
    return out;
  }

  const search::Kind kind_;
};

}  // namespace

std::unique_ptr<Projection> make_search_projection(const Host& host, search::Kind kind) {
  return std::make_unique<SearchProjection>(host, kind);
}

}  // namespace braid::projection
