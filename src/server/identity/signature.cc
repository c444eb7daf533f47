// SPDX-License-Identifier: Apache-2.0
#include "server/identity/signature.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "server/identity/structured_field.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

using ItemType = FieldItem::Type;

/// Whether the header can change what a request does.
bool must_be_signed(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "content-digest", "content-encoding", "content-type",  "idempotency-key",
      "if-match",       "if-none-match",    "last-event-id", "range"};
  return name.starts_with("braid-") || name.starts_with("omnigraph-") ||
         std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

std::optional<std::string> combined_header(const net::RequestHead& request, std::string_view name) {
  std::string combined;
  bool is_found = false;
  for (const auto& [header, value] : request.headers) {
    if (header != name) continue;
    combined.append(is_found ? ", " : "").append(base::trim(value));
    is_found = true;
  }
  if (!is_found) return std::nullopt;
  return combined;
}

Result<std::vector<FieldItem>> dictionary_header(const net::RequestHead& request,
                                                 std::string_view name) {
  auto members = parse_dictionary(combined_header(request, name).value_or(""));
  if (members) return *std::move(members);
  return unauthenticated(
      fmt::format("the header `{}` is missing or is not a dictionary (RFC 8941)", name));
}

std::optional<std::string> component_value(const net::RequestHead& request, std::string_view name) {
  if (!name.starts_with('@')) return combined_header(request, name);
  const std::size_t query = request.target.find('?');
  if (name == "@method") return request.method;
  if (name == "@request-target") return request.target;
  if (name == "@path") return request.target.substr(0, query);
  if (name == "@query") return query == std::string::npos ? "?" : request.target.substr(query);
  const char* const scheme = request.is_tls ? "https" : "http";
  if (name == "@scheme") return scheme;
  std::string host = base::lower_case(combined_header(request, "host").value_or(""));
  // Otherwise part of a signed path could be moved into the Host header.
  if (host.find_first_of("/?") != std::string::npos) return std::nullopt;
  if (host.ends_with(request.is_tls ? ":443" : ":80")) host.erase(host.rfind(':'));
  if (name == "@authority") return host;
  if (name == "@target-uri") return fmt::format("{}://{}{}", scheme, host, request.target);
  return std::nullopt;
}

std::ptrdiff_t times_covered(const FieldItem& input, std::string_view name) {
  return std::count_if(input.items.begin(), input.items.end(),
                       [&](const FieldItem& item) { return item.text == name; });
}

Result<std::string> signature_base(const net::RequestHead& request, const FieldItem& input) {
  std::string lines;
  for (const FieldItem& component : input.items) {
    const auto value = component_value(request, component.text);
    if (!value || component.type != ItemType::kString || !component.parameters.empty() ||
        times_covered(input, component.text) != 1) {
      return unauthenticated(fmt::format(
          "the signed component {} is absent, repeated or not supported", serialise(component)));
    }
    lines += fmt::format("{}: {}\n", serialise(component), *value);
  }
  return lines.append("\"@signature-params\": ").append(serialise(input));
}

Status check_coverage(const net::RequestHead& request, const FieldItem& input) {
  std::vector<std::string_view> required = {"@method"};
  for (const auto& [name, value] : request.headers) {
    if (!must_be_signed(name)) continue;
    // Splitting a header at a comma keeps the signature valid, but changes the first value.
    if (net::find_header(request.headers, name) != &value) {
      return unauthenticated(fmt::format("a signed request may have only one header `{}`", name));
    }
    required.emplace_back(name);
  }
  if (times_covered(input, "@target-uri") + times_covered(input, "@request-target") == 0) {
    required.emplace_back("@path");
    if (request.target.find('?') != std::string::npos) required.emplace_back("@query");
  }
  if (request.content_length.value_or(0) > 0) required.emplace_back("content-digest");
  for (const std::string_view name : required) {
    if (times_covered(input, name) > 0) continue;
    return unauthenticated(fmt::format("the signature must cover \"{}\"", name));
  }
  return Unit{};
}

Status check_times(const FieldItem& input, std::int64_t now_ms, std::int64_t skew_ms) {
  // An integer has at most 15 digits, so these products cannot overflow.
  const FieldItem* const created = find_item(input.parameters, "created", ItemType::kInteger);
  if (created == nullptr || std::abs(created->integer * 1000 - now_ms) > skew_ms) {
    return unauthenticated(fmt::format(
        "the signature's `created` must be within {} seconds of the server's time, {}; check the "
        "clock and sign the request again",
        skew_ms / 1000, now_ms / 1000));
  }
  for (const FieldItem& parameter : input.parameters) {
    if (parameter.name == "expires" &&
        (parameter.type != ItemType::kInteger || parameter.integer * 1000 < now_ms)) {
      return unauthenticated("the signature has expired; sign the request again");
    }
  }
  return Unit{};
}

