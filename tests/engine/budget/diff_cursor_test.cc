// SPDX-License-Identifier: Apache-2.0
// Pages of diffs against a model that holds every version of the graph as a map.
#include <random>
#include <set>
#include <tuple>

#include <fmt/ranges.h>

#include "braid/caller.h"
#include "braid/schemaless.h"
#include "engine/core/diff_reading.h"
#include "engine/core/handles.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using history::DiffCursor;
using history::DiffSelection;
using Kind = RowChange::Kind;
using Lines = std::vector<std::string>;

constexpr int kNumbers = 9;

enum Part : std::uint8_t { kZed, kAnt, kZedToZed, kZedToAnt };
struct ModelRow {
  std::int64_t v = 0;
  /// Sorted; of a node in a schemaless graph.
  std::vector<std::string> labels = {};
  bool operator==(const ModelRow&) const = default;
};
struct Model {
  std::string commit;
  std::string ant = "Ant";
  std::map<std::pair<Part, int>, ModelRow> rows = {};
  /// The Zeds whose latest version, or last one before a deletion, has an odd value.
  std::set<int> withheld = {};
};
struct Expected {
  Part part;
  std::string type;
  std::string id;
  Kind kind;
  std::string line;
  std::vector<std::string> labels;
};

std::string line_of(Kind kind, const std::string& type, const std::string& id,
                    const std::string& to_type, std::int64_t before, std::int64_t after) {
  return fmt::format("{} {} {} {} {}>{}", static_cast<int>(kind), type, id, to_type, before, after);
}

std::string line_of(const RowDiff& row) {
  const auto value = [](const std::optional<RowState>& side) -> std::int64_t {
    return side ? *side->properties.values.back().as<std::int64_t>() : -1;
  };
  const std::string to_type = (row.after ? row.after : row.before).value_or(RowState()).to_type;
  return line_of(row.kind, row.type, row.id, to_type, value(row.before), value(row.after));
}

/// Whether the graph is schemaless, and whether a rule hides the Zeds with an odd value.
class DiffPages : public testing::TestWithParam<std::tuple<bool, bool>> {
 protected:
  static bool is_schemaless() { return std::get<0>(GetParam()); }
  static bool has_rules() { return std::get<1>(GetParam()); }

  void SetUp() override {
    engine::CoreOptions options = manual_options();
    options.inline_budget.rows_max = 12;
    const std::string schema = is_schemaless() ? std::string(kSchemaless) : types("Ant", "");
    graph_ =
        engine::Handles::graph(*engine::GraphCore::init(machine_.env, "/g", schema, {}, options));
    auto caller = std::make_shared<Caller>();
    if (has_rules())
      caller->rows = std::make_shared<RowPolicy>(RowPolicy{{{"Zed", "row.v % 2 = 0"}}});
    reader_ = *graph_->as(caller);
  }

  static std::string types(const std::string& ant, const std::string& more) {
    return "node Zed { k: String @key  v: I64 }\nnode " + ant +
           (ant == "Ant" ? "" : " @rename_from(\"Ant\")") + " { k: String @key  v: I64 " + more +
           " }\nedge Likes: Zed -> Zed, Zed -> " + ant + " { v: I64 }\n";
  }

  /// Some ids differ only after more bytes than a position holds. In a typed graph, the two tables
  /// of edges have the same ids.
  static std::string id_of(Part part, int number) {
    const char kind = (is_schemaless() ? "zaef" : "zaee")[part];
    return fmt::format("{}{}{}", kind, std::string(number % 3 == 0 ? 150 : 0, 'x'), number);
  }
  static std::pair<Part, int> target_of(Part part, int number) {
    return {part == kZedToZed ? kZed : kAnt, (number + 1) % kNumbers};
  }
  static std::string type_of(const Model& model, Part part, const ModelRow& row) {
    if (part >= kZedToZed) return is_schemaless() && part == kZedToAnt ? "Bites" : "Likes";
    if (is_schemaless()) return fmt::format("{}", fmt::join(row.labels, ":"));
    return part == kZed ? "Zed" : model.ant;
  }
  static std::string to_type_of(const Model& model, Part part) {
    if (is_schemaless() || part < kZedToZed) return "";
    return part == kZedToZed ? "Zed" : model.ant;
  }

