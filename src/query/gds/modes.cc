// SPDX-License-Identifier: Apache-2.0
// The modes `stream`, `stats`, `mutate` and `write`, for each shape of result.
#include <array>

#include <fmt/format.h>

#include "query/algorithms/statement_team.h"
#include "query/gds/algorithm.h"
#include "query/gds/edge_set_builder.h"
#include "query/gds/output.h"
#include "query/gds/path_values.h"

namespace braid::gds {
namespace {

enum class Mode : std::uint8_t { stream, stats, mutate, write };
constexpr std::array<std::string_view, 4> kModeNames = {"stream", "stats", "mutate", "write"};
constexpr std::string_view kTotalCost = "totalCost";

std::string mode_name(Mode mode) { return std::string(kModeNames[static_cast<std::size_t>(mode)]); }

const char* count_name(Shape shape) {
  return shape == Shape::values ? "nodePropertiesWritten" : "relationshipsWritten";
}

/// Where `mutate` or `write` puts the result.
struct Destination {
  /// Of the new edges.
  std::string type;
  std::string property;
  bool has_node_ids = false;
  bool has_costs = false;

  static Destination read(Config& config, Mode mode, Shape shape) {
    Destination out;
    if (mode < Mode::mutate) return out;
    if (shape != Shape::values)
      out.type = config.required_text(mode_name(mode) + "RelationshipType");
    out.property =
        shape == Shape::paths ? kTotalCost : config.required_text(mode_name(mode) + "Property");
    if (shape == Shape::paths && mode == Mode::write) {
      out.has_node_ids = config.flag("writeNodeIds");
      out.has_costs = config.flag("writeCosts");
    }
    return out;
  }
};

struct Computation {
  Outcome outcome;
  /// With the times.
  Value::Object summary;
};

/// What `write` has computed in an earlier run of its statement, which lost a conflict.
struct Remembered {
  Projection::Pointer projection;
  std::string procedure;
  Value::Object configuration;
  std::shared_ptr<Computation> computation;
};

const NodeColumn& stored_values(const Outcome& outcome) {
  return outcome.levels.is_list() ? outcome.levels : outcome.values;
}

/// The new edges of pairs and paths, each with its similarity or cost.
std::vector<algorithms::SimilarPair> path_edges(const PathTree& tree) {
  std::vector<algorithms::SimilarPair> edges;
  const Vertex source = tree.targets.empty() ? 0 : tree.path_to(tree.targets.front()).front();
  for (const Vertex target : tree.targets) edges.push_back({source, target, tree.costs[target]});
  return edges;
}

/// One call of an algorithm.
class AlgorithmCall {
 public:
  AlgorithmCall(const Call& call, const Algorithm& algorithm, Mode mode, Config config,
                Selection selection)
      : call_(call),
        context_(call.session.context()),
        algorithm_(algorithm),
        mode_(mode),
        config_(std::move(config)),
        selection_(std::make_shared<const Selection>(std::move(selection))),
        to_(Destination::read(config_, mode, algorithm.shape)) {}

  Status run() {
    BRAID_ASSIGN(plan_, algorithm_.plan(config_, *selection_));
    BRAID_TRY(config_.finish());
    BRAID_TRY(check_destination());
    BRAID_TRY(mode_ == Mode::write ? recall_or_compute() : compute());
    if (mode_ == Mode::stream) return stream();
    const Stopwatch watch(call_.session);
    std::int64_t count = 0;
    if (mode_ != Mode::stats) {
      BRAID_ASSIGN(count, mode_ == Mode::mutate ? mutate() : write());
    }
    // A transaction can run a statement again only if it returns the same row.
    const std::string time = mode_name(mode_) + "Millis";
    if (columnar::find_field(computed_->summary, time) == nullptr)
      append_field(computed_->summary, time, watch.elapsed_ms());
    Value::Object row = computed_->summary;
    append_field(row, count_name(algorithm_.shape), count);
    append_field(row, kConfiguration.name, config_.effective());
    return call_.emit(row);
  }

 private:
  const Projection& projection() const { return selection_->projection(); }
  const Outcome& outcome() const { return computed_->outcome; }

  static Status check_unused(const Projection& projection, const Destination& to) {
    if (to.type.empty() ? !projection.properties.contains(to.property)
                        : !projection.edges.contains(to.type))
      return Unit{};
    return Error(ErrorCode::bad_request,
                 fmt::format("the {} `{}` already exists in the projection",
                             to.type.empty() ? "node property" : "relationship type",
                             to.type.empty() ? to.property : to.type))
        .with("remedy", fmt::format("choose another name, or drop it with gds.graph.{}.drop",
                                    to.type.empty() ? "nodeProperties" : "relationships"));
  }

