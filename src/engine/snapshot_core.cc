// SPDX-License-Identifier: Apache-2.0
#include "engine/snapshot_core.h"

#include "base/assert.h"
#include "engine/graph_core.h"
#include "exec/answer.h"

namespace braid::engine {

namespace {

/// What an image shows, and where it has it from, follow from it.
exec::Views::ImageKey key_of(const manifest::Root& root, const manifest::Branch& branch) {
  exec::Views::ImageKey key{{}, root.layers};
  for (const table::LineageStep& step : root.lineage(branch)) {
    key.lineage.emplace_back(step.branch, step.up_to);
  }
  key.lineage.front().second = root.position;
  return key;
}

}  // namespace

SnapshotCore::SnapshotCore(std::shared_ptr<GraphCore> core,
                           std::shared_ptr<const manifest::Root> root, manifest::Branch branch,
                           Age age)
    : core_(std::move(core)),
      root_(std::move(root)),
      branch_(std::move(branch)),
      age_(age),
      image_(history::image_of(core_->store(), root_, branch_)),
      views_(core_->views().of_image(key_of(*root_, branch_))) {}

namespace {

/// One row a line.
exec::Answer answer_of_lines(std::string_view text) {
  exec::Answer answer;
  answer.columns.emplace_back("plan");
  answer.types.push_back({ir::ExpressionType::Kind::value, {}});
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    answer.rows.push_back({std::string(text.substr(0, end))});
    text.remove_prefix(end + 1);
  }
  return answer;
}

}  // namespace

Result<exec::Answer> SnapshotCore::answer(std::string_view text, const Parameters& parameters,
                                          const QueryOptions& options) const {
  using Mode = QueryOptions::Mode;
  BRAID_ASSIGN(const auto compiled, core_->queries().compile(text, options.name, catalog()));
  const auto* const read = std::get_if<ir::ReadQuery>(&compiled->query);
  if (read == nullptr) {
    return Error(ErrorCode::bad_request, "this query changes the graph; run it as a mutation")
        .with("method", "mutate");
  }
  Mode mode = options.mode;
  if (compiled->mode == gq::Compiled::Mode::explain) mode = Mode::kExplain;
  if (compiled->mode == gq::Compiled::Mode::profile) mode = Mode::kProfile;
  const env::Clock& clock = core_->env().clock;
  exec::Request request{DateTime{clock.now_ms()},
                        clock,
                        core_->options().query,
                        mode == Mode::kProfile,
                        views_,
                        &compiled->plans,
                        root_->layers,
                        root_};
  request.options.limits = {options.memory_bytes_max, options.rows_max, options.time_ms_max};
  if (mode == Mode::kExplain) {
    BRAID_ASSIGN(const std::string plan, exec::explain(*read, request, image_, core_->views()));
    return answer_of_lines(plan);
  }
  BRAID_ASSIGN(const std::vector<Value> values, gq::bind(read->parameters, parameters));
  auto answer = exec::read(*read, values, request, image_, core_->views());
  if (!answer) {
    core_->views().note_failure(answer.error());
    return answer;
  }
  core_->count(answer->counters);
  if (mode == Mode::kProfile) return answer_of_lines(answer->profile);
  return answer;
}

Result<QueryResult> SnapshotCore::query(std::string_view text, const Parameters& parameters,
                                        const QueryOptions& options) const {
  BRAID_ASSIGN(exec::Answer answer, this->answer(text, parameters, options));
  return QueryResult{std::move(answer.columns), std::move(answer.rows)};
}

Result<QueryResult> SnapshotCore::read(const DomainRequest& request) const {
  BRAID_ASSIGN(const auto* const handler, core_->store().domains.requested(request.domain));
  BRAID_TRY(commit::check_request(request));
  if (age_ == Age::kPast) {  // cleanup keeps no history of domains
    return Error(ErrorCode::unsupported, "domain data cannot be read at an earlier commit or time")
        .with("domain", request.domain);
  }
  return handler->read(request, commit::DomainView(root_->view(), request.domain, root_->position));
}

}  // namespace braid::engine
