// SPDX-License-Identifier: Apache-2.0
// An operation and the values of its fields.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/query_types.h"
#include "engine/operations/operation.h"
#include "engine/operations/text/error_text.h"

namespace braid::engine {
class Session;
}  // namespace braid::engine

namespace braid::ops {

/// Consecutive file names, and the settings that apply to them.
struct FileGroup {
  struct Setting {
    /// Field::name.
    std::string_view name;
    std::string value;
  };
  std::vector<std::string> files;
  std::vector<Setting> settings;
  /// load::InputPaths::locations, if a client has expanded the names.
  std::map<std::string, std::string> locations = {};
};

class Arguments {
 public:
  /// `operation` must outlive this object.
  explicit Arguments(const Operation& operation) : operation_(&operation) {}

  const Operation& operation() const { return *operation_; }
  /// False for a field that the operation does not declare.
  bool has(const Field& field) const { return values_.contains(field.name); }
  /// The value, or the field's default value if it is absent. That of set_value() is JSON.
  std::string text(const Field& field) const;
  /// All values of a repeated field, in order.
  std::vector<std::string> texts(const Field& field) const;
  /// text() as an unsigned integer; nothing if it is not one.
  std::optional<std::uint64_t> number(const Field& field) const;
  /// What set_value() was given; null if the field is absent or was given as text.
  const Value* value(const Field& field) const;

  /// Replaces the values of a field. A flag has none.
  void set(const Field& field, std::vector<std::string> values = {});
  /// For a field of type kJson. The value keeps the types that JSON lacks, such as dates.
  void set_value(const Field& field, Value value);
  void erase(const Field& field) { values_.erase(std::string(field.name)); }

  /// Checks that each value fits its field. `bad_request`.
  Status check_values() const;
  /// Checks Field::needs, Field::excludes and Operation::check. `bad_request`.
  Status check_together() const;

  /// Whether the user gave --as. Otherwise its value is the operating system user.
  bool is_actor_stated = false;

  /// Set if the operation has a file list. The first group has no files, only the settings of all.
  std::vector<FileGroup> file_groups;
  /// The client's working directory.
  std::string directory;

  std::optional<Cancellation> cancellation;
  /// Set by a procedure: WriteOptions::resolved for the field with Field::is_revision.
  std::optional<CommitId> resolved;
  /// Set by the shell: the statement as the user typed it, for error positions.
  std::optional<Source> statement;
  /// Set by the shell: the parameters to use if no field gives any.
  Parameters parameters;
  /// Set by the shell for a statement: provides the graph, and closes it later.
  engine::Session* session = nullptr;

 private:
  struct Given {
    std::vector<std::string> words = {};
    std::optional<Value> value = {};
  };

  const Operation* operation_;
  std::map<std::string, Given, std::less<>> values_;
};

/// `bad_request` {option}, for the field that is spelled so.
Error invalid_field(std::string_view spelled, std::string_view problem);

}  // namespace braid::ops
