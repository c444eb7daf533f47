// SPDX-License-Identifier: Apache-2.0
#include "server/identity/identity_file.h"

#include <set>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/value/base64.h"
#include "base/value/value_text.h"
#include "formats/json/json.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

using config::Node;

constexpr std::size_t kSecretBytesMin = 32;

/// A field that was left blank, as by a template, must not select its default.
Status refuse_blanks(const Node& node) {
  if (node.is_map()) {
    BRAID_ASSIGN(const auto members, node.members());
    for (const auto& [name, member] : members) {
      const bool is_empty_prefix = name == "actor_prefix" && member.value() == Value("");
      if (!is_empty_prefix) BRAID_TRY(refuse_blanks(member));
    }
  } else if (node.is_list()) {
    BRAID_ASSIGN(const auto items, node.items());
    for (const Node& item : items) BRAID_TRY(refuse_blanks(item));
  } else if (const auto text = node.text(); !text || base::trim(*text).empty()) {
    return node.error("this is blank; give a value, write [] for an empty list, or remove it");
  }
  return Unit{};
}

Result<std::string> read_name(const Node& field, std::optional<std::string_view> fallback = {}) {
  BRAID_ASSIGN(std::string name, field.text(fallback));
  if (!is_valid_name(name))
    return field.error("expected 1 to 512 bytes without control characters");
  return name;
}

Result<std::string> read_home(const Node& field) {
  return field.exists() ? read_name(field) : std::string();
}

Result<std::int64_t> read_seconds_as_ms(const Node& field, std::int64_t fallback) {
  BRAID_ASSIGN(const std::int64_t seconds, field.integer(fallback));
  if (seconds < 1 || seconds > 3600) return field.error("expected 1 to 3600 seconds");
  return seconds * 1000;
}

Result<std::vector<std::string>> read_one_or_more(const Node& field) {
  if (!field.exists()) return std::vector<std::string>();
  if (field.is_list()) return field.texts();
  BRAID_ASSIGN(std::string text, field.text());
  return std::vector<std::string>{std::move(text)};
}

Result<std::string> read_public_url(const Node& field) {
  BRAID_ASSIGN(std::string url, field.text(""));
  if (!field.exists()) return url;
  url.erase(url.find_last_not_of('/') + 1);
  if ((url.starts_with("https://") || url.starts_with("http://")) &&
      base::is_alphanumeric_or("-._~:/[]%", url) &&
      std::string_view(":/").find(url[url.find("//") + 2]) == std::string_view::npos) {
    return url;
  }
  return field.error("expected a URL such as https://db.example.com, without a user or a query");
}

class CredentialReader {
 public:
  explicit CredentialReader(const std::vector<std::string>& revoked)
      : revoked_(revoked.begin(), revoked.end()) {}

  Status add_token(const Node& entry, Credentials& tokens) {
    if (entry["token"].exists()) {
      return entry.error(
          "tokens are stored hashed; give `sha256`, or run `braid identity add-token`");
    }
    BRAID_TRY(entry.check_fields(
        {"id", "sha256", "actor", "tenant", "groups", "attributes", "expires", "branch"}));
    BRAID_ASSIGN(std::string hash, entry["sha256"].text());
    hash = base::lower_case(hash);
    if (hash.size() != 64 || hash.find_first_not_of("0123456789abcdef") != std::string::npos) {
      return entry["sha256"].error("expected the token's SHA-256 as 64 hexadecimal digits");
    }
    if (tokens.contains(hash)) return entry["sha256"].error("this token is listed twice");
    BRAID_ASSIGN(Credential token, read(entry, std::string_view(hash).substr(0, 12)));
    token.identity.proof = Identity::Proof::kToken;
    tokens.emplace(std::move(hash), std::move(token));
    return Unit{};
  }

  Status add_key(const Node& entry, Credentials& keys) {
    BRAID_TRY(entry.check_fields({"id", "algorithm", "secret", "public_key", "actor", "tenant",
                                  "groups", "attributes", "expires", "branch"}));
    BRAID_ASSIGN(Credential credential, read(entry, std::nullopt));
    credential.identity.proof = Identity::Proof::kSignature;
    BRAID_ASSIGN(credential.key, read_signing_key(entry, false));
    keys.emplace(credential.id, credential);
    return Unit{};
  }

