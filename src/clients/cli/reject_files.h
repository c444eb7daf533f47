// SPDX-License-Identifier: Apache-2.0
// The files of `braid load --rejects`: the bad rows of each input, and one file with the reasons.
// Layer: cli.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/operations/call.h"

namespace braid::cli {

/// A file is replaced only when there is a row to save in it.
class RejectFiles final : public ops::Rejects {
 public:
  RejectFiles(env::FileSystem& files, std::string path, const std::vector<std::string>& inputs);

  /// Fails if the path is an input or cannot be a file.
  Status check() const;
  /// Writes the row at once, so that a full disk ends the load before its commit.
  Status add(const BadRow& row) override;
  /// Makes the rows so far durable. An error is returned by the next add() or complete().
  void sync() override;
  /// Also reports the rows. That is not part of the receipt, which a retry must repeat.
  void finish(const ops::Call& call) override;

 private:
  struct Output {
    std::string path = {};
    std::uint64_t size_bytes = 0;
    std::uint64_t lines = 0;
    std::unique_ptr<env::File> file = {};
  };

  /// Empties the files of an earlier load if there were no bad rows.
  Status complete();
  /// The number of rows and their files, and as text the first reasons.
  ops::Notice summary() const;
  bool discards_rows() const { return path_ == "/dev/null"; }
  std::vector<std::string> paths() const;
  Status check_path(const std::string& path) const;
  std::string numbered_path(std::size_t number, bool is_csv) const;
  /// Removes the numbered files that the reasons of an earlier load refer to, except inputs.
  Status remove_earlier_files();
  Status open(Output& output);
  Status append_line(Output& output, std::string_view text);

  env::FileSystem& files_;
  const std::string path_;
  /// The device and inode of each input.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> inputs_;
  /// By the index of the input and the name of its table. Only `current_` is open.
  std::map<std::pair<std::size_t, std::string>, Output> outputs_;
  Output* current_ = nullptr;
  Output reasons_;
  std::string first_reasons_;
  std::uint64_t row_count_ = 0;
  bool is_synced_ = true;
  Status status_ = Unit{};
};

}  // namespace braid::cli
