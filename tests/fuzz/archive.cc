// SPDX-License-Identifier: Apache-2.0
// Any bytes are read or refused as a manifest, a block of records or entries, or an archive file.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "storage/archive/entry_file.h"
#include "storage/archive/record_file.h"
#include "storage/state/registry.h"
#include "txn/history/stored_totals.h"

namespace braid {

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto manifest = archive::decode_manifest(bytes);
  if (manifest && archive::encode(*manifest) != bytes) std::abort();
  const auto records = archive::decode_records(bytes, Position{1});
  if (records && records->back().position.value != records->size()) std::abort();
  static_cast<void>(archive::decode_entries(bytes).ok());

  log::Record reduced;
  reduced.sections.push_back({.tag = state::number_of(state::SectionTag::changes),
                              .body = std::string(bytes),
                              .reduced = true});
  const auto totals = history::stored_totals(reduced);
  if (totals && history::encode_totals(*totals).size() != size) std::abort();

  env::MemoryFileSystem files;
  const env::Env& real = env::real_env();
  env::Env memory{files, real.clock, real.random, real.workers};
  if (!files.create_directory("/a") || !env::replace_file(files, "/a/f", bytes)) std::abort();
  const archive::Folder folder{memory, "/a"};
  const archive::FileRef file{"f", size, base::sha256(bytes)};
  static_cast<void>(archive::read_entries(folder, file, [](auto&) { return Status(Unit{}); }).ok());
  static_cast<void>(archive::check_records(folder, {file, Position{1}, Position{2}}, {}).ok());
  return 0;
}

}  // namespace braid
