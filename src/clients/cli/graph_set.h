// SPDX-License-Identifier: Apache-2.0
// The graphs of a command that writes to several, each given as [NAME=]LOCATION.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/context.h"
#include "clients/cli/remote/endpoint.h"
#include "engine/operations/common_fields.h"

namespace braid::cli {

class GraphSet {
 public:
  struct Member {
    std::string name;
    std::string location;
  };

  explicit GraphSet(Context& context) : context_(context) {}

  /// Adds the graph unless the word names an earlier one, and returns its index.
  Result<std::size_t> add(const std::string& word);
  const std::vector<Member>& members() const { return members_; }

  /// Whether the graphs are URLs of a server. Requires: there is one.
  bool is_remote() const { return ops::is_server_url(members_.front().location); }
  Result<remote::Endpoint> endpoint(const std::string& location) const;
  /// Opens all for writing. The locks are taken in one order, so that commands cannot deadlock.
  Result<std::vector<Graph>> open() const;

 private:
  Result<Member> parse(const std::string& word) const;

  Context& context_;
  std::vector<Member> members_;
};

}  // namespace braid::cli