  static std::string record_of(const Model& model, Part part, int number, const ModelRow& row) {
    const std::string id = id_of(part, number);
    const std::string type = type_of(model, part, row);
    if (part >= kZedToZed) {
      const auto [nodes, target] = target_of(part, number);
      return fmt::format(R"({{"edge":"{}","id":"{}","from":"{}","to":"{}","data":{{"v":{}}}}})",
                         type, id, id_of(kZed, number), id_of(nodes, target), row.v);
    }
    const std::string data = fmt::format(R"("data":{{"k":"{}","v":{}}})", id, row.v);
    if (!is_schemaless()) return fmt::format(R"({{"type":"{}",{}}})", type, data);
    return fmt::format(R"({{"id":"{}","labels":["{}"],{}}})", id, fmt::join(row.labels, "\",\""),
                       data);
  }

  /// Writes about `percent` of the rows of these parts.
  void write(Model& model, const std::vector<Part>& parts, unsigned percent,
             const std::string& branch = "main") {
    const std::string long_label(140, 'L');
    const std::vector<Lines> ants{
        {"Ant"}, {"Ant", "Bee"}, {"Bee"}, {long_label + "a"}, {long_label + "b"}};
    std::string text;
    for (const Part part : parts) {
      for (int number = 0; number < kNumbers; ++number) {
        const bool has_ends = part < kZedToZed || (model.rows.contains({kZed, number}) &&
                                                   model.rows.contains(target_of(part, number)));
        if (!has_ends || (!text.empty() && random_() % 100 >= percent)) continue;
        ModelRow& row = model.rows[{part, number}];
        row.v = (row.v + 1 + static_cast<std::int64_t>(random_() % 3)) % 4;
        if (is_schemaless() && part < kZedToZed)
          row.labels = part == kZed ? Lines{"Zed"} : ants[random_() % ants.size()];
        text += record_of(model, part, number, row) + "\n";
      }
    }
    // Replacing drops labels, but it would move an edge between the tables of its type.
    LoadOptions options = keyed("", is_schemaless() ? LoadMode::kReplace : LoadMode::kMerge);
    options.branch = branch;
    ASSERT_GOOD(graph_->load(rows_of(text), options));
    note(model, branch);
  }

  void withhold_if_odd(const Model& latest, int number) {
    const auto found = latest.rows.find({kZed, number});
    if (!has_rules() || found == latest.rows.end() || found->second.v % 2 == 0) return;
    for (std::vector<Model>* const earlier : {&versions_, &main_}) {
      for (Model& version : *earlier) version.withheld.insert(number);
    }
  }

  void remove(Model& model, Part part, int number) {
    if (part == kZed) withhold_if_odd(model, number);
    MutateOptions options;
    options.language = Language::kCypher;
    ASSERT_GOOD(graph_->mutate("MATCH (n) WHERE n.k = $k DETACH DELETE n",
                               {{"k", id_of(part, number)}}, options));
    std::erase_if(model.rows, [&](const auto& entry) {
      const auto [own, index] = entry.first;
      if (own < kZedToZed) return entry.first == std::pair(part, number);
      return std::pair(kZed, index) == std::pair(part, number) ||
             target_of(own, index) == std::pair(part, number);
    });
    note(model, "main");
  }

  void note(Model& model, const std::string& branch) {
    model.commit = (*graph_->resolve(branch))->to_string();
    if (versions_.empty() || versions_.back().commit != model.commit) versions_.push_back(model);
    if (branch == "main" && (main_.empty() || main_.back().commit != model.commit))
      main_.push_back(model);
  }

  void make_history() {
    const std::vector<Part> all{kZed, kAnt, kZedToZed, kZedToAnt};
    Model model;
    write(model, all, 80);
    write(model, all, 15);
    remove(model, kZed, 0);
    ASSERT_GOOD(graph_->optimize());
    write(model, all, 60);
    ASSERT_GOOD(graph_->create_branch("side"));
    Model side = model;
    write(side, {kAnt}, 60, "side");
    write(model, {kZed, kZedToZed}, 40);
    ASSERT_GOOD(graph_->merge("side"));
    for (const auto& [key, row] : side.rows) {
      if (key.first == kAnt) model.rows[key] = row;
    }
    note(model, "main");
    if (!is_schemaless()) {
      ASSERT_GOOD(graph_->apply_schema(types(model.ant = "Zoo", " w: I64?")));
      note(model, "main");
    }
    remove(model, kAnt, 4);
    write(model, all, 25);
    for (int number = 0; number < kNumbers; ++number) withhold_if_odd(model, number);
  }

