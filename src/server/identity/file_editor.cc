// SPDX-License-Identifier: Apache-2.0
#include "server/identity/file_editor.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/permissions.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

constexpr std::size_t kGeneratedBytes = 32;

std::string_view line_end_of(std::string_view text) {
  return text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
}

/// Inserts the first item of a top-level YAML list. Requires: the text ends with a line end.
std::string with_item(std::string text, std::string_view section, std::string_view item) {
  const std::string_view line_end = line_end_of(text);
  const std::string title = fmt::format("{}:", section);
  std::size_t start = fmt::format("\n{}", text).find(fmt::format("\n{}", title));
  if (base::without_mark(text).starts_with(title)) start = 0;
  if (start == std::string::npos) {
    start = text.size();
    text.append(title).append(line_end);
  }
  const std::size_t rest = text.find(':', start) + 1;
  if (text.compare(rest, 3, " []") == 0) text.erase(rest, 3);
  start = text.find('\n', start) + 1;
  std::size_t indent = 2;
  for (std::size_t line = start; line < text.size(); line = text.find('\n', line) + 1) {
    const std::size_t first = text.find_first_not_of(" \r", line);
    if (text[first] == '#' || text[first] == '\n') continue;
    if (text[first] == '-') indent = first - line;
    break;
  }
  text.insert(start, fmt::format("{:{}}- {}{}", "", indent, item, line_end));
  return text;
}

}  // namespace

Result<FileEditor> FileEditor::open(env::Env& env, std::string path) {
  if (auto target = env.files.canonical(path)) path = *std::move(target);
  FileEditor editor(env, std::move(path));
  BRAID_ASSIGN(editor.lock_, env.files.try_lock(editor.path_ + ".lock", "braid identity"));
  const auto text = env::read_file(env.files, editor.path_, kIdentityFileBytesMax);
  if (!text && text.error().code() != ErrorCode::not_found) return text.error();
  BRAID_TRY(editor.adopt(text && !base::trim(*text).empty() ? *text : "version: 1\n"));
  return editor;
}

Result<std::string> FileEditor::add_token(Value::Object entry) {
  std::string token = fmt::format("braid_{}", to_base64url(random_bytes(kGeneratedBytes)));
  json::set(entry, "sha256", token_hash(token));
  BRAID_TRY(add_credential("tokens", entry));
  return token;
}

Result<std::string> FileEditor::add_key(Value::Object entry, std::string_view algorithm) {
  const std::string secret = to_base64(random_bytes(kGeneratedBytes));
  if (algorithm == kEd25519) {
    BRAID_ASSIGN(const Key key, Key::ed25519_private(secret));
    BRAID_TRY(add_public_key(entry, to_base64(key.public_bytes())));
  } else {
    json::set(entry, "algorithm", std::string(algorithm));
    json::set(entry, "secret", secret);
    BRAID_TRY(add_credential("keys", entry));
  }
  return json::to_text(json::object({{"id", std::string(text_member(entry, "id"))},
                                     {"audience", file_.audience},
                                     {"algorithm", std::string(algorithm)},
                                     {algorithm == kEd25519 ? "private_key" : "secret", secret}})) +
         '\n';
}

Status FileEditor::add_public_key(Value::Object entry, std::string_view text) {
  BRAID_ASSIGN(const Key key, Key::ed25519_public(text));
  json::set(entry, "algorithm", std::string(kEd25519));
  json::set(entry, "public_key", to_base64(key.public_bytes()));
  return add_credential("keys", entry);
}

Status FileEditor::revoke(const std::string& id) {
  const Credential* const found = find(id);
  if (found == nullptr) {
    return Error(ErrorCode::not_found, "no token or key has this id; see `braid identity list`")
        .with("id", id);
  }
  return found->is_revoked ? Status(Unit{}) : prepend("revoked", id);
}

Status FileEditor::save() {
  const std::string temporary = path_ + ".new";
  if (env_->files.stat(temporary)) BRAID_TRY(env_->files.remove(temporary));
  BRAID_TRY(env::write_private_file(temporary, text_));
  env::copy_owner(path_, temporary);
  // An HMAC secret must not become readable by those who could read the hashes.
  const bool has_secret = std::any_of(file_.keys.begin(), file_.keys.end(),
                                      [](const auto& entry) { return !entry.second.key.ed25519; });
  if (!has_secret || !env::is_world_readable(path_)) env::copy_permissions(path_, temporary);
  BRAID_TRY(env_->files.rename(temporary, path_));
  return env_->files.sync_directory(env::parent_of(path_));
}

std::string FileEditor::random_bytes(std::size_t size) {
  std::string bytes(size, '\0');
  env_->random.fill(bytes.data(), size);
  return bytes;
}

const Credential* FileEditor::find(std::string_view id) const {
  for (const Credentials* const known : {&file_.tokens, &file_.keys}) {
    for (const auto& entry : *known) {
      if (entry.second.id == id) return &entry.second;
    }
  }
  return nullptr;
}

Status FileEditor::add_credential(std::string_view section, const Value::Object& entry) {
  const std::string id(text_member(entry, "id"));
  const Error taken =
      Error(ErrorCode::already_exists, "this id is in use or revoked; choose another")
          .with("id", id);
  if (find(id) != nullptr) return taken;
  if (section == "keys" && file_.audience.empty()) {
    const std::string audience = fmt::format("braid-{}", base::hex(random_bytes(12)));
    BRAID_TRY(set_field("audience", audience,
                        fmt::format("{}audience: {}{}", text_, audience, line_end_of(text_))));
  }
  BRAID_TRY(prepend(section, entry));
  const Credential* const added = find(id);
  return added != nullptr && added->is_revoked ? Status(taken) : Status(Unit{});
}

Status FileEditor::prepend(std::string_view section, const Value& item) {
  Value::List items;
  if (const Value* const old = json::find(fields_, section)) {
    items = old->is<Value::List>() ? *old->as<Value::List>() : Value::List(1, *old);
  }
  items.insert(items.begin(), item);
  return set_field(section, std::move(items), with_item(text_, section, json::to_text(item)));
}

Status FileEditor::set_field(std::string_view name, Value value, std::string edited) {
  json::set(fields_, name, std::move(value));
  std::string expected = json::to_text(fields_);
  const auto root = config::Node::parse(edited, path_);
  const bool is_faithful = root && json::to_text(root->value()) == expected;
  return adopt(is_faithful ? std::move(edited) : std::move(expected));
}

Status FileEditor::adopt(std::string text) {
  if (!text.ends_with('\n')) text += line_end_of(text);
  BRAID_ASSIGN(file_, IdentityFile::parse(text, path_));
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, path_));
  fields_ = *root.value().as<Value::Object>();
  text_ = std::move(text);
  return Unit{};
}

}  // namespace braid::identity
