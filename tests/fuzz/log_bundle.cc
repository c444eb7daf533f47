// SPDX-License-Identifier: Apache-2.0
// Whatever a bundle holds, a reader gets the log's own entries from it, or none. Each byte of the
// input adds to the bundle an entry of the log, an entry of a log that has diverged, or raw bytes.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <zstd.h>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "base/util/coding.h"
#include "storage/remote/entry.h"
#include "storage/remote/log_bundles.h"

namespace braid {
namespace {

constexpr std::size_t kLoggedEntries = 40;

/// The first `common` entries of `log`, followed by new ones.
std::vector<store::SlotEntry> continued(std::vector<store::SlotEntry> log, std::size_t common) {
  log.resize(common);
  shared::EntryHeader header;
  header.slot = {1, 0};
  header.first = Position{1};
  header.stamp.format = 1;
  if (!log.empty()) header = shared::decode_entry_header(log.back().slot, log.back().bytes)->next();
  while (log.size() < kLoggedEntries) {
    const std::vector<log::RecordDraft> records{
        {.type = 1,
         .sections = {log::make_section(1, std::to_string(common), env::system_random())}}};
    std::string bytes = shared::encode_entry(header, records);
    log.push_back({header.slot, std::move(bytes)});
    header = header.next();
  }
  return log;
}

struct BundledLog {
  BundledLog() {
    for (const store::SlotEntry& entry : entries)
      if (!stores.log->put_if_absent(entry.slot, entry.bytes)) std::abort();
  }

  env::MemoryFileSystem files;
  env::Env memory{files, env::real_env().clock, env::system_random(), env::thread_workers()};
  store::Stores stores = *store::connect(memory, "/log", store::Creation::kCreate);
  std::vector<store::SlotEntry> entries = continued({}, 0);
  std::vector<store::SlotEntry> diverged = continued(entries, kLoggedEntries / 2);
};

std::string bundle_from(std::string_view choices, const BundledLog& log) {
  base::ByteWriter raw;
  for (base::ByteReader in(choices); in.remaining() > 0;) {
    const std::size_t choice = in.u8();
    if (choice >= 2 * kLoggedEntries) {
      raw.raw(in.bytes());
      continue;
    }
    const auto& entry =
        (choice < kLoggedEntries ? log.entries : log.diverged)[choice % kLoggedEntries];
    raw.varint(entry.slot.position);
    raw.u32(entry.slot.step);
    raw.bytes(entry.bytes);
  }
  std::string packed(ZSTD_compressBound(raw.size()), 0);
  packed.resize(ZSTD_compress(packed.data(), packed.size(), raw.view().data(), raw.size(), 1));
  return packed;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static BundledLog log;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const Position last{kLoggedEntries};
  const shared::Bundle bundle{.first = Position{1}, .last = last};
  if (!log.stores.objects->put(bundle.key(), bundle_from(input, log))) std::abort();

  const auto read = shared::LogBundles(log.stores, log.memory.workers, {}).read(Position{1}, last);

  if (!read || read->size() > kLoggedEntries) std::abort();
  for (std::size_t i = 0; i < read->size(); ++i)
    if ((*read)[i].bytes != log.entries[i].bytes) std::abort();
  return 0;
}

}  // namespace braid
