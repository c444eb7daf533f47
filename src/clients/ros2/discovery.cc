// SPDX-License-Identifier: Apache-2.0
#include "clients/ros2/discovery.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/file_system.h"
#include "base/env/terminal.h"
#include "base/util/ascii.h"

namespace braid::ros2 {
namespace {

constexpr const char* kLocalhostOnly = "ROS_LOCALHOST_ONLY";
constexpr const char* kRange = "ROS_AUTOMATIC_DISCOVERY_RANGE";
constexpr const char* kStaticPeers = "ROS_STATIC_PEERS";
constexpr const char* kCycloneUri = "CYCLONEDDS_URI";
constexpr std::uint64_t kDdsFileBytesMax = std::uint64_t{1} << 20U;
constexpr std::string_view kNoMulticast = "<AllowMulticast>false</AllowMulticast>";
constexpr std::string_view kLoopbackPeer = R"(<Peer address="127.0.0.1"/>)";

Error bad_variable(const char* name, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{} {}", name, problem)).with("variable", name);
}

/// Removes the text up to the first separator, and that, and returns the text.
std::string_view take_until(std::string_view& text, std::string_view separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), taken.size() + separator.size()));
  return taken;
}

Result<std::string> peer_elements(std::string_view peers) {
  const auto is_address_character = [](char c) {
    return base::is_alphanumeric(c) ||
           std::string_view(".:-_[]%").find(c) != std::string_view::npos;
  };
  std::string elements;
  while (!peers.empty()) {
    const std::string_view peer = take_until(peers, ";");
    if (!std::ranges::all_of(peer, is_address_character)) {
      return bad_variable(kStaticPeers, "must be host names or IP addresses, separated by \";\"")
          .with("value", std::string(peer));
    }
    if (!peer.empty()) elements += fmt::format(R"(<Peer address="{}"/>)", peer);
  }
  return elements;
}

/// The XML of CYCLONEDDS_URI, whose parts are XML or the names of files.
Result<std::string> xml_of_uri(std::string_view uri, env::FileSystem& files) {
  std::string xml;
  while (!uri.empty()) {
    uri.remove_prefix(std::min(uri.size(), uri.find_first_not_of(", \t\r\n")));
    if (uri.starts_with('<')) {
      xml.append(take_until(uri, ">")).append(">");
      // The text of an element is followed by its end tag.
      const std::size_t next = uri.find('<');
      if (next != std::string_view::npos && uri.substr(next).starts_with("</"))
        xml.append(take_until(uri, "</")).append("</").append(take_until(uri, ">")).append(">");
      continue;
    }
    std::string_view path = take_until(uri, ",");
    if (path.starts_with("file://")) take_until(path, "//");
    if (path.empty()) continue;
    const auto text = env::read_file(files, std::string(path), kDdsFileBytesMax);
    if (!text) {
      return bad_variable(kCycloneUri, "names a file that cannot be read")
          .with("file", std::string(path))
          .with("cause", text.error().message());
    }
    xml += *text;
  }
  return xml;
}

/// The elements that select a network interface, with their text but not their name, in lower case,
/// without spaces and with double quotes. Cyclone DDS ignores case, and accepts the beginning of an
/// element's name.
std::vector<std::string> interface_elements(std::string_view xml) {
  std::vector<std::string> elements;
  for (take_until(xml, "<"); !xml.empty(); take_until(xml, "<")) {
    if (xml.starts_with("!--")) {
      take_until(xml, "-->");
      continue;
    }
    std::string element = base::lower_case(xml.substr(0, xml.find('<')));
    const std::string name = element.substr(0, element.find_first_of(" \t\r\n/>"));
    if (name.empty() || !std::string_view("networkinterfaceaddress").starts_with(name)) continue;
    element.erase(0, name.size());
    std::erase_if(element, [](unsigned char c) { return c <= ' '; });
    std::ranges::replace(element, '\'', '"');
    elements.push_back(std::move(element));
  }
  return elements;
}

bool selects_loopback(std::string_view element) {
  const auto has = [&](std::string_view text) {
    return element.find(text) != std::string_view::npos;
  };
  return has(R"(address="127.)") || has(R"(name="lo")") || element.starts_with(">127.") ||
         element == ">lo" || element == ">localhost";
}

