// SPDX-License-Identifier: Apache-2.0
// The arguments and input files of an operation, from the fields of a JSON request.
// Layer: api. Threads: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/spool.h"
#include "braid/graph_types.h"
#include "engine/api/route.h"
#include "engine/operations/arguments.h"

namespace braid::api {

/// The input files of a request, in temporary files without names. Their names are only labels.
class CarriedInputs {
 public:
  /// A stream, unlike a file, is read only once by the command.
  Status begin(const std::string& name, bool is_stream);
  /// These apply to the input that was begun last. Requires: there is one.
  Status append(std::string_view bytes);
  void fail(Error error);
  /// Adds an input of this process, which is not copied. Without a path, it is read only once.
  void lend(const LoadSource& input) { lent_[input.name] = input; }

  bool is_empty() const { return inputs_.empty(); }
  bool contains(const std::string& name) const { return inputs_.contains(name); }
  LoadSource source(const std::string& name) const;

 private:
  struct Input {
    std::shared_ptr<env::Spool> spool = {};
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    bool has_path = false;
    /// The client met it after the last byte.
    std::optional<Error> error = {};
  };

  std::map<std::string, Input> inputs_;
  std::map<std::string, LoadSource> lent_;
  std::string last_;
  std::shared_ptr<env::SpaceCharge> space_;
};

struct CommandRequest {
  ops::Arguments arguments;
  CarriedInputs inputs = {};
};

std::vector<Field> fields_of(const ops::Operation& command);
/// Requires: the fields have the types of fields_of(). The values are not checked yet.
/// `is_extended`: a field of any type is extended JSON.
Result<CommandRequest> request_of(const ops::Operation& command, const Value::Object& fields,
                                  bool is_extended = false);

/// Such as "/commands/work/claim".
std::string command_path(const ops::Operation& command);
/// The field of ops::input_fields() with this name, if the operation reads a list of files.
const ops::Field* file_setting(const ops::Operation& command, std::string_view name);
/// The positional argument that --from-file turns into a file name.
bool is_file_value(const ops::Operation& command, const ops::Field& option);

inline constexpr ops::Field kFromFileOption{.name = "base64"};
inline constexpr ops::Field kOutputOption{.name = "output"};
inline constexpr ops::Field kRejectsOption{.name = "rejects"};
inline constexpr ops::Field kFollowOption{.name = "follow"};

}  // namespace braid::api
