// SPDX-License-Identifier: Apache-2.0
// Any bytes as a work item, and as the entries of an effect that holds the pages of an ordered set.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "storage/state/memory_state.h"
#include "txn/domain/work/item_store.h"

namespace braid {
namespace {

Status use_entries(const std::string& bytes) {
  const Position position{1};
  std::vector<state::StateWrite> writes;
  commit::DomainWrites out("work", position, writes);
  BRAID_TRY(domain::EntryBuffer::apply("t", {{"entries"}, {Blob{bytes}}}, out));
  const auto stored = std::make_shared<state::MemoryState>(GraphId{});
  BRAID_TRY(stored->apply(writes, {position}));
  const commit::DomainView view(state::StateView(stored), "work", position);
  domain::EntryBuffer buffer(view, "t");
  domain::OrderedSet set(buffer, "L");
  for (int i = 0; i < 40; ++i) BRAID_TRY(set.insert(std::to_string(i)));
  for (int i = 0; i < 80; ++i) {
    BRAID_ASSIGN(const auto first, set.first());
    BRAID_TRY(set.erase(first.value_or("")));
  }
  set.flush();
  return Unit{};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(work::decode_item(bytes));
  static_cast<void>(use_entries(bytes));
  return 0;
}

}  // namespace braid