/// Cyclone DDS uses every interface that any part of its configuration selects, and fails if one is
/// selected twice.
Result<std::string_view> loopback_selection(std::string_view uri, env::FileSystem& files) {
  BRAID_ASSIGN(const std::string xml, xml_of_uri(uri, files));
  const std::vector<std::string> selected = interface_elements(xml);
  if (selected.empty())
    return std::string_view(R"(<Interfaces><NetworkInterface address="127.0.0.1"/></Interfaces>)");
  if (std::ranges::all_of(selected, selects_loopback)) return std::string_view();
  return bad_variable(kCycloneUri, "selects a network interface that ROS_LOCALHOST_ONLY=1 forbids")
      .with("remedy", "remove the interface, or unset ROS_LOCALHOST_ONLY");
}

std::string domain_xml(std::string_view general, std::string_view discovery) {
  return fmt::format(
      "<CycloneDDS><Domain><General>{}</General><Discovery>{}</Discovery></Domain></CycloneDDS>",
      general, discovery);
}

/// Without multicast, participants find each other at the ports of their indexes. A higher index
/// than this has no port in the last domain.
std::string unicast_discovery(std::string_view peers) {
  std::string xml =
      "<ParticipantIndex>auto</ParticipantIndex>"
      "<MaxAutoParticipantIndex>60</MaxAutoParticipantIndex>";
  return peers.empty() ? xml : fmt::format("{}<Peers>{}</Peers>", xml, peers);
}

}  // namespace

DiscoveryVariables DiscoveryVariables::from_environment() {
  const auto value = [](const char* name) { return env::environment_variable(name).value_or(""); };
  return {value(kLocalhostOnly), value(kRange), value(kStaticPeers), value(kCycloneUri)};
}

Result<DdsConfiguration> dds_configuration(const DiscoveryVariables& variables, env::Env& env) {
  const std::string& only = variables.localhost_only;
  if (!only.empty() && only != "0" && only != "1")
    return bad_variable(kLocalhostOnly, "must be 0 or 1").with("value", only);
  const std::string range = variables.range.empty() ? "SUBNET" : variables.range;
  if (range != "SUBNET" && range != "LOCALHOST" && range != "OFF" && range != "SYSTEM_DEFAULT") {
    return bad_variable(kRange, "must be SUBNET, LOCALHOST, OFF or SYSTEM_DEFAULT")
        .with("value", range);
  }
  BRAID_ASSIGN(const std::string peers, peer_elements(variables.static_peers));
  // Of two values for a setting, the later one holds. So a restriction comes last.
  const std::string& uri = variables.cyclonedds_uri;
  if (only == "1") {
    BRAID_ASSIGN(const std::string_view interfaces, loopback_selection(uri, env.files));
    const bool overrides = !peers.empty() || (!variables.range.empty() && range != "LOCALHOST");
    return DdsConfiguration{
        uri + "," +
            domain_xml(std::string(interfaces).append(kNoMulticast),
                       unicast_discovery(kLoopbackPeer)),
        overrides ? fmt::format("{}=1 overrides {} and {}", kLocalhostOnly, kRange, kStaticPeers)
                  : ""};
  }
  if (range == "SUBNET")
    return DdsConfiguration{domain_xml("", unicast_discovery(peers)) + "," + uri};
  if (range == "LOCALHOST") {
    return DdsConfiguration{
        uri + "," +
        domain_xml(kNoMulticast, unicast_discovery(std::string(kLoopbackPeer) + peers))};
  }
  DdsConfiguration configuration{uri};
  if (!peers.empty())
    configuration.warning = fmt::format("{}={} overrides {}", kRange, range, kStaticPeers);
  if (range == "OFF") {
    // Participants ignore those with another tag.
    configuration.text +=
        "," + domain_xml(kNoMulticast,
                         fmt::format("<ParticipantIndex>none</ParticipantIndex><Tag>{}</Tag>",
                                     env::make_ulid(env.clock, env.random).to_string()));
  }
  return configuration;
}

}  // namespace braid::ros2
