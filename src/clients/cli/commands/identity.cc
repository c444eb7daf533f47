// SPDX-License-Identifier: Apache-2.0
// braid identity add-token, add-key, list, revoke
#include <map>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/env/permissions.h"
#include "base/util/coding.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"
#include "server/identity/file_editor.h"

namespace braid::cli::identity_group {
namespace {

std::string check_text(std::string_view value) {
  return base::utf8_end(value) == value.size() ? ops::not_empty(value) : "must be UTF-8";
}

std::string check_attribute(std::string_view value) {
  const std::size_t sign = value.find('=');
  return sign == 0 || sign == std::string_view::npos ? "must be NAME=VALUE" : check_text(value);
}

std::string check_expiry(std::string_view value) {
  if (columnar::parse_date_time(value) || ops::check_duration(value).empty()) return {};
  return "must be a duration such as 30d, or a time such as 2030-01-31T12:00:00Z";
}

constexpr std::string_view kAlgorithms[] = {identity::kEd25519, identity::kHmacSha256};

constexpr Field kFile = ops::argument_field("file", "The identity file");
constexpr Field kRevokedId = ops::argument_field("id", "The id of a token or key");
constexpr Field kActor{.name = "actor",
                       .placeholder = "NAME",
                       .help = "The actor that it identifies",
                       .check = check_text,
                       .is_required = true};
constexpr Field kTenant{.name = "tenant",
                        .placeholder = "NAME",
                        .help = "The actor's tenant",
                        .default_value = identity::kDefaultTenant,
                        .check = check_text};
constexpr Field kGroup{.name = "group",
                       .placeholder = "NAME",
                       .help = "A group of the actor; may be repeated",
                       .check = check_text,
                       .repeats = true};
constexpr Field kHome{.name = "branch",
                      .placeholder = "BRANCH",
                      .help = "Its home branch: the default, and the only one that it may write to",
                      .check = check_text};
constexpr Field kAttribute{.name = "attribute",
                           .placeholder = "NAME=VALUE",
                           .help = "A value for row rules, as JSON or text; may be repeated",
                           .check = check_attribute,
                           .repeats = true};
constexpr Field kExpires{.name = "expires",
                         .placeholder = "WHEN",
                         .help = "When it stops working: a time, or a duration such as 30d",
                         .check = check_expiry};
constexpr Field kId{.name = "id",
                    .placeholder = "ID",
                    .help = "Its id, instead of a random one",
                    .check = check_text};
constexpr Field kAlgorithm{.name = "algorithm",
                           .placeholder = "NAME",
                           .help = "ed25519 or hmac-sha256",
                           .default_value = identity::kEd25519,
                           .choices = kAlgorithms,
                           .excludes = "public_key"};
constexpr Field kOut{.name = "out",
                     .placeholder = "FILE",
                     .help = "Generate a key, and write the client's key file here"};
constexpr Field kPublicKey{.name = "public_key",
                           .type = FieldType::kFile,
                           .placeholder = "FILE",
                           .help = "Add this Ed25519 public key (PEM) instead of generating one"};
constexpr Field kEntryOptions[] = {kFile, kActor,     kTenant,  kGroup,
                                   kHome, kAttribute, kExpires, kId};

/// Waits up to 30 seconds for other commands that edit the file.
Result<identity::FileEditor> open_editor(const Arguments& arguments) {
  env::Mutex mutex;
  env::CondVar timer;
  const env::Lock lock(mutex);
  for (int attempt = 0;; ++attempt) {
    auto editor = identity::FileEditor::open(env::real_env(), arguments.text(kFile));
    if (editor || editor.error().code() != ErrorCode::locked || attempt == 1500) return editor;
    timer.wait_for(mutex, 20'000'000);
  }
}

Value::Object entry_of(const Arguments& arguments, identity::FileEditor& editor) {
  Value::Object entry = json::object(
      {{"id", arguments.has(kId) ? arguments.text(kId) : base::hex(editor.random_bytes(6))},
       {"actor", arguments.text(kActor)},
       {"tenant", arguments.text(kTenant)}});
  const std::vector<std::string> groups = arguments.texts(kGroup);
  if (!groups.empty()) json::set(entry, "groups", Value::List(groups.begin(), groups.end()));
  if (arguments.has(kHome)) json::set(entry, "branch", arguments.text(kHome));
  Value::Object attributes;
  for (const std::string& pair : arguments.texts(kAttribute)) {
    const std::string text = pair.substr(pair.find('=') + 1);
    const auto json = json::parse(text);
    json::set(attributes, pair.substr(0, pair.find('=')), json ? *json : Value(text));
  }
  if (!attributes.names.empty()) json::set(entry, "attributes", std::move(attributes));
  if (arguments.has(kExpires)) {
    const auto instant = columnar::parse_date_time(arguments.text(kExpires));
    const std::int64_t after_ms = ops::duration_of(arguments.text(kExpires)).value_or(0);
    const DateTime expiry =
        instant ? *instant : DateTime{env::real_env().clock.now_ms() + after_ms};
    json::set(entry, "expires", columnar::to_text(expiry));
  }
  return entry;
}

Status run_add_token(Context& context) {
  BRAID_ASSIGN(identity::FileEditor editor, open_editor(context.arguments()));
  Value::Object entry = entry_of(context.arguments(), editor);
  BRAID_ASSIGN(const std::string token, editor.add_token(entry));
  BRAID_TRY(editor.save());
  json::set(entry, "token", token);
  return context.reply(entry, token + '\n');
}

base::MarkedText check_add_key(const Arguments& arguments) {
  return arguments.has(kOut) != arguments.has(kPublicKey) ? ""
                                                          : "give either --out or --public-key";
}

Status run_add_key(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(identity::FileEditor editor, open_editor(arguments));
  Value::Object entry = entry_of(arguments, editor);
  if (arguments.has(kPublicKey)) {
    BRAID_ASSIGN(const std::string text, context.read_input(arguments.text(kPublicKey), 65'536));
    BRAID_TRY(editor.add_public_key(entry, text));
  } else {
    BRAID_ASSIGN(const std::string key_file, editor.add_key(entry, arguments.text(kAlgorithm)));
    BRAID_TRY(env::write_private_file(arguments.text(kOut), key_file));
  }
  BRAID_TRY(editor.save());
  json::set(entry, "audience", editor.file().audience);
  return context.reply(entry);
}

Status run_list(Context& context) {
  const std::string path = context.arguments().text(kFile);
  BRAID_ASSIGN(const std::string text, context.read_input(path, identity::kIdentityFileBytesMax));
  BRAID_ASSIGN(const auto file, identity::IdentityFile::parse(text, path));
  QueryResult rows{{"id", "kind", "actor", "tenant", "groups", "expires", "state", "branch"}, {}};
  const auto home = [](const std::string& name) { return name.empty() ? Value() : Value(name); };
  const auto add = [&](const identity::Credential& credential, std::string_view kind) {
    const identity::Identity& who = credential.identity;
    rows.rows.push_back({credential.id, std::string(kind), who.actor, who.tenant,
                         Value::List(who.groups.begin(), who.groups.end()),
                         credential.expires_ms ? Value(DateTime{*credential.expires_ms}) : Value(),
                         std::string(credential.state(env::real_env().clock.now_ms())),
                         home(who.branch)});
  };
  std::map<std::string_view, const identity::Credential*> tokens;
  for (const auto& entry : file.tokens) tokens.emplace(entry.second.id, &entry.second);
  for (const auto& entry : tokens) add(*entry.second, "token");
  for (const auto& entry : file.keys) add(entry.second, entry.second.key.algorithm());
  for (const identity::Issuer& issuer : file.issuers) {
    rows.rows.push_back(
        {issuer.name, "issuer", fmt::format("{}<{}>", issuer.actor_prefix, issuer.actor_claim),
         issuer.tenant_claim.empty() ? issuer.tenant : fmt::format("<{}>", issuer.tenant_claim),
         Value(), Value(), "active", home(issuer.branch)});
  }
  return context.reply_rows(rows);
}

Status run_revoke(Context& context) {
  const std::string id = context.arguments().text(kRevokedId);
  BRAID_TRY(env::real_env().files.stat(context.arguments().text(kFile)));
  BRAID_ASSIGN(identity::FileEditor editor, open_editor(context.arguments()));
  BRAID_TRY(editor.revoke(id));
  BRAID_TRY(editor.save());
  return context.reply(json::object({{"revoked", id}}));
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "identity",
                      .summary = "Manage a server's tokens and signing keys",
                      .examples = {"braid identity add-token identities.yaml --actor ada"}});
  commands.push_back(
      {.name = "identity add-token",
       .summary = "Generate a bearer token, store its hash and print it once",
       .examples =
           {"braid identity add-token identities.yaml --actor ada --id laptop --expires 30d"},
       .fields = ops::fields(kEntryOptions),
       .run = in_terminal<run_add_token>});
  commands.push_back(
      {.name = "identity add-key",
       .summary = "Add a key for signed requests",
       .examples = {"braid identity add-key identities.yaml --actor scorer --out scorer.key"},
       .fields = ops::fields(kEntryOptions, kAlgorithm, kOut, kPublicKey),
       .check = check_add_key,
       .run = in_terminal<run_add_key>});
  commands.push_back({.name = "identity list",
                      .summary = "Check an identity file, and list its tokens, keys and issuers",
                      .examples = {"braid identity list identities.yaml"},
                      .fields = ops::fields(kFile, ops::kRowFields),
                      .run = in_terminal<run_list>});
  commands.push_back({.name = "identity revoke",
                      .summary = "Revoke a token or key",
                      .examples = {"braid identity revoke identities.yaml laptop"},
                      .fields = ops::fields(kFile, kRevokedId),
                      .run = in_terminal<run_revoke>});
}

}  // namespace braid::cli::identity_group
