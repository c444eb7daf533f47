// SPDX-License-Identifier: Apache-2.0
// Fragments that a merge takes from another branch. Each gets a name of the merge's operation, so
// a name still belongs to one commit, and either name can be deleted without the other.
#include <string>
#include <tuple>

#include <fmt/format.h>

#include "base/env/hard_link.h"
#include "storage/fragments/fragment_store.h"
#include "storage/table/value_file.h"

namespace braid::fragments {
namespace {

/// Links or copies a file. `to` never names incomplete data. Does not sync the directory.
Status duplicate_file(env::FileSystem& files, const std::string& from, std::string_view bytes,
                      const std::string& to) {
  if (env::try_hard_link(files, from, to)) {
    BRAID_ASSIGN(const auto file, files.open(to, env::OpenMode::kRead));
    return file->sync();
  }
  const std::string unfinished = to + ".tmp";
  {
    BRAID_ASSIGN(const auto file, files.open(unfinished, env::OpenMode::kCreateNew));
    BRAID_TRY(file->write_at(0, bytes));
    BRAID_TRY(file->sync());
  }
  return files.rename(unfinished, to);
}

}  // namespace

Result<table::Pin> FragmentStore::adopt(const Ulid& operation, std::size_t ordinal,
                                        const table::Pin& source,
                                        const std::shared_ptr<const schema::RecordType>& type,
                                        bool is_edge) {
  // Damage must not spread to another branch. The value files are shared, and not copied.
  BRAID_ASSIGN(const auto rows, fragment(source, type, is_edge));
  BRAID_TRY(rows->value_files().empty() ? check_whole(source) : check_own_bytes(source));
  BRAID_ASSIGN(const auto mapped, map(source));
  table::Pin pin = source;
  pin.object = fmt::format("{}-{}.arrow", operation.to_string(), ordinal);
  const std::string path = path_of(pin.object);
  BRAID_TRY(make_folders(fragments_, path));
  BRAID_TRY(duplicate_file(files_, path_of(source.object), mapped->bytes(), path));
  BRAID_TRY(files_.sync_directory(env::parent_of(path)));       // G3
  std::ignore = adopt_indexes(source, pin, rows->is_packed());  // G5
  if (is_edge && !rows->is_packed()) std::ignore = write_index(pin, type);
  return pin;
}

// Index files identify their fragment by its digest. The exceptions are topologies, which depend on
// log positions, and the adjacency of a fragment that is not packed, which holds its name.
Status FragmentStore::adopt_indexes(const table::Pin& source, const table::Pin& adopted,
                                    bool is_packed) {
  const auto stem_of = [this](const table::Pin& pin) {
    const std::string adjacency = index_path_of(pin.object);
    return adjacency.substr(0, adjacency.rfind('.') + 1);
  };
  const std::string stem = stem_of(source);
  BRAID_ASSIGN(const auto names, files_.list(env::parent_of(stem)));
  for (const std::string& name : names) {
    const std::string from = env::join(env::parent_of(stem), name);
    const bool is_reusable = name.ends_with(".idx") || (is_packed && name.ends_with(".adj"));
    if (!is_reusable || !from.starts_with(stem)) continue;
    const std::string to = stem_of(adopted) + from.substr(stem.size());
    BRAID_TRY(make_folders(indexes_, to));
    if (env::try_hard_link(files_, from, to)) continue;
    BRAID_ASSIGN(const auto mapped, files_.map(from));
    BRAID_TRY(put_index(to, mapped->bytes()));
  }
  return Unit{};
}

}  // namespace braid::fragments
