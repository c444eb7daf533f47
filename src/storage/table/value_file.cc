// SPDX-License-Identifier: Apache-2.0
#include "storage/table/value_file.h"

#include <utility>

#include "base/columns/packed/column.h"
#include "base/env/partial_file.h"
#include "base/value/large_value.h"
#include "storage/table/large_values.h"

namespace braid::table {
namespace {

using columnar::packed::Column;

std::string stored_reference(std::string_view identity, std::size_t file, std::uint64_t ordinal) {
  base::ByteWriter bytes;
  bytes.raw(identity);
  bytes.varint(file);
  bytes.varint(ordinal);
  return columnar::encode_stored_document(
      Value::tagged(Value::Tag::kReference, std::move(bytes).take()));
}

}  // namespace

ValueFile::ValueFile(std::shared_ptr<const env::MappedFile> file, std::string path)
    : file_(std::move(file)), path_(std::move(path)) {}

ValueFile::~ValueFile() = default;

template <class Read>
auto ValueFile::repairing(const Read& read) const {
  auto result = read();
  if (result || result.error().code() != ErrorCode::corrupt) return result;
  if (const auto partial = env::partial_of(file_)) {
    const Result<bool> is_repaired = partial->repair();
    if (!is_repaired) return decltype(result)(is_repaired.error());
    if (*is_repaired) result = read();
  }
  if (!result) result = result.error().with("file", path_);
  return result;
}

Result<std::shared_ptr<const ValueFile>> ValueFile::open(
    std::shared_ptr<const env::MappedFile> file, const ValueFileName& name, std::string path) {
  constexpr std::size_t kHeaderGuessBytes = std::size_t{32} << 10U;
  const auto opened = std::make_shared<ValueFile>(std::move(file), std::move(path));
  const std::string_view bytes = opened->file_->bytes();
  const auto partial = env::partial_of(opened->file_);
  const auto read = [&]() -> Result<std::unique_ptr<const Column>> {
    if (bytes.size() != name.size_bytes || name.count == 0 ||
        name.count > columnar::packed::kColumnRowsMax)
      return Error(ErrorCode::corrupt, "a value file has another size than its fragment says");
    Column::LoadPage load;
    if (partial != nullptr) {
      BRAID_TRY(partial->load(bytes.substr(0, kHeaderGuessBytes)));
      BRAID_TRY(partial->load(bytes.substr(0, Column::header_size(bytes))));
      load = std::bind_front(&ValueFile::load_page, opened.get());
    }
    return Column::open({bytes, opened->file_}, columnar::arrow::TypeId::binary, name.count,
                        std::move(load));
  };
  BRAID_ASSIGN(opened->values_, opened->repairing(read));
  return std::shared_ptr<const ValueFile>(opened);
}

// A reader of several pages is probably scanning, and one request is cheaper than many.
Status ValueFile::load_page(std::string_view page) const {
  constexpr int kSinglePagesMax = 4;
  const bool is_whole = page.empty() || loaded_pages_.fetch_add(1) >= kSinglePagesMax;
  return env::partial_of(file_)->load(is_whole ? file_->bytes() : page);
}

Result<std::string_view> ValueFile::value(std::uint64_t ordinal, std::string* scratch) const {
  return repairing([&]() -> Result<std::string_view> {
    if (ordinal >= values_->rows() || values_->is_null(ordinal))
      return Error(ErrorCode::corrupt, "a value file lacks a value that a fragment refers to");
    return scratch != nullptr ? values_->text(ordinal, *scratch) : values_->kept_text(ordinal);
  });
}

ValueFileWriter::ValueFileWriter(Store store, std::size_t file_bytes)
    : store_(std::move(store)), file_bytes_(file_bytes) {}

Result<std::string> ValueFileWriter::add(std::string_view encoding, bool needs_head) {
  BRAID_ASSIGN(const std::string identity, identity_of(encoding, needs_head));
  return append(identity, encoding);
}

Result<std::string> ValueFileWriter::add(const Value& reference) {
  const std::string_view identity = columnar::reference_in(reference).identity;
  const ValuePlace place = place_of(reference);
  if (place.source == nullptr) {
    if (place.encoding.empty()) return unplaced_reference();
    return append(identity, place.encoding);
  }
  const auto [entry, is_new] = numbers_.try_emplace(place.file, files_.size());
  if (is_new) files_.push_back({place.file});
  ++files_[entry->second].uses;
  return stored_reference(identity, entry->second, place.ordinal);
}

Result<std::string> ValueFileWriter::append(std::string_view identity, std::string_view encoding) {
  const bool is_floats = columnar::view_document(encoding).packing.has_value();
  Unfinished& file = unfinished_[is_floats ? 1 : 0];
  if (file.values.length() == 0) {
    file.number = files_.size();
    files_.emplace_back();
  }
  std::string reference = stored_reference(identity, file.number, file.values.length());
  BRAID_TRY(file.values.append(encoding));
  if (file.values.value_bytes() >= file_bytes_) BRAID_TRY(store(is_floats));
  return reference;
}

Status ValueFileWriter::store(bool has_floats) {
  Unfinished& file = unfinished_[has_floats ? 1 : 0];
  const std::size_t count = file.values.length();
  if (count == 0) return Unit{};
  BRAID_ASSIGN(const std::string bytes,
               columnar::packed::encode_column(file.values.finish(), /*is_searched=*/has_floats));
  BRAID_ASSIGN(const base::Digest digest, store_(bytes));
  files_[file.number] = {{digest, bytes.size(), count}, count};
  return Unit{};
}

Result<std::vector<UsedValueFile>> ValueFileWriter::finish() && {
  for (const bool has_floats : {false, true}) BRAID_TRY(store(has_floats));
  return std::move(files_);
}

std::size_t ValueFileWriter::memory_bytes() const {
  return unfinished_[0].values.memory_bytes() + unfinished_[1].values.memory_bytes();
}

}  // namespace braid::table
