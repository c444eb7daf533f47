// SPDX-License-Identifier: Apache-2.0
#include "txn/history/ancestry.h"

#include <cstdint>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/value/value_text.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "txn/commit/record.h"
#include "txn/history/branches.h"
#include "txn/history/history.h"

namespace braid::history {
namespace {

constexpr std::size_t kRevisionBytesMax = 4096;
constexpr std::size_t kIdDigits = 26;
constexpr std::size_t kPrefixDigitsMin = 4;
constexpr std::size_t kCandidatesShown = 5;
constexpr std::string_view kHeadRevision = "HEAD";

Error no_revision(const manifest::Root& root, std::string_view text) {
  Error as_branch = no_branch(root, text);
  if (as_branch.detail("remedy") != nullptr) return as_branch;  // names a similar branch
  return base::rewritten(as_branch, "there is no such branch, tag or commit", as_branch.details());
}

/// The lowest id that begins with the text, if the text has the form of a prefix.
std::optional<Ulid> lowest_id_with(std::string_view prefix) {
  if (prefix.size() < kPrefixDigitsMin || prefix.size() > kIdDigits) return std::nullopt;
  return Ulid::parse(std::string(prefix) + std::string(kIdDigits - prefix.size(), '0'));
}

/// At most kCandidatesShown.
Result<std::vector<manifest::CommitRef>> commits_with_prefix(const manifest::Root& root,
                                                             std::string_view text) {
  std::vector<manifest::CommitRef> found;
  const std::optional<Ulid> lowest = lowest_id_with(text);
  if (!lowest) return found;
  const std::string prefix = base::upper_case(text);
  Status status = Unit{};
  BRAID_TRY(root.view().scan(state::commit_key(CommitId{*lowest}), state::commit_prefix(),
                             [&](std::string_view key, std::string_view value) {
                               const auto id = state::decode_commit_key(key);
                               const auto position = state::decode_position_value(value);
                               if (!id || !position) status = id ? position.error() : id.error();
                               if (!status || !id->to_string().starts_with(prefix)) return false;
                               // The state may be ahead of the root.
                               if (*position <= root.position) found.push_back({*id, *position});
                               return found.size() < kCandidatesShown;
                             }));
  BRAID_TRY(std::move(status));
  return found;
}

Result<Revision> commit_by_prefix(const manifest::Root& root, std::string_view text) {
  BRAID_ASSIGN(const auto found, commits_with_prefix(root, text));
  if (found.size() == 1) return Revision(found.front());
  const std::string prefix = base::upper_case(text);
  if (found.empty()) {
    if (!Ulid::parse(text)) return no_revision(root, text);
    return Error(ErrorCode::not_found, "there is no such commit").with("commit", prefix);
  }
  std::vector<std::string> ids;
  for (const manifest::CommitRef& commit : found) ids.push_back(commit.id.to_string());
  return Error(ErrorCode::bad_request, "several commit ids begin with this prefix")
      .with("value", prefix)
      .with("candidates", fmt::format("{}", fmt::join(ids, ", ")))
      .with("remedy", "give more characters; the first 10 encode the time");
}

const manifest::Branch* branch_or_tag(const manifest::Root& root, std::string_view name) {
  if (name.size() > manifest::kBranchNameBytesMax || manifest::is_hidden(name)) return nullptr;
  const manifest::Branch* const branch = root.branch(name);
  return branch != nullptr ? branch : root.branch(manifest::tag_branch_name(name));
}

struct AncestorStep {
  bool is_nth_parent = false;
  std::uint64_t count = 1;
};

/// Removes a trailing `~N` or `^N` from `text`.
std::optional<AncestorStep> take_last_step(std::string_view& text) {
  const std::size_t sign = text.find_last_not_of("0123456789");
  if (sign == std::string_view::npos || (text[sign] != '~' && text[sign] != '^'))
    return std::nullopt;
  AncestorStep step{text[sign] == '^'};
  const std::string_view digits = text.substr(sign + 1);
  if (!digits.empty()) step.count = base::leading_number<std::uint64_t>(digits, UINT64_MAX);
  text = text.substr(0, sign);
  return step;
}

Result<Revision> follow_step(const Store& store, Revision at, const AncestorStep& step) {
  for (std::uint64_t left = step.count; left > 0 && at; --left) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const CommitLinks links, links_at(store, at->position));
    if (step.is_nth_parent)
      return step.count <= links.parents.size() ? Revision(links.parents[step.count - 1])
                                                : Revision();
    at = links.first_parent();
  }
  return at;
}

