// SPDX-License-Identifier: Apache-2.0
#include "server/identity/jwt.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/json/json.h"
#include "server/identity/claims.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

Error unknown_token() { return unauthenticated("the bearer token is not valid on this server"); }

Result<Value::Object> decode_part(std::string_view part) {
  if (auto members = json::parse_object(parse_base64url(part).value_or(""))) return members;
  return unknown_token();
}

/// A string, or the strings in a list.
std::vector<std::string> claim_texts(const Value* claim) {
  std::vector<std::string> texts;
  if (claim == nullptr) return texts;
  if (const auto* const text = claim->as<std::string>()) texts.push_back(*text);
  if (const auto* const list = claim->as<Value::List>()) {
    for (const Value& item : *list) {
      if (const auto* const text = item.as<std::string>()) texts.push_back(*text);
    }
  }
  return texts;
}

Result<std::string> name_claim(const Value::Object& claims, std::string_view path) {
  BRAID_ASSIGN(const Value* const claim, find_claim(claims, path));
  const auto* const text = claim != nullptr ? claim->as<std::string>() : nullptr;
  if (text != nullptr && is_valid_name(*text)) return *text;
  return unauthenticated(fmt::format("the token needs a name in its claim `{}`", path));
}

Result<double> time_claim_ms(const Value::Object& claims, std::string_view name) {
  if (const Value* const claim = json::find(claims, name)) {
    if (const auto* const whole = claim->as<std::int64_t>())
      return static_cast<double>(*whole) * 1000;
    if (const auto* const fractional = claim->as<double>()) return *fractional * 1000;
  }
  return unauthenticated(fmt::format("the token needs a time in its claim `{}`", name));
}

Status check_validity(const Value::Object& claims, const Issuer& issuer, std::int64_t now_ms) {
  const Value* audience = json::find(claims, "aud");
  // An access token of Amazon Cognito names only its client.
  if (audience == nullptr && text_member(claims, "token_use") == "access")
    audience = json::find(claims, "client_id");
  const std::vector<std::string> audiences = claim_texts(audience);
  if (std::find_first_of(audiences.begin(), audiences.end(), issuer.audiences.begin(),
                         issuer.audiences.end()) == audiences.end()) {
    return unauthenticated("the token was issued for another audience");
  }
  BRAID_ASSIGN(const double end_ms, time_claim_ms(claims, "exp"));
  if (end_ms <= static_cast<double>(now_ms - issuer.clock_skew_ms)) {
    return unauthenticated("the token has expired; obtain a new one");
  }
  if (json::find(claims, "nbf") == nullptr) return Unit{};
  BRAID_ASSIGN(const double start_ms, time_claim_ms(claims, "nbf"));
  if (start_ms <= static_cast<double>(now_ms + issuer.clock_skew_ms)) return Unit{};
  return unauthenticated("the token is not valid yet; check the clocks");
}

}  // namespace

Result<Jwt> Jwt::parse(std::string_view token) {
  if (std::count(token.begin(), token.end(), '.') != 2) return unknown_token();
  const std::size_t first = token.find('.');
  const std::size_t last = token.rfind('.');
  Jwt jwt;
  BRAID_ASSIGN(jwt.header_, decode_part(token.substr(0, first)));
  BRAID_ASSIGN(jwt.claims_, decode_part(token.substr(first + 1, last - first - 1)));
  jwt.signed_text_ = token.substr(0, last);
  jwt.signature_ = parse_base64url(token.substr(last + 1)).value_or("");
  if (!is_signature_algorithm(text_member(jwt.header_, "alg"))) {
    return unauthenticated("the token must be signed with an RSA, ECDSA or Ed25519 key");
  }
  if (json::find(jwt.header_, "crit") != nullptr) {
    return unauthenticated("the token needs an extension (`crit`) that is not supported");
  }
  return jwt;
}

std::string_view Jwt::issuer() const { return text_member(claims_, "iss"); }

bool Jwt::is_signed_by(const std::vector<IssuerKey>& keys) const {
  const std::string_view id = text_member(header_, "kid");
  const std::string_view algorithm = text_member(header_, "alg");
  return std::any_of(keys.begin(), keys.end(), [&](const IssuerKey& known) {
    return (id.empty() || known.id.empty() || known.id == id) &&
           (known.algorithm.empty() || known.algorithm == algorithm) &&
           known.key.verifies(algorithm, signed_text_, signature_);
  });
}

Result<Identity> Jwt::identity(const Issuer& trusted, std::int64_t now_ms) const {
  BRAID_TRY(check_validity(claims_, trusted, now_ms));
  BRAID_TRY(check_bearer_access_token(header_, claims_));
  BRAID_ASSIGN(const std::string subject, name_claim(claims_, trusted.actor_claim));
  const Value* const verified = json::find(claims_, "email_verified");
  if (trusted.actor_claim == "email" && verified != nullptr && *verified != Value(true) &&
      *verified != Value("true")) {
    return unauthenticated("the token's issuer has not verified its email address");
  }
  Identity who{.proof = Identity::Proof::kJwt,
               .actor = trusted.actor_prefix + subject,
               .tenant = trusted.tenant};
  who.branch = base::replace_all(trusted.branch, "$actor", who.actor);
  if (!trusted.groups_claim.empty()) {
    BRAID_ASSIGN(who.groups, read_groups(claims_, trusted.groups_claim));
  }
  if (!trusted.tenant_claim.empty()) {
    BRAID_ASSIGN(who.tenant, name_claim(claims_, trusted.tenant_claim));
  }
  for (const auto& [name, path] : trusted.attribute_claims) {
    BRAID_ASSIGN(const Value* const claim, find_claim(claims_, path));
    if (claim != nullptr) json::set(who.attributes, name, *claim);
  }
  return who;
}

}  // namespace braid::identity
