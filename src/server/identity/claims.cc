// SPDX-License-Identifier: Apache-2.0
#include "server/identity/claims.h"

#include <algorithm>
#include <initializer_list>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/json/json.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

bool has_any_claim(const Value::Object& claims, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(
      names, [&](std::string_view name) { return json::find(claims, name) != nullptr; });
}

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> choices) {
  return std::ranges::find(choices, text) != choices.end();
}

/// No standard marks an ID token, so this combines what the common issuers do.
bool is_for_another_purpose(const Value::Object& header, const Value::Object& claims) {
  std::string media_type = base::lower_case(text_member(header, "typ"));
  if (media_type.starts_with("application/")) media_type.erase(0, media_type.find('/') + 1);
  if (is_one_of(media_type, {"id_token+jwt", "id+jwt", "logout+jwt", "secevent+jwt", "dpop+jwt"}))
    return true;
  bool is_marked_as_access = media_type == "at+jwt";
  // Keycloak, Cognito and ForgeRock state the kind.
  for (const std::string_view name : {"typ", "token_use", "tokenName"}) {
    const std::string kind = base::lower_case(text_member(claims, name));
    if (is_one_of(kind, {"id", "id_token", "refresh", "refresh_token", "offline", "logout"}))
      return true;
    if (is_one_of(kind, {"bearer", "access", "access_token"})) is_marked_as_access = true;
  }
  if (is_marked_as_access) return false;
  if (has_any_claim(claims, {"at_hash", "c_hash", "s_hash"})) return true;
  if (has_any_claim(json::member<Value::Object>(claims, "events"),
                    {"http://schemas.openid.net/event/backchannel-logout"}))
    return true;
  if (has_any_claim(claims, {"scope", "scp"})) return false;  // some of these have a nonce too
  const bool is_from_entra = has_any_claim(claims, {"uti"}) && has_any_claim(claims, {"tid"});
  // Entra ID names the client in every access token, and Okta gives each kind its own ids.
  if (is_from_entra)
    return !has_any_claim(claims, {"azp", "appid"}) || has_any_claim(claims, {"nonce"});
  return has_any_claim(claims, {"nonce"}) || text_member(claims, "jti").starts_with("ID.");
}

/// Whether the claim at `path` is the one with this name, or lies inside it.
bool leads_through(std::string_view path, std::string_view name) {
  return path.starts_with(name) && (path.size() == name.size() || path[name.size()] == '.');
}

/// Whether `members` refers to another source for the claim (OpenID Connect Core, section 5.6.2),
/// or has one of Entra ID's marks for too many groups.
bool withholds(const Value::Object& members, std::string_view path) {
  if (path == "groups") {
    const Value* const mark = json::find(members, "hasgroups");
    if (mark != nullptr && *mark != Value(false) && *mark != Value("false")) return true;
    if (has_any_claim(members, {"groups:src1"})) return true;
  }
  const Value* const elsewhere = json::find(members, "_claim_names");
  if (elsewhere == nullptr) return false;
  const auto* const sources = elsewhere->as<Value::Object>();
  return sources == nullptr || std::ranges::any_of(sources->names, [path](const std::string& name) {
           return leads_through(path, name);
         });
}

Error withheld_claim(std::string_view path) {
  return unauthenticated(
      fmt::format("the token's issuer has withheld the claim `{}`; make it put the claim into the "
                  "token, for example by sending only the groups that this server needs",
                  path));
}

/// `rest` is the part of `path` that lies inside `members`.
Result<const Value*> find_inside(const Value::Object& members, std::string_view rest,
                                 std::string_view path) {
  if (withholds(members, rest)) return withheld_claim(path);
  const Value* found = json::find(members, rest);
  bool is_blocked = false;
  for (std::size_t dot = rest.find('.'); found == nullptr && dot != std::string_view::npos;
       dot = rest.find('.', dot + 1)) {
    const Value* const outer = json::find(members, rest.substr(0, dot));
    if (outer == nullptr) continue;
    if (const auto* const inner = outer->as<Value::Object>()) {
      BRAID_ASSIGN(found, find_inside(*inner, rest.substr(dot + 1), path));
    } else {
      is_blocked = true;
    }
  }
  if (found != nullptr || !is_blocked) return found;
  return unauthenticated(
      fmt::format("the path `{}` leads into a claim of the token that is not an object", path));
}

std::vector<std::string> scopes_in(std::string_view text) {
  std::vector<std::string> scopes;
  while (!(text = base::trim(text)).empty()) {
    text.remove_prefix(scopes.emplace_back(text.substr(0, text.find(' '))).size());
  }
  return scopes;
}

}  // namespace

Status check_bearer_access_token(const Value::Object& header, const Value::Object& claims) {
  if (has_any_claim(claims, {"cnf"}) || base::lower_case(text_member(claims, "typ")) == "dpop") {
    return unauthenticated(
        "the token is bound to a key (`cnf`), which this server cannot check; obtain a bearer "
        "token");
  }
  if (!is_for_another_purpose(header, claims)) return Unit{};
  return unauthenticated(
      "this is an ID token, or another token that grants no access; send the access token");
}

Result<const Value*> find_claim(const Value::Object& claims, std::string_view path) {
  return find_inside(claims, path, path);
}

Result<std::vector<std::string>> read_groups(const Value::Object& claims, std::string_view path) {
  BRAID_ASSIGN(const Value* const claim, find_claim(claims, path));
  std::vector<std::string> groups;
  if (claim == nullptr) {
    // Entra ID can send the groups under another name, but always reports an excess as `groups`.
    if (withholds(claims, "groups")) return withheld_claim(path);
    return groups;
  }
  const auto malformed = [path] {
    return unauthenticated(
        fmt::format("the token's claim `{}` must be a group's name or a list of names", path));
  };
  if (const auto* const text = claim->as<std::string>()) {
    if (path == "scope" || path == "scp") return scopes_in(*text);
    // A list that the issuer has turned into a string.
    if (text->starts_with('[') && text->ends_with(']')) return malformed();
    groups.push_back(*text);
    return groups;
  }
  const auto* const list = claim->as<Value::List>();
  if (list == nullptr) return malformed();
  for (const Value& item : *list) {
    if (!item.is<std::string>()) return malformed();
    groups.push_back(*item.as<std::string>());
  }
  return groups;
}

}  // namespace braid::identity