  static const ModelRow* visible(const Model& model, std::pair<Part, int> key) {
    const auto found = model.rows.find(key);
    if (found == model.rows.end()) return nullptr;
    const auto [part, number] = key;
    if (part == kZed && has_rules() && found->second.v % 2 != 0) return nullptr;
    if (part == kZed && model.withheld.contains(number)) return nullptr;
    if (part >= kZedToZed && (visible(model, {kZed, number}) == nullptr ||
                              visible(model, target_of(part, number)) == nullptr))
      return nullptr;
    return &found->second;
  }

  static std::optional<Expected> change_of(const Model& from, const Model& to, Part part,
                                           int number) {
    const ModelRow* const was = visible(from, {part, number});
    const ModelRow* const is = visible(to, {part, number});
    if (was == is || (was != nullptr && is != nullptr && *was == *is)) return std::nullopt;
    const ModelRow none{-1};
    const ModelRow& before = was != nullptr ? *was : none;
    const ModelRow& after = is != nullptr ? *is : none;
    Expected row{part,
                 type_of(to, part, is != nullptr ? after : before),
                 id_of(part, number),
                 Kind::kUpdated,
                 "",
                 before.labels};
    if (was == nullptr || is == nullptr)
      row.kind = is != nullptr ? Kind::kInserted : Kind::kDeleted;
    row.labels.insert(row.labels.end(), after.labels.begin(), after.labels.end());
    row.labels.push_back(row.type);
    row.line = line_of(row.kind, row.type, row.id, to_type_of(to, part), before.v, after.v);
    return row;
  }

  /// What the feed has for a withheld row that the commit hid or deleted.
  static std::optional<Expected> bare_deletion(Model from, Model to, Part part, int number) {
    from.withheld.clear();
    to.withheld.clear();
    std::optional<Expected> row = change_of(from, to, part, number);
    if (!row || row->kind != Kind::kDeleted) return std::nullopt;
    row->line = line_of(row->kind, row->type, row->id, "", -1, -1);
    return row;
  }

  static Lines expected(const Model& from, const Model& to, const DiffSelection& selection) {
    std::vector<Expected> rows;
    for (const Part part : {kZed, kAnt, kZedToZed, kZedToAnt}) {
      for (int number = 0; number < kNumbers; ++number) {
        std::optional<Expected> row = change_of(from, to, part, number);
        if (!row && selection.deletes_withheld_rows) row = bare_deletion(from, to, part, number);
        if (!row || !(part < kZedToZed ? selection.has_nodes : selection.has_edges)) continue;
        if (!selection.kinds.empty() && std::ranges::count(selection.kinds, row->kind) == 0)
          continue;
        if (selection.shown_types.empty() ||
            std::ranges::find_first_of(row->labels, selection.shown_types) != row->labels.end())
          rows.push_back(*row);
      }
    }
    const bool is_by_name = selection.order == DiffSelection::Order::kName;
    std::ranges::stable_sort(rows, {}, [&](const Expected& row) {
      const std::string table = is_schemaless() ? "" : std::to_string(row.part);
      return std::tuple(row.part >= kZedToZed, is_by_name ? row.type : table, row.id);
    });
    Lines lines;
    for (const Expected& row : rows) lines.push_back(row.line);
    return lines;
  }

  /// Each page has a cursor of its own, which starts at a position or at an offset.
  Lines paged(const Model& from, const Model& to, DiffSelection selection, std::size_t size) {
    Lines lines;
    std::string position;
    for (bool has_more = true; has_more;) {
      const bool is_by_offset = random_() % 4 == 0;
      selection.position = is_by_offset ? "" : position;
      has_more = false;
      EXPECT_GOOD(engine::read_diff(*reader_, {from.commit, to.commit}, selection,
                                    [&](DiffCursor& cursor) -> Status {
                                      if (is_by_offset) BRAID_TRY(cursor.skip(lines.size()));
                                      if (random_() % 2 == 0) BRAID_TRY(cursor.has_more());
                                      BRAID_ASSIGN(const auto rows, cursor.next(size));
                                      for (const RowDiff& row : rows) lines.push_back(line_of(row));
                                      BRAID_ASSIGN(has_more, cursor.has_more());
                                      EXPECT_TRUE(!has_more || rows.size() == size);
                                      position = cursor.position();
                                      EXPECT_LE(position.size(), 400U);
                                      return Unit{};
                                    }));
      if (lines.size() > 100) break;
    }
    return lines;
  }