/// One way to read a revision text: a commit, and how many of the text's last steps lead on from
/// it.
struct Reading {
  Revision start;
  std::size_t step_count = 0;
  /// The branch or tag, if it starts at one by name.
  const manifest::Branch* named = nullptr;
};

/// Longer names come first. `steps` gets the steps of the text from the last to the first.
Result<std::vector<Reading>> readings_of(const manifest::Root& root, std::string_view text,
                                         std::string_view head_branch,
                                         std::vector<AncestorStep>& steps) {
  std::vector<Reading> readings;
  for (;;) {
    if (const manifest::Branch* const named = branch_or_tag(root, text))
      readings.push_back({named->head, steps.size(), named});
    const std::optional<AncestorStep> step = take_last_step(text);
    if (!step) break;
    steps.push_back(*step);
  }
  if (text == kHeadRevision) {
    const Result<const manifest::Branch*> branch = find_branch(root, head_branch);
    if (!branch && readings.empty()) return branch.error();
    if (branch) readings.push_back({(*branch)->head, steps.size()});
  } else if (readings.empty()) {
    BRAID_ASSIGN(const Revision commit, commit_by_prefix(root, text));
    readings.push_back({commit, steps.size()});
  } else {
    BRAID_ASSIGN(const auto commits, commits_with_prefix(root, text));
    for (const manifest::CommitRef& commit : commits) readings.push_back({commit, steps.size()});
  }
  return readings;
}

Result<Revision> follow_reading(const Store& store, const Reading& reading,
                                const std::vector<AncestorStep>& steps, std::string_view text) {
  Revision at = reading.start;
  for (std::size_t left = reading.step_count; left > 0; --left) {
    BRAID_ASSIGN(at, follow_step(store, at, steps[left - 1]));
    if (!at) {
      return Error(ErrorCode::not_found, "the commit has no such ancestor")
          .with("revision", std::string(text));
    }
  }
  return at;
}

Error ambiguous_name(std::string_view text, const manifest::Branch& named, const Revision& by_name,
                     const Revision& other) {
  const auto id_text = [](const Revision& commit) {
    return commit ? commit->id.to_string() : "no commit";
  };
  const std::string_view kind = manifest::tag_name_of(named.name) ? "tag" : "branch";
  return Error(ErrorCode::bad_request,
               fmt::format("the revision is ambiguous: the name of a {} also reads as another "
                           "commit",
                           kind))
      .with("value", std::string(text))
      .with("candidates",
            fmt::format("{} (by the {}), {} (without it)", id_text(by_name), kind, id_text(other)))
      .with("remedy", fmt::format("give the full commit id. To rename the {0}, create one from its "
                                  "commit id and delete the old {0}",
                                  kind));
}

}  // namespace

void AncestorWalk::start_at(const Revision& commit, Side side) {
  sides_ |= side;
  mark(commit, side);
}

Result<std::optional<Ancestor>> AncestorWalk::next(Position lowest) {
  const auto has_every_side = [this] {
    unsigned sides = 0;
    for (auto at = frontier_.begin(); at != frontier_.end() && sides != sides_; ++at)
      sides |= (at->second & kExcluded) == 0 ? at->second : 0;
    return sides == sides_;
  };
  while (has_every_side() && frontier_.rbegin()->first >= lowest) {
    BRAID_TRY(store_->step_commit());
    const auto [position, marks] = *frontier_.rbegin();
    BRAID_ASSIGN(log::Record record, log::read_one(store_->log, position));
    Result<CommitLinks> links = links_of(record);
    if (!links) {
      BRAID_TRY(as_commit(*store_, std::move(record)));  // tells damage from a commit to a domain
      return std::move(links).error();
    }
    frontier_.erase(position);
    const bool is_excluded = (marks & kExcluded) != 0;
    for (const manifest::CommitRef& parent : links->parents) {
      if (has_all_parents_ || is_excluded || parent == links->first_parent()) mark(parent, marks);
    }
    if (!is_excluded) return std::optional(Ancestor{std::move(record), *std::move(links), marks});
  }
  return std::optional<Ancestor>();
}

