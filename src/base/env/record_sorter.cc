// SPDX-License-Identifier: Apache-2.0
#include "base/env/record_sorter.h"

#include <algorithm>
#include <utility>

#include "base/util/hash.h"
#include "base/util/text_order.h"

namespace braid::env {
namespace {

constexpr std::size_t kPageKeyBytesMax = 2'048;
constexpr std::size_t kPageHeaderBytes = 12;

std::string_view page_key_of(std::string_view key) { return key.substr(0, kPageKeyBytesMax); }

void write_sorted_record(const RecordSorter::Record& record, base::ByteWriter& out) {
  out.bytes(record.key);
  out.u64(record.order);
  out.bytes(record.payload);
}

}  // namespace

Result<std::uint64_t> SpillFile::append(std::string_view bytes) {
  BRAID_TRY(spool_.append(bytes));
  return spool_.size() - bytes.size();
}

class RecordSorter::RunBuilder {
 public:
  explicit RunBuilder(RecordSorter& sorter) : sorter_(sorter) { run_.file = sorter.file_; }

  Status add(std::string_view encoded) {
    constexpr std::size_t kPageBytes = 32'768;
    constexpr std::size_t kPageBytesPerKeyByte = 256;  // limits the memory of the first keys
    constexpr std::size_t kFanInMin = 32;
    if (page_.empty()) {
      const std::size_t key_bytes = page_key_of(base::ByteReader(encoded).bytes()).size();
      page_bytes_ = sorter_.limits_.has_ranges
                        ? std::max(kPageBytes, kPageBytesPerKeyByte * key_bytes)
                        : std::min(kPageBytes, sorter_.limits_.buffer_bytes / kFanInMin);
      if (encoded.size() >= page_bytes_) return sorter_.add_page(encoded, run_);
    }
    page_.append(encoded);
    if (page_.size() < page_bytes_ && ++records_ < sorter_.limits_.page_records) return Unit{};
    return end_page();
  }
  bool has_ended_page() const { return page_.empty(); }

  Status finish() {
    if (!page_.empty()) BRAID_TRY(end_page());
    const Lock lock(sorter_.mutex_);
    sorter_.runs_.push_back(std::move(run_));
    return Unit{};
  }

 private:
  Status end_page() {
    BRAID_TRY(sorter_.add_page(page_, run_));
    page_.clear();
    records_ = 0;
    return Unit{};
  }

  RecordSorter& sorter_;
  Run run_;
  std::string page_;
  std::size_t page_bytes_ = 0;
  std::size_t records_ = 0;
};

class RecordSorter::RunReader {
 public:
  RunReader(const Run& run, const Range& range) : file_(*run.file), range_(range) {
    auto first =
        std::ranges::lower_bound(run.pages, page_key_of(range.begin), {}, &Page::first_key);
    if (first != run.pages.begin()) --first;
    pages_ = {first, run.pages.end()};
  }

  const Record& record() const { return record_; }

  bool is_after(const RunReader& other) const {
    if (head_ != other.head_) return head_ > other.head_;
    const int order = record_.key.compare(other.record_.key);
    return order != 0 ? order > 0 : record_.order > other.record_.order;
  }

  /// Returns false after the last record of the range.
  Result<bool> next() {
    do {
      if (in_.remaining() == 0 && offset_ == end_) {
        if (pages_.empty() || is_beyond(pages_.front().first_key)) return false;
        begin_page();
      }
      if (in_.remaining() == 0) BRAID_TRY(read_page());
      record_ = {in_.bytes(), in_.u64(), in_.bytes()};
    } while (is_boundary_page_ && record_.key < range_.begin);
    head_ = {key_word(0), key_word(sizeof(std::uint64_t))};
    return !is_boundary_page_ || !is_beyond(record_.key);
  }

 private:
  bool is_beyond(std::string_view key) const { return !range_.end.empty() && key >= range_.end; }

  /// Eight bytes of the key, filled up with zeros. In the page, the eight of `order` follow the
  /// key.
  std::uint64_t key_word(std::size_t at) const {
    if (at >= record_.key.size()) return 0;
    const std::uint64_t word = base::big_endian_u64({&record_.key[at], sizeof(word)});
    const std::size_t size = record_.key.size() - at;
    return size >= sizeof(word) ? word : word & ~(UINT64_MAX >> (8 * size));
  }

  void begin_page() {
    const Page& page = pages_.front();
    pages_ = pages_.subspan(1);
    is_boundary_page_ = page.first_key < range_.begin || pages_.empty() ||
                        is_beyond(pages_.front().first_key) ||
                        pages_.front().first_key.size() == kPageKeyBytesMax;
    in_ = base::ByteReader(page.bytes);
    offset_ = page.begin;
    end_ = page.end;
  }

  Status read_page() {
    BRAID_ASSIGN(const std::string bytes, file_.read(offset_, kPageHeaderBytes));
    base::ByteReader header(bytes);
    offset_ += kPageHeaderBytes;
    const std::uint64_t size = std::min(header.u64(), end_ - offset_);
    std::string().swap(buffer_);
    BRAID_ASSIGN(buffer_, file_.read(std::exchange(offset_, offset_ + size), size));
    if (buffer_.empty() || base::crc32c(buffer_) != header.u32())
      return Error(ErrorCode::corrupt, "a spill file is damaged");
    in_ = base::ByteReader(buffer_);
    return Unit{};
  }

