// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/packing.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/util/ascii.h"

namespace braid::archive {
namespace {

constexpr std::string_view kBaseMark = "base-";

Status read_base(const ArchivedLog& log, const Manifest& packed, Generation& base) {
  if (base.record == Position{}) return Unit{};
  BRAID_ASSIGN(const log::Record record, log::read_one(log, base.record));
  BRAID_ASSIGN(base.manifest, manifest_of(record));
  const std::vector<FileRef> shared = packed.files();
  for (const FileRef& file : base.manifest.files()) {
    if (std::ranges::find(shared, file) == shared.end()) BRAID_TRY(log.folder().check(file));
  }
  return Unit{};
}

}  // namespace

std::string packed_image_kind(Position base) {
  return std::string(kBaseMark) + std::to_string(base.value) + ".image";
}

std::optional<Position> base_record_of(const Manifest& manifest) {
  const std::string& name = manifest.image.name;
  const std::size_t mark = name.find(kBaseMark);
  if (mark == std::string::npos) return std::nullopt;
  return Position{base::leading_number<std::uint64_t>(name.substr(mark + kBaseMark.size()))};
}

Position last_reduction(const Generation& generation) {
  return base_record_of(generation.manifest).value_or(generation.record);
}

bool is_of_packed_image(const Error& error) {
  const std::string* const file = error.detail("file");
  return (error.code() == ErrorCode::corrupt || error.code() == ErrorCode::io_error) &&
         file != nullptr && is_packed_image(*file);
}

Result<std::shared_ptr<const Generation>> replay_base(const ArchivedLog& log) {
  std::shared_ptr<const Generation> found = log.generation();
  if (const std::optional<Position> record = base_record_of(found->manifest)) {
    const auto base = std::make_shared<Generation>();
    base->record = *record;
    const Status read = read_base(log, found->manifest, *base);
    if (!read && read.error().code() != ErrorCode::corrupt) return read.error();
    if (read) found = base;
  }
  return found;
}

}  // namespace braid::archive
