// SPDX-License-Identifier: Apache-2.0
// What clients of a simulated graph asked for, were told and saw, and whether it goes together with
// what the graph holds in the end. Nothing in it depends on the order in which clients were served:
// that is read from the graph's history, and must then explain everything.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "txn/sim/world.h"

// X(name): what is checked.
#define BRAID_SIM_CHECKS(X)                                                                       \
  X(durable)      /* what was acknowledged or shown stays, and nothing else is there */           \
  X(receipts)     /* a key is applied once, and answered the same for ever */                     \
  X(serializable) /* all that was told and seen fits one order, in which time does not go back */ \
  X(chain)        /* parents, positions, audit hashes; and what verify() finds */                 \
  X(content_hash) /* the same rows, the same hash; others, another */                             \
  X(ring)         /* seats have places of their own, and stand in one ring */                     \
  X(sum)          /* accounts keep their sum */                                                   \
  X(fence)        /* who was superseded changes nothing; nobody else is shut out */               \
  X(clock)        /* no commit has a date that is far off */                                      \
  X(answers)      /* errors have a cause */

namespace braid::sim {

enum class Check : std::uint8_t {
#define BRAID_SIM_CHECK(name) name,
  BRAID_SIM_CHECKS(BRAID_SIM_CHECK)
#undef BRAID_SIM_CHECK
};
std::string_view name_of(Check check);

struct Request {
  std::string key;
  std::string branch = "main";
  std::optional<CommitId> if_commit;
  std::optional<Version> if_version;
  /// Which of main's owners sends it, from 1: a later one has a higher fence. 0: without a fence.
  std::uint64_t owner = 0;
  Change change;

  // What became of it.
  /// Of the first answer.
  std::optional<Receipt> receipt;
  /// An attempt ended without its client knowing how.
  bool is_unknown = false;
  int applied = 0;
  int in_flight = 0;
  int attempts = 0;
};

/// Of a request, from its sending to its answer.
struct Attempt {
  Request& request;
  /// The newest version of main that anybody had been told of when it began.
  std::uint64_t told_before = 0;
  /// Others sent the same meanwhile, if there are more attempts than these when it ends, or had
  /// done so.
  int attempts = 0;
  bool has_company = false;
  /// Somebody had an answer when it began.
  bool was_answered = false;
};

/// For a branch that is to come, as a fork of main, or to go.
struct BranchRequest {
  std::string key;
  std::string name;
  bool deletes = false;
  std::optional<BranchReceipt> receipt;
  bool is_unknown = false;
  /// The newest version of main that anybody had been told of when it was first sent.
  std::uint64_t sent_after = 0;
};

/// What a client read.
struct Shown {
  std::string branch;
  std::optional<CommitId> commit;
  std::uint64_t version = 0;
  std::string text;
};

/// A branch as it is in the end.
struct Line {
  std::string name;
  std::vector<CommitInfo> commits;  ///< newest first
  std::string text;
};

class Ledger {
 public:
  /// The first finding of each check.
  const std::map<Check, std::string>& findings() const { return findings_; }
  void note(Check check, const std::string& wrong);

  /// The key of request number i is "k<i>".
  std::deque<Request>& requests() { return requests_; }
  Request& add(Change change, std::string branch);
  std::deque<BranchRequest>& branch_requests() { return branch_requests_; }

  /// The newest version of main that was told to anybody.
  std::uint64_t told() const { return told_; }
  Attempt send(Request& request);
  /// `head`: main's version after it. `is_disturbed`: disk or process had a fault meanwhile.
  void heard(const Attempt& attempt, const Result<Receipt>& answer, std::uint64_t head,
             bool is_disturbed);
  void heard(BranchRequest& request, const Result<BranchReceipt>& answer, bool is_disturbed);
  void saw(Shown shown, std::uint64_t told_before);

  /// When nobody asks for anything any more.
  void judge(const std::vector<Line>& lines);

 private:
  struct Refusal {
    const Request* request;
    ErrorCode code;
    std::uint64_t told_before;
    std::uint64_t head;
  };
  struct State {
    World world;
    std::string text;
    std::optional<CommitId> commit;
  };

  Request* request_of(const std::string& key);
  void acknowledge(const Attempt& attempt, const Receipt& receipt);
  void judge_line(const Line& line);
  /// What the commit makes of the world before it.
  void replay(const CommitInfo& commit, const State& before, World& world);
  void check_links(const Line& line);
  void check_hash(const std::string& text, const std::string& hash);
  void check_acknowledged();
  void check_branches(const std::vector<Line>& lines);
  void check_refusals();
  void check_fences();
  /// Main would have refused it so at that version.
  bool is_refused_at(const Refusal& refusal, std::uint64_t version) const;
  void check_shown();
  /// Main as it was at a version.
  const State& main_at(std::uint64_t version) const;

  std::map<Check, std::string> findings_;
  std::deque<Request> requests_;
  std::deque<BranchRequest> branch_requests_;
  std::deque<Refusal> refusals_;
  std::deque<Shown> shown_;
  std::uint64_t told_ = 0;

  // Made by judge().
  std::map<CommitId, State> states_;
  std::map<std::uint64_t, const State*> main_;  // by version
  std::map<std::string, CommitId> commit_of_key_;
  std::map<std::string, std::string> hash_of_text_;
  std::map<std::string, std::string> text_of_hash_;
};

}  // namespace braid::sim
