// SPDX-License-Identifier: Apache-2.0
// A call whose inputs can be read several times and under other names. It passes everything else
// on to the call that it wraps.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/spool.h"
#include "engine/operations/call.h"

namespace braid::ops {

/// The loader takes no type from this name. Stored request digests and row ids contain it.
inline constexpr std::string_view kUnnamedInput = "<unnamed>";

class LoadInputs final : public Call {
 public:
  explicit LoadInputs(Call& outer) : Call(outer.arguments()), outer_(outer) {}

  /// Copies the input unless it is a file. Call it once, before the input is read.
  Status keep(const std::string& path);
  /// Its LoadSource::name.
  std::string name_of(const std::string& path) const;
  void rename(const std::string& path, std::string name) { names_[path] = std::move(name); }
  /// Renames one input to kUnnamedInput. Warnings and rejected rows still have its own name.
  void hide_name(const std::string& path);
  /// The error with that name.
  Error with_own_name(const Error& error) const;
  bool has_rejected_rows() const { return has_rejected_rows_; }

  LoadSource stream_input(const std::string& path) override;
  Result<std::unique_ptr<Rejects>> open_rejects(const std::string& name,
                                                const std::vector<std::string>& inputs) override;
  void notify(const Notice& notice) const override;

  bool holds_graph() const override { return outer_.holds_graph(); }
  env::FileSystem& files() const override { return outer_.files(); }
  Host& host() const override { return outer_.host(); }
  void show_progress(std::string_view text) const override { outer_.show_progress(text); }

 private:
  class NamedRejects;
  struct Kept {
    std::string name;
    /// Null for a file.
    std::shared_ptr<const env::Spool> copy = {};
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    /// Empty unless a temporary file has only this input.
    std::string path = {};
  };

  Result<Graph> reader(OpenOptions open) const override { return outer_.open_unrecovered(open); }
  Status with_writer(const std::function<Status(Graph&)>& body) const override {
    return outer_.write_graph(body);
  }
  Status send_bytes(std::string_view bytes) override { return outer_.reply_bytes(bytes); }
  std::string with_own_name(std::string text) const;

  Call& outer_;
  /// Both by InputFile::path.
  std::map<std::string, Kept> kept_;
  std::map<std::string, std::string> names_;
  std::shared_ptr<env::Spool> last_copy_;
  std::size_t copy_count_ = 0;
  std::string hidden_name_;
  bool has_rejected_rows_ = false;
};

}  // namespace braid::ops
