// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_file.h"

#include <algorithm>
#include <utility>

namespace braid::index {
namespace {

constexpr std::string_view kIndexMagic = "BRAIDIX1";
constexpr std::string_view kCompactIndexMagic = "BRAIDIX2";
constexpr std::size_t kIdentityBytes = 56;
constexpr std::size_t kIndexHeaderBytes = 80;
constexpr std::size_t kWordBytes = 8;
/// A search of a partial file loads blocks or offsets at once when no more than this is left.
constexpr std::size_t kSearchedAtOnceBytes = 32'768;
/// Holds the first key of a block with its two lengths.
constexpr std::size_t kFirstKeyBytes = 272;

std::uint64_t checksum_of(std::string_view bytes, std::uint64_t seed = 0) {
  return base::xxh3_128(bytes, seed).low;
}

std::string encode_identity(const IndexIdentity& identity, IndexForm form) {
  base::ByteWriter writer;
  writer.raw(form == IndexForm::kPlain ? kIndexMagic : kCompactIndexMagic);
  writer.array(identity.fragment);
  writer.u64(identity.rows);
  writer.u64(identity.index);
  return std::move(writer).take();
}

std::string index_header(std::string identity, std::uint64_t entries, std::uint64_t size_bytes) {
  base::ByteWriter writer(std::move(identity));
  writer.u64(entries);
  writer.u64(size_bytes);
  writer.u64(checksum_of(writer.view()));
  return std::move(writer).take();
}

Error damaged_block(std::uint64_t number) {
  return Error(ErrorCode::corrupt, "a block of an index file is damaged").with("block", number);
}

}  // namespace

IndexFileWriter::IndexFileWriter(const IndexIdentity& identity, IndexForm form)
    : block_entries_(block_entries_of(form)),
      coder_(form),
      out_(index_header(encode_identity(identity, form), 0, 0)),
      seed_(checksum_of(encode_identity(identity, form))),
      block_begin_(kIndexHeaderBytes) {
  offsets_.u64(block_begin_);
}

void IndexFileWriter::append(std::string_view key, std::uint32_t ordinal) {
  const auto shared =
      static_cast<std::size_t>(std::ranges::mismatch(key, previous_).in1 - key.begin());
  const bool is_repeated = entries_ > 0 && shared == key.size() && shared == previous_.size();
  previous_.resize(key.size());
  key.copy(previous_.data() + shared, key.size(), shared);
  add_entry(shared, ordinal, is_repeated);
}

void IndexFileWriter::repeat_key(std::uint32_t ordinal) {
  add_entry(previous_.size(), ordinal, true);
}

void IndexFileWriter::add_entry(std::size_t shared, std::uint32_t ordinal, bool is_repeated) {
  const std::uint64_t last_of_block = block_entries_ - 1;  // a power of two, less one
  if ((entries_ & last_of_block) == 0) shared = 0;
  summary_.add(previous_, is_repeated);
  coder_.append({shared, std::string_view(previous_).substr(shared), ordinal}, out_);
  if ((++entries_ & last_of_block) == 0) end_block();
}

void IndexFileWriter::end_block() {
  const std::uint64_t number = (entries_ - 1) / block_entries_;
  coder_.end_block(out_);
  out_.u64(checksum_of(std::string_view(out_.view()).substr(block_begin_), seed_ + number));
  block_begin_ = out_.size();
  offsets_.u64(block_begin_);
}

std::string IndexFileWriter::finish() && {
  if (entries_ % block_entries_ != 0) end_block();
  summary_.finish(previous_, seed_, out_);
  out_.raw(offsets_.view());
  std::string bytes = std::move(out_).take();
  index_header(bytes.substr(0, kIdentityBytes), entries_, bytes.size())
      .copy(bytes.data(), kIndexHeaderBytes);
  return bytes;
}

Result<IndexFile> IndexFile::open(std::string_view bytes, std::shared_ptr<const void> owner,
                                  const IndexIdentity& identity, const env::PartialFile* partial) {
  BRAID_TRY(env::load_range(partial, bytes.substr(0, kIndexHeaderBytes)));
  base::ByteReader reader(bytes);
  IndexFile file;
  if (bytes.starts_with(kCompactIndexMagic)) file.form_ = IndexForm::kCompact;
  file.seed_ = checksum_of(reader.raw(kIdentityBytes));
  file.entries_ = reader.u64();
  const bool is_valid = bytes.starts_with(index_header(encode_identity(identity, file.form_),
                                                       file.entries_, bytes.size())) &&
                        file.entries_ / file.block_entries() <= bytes.size() &&
                        (file.blocks() + 1) * kWordBytes <= bytes.size() - kIndexHeaderBytes;
  if (!is_valid)
    return Error(ErrorCode::corrupt, "an index file is damaged or belongs to another data file");
  file.owner_ = std::move(owner);
  file.bytes_ = bytes;
  file.offsets_begin_ = bytes.size() - (file.blocks() + 1) * kWordBytes;
  file.rows_ = identity.rows;
  file.partial_ = partial;
  // The offsets of a small file come in one request with the fences, which precede them.
  if (bytes.size() - file.offsets_begin_ <= kSearchedAtOnceBytes / 4) {
    const std::size_t fences = std::min(file.offsets_begin_, IndexSummary::kFencesGuessBytes);
    BRAID_TRY(env::load_range(partial, bytes.substr(file.offsets_begin_ - fences)));
  }
  BRAID_ASSIGN(auto summary, IndexSummary::open(bytes.substr(0, file.offsets_begin_), file.entries_,
                                                file.seed_, partial));
  if (summary) file.summary_ = std::make_shared<const IndexSummary>(*std::move(summary));
  return file;
}

bool IndexFile::may_have(std::string_view begin, std::string_view end,
                         std::optional<std::uint64_t> hash) const {
  if (summary_ == nullptr) return entries_ > 0;
  // The filter costs less than the fences, unless it has to be downloaded.
  if (hash && partial_ == nullptr) return summary_->may_have(*hash);
  const IndexSummary::Ranks first = summary_->ranks_of(begin);
  const IndexSummary::Ranks last = summary_->ranks_of(end);
  if (first.least >= last.most) return false;
  return !hash || first.most < last.least || summary_->may_have(*hash);
}

std::size_t IndexFile::offset_of(std::uint64_t block) const {
  const std::uint64_t offset =
      base::ByteReader(bytes_.substr(offsets_begin_ + block * kWordBytes)).u64();
  return std::min<std::size_t>(offset, offsets_begin_);
}

Status IndexFile::load_probe(std::uint64_t low, std::uint64_t middle, std::uint64_t high) const {
  const bool has_few_blocks = (high - low) * kWordBytes <= kSearchedAtOnceBytes;
  const std::uint64_t first = has_few_blocks ? low : middle;
  const std::uint64_t count = has_few_blocks ? high - low + 1 : 1;
  BRAID_TRY(partial_->load(bytes_.substr(offsets_begin_ + first * kWordBytes, count * kWordBytes)));
  if (has_few_blocks && offset_of(high) - offset_of(low) <= kSearchedAtOnceBytes)
    BRAID_TRY(partial_->load(bytes_.substr(offset_of(low), offset_of(high) - offset_of(low))));
  return partial_->load(bytes_.substr(offset_of(middle), kFirstKeyBytes));
}

Result<std::string_view> IndexFile::checked_block(std::uint64_t number) const {
  const std::string_view bounds =
      bytes_.substr(offsets_begin_ + number * kWordBytes, 2 * kWordBytes);
  if (partial_ != nullptr) BRAID_TRY(partial_->load_ahead(bounds));
  base::ByteReader offsets(bounds);
  const std::uint64_t begin = offsets.u64();
  const std::uint64_t end = offsets.u64();
  if (end > offsets_begin_ || begin > end || end - begin < kWordBytes) return damaged_block(number);
  if (partial_ != nullptr) BRAID_TRY(partial_->load_ahead(bytes_.substr(begin, end - begin)));
  base::ByteReader reader(bytes_.substr(begin));
  const std::string_view block = reader.raw(end - begin - kWordBytes);
  if (reader.u64() != checksum_of(block, seed_ + number)) return damaged_block(number);  // I6
  return block;
}

Status IndexFile::read(std::uint64_t number, IndexBlock& block) const {
  BRAID_ASSIGN(const std::string_view encoded, checked_block(number));
  block.keys_.clear();
  block.keys_.reserve(2 * encoded.size());
  block.entries_.resize(std::min(block_entries(), entries_ - number * block_entries()));
  EntryReader reader(form_, encoded);
  IndexBlock::Entry previous;
  for (IndexBlock::Entry& entry : block.entries_) {
    const auto& [shared, rest, ordinal] = reader.next();
    if (reader.failed() || ordinal >= rows_) return damaged_block(number);
    entry = {rest.empty() ? previous.offset : block.keys_.size(), shared + rest.size(),
             static_cast<std::uint32_t>(ordinal)};
    if (!rest.empty()) block.keys_.append(block.keys_, previous.offset, shared).append(rest);
    previous = entry;
  }
  return reader.is_at_end() ? Status(Unit{}) : damaged_block(number);
}

Result<std::uint64_t> IndexFile::rank(std::string_view key, std::uint64_t from) const {
  if (from >= entries_) return entries_;
  // Finds the last block that starts below the key. Most ranges end in the block they begin in.
  const auto [least, most] =
      summary_ == nullptr ? IndexSummary::Ranks{0, entries_} : summary_->ranks_of(key);
  if (std::max(from, least) >= most) return std::max(from, least);
  std::uint64_t low = std::max(from, least) / block_entries();
  std::uint64_t high = std::min(blocks(), most / block_entries() + 1);
  const auto is_below = [&](std::string_view block) {
    return EntryReader(form_, block).next().rest < key;  // the first key shares nothing
  };
  for (bool is_near = from != 0 && from >= least; high - low > 1; is_near = false) {
    const std::uint64_t middle = low + (is_near ? 1 : (high - low) / 2);
    if (partial_ != nullptr) BRAID_TRY(load_probe(low, middle, high));
    (is_below(bytes_.substr(offset_of(middle))) ? low : high) = middle;
  }
  // I6: the result rests only on the block in which the search ends, and on the next one.
  BRAID_ASSIGN(const std::string_view encoded, checked_block(low));
  EntryReader reader(form_, encoded);
  const std::uint64_t end = std::min(entries_, (low + 1) * block_entries());
  std::size_t matched = 0;  // the bytes that the previous key has in common with `key`
  for (std::uint64_t at = low * block_entries(); at < end; ++at) {
    const auto& [shared, rest, ordinal] = reader.next();
    if (reader.failed()) return damaged_block(low);
    if (shared > matched) continue;
    const std::string_view wanted = key.substr(shared);
    if (rest >= wanted) return std::max(from, at);
    matched =
        shared + static_cast<std::size_t>(std::ranges::mismatch(rest, wanted).in1 - rest.begin());
  }
  if (high < blocks()) BRAID_TRY(checked_block(high));
  return end;
}

Status IndexFile::check() const {
  BRAID_TRY(env::load_range(partial_, bytes_));
  const std::size_t summary_bytes = summary_ == nullptr ? 0 : summary_->bytes().size();
  const std::size_t end = offsets_begin_ - summary_bytes;
  if (offset_of(blocks()) > end ||
      !base::is_zero(bytes_.substr(offset_of(blocks()), end - offset_of(blocks()))) ||
      (summary_ != nullptr && !summary_->is_filter_intact()))
    return Error(ErrorCode::corrupt, "the summary of an index file is damaged");
  if (base::ByteReader(bytes_.substr(offsets_begin_)).u64() != kIndexHeaderBytes)
    return damaged_block(0);
  IndexBlock block;
  for (std::uint64_t number = 0; number < blocks(); ++number) BRAID_TRY(read(number, block));
  return Unit{};
}

}  // namespace braid::index