  DiffSelection any_selection() {
    DiffSelection selection{.order = random_() % 3 == 0 ? DiffSelection::Order::kSchema
                                                        : DiffSelection::Order::kName};
    selection.sorted_rows_max = 1 + random_() % 12;
    if (random_() % 4 == 0) selection.kinds = {static_cast<Kind>(random_() % 3)};
    if (random_() % 4 == 0) selection.shown_types = {"Ant", "Likes", "Unknown"};
    if (random_() % 6 == 0)
      (random_() % 2 == 0 ? selection.has_nodes : selection.has_edges) = false;
    return selection;
  }

  SimMachine machine_;
  std::mt19937 random_{7};  // NOLINT(bugprone-random-generator-seed): a repeatable test
  std::optional<Graph> graph_;
  std::optional<Graph> reader_;
  std::vector<Model> versions_;
  std::vector<Model> main_;
};

TEST_P(DiffPages, AnySelectionAndPageSizeThenTheRowsOfTheModel) {
  ASSERT_NO_FATAL_FAILURE(make_history());
  for (const Model& from : versions_) {
    for (const Model& to : versions_) {
      const DiffSelection selection = any_selection();
      ASSERT_EQ(paged(from, to, selection, 1 + random_() % 6), expected(from, to, selection));
    }
  }
}

TEST_P(DiffPages, WholeDiffThenTheRowsAndTotalsOfTheModel) {
  ASSERT_NO_FATAL_FAILURE(make_history());
  for (const Model& to : versions_) {
    const Model& from = versions_[random_() % versions_.size()];
    const auto diff = reader_->diff(from.commit, to.commit);
    const auto counted = reader_->diff(from.commit, to.commit, {.totals_only = true});
    ASSERT_GOOD(diff);
    ASSERT_GOOD(counted);
    Lines lines;
    for (const RowDiff& row : diff->rows) lines.push_back(line_of(row));
    EXPECT_EQ(lines, expected(from, to, {}));
    std::uint64_t deleted = 0;
    std::uint64_t others = 0;
    for (const TypeChange& total : counted->totals) {
      deleted += total.deleted;
      others += total.inserted + total.updated;
    }
    EXPECT_EQ(deleted, expected(from, to, {.kinds = {Kind::kDeleted}}).size());
    EXPECT_EQ(deleted + others, lines.size());
  }
}

TEST_P(DiffPages, FeedInPagesAndEachCommitThenTheChangesOfTheModel) {
  ASSERT_NO_FATAL_FAILURE(make_history());
  DiffSelection selection{.order = DiffSelection::Order::kName};
  std::map<std::string, Lines> fed;
  FeedOptions next;
  for (bool is_page_full = true; is_page_full;) {
    is_page_full = false;
    const DiffSelection start = selection;
    ASSERT_GOOD(
        engine::read_feed(*reader_, FeedOptions(next), start,
                          [&](const CommitInfo& commit, DiffCursor& cursor) -> Result<bool> {
                            BRAID_ASSIGN(const auto rows, cursor.next(5));
                            for (const RowDiff& row : rows)
                              fed[commit.id.to_string()].push_back(line_of(row));
                            BRAID_ASSIGN(is_page_full, cursor.has_more());
                            selection.position = is_page_full ? cursor.position() : "";
                            if (!is_page_full) next.cursor = commit.id.to_string();
                            return !is_page_full;
                          }));
  }
  Model parent;
  for (const Model& model : main_) {
    Lines lines;
    ASSERT_GOOD(engine::read_commit_diff(*reader_, model.commit, "main", selection,
                                         [&](const CommitInfo&, DiffCursor& cursor) -> Status {
                                           BRAID_ASSIGN(const auto rows, cursor.next(UINT64_MAX));
                                           for (const RowDiff& row : rows)
                                             lines.push_back(line_of(row));
                                           return Unit{};
                                         }));
    EXPECT_EQ(lines, expected(parent, model, selection));
    EXPECT_EQ(fed[model.commit],
              expected(parent, model, {.order = selection.order, .deletes_withheld_rows = true}));
    parent = model;
  }
}

INSTANTIATE_TEST_SUITE_P(, DiffPages, testing::Combine(testing::Bool(), testing::Bool()));

TEST(DiffPositions, MalformedThenBadRequest) {
  for (const char* text : {"x", "AAAA", "AAAAAA==", "AAAAAQE="})
    EXPECT_EQ(code_of(history::DiffPosition::parse(text)), ErrorCode::bad_request) << text;
}

}  // namespace
}  // namespace braid::graph_test