  const SpillFile& file_;
  const Range& range_;
  std::span<const Page> pages_;
  std::uint64_t offset_ = 0;
  std::uint64_t end_ = 0;
  bool is_boundary_page_ = true;
  std::string buffer_;
  base::ByteReader in_{std::string_view()};
  Record record_;
  std::pair<std::uint64_t, std::uint64_t> head_;
};

Status RecordSorter::Writer::add(const Record& record) {
  constexpr std::size_t kSortBytesPerRecord = 48;
  offsets_.push_back(records_.size());
  write_sorted_record(record, records_);
  if (records_.size() + kSortBytesPerRecord * offsets_.size() < sorter_.limits_.buffer_bytes)
    return Unit{};
  return flush();
}

Status RecordSorter::Writer::flush() {
  const std::size_t count = offsets_.size();
  if (count == 0) return Unit{};
  std::string bytes = std::move(records_).take();
  offsets_.push_back(bytes.size());
  const auto record_at = [&](std::size_t i) {
    return std::string_view(bytes.data() + offsets_[i], offsets_[i + 1] - offsets_[i]);
  };
  const auto key_at = [&](std::size_t i) { return base::ByteReader(record_at(i)).bytes(); };
  RunBuilder run(sorter_);
  const std::vector<std::size_t> order = base::order_of_texts(count, key_at);
  for (std::size_t i = 0; i < count; ++i) {
    constexpr std::size_t kAhead = 8;
    if (i + (2 * kAhead) < count) {
      __builtin_prefetch(&offsets_[order[i + (2 * kAhead)]]);
      const std::string_view coming = record_at(order[i + kAhead]);
      __builtin_prefetch(&coming.front());
      __builtin_prefetch(&coming.back());
    }
    BRAID_TRY(run.add(record_at(order[i])));
  }
  offsets_.clear();
  bytes.clear();
  records_ = base::ByteWriter(std::move(bytes));
  return run.finish();
}

Status RecordSorter::add_page(std::string_view bytes, Run& run) {
  Page page;
  if (limits_.has_ranges) page.first_key = page_key_of(base::ByteReader(bytes).bytes());
  base::ByteWriter header;
  header.u64(bytes.size());
  header.u32(base::crc32c(bytes));
  const Lock lock(mutex_);
  if (resident_bytes_ + bytes.size() <= limits_.resident_bytes) {
    resident_bytes_ += bytes.size();
    page.bytes = bytes;
  } else {
    BRAID_ASSIGN(page.begin, file_->append(std::move(header).take()));
    BRAID_TRY(file_->append(bytes));
    page.end = page.begin + kPageHeaderBytes + bytes.size();
    run.buffer_bytes = std::max(run.buffer_bytes, bytes.size());
  }
  if (!limits_.has_ranges && page.begin > 0 && !run.pages.empty() &&
      run.pages.back().end == page.begin) {
    run.pages.back().end = page.end;
  } else {
    run.pages.push_back(std::move(page));
  }
  return Unit{};
}

Status RecordSorter::finish(const std::function<Status()>& go_on) {
  for (;;) {
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < runs_.size(); ++count) {
      bytes += runs_[count].buffer_bytes;
      if (count >= 2 && bytes > limits_.buffer_bytes) break;
    }
    if (count == runs_.size()) return Unit{};
    // A pass reads one file to its end, so there are at most two.
    while (runs_[count - 1].file != runs_.front().file) --count;
    if (runs_.front().file == file_) file_ = next_file_();
    RunBuilder merged(*this);
    std::string encoded;
    BRAID_TRY(merge(std::span(runs_).first(count), {}, [&](const Record& record) -> Status {
      if (merged.has_ended_page()) BRAID_TRY(go_on());
      encoded.clear();
      base::ByteWriter out(std::move(encoded));
      write_sorted_record(record, out);
      encoded = std::move(out).take();
      return merged.add(encoded);
    }));
    runs_.erase(runs_.begin(), runs_.begin() + static_cast<std::ptrdiff_t>(count));
    BRAID_TRY(merged.finish());
  }
}

std::vector<RecordSorter::Range> RecordSorter::split(const Range& range, std::size_t count) const {
  std::vector<std::string_view> keys;
  for (const Run& run : runs_) {
    auto page = std::ranges::lower_bound(run.pages, range.begin, {}, &Page::first_key);
    for (; page != run.pages.end() && (range.end.empty() || page->first_key < range.end); ++page)
      keys.emplace_back(page->first_key);
  }
  std::ranges::sort(keys);
  count = std::min(count, keys.size());
  std::vector<Range> ranges = {range};
  for (std::size_t i = 1; i < count; ++i) {
    const std::string_view key = keys[i * keys.size() / count];
    if (key == ranges.back().begin) continue;
    ranges.back().end = key;
    ranges.push_back({std::string(key), range.end});
  }
  return ranges;
}

RecordSorter::Cursor::Cursor(std::span<const Run> runs, Range range)
    : unopened_(runs), range_(std::move(range)) {}
RecordSorter::Cursor::~Cursor() = default;

const RecordSorter::Record& RecordSorter::Cursor::record() const { return heap_.front()->record(); }

Result<bool> RecordSorter::Cursor::next() {
  if (!heap_.empty()) {
    BRAID_ASSIGN(const bool has_record, heap_.front()->next());
    heap_.update_front(has_record);
  }
  for (const Run& run : std::exchange(unopened_, {})) {
    auto reader = std::make_unique<RunReader>(run, range_);
    BRAID_ASSIGN(const bool has_record, reader->next());
    if (has_record) heap_.push(std::move(reader));
  }
  return !heap_.empty();
}

Status RecordSorter::merge(std::span<const Run> runs, const Range& range, const Visitor& visit) {
  for (Cursor cursor(runs, range);;) {
    BRAID_ASSIGN(const bool has_record, cursor.next());
    if (!has_record) return Unit{};
    BRAID_TRY(visit(cursor.record()));
  }
}

}  // namespace braid::env
