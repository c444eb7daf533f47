// SPDX-License-Identifier: Apache-2.0
#include "txn/write/sorted_uniques.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/env/random.h"
#include "storage/state/range.h"
#include "txn/commit/fragment_uniques.h"
#include "txn/write/working_memory.h"

namespace braid::write {
namespace {

class SortedUniques final : public state::BulkEntries {
 public:
  explicit SortedUniques(std::shared_ptr<const env::RecordSorter> sorter)
      : memory_bytes_(sorter->resident_bytes()), sorter_(std::move(sorter)) {}

  Result<std::optional<Entry>> find(std::string_view version_prefix) override {
    std::optional<Entry> found;
    BRAID_TRY(read({std::string(version_prefix), state::key_after(version_prefix)},
                   [&](Entry entry) -> Status {
                     found = std::move(entry);
                     return Unit{};
                   }));
    return found;
  }

  Status scan(const Visitor& visit) override { return read({}, visit); }
  std::uint64_t memory_bytes() const override { return memory_bytes_; }

  void release() override {
    const env::Lock lock(mutex_);
    sorter_.reset();
  }

 private:
  Status read(const env::RecordSorter::Range& range, const Visitor& visit) BRAID_EXCLUDES(mutex_) {
    std::shared_ptr<const env::RecordSorter> sorter;
    {
      const env::Lock lock(mutex_);
      sorter = sorter_;
    }
    if (sorter == nullptr) return Unit{};
    return sorter->scan(range, [&](const env::RecordSorter::Record& record) -> Status {
      if (record.payload.empty()) return Unit{};
      return visit({std::string(record.key), std::string(record.payload)});
    });
  }

  const std::uint64_t memory_bytes_;
  env::Mutex mutex_;
  std::shared_ptr<const env::RecordSorter> sorter_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace

std::shared_ptr<state::BulkEntries> sorted_unique_entries(
    std::shared_ptr<env::RecordSorter> sorter) {
  sorter->detach();
  return std::make_shared<SortedUniques>(std::move(sorter));
}

Result<std::shared_ptr<state::BulkEntries>> sort_unique_entries(
    const history::Store& store, std::span<const table::Pin> pins,
    const std::shared_ptr<const schema::Schema>& schema, BranchIncarnation branch,
    const std::function<Status()>& go_on) {
  constexpr std::uint64_t kShareBytesMax = std::uint64_t{8} << 20U;
  const std::uint64_t share_bytes = std::min(kShareBytesMax, working_bytes(store) / 8);
  auto sorter = std::make_shared<env::RecordSorter>(
      env::RecordSorter::Limits{share_bytes, share_bytes},
      fragments::spill_to(store.fragments, env::make_ulid(store.env.clock, store.env.random)));
  env::RecordSorter::Writer writer(*sorter);
  history::Charge memory(store);
  std::uint64_t count = 0;
  const state::BulkEntries::Visitor add = [&](const state::BulkEntries::Entry& entry) -> Status {
    if (count++ == 0) BRAID_TRY(memory.grow(2 * share_bytes));
    BRAID_TRY(store.step_row());
    return writer.add({entry.version_prefix, 0, entry.value});
  };
  for (const table::Pin& pin : pins) {
    const schema::RecordType* const type = table::type_of(*schema, pin.table);
    if (type == nullptr) return Error(ErrorCode::corrupt, "a pin of an unknown type");
    if (type->uniques.empty()) continue;
    BRAID_TRY(go_on());
    BRAID_ASSIGN(auto fragment, store.fragments.uncached_fragment(
                                    pin, {schema, type}, schema->edge_type(pin.table) != nullptr));
    BRAID_TRY(commit::FragmentUniques(std::move(fragment), *type, branch).scan(add));
  }
  if (count == 0) return std::shared_ptr<state::BulkEntries>();
  BRAID_TRY(writer.flush());
  BRAID_TRY(sorter->finish(go_on));
  return sorted_unique_entries(std::move(sorter));
}

}  // namespace braid::write