std::string_view text_parameter(const FieldItem& input, std::string_view name) {
  const FieldItem* const found = find_item(input.parameters, name, ItemType::kString);
  return found != nullptr ? std::string_view(found->text) : std::string_view();
}

Result<std::string> declared_digest(const net::RequestHead& request) {
  if (net::find_header(request.headers, "content-digest") == nullptr) return sha256_bytes("");
  BRAID_ASSIGN(const auto digests, dictionary_header(request, "content-digest"));
  const FieldItem* const digest = find_item(digests, "sha-256", ItemType::kBytes);
  if (digest != nullptr && digest->text.size() == 32) return digest->text;
  return unauthenticated("Content-Digest must contain `sha-256=:BASE64:`");
}

bool is_signed_by(const SigningKey& key, std::string_view lines, std::string_view signature) {
  if (key.ed25519) return key.ed25519->verifies("EdDSA", lines, signature);
  return equal_in_constant_time(hmac_sha256(key.secret, lines), signature);
}

FieldItem string_item(std::string_view name, std::string_view text) {
  return {.name = std::string(name), .type = ItemType::kString, .text = std::string(text)};
}

}  // namespace

Result<Identity> verify_signature(const IdentityFile& file, const net::RequestHead& request,
                                  std::int64_t now_ms, bool checks_times) {
  if (file.keys.empty()) return unauthenticated("this server has no keys for signed requests");
  BRAID_ASSIGN(auto inputs, dictionary_header(request, "signature-input"));
  BRAID_ASSIGN(const auto signatures, dictionary_header(request, "signature"));
  // Proxies may add signatures of their own. A second one for this server would leave a nonce
  // unused.
  std::erase_if(inputs, [&](const FieldItem& other) {
    return other.type != ItemType::kList || text_parameter(other, "tag") != file.audience;
  });
  if (inputs.size() != 1) {
    return unauthenticated("exactly one signature must have this server's audience as its `tag`");
  }
  const FieldItem& input = inputs.front();
  const std::string_view nonce = text_parameter(input, "nonce");
  if (nonce.empty()) return unauthenticated("the signature needs a `nonce`, new for each attempt");
  if (checks_times) BRAID_TRY(check_times(input, now_ms, file.clock_skew_ms));
  BRAID_TRY(check_coverage(request, input));
  BRAID_ASSIGN(const std::string lines, signature_base(request, input));

  const auto found = file.keys.find(text_parameter(input, "keyid"));
  const FieldItem* const signature = find_item(signatures, input.name, ItemType::kBytes);
  const std::string_view algorithm = text_parameter(input, "alg");
  if (found == file.keys.end() || signature == nullptr ||
      (!algorithm.empty() && algorithm != found->second.key.algorithm()) ||
      !is_signed_by(found->second.key, lines, signature->text)) {
    return unauthenticated("the signature does not match the request, or its `keyid` is unknown");
  }
  BRAID_ASSIGN(Identity who, found->second.identity_at(now_ms));
  BRAID_ASSIGN(who.body_digest, declared_digest(request));
  who.nonce = RequestNonce{.digest = sha256_bytes(fmt::format("{}\n{}", found->first, nonce)),
                           .expires_ms = now_ms + 2 * file.clock_skew_ms};
  return who;
}

Result<net::Headers> sign_request(const Signer& signer, net::RequestHead request,
                                  std::string_view body_digest, std::int64_t now_ms,
                                  std::string_view nonce) {
  net::Headers added = {{"content-digest", fmt::format("sha-256=:{}:", to_base64(body_digest))}};
  request.headers.push_back(added.front());
  FieldItem input{.type = ItemType::kList};
  for (const char* name : {"@method", "@path", "@query"})
    input.items.push_back(string_item("", name));
  for (auto& [name, value] : request.headers) {
    name = base::lower_case(name);
    if (must_be_signed(name)) input.items.push_back(string_item("", name));
  }
  input.parameters = {{.name = "created", .type = ItemType::kInteger, .integer = now_ms / 1000},
                      string_item("keyid", signer.key_id),
                      string_item("nonce", nonce),
                      string_item("tag", signer.audience)};
  BRAID_ASSIGN(const std::string lines, signature_base(request, input));
  BRAID_ASSIGN(const std::string signature, signer.key.ed25519
                                                ? signer.key.ed25519->sign(lines)
                                                : hmac_sha256(signer.key.secret, lines));
  added.emplace_back("signature-input", fmt::format("braid={}", serialise(input)));
  added.emplace_back("signature", fmt::format("braid=:{}:", to_base64(signature)));
  return added;
}

}  // namespace braid::identity
