// SPDX-License-Identifier: Apache-2.0
// A spill file in the graph's directory, which the first append() creates. No record ever names it:
// it is removed with this object, or is swept.
// Layer: fragments. Threads: as env::SpillFile.
#pragma once

#include "base/env/record_sorter.h"
#include "storage/fragments/fragment_store.h"

namespace braid::fragments {

class RunFile final : public env::SpillFile {
 public:
  RunFile(FragmentStore& store, const Ulid& id)
      : store_(store), operation_(std::in_place, store, id) {}
  ~RunFile() override;

  Result<std::uint64_t> append(std::string_view bytes) override;
  Result<std::string> read(std::uint64_t offset, std::size_t size) const override;
  /// Removes the name now. The file stays readable.
  void detach() override;

 private:
  FragmentStore& store_;
  /// Lasts while the file has a name (G4).
  std::optional<FragmentStore::Operation> operation_;
  std::string path_;
  std::unique_ptr<env::File> file_;
  std::uint64_t size_bytes_ = 0;
};

/// One file serves all passes of the sorter.
inline env::RecordSorter::NextFile spill_to(FragmentStore& store, const Ulid& id) {
  return [file = std::make_shared<RunFile>(store, id)] { return file; };
}

}  // namespace braid::fragments