  Status check_destination() const {
    if (mode_ == Mode::stream || to_.has_node_ids) BRAID_TRY(selection_->ids().check_distinct());
    if (mode_ == Mode::mutate) return check_unused(projection(), to_);
    if (mode_ != Mode::write) return Unit{};
    const Output output(context_, *selection_);
    if (to_.type.empty()) return output.check_node_property(to_.property, plan_.stored_type);
    std::vector<std::pair<std::string, std::string>> properties = {{to_.property, "F64?"}};
    if (to_.has_node_ids)
      properties.emplace_back("nodeIds", context_.takes_integer_ids ? "[I64]?" : "[String]?");
    if (to_.has_costs) properties.emplace_back("costs", "[F64]?");
    return output.check_edge_type(to_.type, properties);
  }

  Status compute() {
    const Stopwatch computing(call_.session);
    computed_ = std::make_shared<Computation>();
    {
      datum::Reservation memory(context_.budget);
      BRAID_ASSIGN(computed_->outcome, plan_.compute(*algorithms::StatementTeam(context_), memory));
    }
    BRAID_TRY(call_.routine.memory.grow(outcome().bytes()));
    if (mode_ == Mode::stream) return Unit{};
    const std::int64_t compute_ms = computing.elapsed_ms();
    Value::Object& summary = computed_->summary = outcome().summarize(outcome());
    append_field(summary, "preProcessingMillis", std::int64_t{0});
    append_field(summary, "computeMillis", compute_ms);
    append_field(summary, "postProcessingMillis", computing.elapsed_ms() - compute_ms);
    return Unit{};
  }

  Status recall_or_compute() {
    // A statement that calls `write` for many rows keeps only its first results.
    constexpr std::size_t kRememberedMax = 8;
    runtime::EffectsHolder* const holder = context_.request.effects.get();
    if (holder == nullptr) return compute();
    if (holder->memo == nullptr) holder->memo = std::make_shared<std::vector<Remembered>>();
    auto& all = *static_cast<std::vector<Remembered>*>(holder->memo.get());
    for (const Remembered& each : all) {
      if (each.projection.get() != &projection() || each.procedure != call_.signature.name ||
          each.configuration != config_.effective())
        continue;
      computed_ = each.computation;
      return call_.routine.memory.grow(outcome().bytes());
    }
    BRAID_TRY(compute());
    if (all.size() < kRememberedMax)
      all.push_back(
          {selection_->shared_projection(), call_.signature.name, config_.effective(), computed_});
    return Unit{};
  }

  Status stream() {
    if (algorithm_.shape == Shape::paths) return stream_paths();
    call_.routine.stream = [selection = selection_, computed = computed_, shape = algorithm_.shape,
                            next = std::size_t{0}](Datum::List& row) mutable -> Result<bool> {
      const Outcome& all = computed->outcome;
      const auto id = [&](Vertex vertex) {
        return selection->ids().id(selection->projected()[vertex]);
      };
      if (shape == Shape::pairs) {
        if (next == all.pairs.size()) return false;
        const algorithms::SimilarPair& pair = all.pairs[next++];
        row = {id(pair.first), id(pair.second), Datum::real(pair.similarity)};
        return true;
      }
      while (next < all.values.size() && !all.values.has(static_cast<Vertex>(next))) ++next;
      if (next == all.values.size()) return false;
      const auto vertex = static_cast<Vertex>(next++);
      row[0] = id(vertex);
      row[1] = all.values.at(vertex);
      if (all.levels.is_list()) row[2] = all.levels.at(vertex);
      return true;
    };
    return Unit{};
  }

  Status stream_paths() {
    constexpr std::size_t kHopBytes = 64;
    BRAID_TRY(call_.routine.memory.grow(kHopBytes * outcome().paths.targets.size()));
    const auto values = std::make_shared<PathValues>(call_.session, *selection_, outcome().paths);
    call_.routine.stream = [selection = selection_, computed = computed_, values,
                            next = std::size_t{0}](Datum::List& row) mutable -> Result<bool> {
      const PathTree& tree = computed->outcome.paths;
      if (next == tree.targets.size()) return false;
      const std::vector<Vertex> path = tree.path_to(tree.targets[next]);
      BRAID_ASSIGN(Datum elements, values->elements(path));
      row = {Datum::integer(static_cast<std::int64_t>(next++)),
             values->id(path.front()),
             values->id(path.back()),
             Datum::real(tree.costs[path.back()]),
             values->ids(path),
             values->costs(path),
             std::move(elements)};
      return true;
    };
    return Unit{};
  }

