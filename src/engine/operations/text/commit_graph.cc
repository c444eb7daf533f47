// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/commit_graph.h"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>

#include "engine/operations/reports.h"
#include "engine/operations/text/text.h"

namespace braid::ops {
namespace {

/// Each lane is two columns wide and leads down to the commit that it holds.
class Lanes {
 public:
  void draw(const CommitInfo& commit) {
    const auto first = std::ranges::find(lanes_, commit.id);
    const auto own = static_cast<std::size_t>(first - lanes_.begin());
    if (first == lanes_.end()) lanes_.push_back(commit.id);
    for (std::size_t lane = lanes_.size() - 1; lane > own; --lane) {
      if (lanes_[lane] == commit.id) remove(lane, own);
    }
    std::string line = straight(lanes_.size());
    line[2 * own] = '*';
    const std::string changes = changes_text(commit.changes);
    add_line(line + printable(fmt::format("{} {}: {}{}{}{}{}", commit.id.to_string(), commit.branch,
                                          commit.surface, changes.empty() ? "" : " ", changes,
                                          commit.purpose.empty() ? "" : " - ", commit.purpose)));
    if (commit.parents.empty()) return remove(own, own);
    lanes_[own] = commit.parents.front();
    if (commit.parents.size() > 1) insert(own + 1, commit.parents.back());
  }

  const std::string& text() const { return text_; }

 private:
  std::string straight(std::size_t count) const {
    std::string line(2 * lanes_.size(), ' ');
    for (std::size_t lane = 0; lane < count; ++lane) line[2 * lane] = '|';
    return line;
  }

  /// Joins `lane` to the lane `into` on its left, or ends it if they are the same.
  void remove(std::size_t lane, std::size_t into) {
    std::string line = straight(lane);
    for (std::size_t crossed = into + 1; crossed < lane; ++crossed) line[2 * crossed - 1] = '_';
    for (std::size_t moved = std::max(lane, into + 1); moved < lanes_.size(); ++moved) {
      line[2 * moved - 1] = '/';
    }
    if (line.find('/') != std::string::npos) add_line(line);
    lanes_.erase(lanes_.begin() + static_cast<std::ptrdiff_t>(lane));
  }

  void insert(std::size_t lane, const CommitId& commit) {
    lanes_.insert(lanes_.begin() + static_cast<std::ptrdiff_t>(lane), commit);
    std::string line = straight(lane);
    for (std::size_t moved = lane; moved < lanes_.size(); ++moved) line[2 * moved - 1] = '\\';
    add_line(line);
  }

  void add_line(const std::string& line) {
    text_ += line.substr(0, line.find_last_not_of(' ') + 1) + '\n';
  }

  std::vector<CommitId> lanes_;
  std::string text_;
};

}  // namespace

std::string draw_commit_graph(const std::vector<CommitInfo>& commits) {
  Lanes lanes;
  for (const CommitInfo& commit : commits) lanes.draw(commit);
  return lanes.text();
}

}  // namespace braid::ops
