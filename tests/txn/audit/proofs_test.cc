// SPDX-License-Identifier: Apache-2.0
// Proofs of every commit for every head, of a log with everything that a log has, as judged by
// somebody else (judge.py, tools/braid-verify-proof).
#include <cstdio>
#include <set>

#include "base/value/value_text.h"
#include "support/graph_fixture.h"
#include "txn/history/history.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

/// The answers of judge.py, one a question.
std::vector<std::string> judged(const std::vector<std::string>& questions) {
  const ScratchDirectory scratch;
  std::string input;
  for (const std::string& question : questions) input += question + '\n';
  std::FILE* const file = std::fopen(scratch.path("questions").c_str(), "w");
  EXPECT_EQ(std::fwrite(input.data(), 1, input.size(), file), input.size());
  EXPECT_EQ(std::fclose(file), 0);
  const std::string command =
      fmt::format("'{}' '{}/tests/txn/audit/judge.py' <'{}'", std::getenv("BRAID_PYTHON"),
                  std::getenv("BRAID_SOURCE_DIR"), scratch.path("questions"));
  std::FILE* const output = popen(command.c_str(), "r");
  std::string text;
  for (int c = std::getc(output); c != EOF; c = std::getc(output)) text += static_cast<char>(c);
  EXPECT_EQ(pclose(output), 0);
  std::vector<std::string> answers;
  for (std::size_t end = 0; (end = text.find('\n')) != std::string::npos; text.erase(0, end + 1)) {
    answers.push_back(text.substr(0, end));
  }
  EXPECT_EQ(answers.size(), questions.size());
  answers.resize(questions.size());
  return answers;
}

/// What a proof of it has to prove.
std::string facts_of(const CommitInfo& info) {
  const auto text_or_null = [](const std::string& text) { return text.empty() ? Value() : text; };
  Value::List parents;
  for (const CommitId& parent : info.parents) parents.emplace_back(parent.to_string());
  const Value::Object facts{
      {"commit", "parents", "version", "position", "sequence", "branch", "surface", "actor",
       "principal", "purpose", "key", "authored", "committed", "content_hash", "record_hash"},
      {info.id.to_string(), parents, info.version.value, info.position.value, info.sequence.value,
       info.branch, info.surface, info.actor ? Value(*info.actor) : Value(), info.principal,
       text_or_null(info.purpose), info.key, DateTime{info.authored_ms},
       DateTime{info.committed_ms}, info.content_hash, info.record_hash}};
  std::string out;
  columnar::append_json(out, Value(facts));
  return out;
}