  Result<std::int64_t> mutate() {
    if (algorithm_.shape != Shape::values) return mutate_edges();
    const NodeColumn& values = stored_values(outcome());
    const NodeProperty added{held(values.gather(selection_->selected())),
                             {selection_->labels().begin(), selection_->labels().end()}};
    BRAID_TRY(call_.session.edit(projection(), [added, to = to_](Projection& changed) -> Status {
      BRAID_TRY(check_unused(changed, to));
      changed.properties[to.property] = added;
      return Unit{};
    }));
    return values.present_count();
  }

  Result<std::int64_t> mutate_edges() {
    const auto paths = path_edges(outcome().paths);
    EdgeSet edges;
    std::vector<double>& values = edges.properties[to_.property];
    for (const auto& [source, target, value] : paths.empty() ? outcome().pairs : paths) {
      edges.edges.push_back({selection_->projected()[source], selection_->projected()[target]});
      values.push_back(value);
    }
    BRAID_ASSIGN(const auto added, finish_edges(std::move(edges), {}, context_.budget));
    BRAID_TRY(call_.session.edit(projection(), [added, to = to_](Projection& changed) -> Status {
      BRAID_TRY(check_unused(changed, to));
      changed.edges[to.type] = added;
      return Unit{};
    }));
    return added->count();
  }

  Result<std::int64_t> write() {
    Output output(context_, *selection_);
    BRAID_ASSIGN(const std::int64_t count,
                 algorithm_.shape != Shape::values
                     ? write_edges(output)
                     : output.set_property(to_.property, stored_values(outcome()),
                                           plan_.seed_property == to_.property));
    output.finish();
    return count;
  }

  Result<std::int64_t> write_edges(Output& output) {
    const PathTree& tree = outcome().paths;
    const auto paths = path_edges(tree);
    const PathValues values(call_.session, *selection_, tree);
    const apoc::Names type = {to_.type};
    runtime::GraphWriter::NewRows kind{type};
    std::int64_t count = 0;
    for (const auto& [source, target, value] : paths.empty() ? outcome().pairs : paths) {
      Output::Properties properties = {{to_.property, Datum::real(value)}};
      if (to_.has_node_ids) properties.emplace_back("nodeIds", values.ids(tree.path_to(target)));
      if (to_.has_costs) properties.emplace_back("costs", values.costs(tree.path_to(target)));
      BRAID_ASSIGN(const bool is_created, output.create_edge(kind, {source, target}, properties));
      count += is_created ? 1 : 0;
    }
    return count;
  }

  const Call& call_;
  runtime::Context& context_;
  const Algorithm& algorithm_;
  const Mode mode_;
  Config config_;
  const std::shared_ptr<const Selection> selection_;
  const Destination to_;
  Plan plan_;
  std::shared_ptr<Computation> computed_;
};

Fields results_of(const Algorithm& algorithm, Mode mode) {
  using enum Type;
  Fields fields = mode == Mode::stream ? algorithm.streamed : algorithm.summary;
  if (mode == Mode::stream && algorithm.shape == Shape::pairs)
    return {{"node1"}, {"node2"}, {"similarity", real}};
  if (mode == Mode::stream && algorithm.shape == Shape::paths) {
    return {{"index", integer}, {"sourceNode"},  {"targetNode"}, {std::string(kTotalCost), real},
            {"nodeIds", list},  {"costs", list}, {"path", path}};
  }
  if (mode == Mode::stream) {
    fields.insert(fields.begin(), {"nodeId"});
    return fields;
  }
  if (mode != Mode::stats) {
    fields.push_back({count_name(algorithm.shape), integer});
    fields.push_back({mode_name(mode) + "Millis", integer});
  }
  for (const char* const time : {"preProcessingMillis", "computeMillis", "postProcessingMillis"})
    fields.push_back({time, integer});
  fields.push_back(kConfiguration);
  return fields;
}

}  // namespace

void add_algorithm_modes(Registry& registry) {
  for (const auto family :
       {centrality_algorithms, community_algorithms, similarity_algorithms, path_algorithms}) {
    for (Algorithm& each : family()) {
      const auto algorithm = std::make_shared<const Algorithm>(std::move(each));
      for (const Mode mode : {Mode::stream, Mode::stats, Mode::mutate, Mode::write}) {
        if (mode == Mode::stats && algorithm->shape == Shape::paths) continue;
        const auto run = [algorithm, mode](const Call& call) -> Status {
          Config config = call.config();
          BRAID_ASSIGN(Selection selection, read_selection(call, config));
          return AlgorithmCall(call, *algorithm, mode, std::move(config), std::move(selection))
              .run();
        };
        registry.add({.name = fmt::format("gds.{}.{}", algorithm->name, mode_name(mode)),
                      .arguments = {kGraphName, kConfiguration},
                      .required_arguments = 1,
                      .results = results_of(*algorithm, mode),
                      .effect = mode == Mode::mutate ? Effect::changes : Effect::none},
                     run);
      }
    }
  }
}

}  // namespace braid::gds
