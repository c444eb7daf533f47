// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/scratch.h"

#include <algorithm>
#include <utility>

#include "base/env/real.h"
#include "base/util/coding.h"
#include "base/util/references.h"

namespace braid::verify {

Scratch::Scratch(std::shared_ptr<base::Budget> budget)
    : budget_(std::move(budget)),
      bytes_max_(std::min(env::memory_bytes(), budget_ ? budget_->bytes_max() : UINT64_MAX) / 4) {}

void Scratch::keep(const Status& status) {
  if (status_ && !status) status_ = status;
}

const Status& Scratch::step() {
  constexpr std::uint64_t kStepsBetweenPolls = 256;
  return ++steps_ % kStepsBetweenPolls == 0 ? poll() : status_;
}

const Status& Scratch::poll() {
  if (budget_) keep(budget_->poll());
  return status_;
}

void Scratch::hold(std::uint64_t bytes) {
  held_bytes_ += bytes;
  if (budget_) keep(budget_->hold(bytes));
}

void Scratch::release(std::uint64_t bytes) {
  held_bytes_ -= bytes;
  if (budget_) budget_->release(bytes);
}

// A buffer may take half of what the others leave, and a small share in any case.
bool Scratch::must_spill(std::uint64_t bytes) const {
  constexpr std::uint64_t kBufferBytesMax = std::uint64_t{16} << 20U;
  return bytes > kBufferBytesMax || (bytes > bytes_max_ / 32 && held_bytes_ + bytes > bytes_max_);
}

ScratchFile::ScratchFile(Scratch& scratch)
    : scratch_(scratch),
      spool_(SIZE_MAX,
             std::make_shared<env::SpaceCharge>(
                 Error(ErrorCode::resource_limit, "verify exceeds the space for temporary files")
                     .with("remedy", "see <serve.max_temp_space> of <@serve>"_refs))) {}

std::uint64_t ScratchFile::append(std::string_view bytes) {
  constexpr std::size_t kWriteBytes = std::size_t{64} << 10U;
  const std::uint64_t offset = spool_.size();
  if (!scratch_.status()) return offset;
  scratch_.keep(spool_.append(bytes));
  scratch_.hold(bytes.size());
  const std::string& buffer = spool_.buffer();
  if ((spool_.file() && buffer.size() >= kWriteBytes) || scratch_.must_spill(buffer.capacity()))
    flush();
  return offset;
}

void ScratchFile::flush() {
  if (!scratch_.status()) return;
  scratch_.release(spool_.buffer().size());
  scratch_.keep(spool_.flush());
}

std::string ScratchFile::read(std::uint64_t offset, std::size_t size_bytes) const {
  if (!scratch_.status()) return {};
  auto bytes = spool_.read_at(offset, size_bytes);
  if (bytes) return *std::move(bytes);
  scratch_.keep(bytes.error());
  return {};
}

/// A B-tree that is written once, from ascending keys. An entry of an inner block has the last key
/// of a child, and that child's offset and size. Only the root stays in memory.
class ScratchMap::Run {
 public:
  explicit Run(Scratch& scratch) : file_(scratch) { file_.flush(); }

  void add(std::string_view key, std::string_view value, std::size_t level = 0) {
    constexpr std::size_t kBlockBytes = 2'048;
    constexpr std::size_t kChildrenMin = 4;
    if (level == open_.size()) open_.emplace_back();
    Block& block = open_[level];
    const auto shared =
        static_cast<std::size_t>(std::ranges::mismatch(key, block.last).in1 - key.begin());
    block.bytes.varint(shared);
    block.bytes.bytes(key.substr(shared));
    block.bytes.bytes(value);
    block.last = key;
    ++block.entries;
    if (block.bytes.size() >= kBlockBytes && (level == 0 || block.entries >= kChildrenMin))
      close(level);
  }
  void finish() {
    for (std::size_t level = 0; level + 1 < open_.size(); ++level) close(level);
    file_.flush();
  }

  std::size_t height() const { return open_.size(); }
  const std::string& root() const { return open_.back().bytes.view(); }
  const ScratchFile& file() const { return file_; }

 private:
  struct Block {
    base::ByteWriter bytes;
    std::string last;
    std::size_t entries = 0;
  };

  void close(std::size_t level) {
    const Block block = std::exchange(open_[level], Block());
    if (block.entries == 0) return;
    base::ByteWriter place;
    place.varint(file_.append(block.bytes.view()));
    place.varint(block.bytes.size());
    add(block.last, place.view(), level + 1);
  }

  ScratchFile file_;
  /// By level; the leaves are level 0.
  std::vector<Block> open_ = std::vector<Block>(1);
};

class ScratchMap::RunCursor {
 public:
  explicit RunCursor(const Run& run) : run_(&run), path_(run.height()) {
    path_.back().block = run.root();
  }

  void seek(std::string_view target, bool is_forward) {
    if (is_forward && (!valid_ || key() >= target)) return;
    std::size_t level = is_forward ? 0 : path_.size() - 1;
    while (level + 1 < path_.size() && path_[level + 1].key < target) ++level;
    if (!is_forward) path_[level].rest = base::ByteReader(path_[level].block);
    advance(level, target);
  }
  void next() {
    std::size_t level = 0;
    while (level + 1 < path_.size() && path_[level].rest.remaining() == 0) ++level;
    advance(level, {});
  }
  bool valid() const { return valid_; }
  const std::string& key() const { return path_.front().key; }
  std::string_view value() const { return path_.front().value; }

 private:
  struct Level {
    std::uint64_t offset = UINT64_MAX;
    std::string block;
    base::ByteReader rest{{}};
    std::string key;
    std::string_view value;
  };