 private:
  Result<Credential> read(const Node& entry, std::optional<std::string_view> default_id) {
    Credential credential;
    BRAID_ASSIGN(credential.id, read_header_text(entry["id"], default_id));
    if (!ids_.insert(credential.id).second) return entry.error("another token or key has this id");
    credential.is_revoked = revoked_.contains(credential.id);
    Identity& who = credential.identity;
    BRAID_ASSIGN(who.actor, read_name(entry["actor"]));
    BRAID_ASSIGN(who.tenant, read_name(entry["tenant"], kDefaultTenant));
    BRAID_ASSIGN(who.branch, read_home(entry["branch"]));
    who.branch = base::replace_all(std::move(who.branch), "$actor", who.actor);
    BRAID_ASSIGN(who.groups, read_one_or_more(entry["groups"]));
    BRAID_ASSIGN(const auto attributes, entry["attributes"].members());
    for (const auto& [name, node] : attributes) json::set(who.attributes, name, node.value());
    if (const Node expires = entry["expires"]; expires.exists()) {
      BRAID_ASSIGN(const std::string text, expires.text());
      const auto instant = columnar::parse_date_time(text);
      if (!instant) return expires.error("expected a time such as 2030-01-31T12:00:00Z");
      credential.expires_ms = instant->ms;
    }
    return credential;
  }

  std::set<std::string> revoked_;
  std::set<std::string> ids_;
};

Status read_claims(const Node& claims, Issuer& issuer) {
  if (claims.exists()) BRAID_TRY(claims.check_fields({"actor", "tenant", "groups", "attributes"}));
  BRAID_ASSIGN(issuer.actor_claim, claims["actor"].text("sub"));
  BRAID_ASSIGN(issuer.tenant_claim, claims["tenant"].text(""));
  BRAID_ASSIGN(issuer.groups_claim, claims["groups"].text(""));
  BRAID_ASSIGN(const auto attributes, claims["attributes"].members());
  for (const auto& [name, node] : attributes) {
    BRAID_ASSIGN(std::string claim, node.text());
    issuer.attribute_claims.emplace_back(name, std::move(claim));
  }
  return Unit{};
}

Result<Issuer> read_issuer(const Node& entry) {
  BRAID_TRY(
      entry.check_fields({"issuer", "audience", "keys", "jwks_uri", "refresh_seconds",
                          "clock_skew_seconds", "actor_prefix", "tenant", "claims", "branch"}));
  Issuer issuer;
  BRAID_ASSIGN(issuer.name, read_name(entry["issuer"]));
  BRAID_ASSIGN(issuer.audiences, read_one_or_more(entry["audience"]));
  if (issuer.audiences.empty()) return entry.error("give the `audience` that tokens must name");
  BRAID_ASSIGN(issuer.jwks_uri, entry["jwks_uri"].text(""));
  BRAID_ASSIGN(const auto keys, entry["keys"].items());
  for (const Node& jwk : keys) {
    BRAID_ASSIGN(IssuerKey key, jwk.locate(read_issuer_key(jwk.value())));
    issuer.keys.push_back(std::move(key));
  }
  const bool has_uri = !issuer.jwks_uri.empty();
  if (has_uri && !keys.empty()) return entry.error("give either `keys` or `jwks_uri`");
  if (keys.empty() && !is_secure_url(has_uri ? issuer.jwks_uri : issuer.name)) {
    return entry[has_uri ? "jwks_uri" : "issuer"].error(
        "keys are fetched only over https, or over http from localhost; or list them in `keys`");
  }
  BRAID_ASSIGN(issuer.refresh_ms_min, read_seconds_as_ms(entry["refresh_seconds"], 10));
  BRAID_ASSIGN(issuer.clock_skew_ms, read_seconds_as_ms(entry["clock_skew_seconds"], 30));
  BRAID_ASSIGN(issuer.actor_prefix, entry["actor_prefix"].text("principal:"));
  BRAID_ASSIGN(issuer.tenant, read_name(entry["tenant"], kDefaultTenant));
  BRAID_ASSIGN(issuer.branch, read_home(entry["branch"]));
  BRAID_TRY(read_claims(entry["claims"], issuer));
  if (entry["tenant"].exists() && !issuer.tenant_claim.empty()) {
    return entry.error("give either `tenant` or `claims.tenant`");
  }
  return issuer;
}

Status add_issuer(const Node& entry, std::vector<Issuer>& issuers) {
  BRAID_ASSIGN(Issuer issuer, read_issuer(entry));
  for (const Issuer& other : issuers) {
    if (other.name == issuer.name) return entry["issuer"].error("this issuer is listed twice");
    const bool shares_tenant = other.tenant == issuer.tenant || !other.tenant_claim.empty() ||
                               !issuer.tenant_claim.empty();
    if (shares_tenant && other.actor_prefix == issuer.actor_prefix &&
        !entry["actor_prefix"].exists()) {
      return entry.error("this issuer could name the actors of another; give it an `actor_prefix`");
    }
  }
  issuers.push_back(std::move(issuer));
  return Unit{};
}

}  // namespace

