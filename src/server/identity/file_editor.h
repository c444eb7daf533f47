// SPDX-License-Identifier: Apache-2.0
// Adds and revokes credentials in an identity file, keeping its comments and layout.
// Layer: identity. Threads: one. Editors of one file exclude each other, also across processes.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "server/identity/identity_file.h"

namespace braid::identity {

class FileEditor {
 public:
  /// The file need not exist. `locked` while another editor has it.
  static Result<FileEditor> open(env::Env& env, std::string path);

  const IdentityFile& file() const { return file_; }
  /// `entry` has the fields `id` and `actor`, and any others but the secret. Returns the token.
  Result<std::string> add_token(Value::Object entry);
  /// Returns the text of the client's key file.
  Result<std::string> add_key(Value::Object entry, std::string_view algorithm);
  /// For an Ed25519 key that the client generated.
  Status add_public_key(Value::Object entry, std::string_view text);
  /// `not_found`.
  Status revoke(const std::string& id);
  /// Replaces the file atomically. A new file is readable only by its owner.
  Status save();

  std::string random_bytes(std::size_t size);

 private:
  FileEditor(env::Env& env, std::string path) : env_(&env), path_(std::move(path)) {}
  const Credential* find(std::string_view id) const;
  Status add_credential(std::string_view section, const Value::Object& entry);
  Status prepend(std::string_view section, const Value& item);
  /// `edited` is the text with that one change. If it means anything else, as it does for a file
  /// in JSON, the file is written anew.
  Status set_field(std::string_view name, Value value, std::string edited);
  Status adopt(std::string text);

  env::Env* env_;
  std::string path_;
  std::unique_ptr<env::FileLock> lock_;
  std::string text_;
  Value::Object fields_;
  IdentityFile file_;
};

}  // namespace braid::identity
