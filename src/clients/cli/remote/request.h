// SPDX-License-Identifier: Apache-2.0
// A command as a server receives it, from frames or from JSON fields.
// Layer: cli.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_handle.h"
#include "clients/cli/command.h"
#include "clients/cli/remote/frames.h"

namespace braid::cli::remote {

/// The input files of a request, in temporary files without names. Their names are only labels.
class CarriedInputs {
 public:
  /// A stream, unlike a file, is read only once by the command.
  Status begin(const std::string& name, bool is_stream);
  /// These apply to the input that was begun last.
  Status append(std::string_view bytes);
  Status fail(Error error);

  bool contains(const std::string& name) const { return inputs_.contains(name); }
  LoadSource source(const std::string& name) const;

 private:
  struct Input {
    std::shared_ptr<const env::FileHandle> file = {};
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    bool has_path = false;
    /// The client met it after the last byte.
    std::optional<Error> error = {};
  };

  std::map<std::string, Input> inputs_;
  std::string last_;
};

struct Terminal {
  bool can_ask = false;
  bool shows_output = false;
  bool has_colours = false;
};

struct CommandRequest {
  Arguments arguments;
  CarriedInputs inputs = {};
  Terminal terminal = {};
  /// The entries of --output, if it is a directory of the client.
  std::optional<Parts> output_listing = {};
};

Result<CommandRequest> read_request(const Command& command, const ReadBytes& read);

/// Such as "/commands/work/claim".
std::string path_of(const Command& command);
/// The option of input_fields() with this name, if the command reads a list of files.
const Field* file_setting(const Command& command, std::string_view name);
/// The positional argument that --from-file turns into a file name.
bool is_file_value(const Command& command, const Field& option);

inline constexpr Field kFromFileOption{.name = "base64"};
inline constexpr Field kOutputOption{.name = "output"};
inline constexpr Field kRejectsOption{.name = "rejects"};
inline constexpr Field kFollowOption{.name = "follow"};

}  // namespace braid::cli::remote
