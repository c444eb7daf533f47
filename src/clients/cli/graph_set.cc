// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/graph_set.h"

#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/operations/common_fields.h"

namespace braid::cli {
namespace {

std::string name_of_location(std::string_view location) {
  if (ops::has_url_scheme(location)) {
    for (const std::string_view mark : {"?graph=", "&graph="}) {
      const std::size_t at = location.find(mark);
      if (at == std::string_view::npos) continue;
      location.remove_prefix(at + mark.size());
      return std::string(location.substr(0, location.find('&')));
    }
    location = location.substr(0, location.find('?'));
    location.remove_prefix(location.rfind('@') +
                           1);  // a name is stored, and a password must not be
  }
  constexpr std::string_view kSuffix = ".braid";
  while (location.ends_with('/')) location.remove_suffix(1);
  if (location.ends_with(kSuffix)) location.remove_suffix(kSuffix.size());
  return std::string(location.substr(location.rfind('/') + 1));
}

}  // namespace

Result<remote::Endpoint> GraphSet::endpoint(const std::string& location) const {
  Arguments arguments = context_.arguments();
  arguments.set(ops::kGraphArgument, {location});
  BRAID_ASSIGN(remote::Endpoint found, remote::endpoint_of_url(arguments));
  BRAID_TRY(found.resolve_name());
  return found;
}

Result<GraphSet::Member> GraphSet::parse(const std::string& word) const {
  const std::size_t at = word.find_first_of("=/");
  const bool is_named = at != std::string::npos && word[at] == '=';
  Member member{is_named ? word.substr(0, at) : name_of_location(word),
                is_named ? word.substr(at + 1) : word};
  const bool is_url = ops::is_server_url(member.location);
  bool fits = members_.empty() || is_url == is_remote();
  if (fits && is_url) {
    if (is_named)
      return Error(ErrorCode::bad_request, "a served graph has the name in its URL; omit NAME=");
    BRAID_ASSIGN(const remote::Endpoint server, endpoint(member.location));
    member = {server.graph_name, server.origin + "/graphs/" + server.graph_name};
    fits = members_.empty() || members_.front().location.starts_with(server.origin + "/");
  } else if (fits && !ops::has_url_scheme(member.location)) {
    if (auto path = context_.console().files().canonical(member.location)) member.location = *path;
  }
  if (fits) return member;
  return Error(ErrorCode::bad_request, "either all graphs must be URLs of one server, or none");
}

Result<std::size_t> GraphSet::add(const std::string& word) {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (members_[i].name == word) return i;
  }
  BRAID_ASSIGN(Member member, parse(word));
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (members_[i].location == member.location) return i;
    if (members_[i].name != member.name) continue;
    return Error(ErrorCode::bad_request, "two graphs have the same name")
        .with("graph", member.name)
        .with("remedy", "write NAME=LOCATION for one of them");
  }
  members_.push_back(std::move(member));
  return members_.size() - 1;
}

Result<std::vector<Graph>> GraphSet::open() const {
  std::map<std::string, std::optional<Graph>> sorted;
  for (const Member& member : members_) {
    if (!ops::has_url_scheme(member.location) && remote::Endpoint::of_directory(member.location)) {
      return Error(ErrorCode::locked, "a server has this graph open")
          .with("graph", member.name)
          .with("remedy", "give the graphs as URLs: http://HOST:PORT/graphs/NAME");
    }
    sorted.try_emplace(member.location);
  }
  for (auto& [location, graph] : sorted) {
    BRAID_ASSIGN(graph, Graph::open(location, context_.open_options()));
  }
  std::vector<Graph> graphs;
  for (const Member& member : members_) {
    if (const auto& graph = sorted[member.location]) graphs.push_back(*graph);
  }
  return graphs;
}

}  // namespace braid::cli