std::string_view Credential::state(std::int64_t now_ms) const {
  if (is_revoked) return "revoked";
  return expires_ms && now_ms >= *expires_ms ? "expired" : "active";
}

Result<Identity> Credential::identity_at(std::int64_t now_ms) const {
  const std::string_view found = state(now_ms);
  if (found == "active") return identity;
  return unauthenticated(fmt::format("the credential `{}` is {}; obtain a new one", id, found));
}

Result<IdentityFile> IdentityFile::parse(std::string_view text, const std::string& path) {
  BRAID_ASSIGN(const Node root, Node::parse(text, path));
  if (!root.is_map()) return root.error("expected a map with `tokens`, `keys` or `issuers`");
  BRAID_TRY(root.check_fields({"version", "audience", "clock_skew_seconds", "tokens", "keys",
                               "issuers", "revoked", "public_url"}));
  BRAID_TRY(refuse_blanks(root));
  BRAID_ASSIGN(const std::int64_t version, root["version"].integer(1));
  if (version != 1) return root["version"].error("only version 1 is supported");
  IdentityFile file;
  BRAID_ASSIGN(file.clock_skew_ms, read_seconds_as_ms(root["clock_skew_seconds"], 300));
  BRAID_ASSIGN(const auto revoked, read_one_or_more(root["revoked"]));
  CredentialReader reader(revoked);
  BRAID_ASSIGN(auto entries, root["tokens"].items());
  for (const Node& entry : entries) BRAID_TRY(reader.add_token(entry, file.tokens));
  BRAID_ASSIGN(entries, root["keys"].items());
  for (const Node& entry : entries) BRAID_TRY(reader.add_key(entry, file.keys));
  BRAID_ASSIGN(entries, root["issuers"].items());
  for (const Node& entry : entries) BRAID_TRY(add_issuer(entry, file.issuers));
  BRAID_ASSIGN(file.public_url, read_public_url(root["public_url"]));
  if (root["audience"].exists()) {
    BRAID_ASSIGN(file.audience, read_header_text(root["audience"]));
  } else if (!file.keys.empty()) {
    return root.error("signing keys need an `audience`, a name that no other deployment uses");
  }
  return file;
}

std::string token_hash(std::string_view token) { return base::hex(sha256_bytes(token)); }

Result<SigningKey> read_signing_key(const Node& entry, bool is_private) {
  const Node secret = entry["secret"];
  const Node key = entry[is_private ? "private_key" : "public_key"];
  if (secret.exists() && key.exists()) return secret.error("an Ed25519 key has no `secret`");
  BRAID_ASSIGN(const std::string algorithm,
               entry["algorithm"].text(secret.exists() ? kHmacSha256 : kEd25519));
  if (algorithm == kEd25519) {
    BRAID_ASSIGN(const std::string text, key.text());
    BRAID_ASSIGN(Key parsed,
                 key.locate(is_private ? Key::ed25519_private(text) : Key::ed25519_public(text)));
    return SigningKey{.ed25519 = std::move(parsed)};
  }
  if (algorithm != kHmacSha256) return entry["algorithm"].error("expected ed25519 or hmac-sha256");
  BRAID_ASSIGN(const std::string text, secret.text());
  std::string bytes = columnar::parse_base64(base::trim(text)).value_or("");
  if (bytes.size() < kSecretBytesMin) return secret.error("expected at least 32 bytes in base64");
  return SigningKey{.secret = std::move(bytes)};
}

Result<std::string> read_header_text(const Node& field, std::optional<std::string_view> fallback) {
  BRAID_ASSIGN(std::string text, read_name(field, fallback));
  if (!is_printable_ascii(text)) return field.error("expected only printable ASCII characters");
  return text;
}

Result<IssuerKey> read_issuer_key(const Value& jwk) {
  const auto* const members = jwk.as<Value::Object>();
  if (members == nullptr) return Error(ErrorCode::bad_request, "expected a JSON Web Key");
  if (const std::string_view use = text_member(*members, "use"); !use.empty() && use != "sig") {
    return Error(ErrorCode::bad_request, "expected a key whose `use` is `sig`");
  }
  BRAID_ASSIGN(Key key, Key::from_jwk(*members));
  return IssuerKey{std::string(text_member(*members, "kid")),
                   std::string(text_member(*members, "alg")), std::move(key)};
}

bool is_secure_url(std::string_view url) {
  for (const std::string_view local : {"http://localhost", "http://127.0.0.1", "http://[::1]"}) {
    if (!url.starts_with(local)) continue;
    std::string_view port = url.substr(local.size());
    port = port.substr(0, port.find('/'));
    return port.empty() ||
           (port[0] == ':' && port.find_first_not_of("0123456789", 1) == std::string_view::npos);
  }
  return url.starts_with("https://");
}

}  // namespace braid::identity