class Proofs : public testing::Test {
 protected:
  void SetUp() override {
    auto made = engine::GraphCore::init(machine_.env, kPath, kSchema, {}, manual_options());
    ASSERT_GOOD(made);
    core_ = *std::move(made);
  }
  /// What was acknowledged survives, in a new epoch.
  void crash() {
    machine_.files.halt_after(0);
    core_.reset();
    machine_.files.crash(1, env::CrashMode::kLoseUnsynced);
    auto opened = engine::GraphCore::open(machine_.env, kPath, manual_options());
    ASSERT_GOOD(opened);
    core_ = *std::move(opened);
  }
  CommitId load(std::int64_t rows, std::size_t bytes = 1, LoadOptions options = {}) {
    std::string text;
    for (std::int64_t i = 0; i < rows; ++i) {
      text += fmt::format(R"({{"type":"Item","data":{{"slug":"i{}","count":{},"note":"{}"}}}})"
                          "\n",
                          ++items_, i, std::string(bytes, 'n'));
    }
    options.actor = fmt::format("\"ann\" \n\u00e4\u4e2d {}", items_ % 3);
    const auto receipt = handle_of(*core_).load(rows_of(text), options);
    EXPECT_GOOD(receipt);
    commits_.push_back(*receipt->commit);
    return commits_.back();
  }
  /// First positions of the log's segments.
  std::set<std::uint64_t> segments() {
    std::set<std::uint64_t> firsts;
    const std::vector<std::string> names = *machine_.files.list(env::join(kPath, "log"));
    for (const std::string& name : names) {
      if (std::isdigit(name.front()) != 0) firsts.insert(std::stoull(name));
    }
    return firsts;
  }
  std::vector<log::Record> records() {
    std::vector<log::Record> out;
    EXPECT_GOOD(core_->log().read(Position{1}, core_->log().tail().last, [&](const auto& record) {
      out.push_back(record);
      return Status(Unit{});
    }));
    return out;
  }
  /// Small and large commits, staged ones, branches, crashes, and segments of one record.
  void fill() {
    load(1);
    for (int i = 0; i < 8; ++i) load(1 + i % 3, 9'000);
    load(40);  // staged
    ASSERT_GOOD(handle_of(*core_).create_branch("dev", {}));
    LoadOptions options;
    options.branch = "dev";
    options.purpose = "a try";
    options.key = "try-1";
    load(2, 1, options);
    for (int i = 0; i < 3; ++i) {
      crash();
      load(1);
    }
    ASSERT_GOOD(handle_of(*core_).delete_branch("dev", {}));
    load(35);
    for (int i = 0; i < 6; ++i) load(1);
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::vector<CommitId> commits_;
  std::int64_t items_ = 0;
};

// L15
TEST_F(Proofs, HeadsAreThoseOfTheDefinition) {
  fill();
  const std::vector<log::Record> all = records();

  std::vector<std::string> questions;
  std::string hashes;
  for (const log::Record& record : all) {
    hashes += ' ' + base::hex_of(record.hash);
    questions.push_back(fmt::format("head {}{}", core_->graph().to_string(), hashes));
  }
  const std::vector<std::string> expected = judged(questions);
  for (std::size_t i = 0; i < all.size(); ++i) {
    EXPECT_EQ(handle_of(*core_).audit_head(all[i].position)->hash, expected[i]);
  }
  EXPECT_EQ(*handle_of(*core_).audit_head({}), *handle_of(*core_).audit_head(all.back().position));
}

TEST_F(Proofs, OfEachCommitForEachHeadSayWhatShowSays) {
  fill();
  const Position last = core_->log().tail().last;

  std::vector<std::string> questions;
  std::vector<std::string> expected;
  for (const CommitId& commit : commits_) {
    const CommitInfo info = handle_of(*core_).show(commit.to_string())->info;
    for (Position up_to = info.position; up_to <= last; up_to = up_to.next()) {
      const auto proof = handle_of(*core_).prove(commit.to_string(), up_to);
      ASSERT_GOOD(proof);
      questions.push_back(
          fmt::format("proof {} {}", handle_of(*core_).audit_head(up_to)->hash, *proof));
      expected.push_back(facts_of(info));
    }
  }
  EXPECT_EQ(judged(questions), expected);

  const std::set<std::uint64_t> firsts = segments();
  EXPECT_GE(firsts.size(), 6U);
  const bool has_one_of_one_record =
      std::any_of(firsts.begin(), firsts.end(),
                  [&](std::uint64_t first) { return firsts.contains(first + 1); });
  EXPECT_TRUE(has_one_of_one_record);
  EXPECT_GE(core_->log().tail().epoch.value, 4U);
}

TEST_F(Proofs, OfEachLaterHeadAreGoodForEachEarlierOne) {
  fill();
  std::vector<AuditHead> heads;
  for (Position at{1}; at <= core_->log().tail().last; at = at.next()) {
    heads.push_back(*handle_of(*core_).audit_head(at));
  }

  std::vector<std::string> questions;
  std::vector<std::string> expected;
  for (const AuditHead& earlier : heads) {
    for (const AuditHead& later : heads) {
      const auto proof = handle_of(*core_).prove_continuation(earlier.position, later.position);
      EXPECT_EQ(code_of(proof), later.position < earlier.position
                                    ? std::optional(ErrorCode::bad_request)
                                    : std::nullopt);
      if (!proof) continue;
      questions.push_back(fmt::format("proof {} {}", earlier.hash, *proof));
      expected.push_back(
          fmt::format(R"({{"position":{},"head":"{}"}})", later.position.value, later.hash));
    }
  }
  EXPECT_EQ(judged(questions), expected);
}

TEST_F(Proofs, OfAForgottenActorHaveThePseudonymOnly) {
  const CommitId commit = load(1);
  const std::string names = env::join(kPath, "names");
  const std::vector<std::string> files = *machine_.files.list(names);
  for (const std::string& name : files) {
    ASSERT_GOOD(machine_.files.remove(env::join(names, name)));
  }
  ASSERT_GOOD(machine_.files.sync_directory(names));
  crash();

  const auto proof = handle_of(*core_).prove(commit.to_string(), {});
  ASSERT_GOOD(proof);
  const CommitInfo info = handle_of(*core_).show(commit.to_string())->info;
  EXPECT_EQ(info.actor, std::nullopt);
  EXPECT_EQ(judged({fmt::format("proof {} {}", handle_of(*core_).audit_head({})->hash, *proof)}),
            std::vector{facts_of(info)});
}

TEST_F(Proofs, TellNoRows) {
  const std::string commit = load(1, 50).to_string();

  const std::string proof = *handle_of(*core_).prove(commit, {});

  EXPECT_EQ(proof.find(base::hex(std::string(50, 'n'))), std::string::npos);
  EXPECT_NE(proof.find(base::hex("load")), std::string::npos);
}

TEST_F(Proofs, OfWhatIsNotThereAreRefused) {
  const std::string commit = load(1).to_string();
  const Position last = core_->log().tail().last;

  EXPECT_EQ(code_of(handle_of(*core_).prove("x", {})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(handle_of(*core_).prove("01ARZ3NDEKTSV4RRFFQ69G5FAV", {})),
            ErrorCode::not_found);
  EXPECT_EQ(code_of(handle_of(*core_).prove(commit, Position{1})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(handle_of(*core_).prove(commit, last.next())), ErrorCode::not_found);
  EXPECT_EQ(code_of(handle_of(*core_).audit_head(last.next())), ErrorCode::not_found);
  EXPECT_EQ(code_of(handle_of(*core_).prove_continuation({}, {})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(handle_of(*core_).prove_continuation(last, last.next())), ErrorCode::not_found);
  ASSERT_GOOD(core_->close());
  EXPECT_EQ(code_of(handle_of(*core_).prove(commit, {})), ErrorCode::unavailable);
}

TEST_F(Proofs, OfADamagedLogAreRefused) {
  load(1);
  const std::string commit = load(1).to_string();
  ASSERT_GOOD(core_->close());
  core_.reset();
  const std::string segment = env::join(env::join(kPath, "log"), "00000000000000000001.seg");
  ASSERT_GOOD(machine_.files.flip_bit(segment, 2 * 4096 + 300, 0));
  auto opened = engine::GraphCore::open(machine_.env, kPath, manual_options());

  EXPECT_EQ(opened ? code_of(handle_of(**opened).prove(commit, {})) : code_of(opened),
            ErrorCode::corrupt);
}

}  // namespace
}  // namespace braid::graph_test
