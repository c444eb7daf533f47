// SPDX-License-Identifier: Apache-2.0
// Secondary index files: `objects/index/<2 hex>/<operation>-<ordinal>.<16 hex>.idx`.
#include <charconv>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/env/caching_file_system.h"
#include "storage/fragments/fragment_store.h"
#include "storage/index/index_store.h"
#include "storage/index/secondary.h"

namespace braid::fragments {

class FragmentStore::SecondaryFiles final : public index::IndexDirectory {
 public:
  explicit SecondaryFiles(FragmentStore& store) : store_(store) {}

  std::string path(const table::Pin& pin, std::uint64_t index) const override {
    return fmt::format("{}{:016x}.idx", stem_of(pin), index);
  }

  Result<std::shared_ptr<const env::MappedFile>> map(const table::Pin& pin, std::uint64_t index,
                                                     bool is_whole) const override {
    return is_whole ? store_.files_.map(path(pin, index))
                    : env::map_partly(store_.files_, path(pin, index));
  }

  bool is_remote() const override { return env::cache_of(store_.files_) != nullptr; }

  Status write(const table::Pin& pin, std::uint64_t index, std::string_view bytes) override {
    return store_.replace_index(path(pin, index), bytes);
  }

  Result<std::vector<std::uint64_t>> list(const table::Pin& pin) const override {
    const std::string stem = stem_of(pin);
    const std::string folder = env::parent_of(stem);
    std::vector<std::uint64_t> found;
    const auto names = store_.files_.list(folder);
    if (!names && names.error().code() == ErrorCode::not_found) return found;
    if (!names) return names.error();
    for (const std::string& name : *names) {
      const std::string file = env::join(folder, name);
      if (!file.starts_with(stem)) continue;
      std::uint64_t index = 0;
      std::from_chars(file.data() + stem.size(), file.data() + file.size(), index, 16);
      if (file == path(pin, index)) found.push_back(index);
    }
    return found;
  }

 private:
  // The path of the adjacency file, up to and including its last dot.
  std::string stem_of(const table::Pin& pin) const {
    const std::string adjacency = store_.index_path_of(pin.object);
    return adjacency.substr(0, adjacency.rfind('.') + 1);
  }

  FragmentStore& store_;
};

std::shared_ptr<index::IndexStore> FragmentStore::open_secondary() {
  return std::make_shared<index::IndexStore>(std::make_unique<SecondaryFiles>(*this));
}

Status FragmentStore::write_secondary(const table::Pin& pin,
                                      const std::shared_ptr<const schema::RecordType>& type,
                                      bool is_edge) {
  for (const table::IndexDefinition& definition : table::indexes_of(*type)) {
    if (!definition.has_files()) continue;
    BRAID_ASSIGN(const auto mapped, map(pin));
    BRAID_ASSIGN(const auto rows,
                 table::Fragment::open(mapped->bytes(), mapped, type, is_edge, {}, blobs()));
    BRAID_TRY(secondary_->create({pin, *rows, *type, definition}));
  }
  return Unit{};
}

Result<bool> FragmentStore::search(const table::Image& image,
                                   const table::ValueSearch& wanted) const {
  BRAID_TRY(index::search(image, wanted, *secondary_));
  return true;
}

}  // namespace braid::fragments
