// SPDX-License-Identifier: Apache-2.0
// Any bytes are read or refused as what describes a partly copied file: the key list of an image,
// the copied keys of a state store, and the trailer of a partial copy.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "storage/archive/entry_file.h"
#include "storage/remote/partial_copy.h"
#include "txn/recovery/lazy_state.h"

namespace braid {
namespace {

void read_as_key_list(const archive::Folder& folder, std::string_view bytes) {
  archive::BlockWriter writer(folder, "image");
  for (const std::string_view entry : {"\1a\2x", "\1r\2y", "\1t\2z"})
    if (!writer.add(0, entry)) std::abort();
  if (!writer.add_appendix(bytes)) std::abort();
  const auto parts = archive::ImageParts::open(folder, *writer.finish());
  if (!parts) return;
  if (parts->part_of(bytes) >= parts->count()) std::abort();
  std::string values;
  const Status read = parts->read(0, parts->count() - 1, [&values](state::StateWrite& entry) {
    values += entry.value.value_or("");
    return Status(Unit{});
  });
  if (!read || values != "xyz") std::abort();
}

void read_as_copied_keys(std::string_view bytes) {
  const auto copied = recovery::CopiedKeys::decode(bytes);
  if (!copied) return;
  std::string_view previous_end;
  for (const auto& [begin, end] : copied->ranges) {
    const bool touches = !previous_end.empty() && begin <= previous_end;
    if (begin > end || touches || copied->first_missing(begin) != end) std::abort();
    previous_end = end;
  }
  if (recovery::CopiedKeys::decode(copied->encode())->ranges != copied->ranges) std::abort();
}

void read_as_trailer(env::FileSystem& files, std::string_view bytes) {
  const std::string copy = std::string(shared::PartialCopy::kBlockBytes, 0).append(bytes);
  if (!env::replace_file(files, "/a/copy", copy)) std::abort();
  const auto sizes = shared::PartialCopy::sizes_of(files, "/a/copy");
  if (sizes && sizes->object_bytes >= copy.size()) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  env::MemoryFileSystem files;
  const env::Env& real = env::real_env();
  env::Env memory{files, real.clock, real.random, real.workers};
  if (!files.create_directory("/a")) std::abort();

  read_as_key_list({memory, "/a"}, bytes);
  read_as_copied_keys(bytes);
  read_as_trailer(files, bytes);
  return 0;
}

}  // namespace braid
