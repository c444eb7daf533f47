// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/package.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::xlsx {
namespace {

// Deflate can reach 1,000 to 1. Sheets stay far below that, because each cell has its own address.
constexpr std::uint64_t kExpansionMax = 200;
constexpr std::uint64_t kFreeExpansionBytes = std::uint64_t{16} << 20U;
constexpr std::size_t kXmlTextBytesMax = std::size_t{4} << 20U;

/// Without case, backslashes, "." and "..".
std::string normal_part_name(std::string_view path) {
  std::vector<std::string> steps;
  while (!path.empty()) {
    std::string step(path.substr(0, path.find_first_of("/\\")));
    path.remove_prefix(std::min(step.size() + 1, path.size()));
    std::ranges::transform(step, step.begin(), base::to_lower);
    if (step == ".." && !steps.empty()) steps.pop_back();
    if (!step.empty() && step != "." && step != "..") steps.push_back(std::move(step));
  }
  return join_words(steps, "/");
}

}  // namespace

Result<Package> Package::open(const env::FileHandle& file, const Input& input) {
  BRAID_ASSIGN(const std::uint64_t file_bytes, file.size());
  Package package(zip_open(file.path().c_str(), ZIP_RDONLY, nullptr), input);
  zip_t* const archive = package.archive_.get();
  if (archive == nullptr) return damaged_workbook("it is not a complete zip archive");
  const auto count = static_cast<zip_uint64_t>(zip_get_num_entries(archive, 0));
  const std::uint64_t bytes_max = kFreeExpansionBytes + (kExpansionMax * file_bytes);
  std::uint64_t bytes = 0;
  for (zip_uint64_t i = 0; i < count; ++i) {
    zip_stat_t entry = {};
    if (zip_stat_index(archive, i, 0, &entry) != 0) return damaged_workbook(zip_strerror(archive));
    if (entry.size > bytes_max - bytes) {
      return Error(ErrorCode::resource_limit,
                   fmt::format("the zip archive expands to more than {} times its size",
                               kExpansionMax))
          .with("limit", bytes_max)
          .with("remedy", "save each sheet as CSV");
    }
    bytes += entry.size;
    if (!package.entries_.emplace(normal_part_name(entry.name), i).second)
      return damaged_workbook("it has two parts named " + excerpt_of(entry.name));
  }
  return package;
}

bool Package::has(const std::string& part) const { return entries_.contains(part); }

Result<std::unique_ptr<XmlReader>> Package::read(const std::string& part) const {
  const auto found = entries_.find(part);
  if (found == entries_.end()) return damaged_workbook("it lacks the part " + excerpt_of(part));
  zip_stat_t entry = {};
  zip_file_t* const opened = zip_stat_index(archive_.get(), found->second, 0, &entry) == 0
                                 ? zip_fopen_index(archive_.get(), found->second, 0)
                                 : nullptr;
  if (opened == nullptr) return damaged_workbook(zip_strerror(archive_.get()));
  auto bytes = [file = std::shared_ptr<zip_file_t>(opened, zip_fclose), left = entry.size,
                input = input_](char* out, std::size_t size) mutable -> Result<std::size_t> {
    BRAID_TRY(input->poll());
    const zip_int64_t count = zip_fread(file.get(), out, size);
    if (count < 0) return damaged_workbook(zip_file_strerror(file.get()));
    if (std::cmp_greater(count, left)) return damaged_workbook("a part exceeds its stated size");
    left -= static_cast<zip_uint64_t>(count);
    return static_cast<std::size_t>(count);
  };
  auto xml = std::make_unique<XmlReader>(std::move(bytes), input_->name + '/' + excerpt_of(part),
                                         XmlOptions{.text_bytes_max = kXmlTextBytesMax});
  BRAID_TRY(xml->next_child(0));
  return xml;
}

Result<std::map<std::string, Relationship>> Package::relationships(const std::string& part) const {
  const std::string folder = part.substr(0, part.rfind('/') + 1);
  const std::string list = folder + "_rels/" + part.substr(folder.size()) + ".rels";
  std::map<std::string, Relationship> out;
  if (!has(list)) return out;
  BRAID_ASSIGN(const auto xml, read(list));
  std::uint64_t bytes = 0;
  const auto add = [&](const XmlEvent& link) {
    const std::string id(link.attribute("Id").value_or(""));
    const std::string type(link.attribute("Type").value_or(""));
    std::string target(link.attribute("Target").value_or(""));
    if (!target.starts_with('/')) target.insert(0, folder);
    out[id] = {type.substr(type.rfind('/') + 1), normal_part_name(target)};
    bytes += (2 * sizeof(Relationship)) + id.size() + type.size() + target.size();
    return check_held_bytes(bytes, *input_, "relationships");
  };
  BRAID_TRY(for_each_child(*xml, 1, add));
  return out;
}

Error damaged_workbook(std::string_view cause) {
  return Error(ErrorCode::parse_error, fmt::format("cannot read the file as xlsx: {}", cause))
      .with("remedy", "copy it again, save it again as xlsx, or save each sheet as CSV");
}

Status check_held_bytes(std::uint64_t bytes, const Input& input, std::string_view what) {
  if (bytes <= input.memory_bytes) return Unit{};
  return Error(ErrorCode::resource_limit,
               fmt::format("the {} of the workbook do not fit in memory", what))
      .with("limit", input.memory_bytes)
      .with("remedy", "raise <memory>, or save each sheet as CSV"_refs);
}

}  // namespace braid::tabular::xlsx
