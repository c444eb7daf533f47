// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/found_manifest.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "storage/archive/packing.h"
#include "storage/archive/record_file.h"
#include "storage/state/registry.h"

namespace braid::archive {
namespace {

Result<FileRef> measure_file(const Folder& folder, const std::string& name) {
  BRAID_ASSIGN(const auto mapped, folder.env.files.map(folder.path_of(name)));
  return FileRef{name, mapped->bytes().size(), base::sha256(mapped->bytes())};
}

Status add_record_file(const Folder& folder, const FileRef& found, Manifest& manifest) {
  BRAID_ASSIGN(const auto file, BlockFile::open(folder, found));
  const Position first = manifest.up_to.last.next();
  // The witnesses are the first and the last record that still has each kind of section.
  std::map<std::uint16_t, std::pair<Position, Position>> kinds;
  for (const BlockFile::Block& block : file->blocks()) {
    if (block.key != manifest.up_to.last.next().value)
      return damaged(file->path(), "does not continue the archive");
    BRAID_ASSIGN(const std::string raw, file->read(block));
    BRAID_ASSIGN(const auto records, decode_records(raw, Position{block.key}));
    for (const log::Record& record : records) {
      manifest.up_to = {record.position, record.hash, record.epoch, record.time_ms};
      for (const log::Section& section : record.sections) {
        if (section.reduced) continue;
        const auto range = kinds.try_emplace(section.tag, record.position, Position{}).first;
        range->second.second = record.position;
      }
    }
  }
  std::set<Position> witnesses;
  for (const auto& [tag, range] : kinds) witnesses.insert({range.first, range.second});
  manifest.records.push_back(
      {found, first, manifest.up_to.last, {witnesses.begin(), witnesses.end()}});
  return Unit{};
}

}  // namespace

Result<Manifest> manifest_from_files(const Folder& folder) {
  BRAID_ASSIGN(std::vector<std::string> names, folder.list());
  std::ranges::sort(names);
  Manifest manifest;
  manifest.state_format = state::kStateFormat;
  std::vector<Position> images;
  for (const std::string& name : names) {
    if (!name.starts_with('0') || name.ends_with(".keys")) continue;
    BRAID_ASSIGN(const FileRef file, measure_file(folder, name));
    if (name.ends_with(".records")) BRAID_TRY(add_record_file(folder, file, manifest));
    if (!name.ends_with(".image")) continue;
    manifest.image = file;
    std::from_chars(name.data(), name.data() + name.size(), images.emplace_back().value);
  }
  if (images.size() == 2 && base_record_of(manifest)) images.erase(images.begin());
  if (images.size() == 1 && images.front() == manifest.up_to.last) return manifest;
  return damaged(folder.path, "is not one whole archive");
}

}  // namespace braid::archive