  /// Moves to a later entry of the level that is not below `target`, and descends from there.
  void advance(std::size_t level, std::string_view target) {
    while ((valid_ = path_[level].rest.remaining() > 0)) {
      Level& at = path_[level];
      at.key.resize(at.rest.varint());
      at.key.append(at.rest.bytes());
      at.value = at.rest.bytes();
      if (at.key < target) continue;
      if (level == 0) return;
      Level& child = path_[--level];
      base::ByteReader place(at.value);
      if (const std::uint64_t offset = place.varint(); offset != child.offset) {
        child.block = run_->file().read(offset, place.varint());
        child.offset = offset;
      }
      child.rest = base::ByteReader(child.block);
    }
  }

  const Run* run_;
  std::vector<Level> path_;
  bool valid_ = false;
};

ScratchMap::Cursor::Cursor(const ScratchMap& map, std::string_view from, std::size_t first_run)
    : map_(map), buffered_(map.buffer_.lower_bound(from)), target_(from) {
  runs_.reserve(map.runs_.size() - first_run);
  for (std::size_t i = map.runs_.size(); i-- > first_run;)
    runs_.emplace_back(*map.runs_[i]).seek(from, false);
  choose();
}

ScratchMap::Cursor::~Cursor() = default;

void ScratchMap::Cursor::seek(std::string_view target) {
  const bool is_forward = target >= target_;
  target_ = target;
  for (RunCursor& run : runs_) run.seek(target_, is_forward);
  buffered_ = map_.buffered_from(target_);
  choose();
}

void ScratchMap::Cursor::next() {
  if (is_buffered_) ++buffered_;
  for (RunCursor* const run : current_) run->next();
  choose();
}

void ScratchMap::Cursor::choose() {
  is_buffered_ = false;
  current_.clear();
  if (!map_.scratch_->step()) return;
  if (buffered_ != map_.buffer_.end()) {
    is_buffered_ = true;
    key_ = buffered_->first;
    value_ = {buffered_->second.data(), buffered_->second.size()};
  }
  for (RunCursor& run : runs_) {
    if (!run.valid()) continue;
    const int order = valid() ? run.key().compare(key_) : -1;
    if (order < 0) {
      current_.clear();
      is_buffered_ = false;
      key_ = run.key();
      value_ = run.value();
    }
    if (order <= 0) current_.push_back(&run);
  }
}

ScratchMap::ScratchMap(std::shared_ptr<Scratch> scratch) : scratch_(std::move(scratch)) {}

ScratchMap::~ScratchMap() { scratch_->release(buffer_bytes_); }

void ScratchMap::put(std::string_view key, std::string_view value) {
  constexpr std::uint64_t kNodeBytes = 72;
  // Once there are files anyway, a buffer that fits in the processor's cache is faster.
  constexpr std::uint64_t kCachedBytes = std::uint64_t{2} << 20U;
  if (!scratch_->step()) return;
  const std::uint64_t before = buffer_bytes_;
  const auto copy = [this](std::string_view bytes) {
    char* const memory = static_cast<char*>(arena_.allocate(bytes.size(), 1));
    buffer_bytes_ += bytes.size();
    return std::span(memory, bytes.copy(memory, bytes.size()));
  };
  auto entry = buffered_from(key);
  if (entry == buffer_.end() || entry->first != key) {
    entry = buffer_.try_emplace(entry, {copy(key).data(), key.size()});
    buffer_bytes_ += kNodeBytes;
  }
  if (entry->second.size() == value.size()) {
    std::ranges::copy(value, entry->second.begin());
  } else {
    buffer_.insert_or_assign(entry, entry->first, copy(value));
  }
  scratch_->hold(buffer_bytes_ - before);
  if ((spills_ > 0 && buffer_bytes_ > kCachedBytes) || scratch_->must_spill(buffer_bytes_)) spill();
}

ScratchMap::Buffer::const_iterator ScratchMap::buffered_from(std::string_view key) const {
  return buffer_.empty() || buffer_.rbegin()->first < key ? buffer_.end()
                                                          : buffer_.lower_bound(key);
}

// The runs are the digits of `spills_` in base kFanIn, and a carry merges them.
void ScratchMap::spill() {
  constexpr std::size_t kFanIn = 8;
  std::size_t first = runs_.size();
  for (std::uint64_t count = ++spills_; count % kFanIn == 0; count /= kFanIn) first -= kFanIn - 1;
  auto run = std::make_unique<Run>(*scratch_);
  for (Cursor at(*this, {}, first); at.valid(); at.next()) run->add(at.key(), at.value());
  run->finish();
  lookup_.reset();
  runs_.resize(first);
  runs_.push_back(std::move(run));
  buffer_.clear();
  arena_.release();
  scratch_->release(std::exchange(buffer_bytes_, 0));
}

const ScratchMap::Cursor& ScratchMap::seek(std::string_view target) {
  if (lookup_ == nullptr) {
    lookup_ = std::make_unique<Cursor>(*this, target);
  } else {
    lookup_->seek(target);
  }
  return *lookup_;
}

std::optional<std::string> ScratchMap::get(std::string_view key) {
  if (const auto found = buffer_.find(key); found != buffer_.end())
    return std::string(found->second.begin(), found->second.end());
  const Cursor& at = seek(key);
  if (!at.valid() || at.key() != key) return std::nullopt;
  return std::string(at.value());
}

std::string with_numbers(std::string key, std::initializer_list<std::uint64_t> numbers) {
  std::size_t at = key.size();
  key.resize(at + (numbers.size() * kKeyNumberBytes));
  for (const std::uint64_t number : numbers) {
    for (std::size_t byte = kKeyNumberBytes; byte-- > 0;)
      key[at++] = static_cast<char>(number >> (8 * byte));
  }
  return key;
}

}  // namespace braid::verify
