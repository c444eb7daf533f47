// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/handshake.h"

#include <algorithm>

namespace braid::bolt {
namespace {

constexpr std::string_view kPreamble = "\x60\x60\xB0\x17";
constexpr std::size_t kRangeBytes = 4;
constexpr std::size_t kOffersBytes = kPreamble.size() + (4 * kRangeBytes);
/// A client offers this version to ask for the list of the server's versions.
constexpr ProtocolVersion kManifest = {0xFF, 1};

/// A version, and so many minor versions below it.
struct VersionRange {
  ProtocolVersion highest;
  std::uint8_t older = 0;

  static VersionRange parse(std::string_view bytes) {
    return {{static_cast<std::uint8_t>(bytes[3]), static_cast<std::uint8_t>(bytes[2])},
            static_cast<std::uint8_t>(bytes[1])};
  }
  void append_to(std::string& out) const {
    out += {'\0', static_cast<char>(older), static_cast<char>(highest.minor),
            static_cast<char>(highest.major)};
  }
  bool contains(ProtocolVersion version) const {
    return version.major == highest.major && version.minor <= highest.minor &&
           version.minor + older >= highest.minor;
  }
};

/// Newest first. The specification has withdrawn 5.5.
constexpr VersionRange kVersions[] = {{{6, 1}, 1}, {{5, 8}, 2}, {{5, 4}, 4}, {{4, 4}, 4}};

}  // namespace

Handshake::State Handshake::read(std::string_view& input, std::string& reply) {
  if (state_ == State::kAwaitsOffers) state_ = read_offers(input, reply);
  if (state_ == State::kAwaitsChoice) state_ = read_choice(input);
  return state_;
}

Handshake::State Handshake::read_offers(std::string_view& input, std::string& reply) {
  if (!kPreamble.starts_with(input.substr(0, kPreamble.size()))) return State::kRefused;
  if (input.size() < kOffersBytes) return State::kAwaitsOffers;
  const std::string_view offers = input;
  input.remove_prefix(kOffersBytes);
  for (std::size_t at = kPreamble.size(); at < kOffersBytes; at += kRangeBytes) {
    const VersionRange offer = VersionRange::parse(offers.substr(at));
    if (offer.contains(kManifest)) {
      VersionRange{kManifest}.append_to(reply);
      reply += static_cast<char>(std::size(kVersions));
      for (const VersionRange& own : kVersions) own.append_to(reply);
      reply += '\0';  // no capabilities
      return State::kAwaitsChoice;
    }
    for (const VersionRange& own : kVersions) {
      version_ = std::min(own.highest, offer.highest);
      if (!own.contains(version_) || !offer.contains(version_)) continue;
      VersionRange{version_}.append_to(reply);
      return State::kAgreed;
    }
  }
  VersionRange{}.append_to(reply);
  return State::kRefused;
}

Handshake::State Handshake::read_choice(std::string_view& input) {
  if (input.size() <= kRangeBytes) return State::kAwaitsChoice;
  const VersionRange choice = VersionRange::parse(input);
  const bool has_capabilities = input[kRangeBytes] != '\0';
  input.remove_prefix(kRangeBytes + 1);
  version_ = choice.highest;
  const bool is_offered = std::ranges::any_of(
      kVersions, [&](const VersionRange& own) { return own.contains(version_); });
  return is_offered && choice.older == 0 && !has_capabilities ? State::kAgreed : State::kRefused;
}

}  // namespace braid::bolt