Result<CommitLinks> links_of(const log::Record& record) {
  const std::string* const bound = record.section(state::number_of(state::SectionTag::bound));
  if (bound == nullptr) {
    return Error(ErrorCode::bad_request, "this commit changed no graph data and is on no branch")
        .with("position", record.position.value)
        .with("remedy", "name a commit from the log of a branch");
  }
  CommitLinks links;
  BRAID_ASSIGN(links.meta, manifest::decode_commit_meta(*bound));
  links.parents = links.meta.parents;
  if (const std::string* const merge = record.section(state::number_of(state::SectionTag::merge))) {
    BRAID_ASSIGN(const commit::MergeSource source, commit::decode_merge_source(*merge));
    links.is_fast_forward = source.base == links.first_parent() &&
                            record.section(state::number_of(state::SectionTag::joined)) == nullptr;
    if (links.parents.empty()) links.parents.push_back(*source.fork.head);
  }
  return links;
}

Status check_revision_size(std::string_view text) {
  if (text.size() <= kRevisionBytesMax) return Unit{};
  return Error(ErrorCode::bad_request, "the revision is too long")
      .with("limit", kRevisionBytesMax)
      .with("actual", text.size())
      .with("remedy", "join its steps, as in main~100, or give the commit id");
}

Result<Revision> resolve(const Store& store, const manifest::Root& root, std::string_view text,
                         std::string_view head_branch) {
  BRAID_TRY(check_revision_size(text));
  std::vector<AncestorStep> steps;
  BRAID_ASSIGN(const auto readings, readings_of(root, text, head_branch, steps));
  BRAID_ASSIGN(const Revision commit, follow_reading(store, readings.front(), steps, text));
  for (std::size_t i = 1; i < readings.size(); ++i) {
    const Result<Revision> other = follow_reading(store, readings[i], steps, text);
    if (other && *other != commit)
      return ambiguous_name(text, *readings.front().named, commit, *other);
    if (!other && other.error().code() != ErrorCode::not_found &&
        other.error().code() != ErrorCode::bad_request)
      return other.error();
  }
  return commit;
}

Status check_is_no_revision(std::string_view name, std::string_view field) {
  const auto refuse = [&](std::string_view meaning, std::string_view remedy) {
    return Error(ErrorCode::bad_request,
                 fmt::format("the name of a {} may not read as {}", field, meaning))
        .with("field", std::string(field))
        .with("value", std::string(name))
        .with("remedy", std::string(remedy));
  };
  constexpr std::string_view kAddPrefix = "put a word in front, such as \"draft-\" or \"v\"";
  if (name == kHeadRevision) return refuse("the head of a branch", kAddPrefix);
  if (std::string_view rest = name; take_last_step(rest))
    return refuse("an ancestor of a commit", "replace the last ~ or ^ with another character");
  // An id begins with its time, and with one of these from 2004 to 2074.
  if ((name.starts_with("01") || name.starts_with("02")) && lowest_id_with(name))
    return refuse("the beginning of a commit id", kAddPrefix);
  // Only a tag takes precedence over a time, which the command line also reads without seconds.
  if (field == "tag" &&
      (columnar::parse_date_time(name) || columnar::parse_date_time(std::string(name) + ":00")))
    return refuse("a time", kAddPrefix);
  return Unit{};
}

Result<Revision> find_by_prefix(const manifest::Root& root, std::string_view prefix) {
  // Without the suggestion of a branch, which reads the names of all.
  if (!lowest_id_with(prefix))
    return Error(ErrorCode::not_found, "there is no such commit")
        .with("commit", std::string(prefix));
  return commit_by_prefix(root, prefix);
}

Result<Revision> start_of(const Store& store, const manifest::Root& root,
                          const HistoryOptions& options) {
  if (!options.revision.empty()) return resolve(store, root, options.revision, options.branch);
  BRAID_ASSIGN(const manifest::Branch* const branch, find_branch(root, options.branch));
  return branch->head;
}

}  // namespace braid::history
