// SPDX-License-Identifier: Apache-2.0
// Fragments that are written row by row.
#include "base/util/assert.h"
#include "base/value/point.h"
#include "storage/fragments/chunk_store.h"
#include "storage/fragments/fragment_store.h"

namespace braid::fragments {
namespace {

namespace arrow = columnar::arrow;

// Smaller fragments gain little, and remain readable by Arrow tools and by earlier releases.
constexpr std::size_t kPackedRowsMin = 8192;
constexpr std::uint64_t kPackedBytesMin = std::uint64_t{1} << 20U;

// Hands on to a file, and sums what goes by.
class DigestSink final : public arrow::Sink {
 public:
  explicit DigestSink(env::File& file) : sink_(file) {}
  Status append(std::string_view bytes) override {
    sum_.update(bytes);
    return sink_.append(bytes);
  }
  Status flush() { return sink_.flush(); }
  std::uint64_t size_bytes() const { return sink_.size_bytes(); }
  base::Digest digest() { return sum_.finish(); }

 private:
  arrow::FileSink sink_;
  base::Sha256 sum_;
};

}  // namespace

struct FragmentFile::Parts {
  explicit Parts(std::unique_ptr<env::File> opened) : file(std::move(opened)), sink(*file) {}
  std::unique_ptr<env::File> file;
  DigestSink sink;
  /// Protects the chunks until the fragment has its name, under which a sweep finds it.
  std::optional<StagedChunks> chunks;
  std::uint64_t chunked_bytes = 0;
  std::unique_ptr<table::FragmentWriter> writer;
};

FragmentFile::FragmentFile(Token, FragmentStore& store, std::string object,
                           std::shared_ptr<const schema::RecordType> type, bool is_edge)
    : store_(store),
      object_(std::move(object)),
      path_(store.path_of(object_)),
      unfinished_(path_ + ".tmp"),
      type_(std::move(type)),
      is_edge_(is_edge) {}

FragmentFile::~FragmentFile() {
  if (parts_ == nullptr) return;
  parts_.reset();
  static_cast<void>(store_.files_.remove(unfinished_).ok());
}

Status FragmentFile::open(const table::FragmentOptions& options) {
  BRAID_TRY(store_.make_folders(store_.fragments_, path_));
  BRAID_ASSIGN(auto file, store_.files_.open(unfinished_, env::OpenMode::kCreateNew));
  parts_ = std::make_unique<Parts>(std::move(file));
  table::FragmentOptions stored = options;
  stored.with_compact_vectors = true;
  stored.with_statistics = true;
  stored.packed_rows_min = kPackedRowsMin;
  stored.packed_bytes_min = kPackedBytesMin;
  stored.store_blob = [this](std::string_view bytes) -> Result<table::BlobManifest> {
    if (!parts_->chunks) parts_->chunks.emplace(store_.chunks());
    BRAID_TRY(parts_->chunks->append(bytes));
    parts_->chunked_bytes += bytes.size();
    return parts_->chunks->end_blob();
  };
  stored.store_values = [this](std::string_view bytes) {
    if (!parts_->chunks) parts_->chunks.emplace(store_.chunks());
    parts_->chunked_bytes += bytes.size();
    return parts_->chunks->put_chunk(bytes);
  };
  BRAID_ASSIGN(parts_->writer,
               table::FragmentWriter::begin(parts_->sink, *type_, is_edge_, stored));
  return Unit{};
}

Status FragmentFile::append(const table::FragmentRow& row) { return parts_->writer->append(row); }

bool FragmentFile::is_full() const { return parts_->writer->is_full(); }

table::FragmentWriter& FragmentFile::writer() { return *parts_->writer; }

Result<table::Pin> FragmentFile::finish() {
  BRAID_ASSERT(parts_ != nullptr);
  table::Pin pin;
  BRAID_ASSIGN(pin.summary, parts_->writer->finish());
  BRAID_TRY(parts_->sink.flush());
  BRAID_TRY(parts_->file->sync());
  pin.table = type_->id;
  pin.object = object_;
  pin.size_bytes = parts_->sink.size_bytes();
  pin.digest = parts_->sink.digest();
  if (parts_->chunks) {
    BRAID_TRY(parts_->chunks->finish());
    const env::Lock lock(store_.mutex_);
    store_.chunked_bytes_[object_.substr(0, object_.find('-'))] += parts_->chunked_bytes;
  }
  BRAID_TRY(store_.files_.rename(unfinished_, path_));
  parts_.reset();
  BRAID_TRY(store_.files_.sync_directory(env::parent_of(path_)));        // G3
  if (is_edge_) static_cast<void>(store_.write_index(pin, type_).ok());  // G5
  static_cast<void>(store_.write_secondary(pin, type_, is_edge_).ok());
  return pin;
}

Result<std::unique_ptr<table::FragmentTarget>> FoldFiles::begin_fragment(
    const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
    const table::FragmentOptions& options) {
  BRAID_ASSIGN(auto file, store_.begin(operation_, ordinal_++, type, is_edge, options));
  return std::unique_ptr<table::FragmentTarget>(std::move(file));
}

Result<table::DeletesPin> FoldFiles::put_deletes(const table::DeletionVector& deletes) {
  return store_.put_deletes(operation_, ordinal_++, deletes);
}

}  // namespace braid::fragments
