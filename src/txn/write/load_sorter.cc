// SPDX-License-Identifier: Apache-2.0
#include "txn/write/load_sorter.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/hash.h"
#include "base/util/merge_heap.h"
#include "base/util/text_order.h"

namespace braid::write {
namespace {

constexpr std::size_t kPageKeyBytesMax = 2'048;

std::string_view page_key_of(std::string_view key) { return key.substr(0, kPageKeyBytesMax); }

void write_sorted_record(const RecordSorter::Record& record, base::ByteWriter& out) {
  out.bytes(record.key);
  out.u64(record.order);
  out.bytes(record.payload);
}

}  // namespace

class RecordSorter::RunBuilder {
 public:
  explicit RunBuilder(RecordSorter& sorter) : sorter_(sorter) {}

  Status add(std::string_view encoded) {
    constexpr std::size_t kPageBytes = 32'768;
    constexpr std::size_t kPageBytesPerKeyByte = 256;  // limits the memory of the first keys
    if (page_.empty()) {
      page_bytes_ = std::max(
          kPageBytes, kPageBytesPerKeyByte * page_key_of(base::ByteReader(encoded).bytes()).size());
      if (encoded.size() >= page_bytes_) return sorter_.add_page(encoded, run_);
    }
    page_.append(encoded);
    if (page_.size() < page_bytes_ && ++records_ < sorter_.limits_.page_records) return Unit{};
    return end_page();
  }
  bool has_ended_page() const { return page_.empty(); }

  Status finish() {
    if (!page_.empty()) BRAID_TRY(end_page());
    const env::Lock lock(sorter_.mutex_);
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
  RunReader(const RecordSorter& sorter, const Run& run, const Range& range)
      : sorter_(sorter), range_(range) {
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
      if (in_.remaining() == 0) {
        if (pages_.empty() || is_beyond(pages_.front().first_key)) return false;
        BRAID_TRY(read_page());
      }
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

  Status read_page() {
    const Page& page = pages_.front();
    pages_ = pages_.subspan(1);
    is_boundary_page_ = page.first_key < range_.begin || pages_.empty() ||
                        is_beyond(pages_.front().first_key) ||
                        pages_.front().first_key.size() == kPageKeyBytesMax;
    std::string().swap(buffer_);
    if (page.bytes.empty()) {
      BRAID_ASSIGN(buffer_, sorter_.file_ == nullptr
                                ? sorter_.temporary_.read_at(page.offset, page.size_bytes)
                                : sorter_.file_->read(page.offset, page.size_bytes));
      if (base::crc32c(buffer_) != page.checksum)
        return Error(ErrorCode::corrupt, "a spill file is damaged");
    }
    in_ = base::ByteReader(page.bytes.empty() ? buffer_ : page.bytes);
    return Unit{};
  }

  const RecordSorter& sorter_;
  const Range& range_;
  std::span<const Page> pages_;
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

Result<std::uint64_t> RecordSorter::spill(std::string_view bytes) {
  if (store_ != nullptr) {
    if (file_ == nullptr) {
      BRAID_ASSIGN(file_, store_->begin_run(operation_->id()));
    }
    return file_->append(bytes);
  }
  BRAID_TRY(temporary_.append(bytes));
  return temporary_.size() - bytes.size();
}

Status RecordSorter::add_page(std::string_view bytes, Run& run) {
  Page& page = run.pages.emplace_back();
  page.first_key = page_key_of(base::ByteReader(bytes).bytes());
  page.size_bytes = bytes.size();
  page.checksum = base::crc32c(bytes);
  {
    const env::Lock lock(mutex_);
    if (resident_bytes_ + bytes.size() > limits_.resident_bytes) {
      BRAID_ASSIGN(page.offset, spill(bytes));
      run.buffer_bytes = std::max(run.buffer_bytes, bytes.size());
      return Unit{};
    }
    resident_bytes_ += bytes.size();
  }
  page.bytes = bytes;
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

void RecordSorter::detach() {
  if (file_ != nullptr) file_->unlink();
  operation_.reset();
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

Status RecordSorter::merge(std::span<const Run> runs, const Range& range,
                           const Visitor& visit) const {
  base::MergeHeap<RunReader> heap;
  for (const Run& run : runs) {
    auto reader = std::make_unique<RunReader>(*this, run, range);
    BRAID_ASSIGN(const bool has_record, reader->next());
    if (has_record) heap.push(std::move(reader));
  }
  while (!heap.empty()) {
    BRAID_TRY(visit(heap.front()->record()));
    BRAID_ASSIGN(const bool has_record, heap.front()->next());
    heap.update_front(has_record);
  }
  return Unit{};
}

}  // namespace braid::write
