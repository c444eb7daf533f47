// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/temporary_fragments.h"

#include <utility>

#include <fmt/format.h>

#include "base/columns/arrow/sink.h"
#include "base/env/env.h"
#include "storage/index/packed_adjacency.h"

namespace braid::merge {

class TemporaryFragments::File final : public table::FragmentTarget, private columnar::arrow::Sink {
 public:
  File(TemporaryFragments& owner, std::shared_ptr<const schema::RecordType> type, bool is_edge)
      : owner_(owner), spool_(0, owner.space_), type_(std::move(type)), is_edge_(is_edge) {}

  Status open(const table::FragmentOptions& options) {
    BRAID_ASSIGN(writer_, table::FragmentWriter::begin(*this, *type_, is_edge_, options));
    return Unit{};
  }

  Status append(const table::FragmentRow& row) override { return writer_->append(row); }

  Result<table::Pin> finish() override {
    table::Pin pin;
    BRAID_ASSIGN(pin.summary, writer_->finish());
    pin.table = type_->id;
    pin.size_bytes = spool_.size();
    BRAID_ASSIGN(const auto mapped, env::real_env().files.map(spool_.file()->path()));
    Finished made;
    BRAID_ASSIGN(made.rows, table::Fragment::open(mapped->bytes(), mapped, type_, is_edge_));
    const env::Lock lock(owner_.mutex_);
    pin.object = fmt::format("{}-{}.arrow", owner_.id_.to_string(), owner_.finished_.size());
    pin.digest = base::sha256(pin.object);  // it only tells fragments apart
    if (is_edge_) {
      made.edges = std::make_shared<const index::PackedAdjacency>(made.rows, pin.digest,
                                                                  columnar::arrow::Buffer());
    }
    owner_.finished_.emplace(pin.object, std::move(made));
    return pin;
  }

 private:
  Status append(std::string_view bytes) override { return spool_.append(bytes); }

  TemporaryFragments& owner_;
  env::Spool spool_;
  const std::shared_ptr<const schema::RecordType> type_;
  const bool is_edge_;
  std::unique_ptr<table::FragmentWriter> writer_;
};

Result<std::unique_ptr<table::FragmentTarget>> TemporaryFragments::begin(
    std::shared_ptr<const schema::RecordType> type, bool is_edge, table::FragmentOptions options) {
  options.with_compact_vectors = true;
  options.with_statistics = true;
  options.packed_rows_min = 1;  // for PackedAdjacency, which is built on its first use
  auto file = std::make_unique<File>(*this, std::move(type), is_edge);
  BRAID_TRY(file->open(options));
  return std::unique_ptr<table::FragmentTarget>(std::move(file));
}

Result<std::shared_ptr<const table::Fragment>> TemporaryFragments::fragment(
    const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
    bool is_edge) const {
  const auto own = finished_.find(pin.object);
  if (own == finished_.end()) return stored_.fragment(pin, type, is_edge);
  return own->second.rows;
}

Result<std::shared_ptr<const table::FragmentEdges>> TemporaryFragments::edges(
    const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type) const {
  const auto own = finished_.find(pin.object);
  if (own == finished_.end()) return stored_.edges(pin, type);
  return own->second.edges;
}

columnar::arrow::Buffer TemporaryFragments::topology_file(const table::Pin& pin,
                                                          std::uint64_t identity) const {
  if (finished_.contains(pin.object)) return {};
  return stored_.topology_file(pin, identity);
}

Status TemporaryFragments::check_whole(const table::Pin& pin) const {
  return finished_.contains(pin.object) ? Status(Unit{}) : stored_.check_whole(pin);
}

}  // namespace braid::merge
