// SPDX-License-Identifier: Apache-2.0
// What clients ask about the server on connecting, while they wait, and when they clean up.
#include <fmt/format.h>

#include "query/datum/functions/gds_version.h"
#include "query/gds/call.h"

namespace braid::gds {
namespace {

Fields untyped_fields(std::initializer_list<const char*> names) {
  Fields fields;
  for (const char* const name : names) fields.push_back({name});
  return fields;
}

/// A running call is listed by SHOW TRANSACTIONS, and reports no progress.
Status list_progress(const Call& call) {
  if (call[0].is_null() || call[0].text().empty()) return Unit{};
  return Error(ErrorCode::not_found,
               fmt::format("no task with job id `{}` was found", call[0].text()))
      .with("reason", "GdsCatalog")
      .with("remedy", "SHOW TRANSACTIONS lists the running statements");
}

Status describe_system(const Call& call) {
  BRAID_TRY(call.routine.emit({Datum::view("gdsVersion"), Datum::view(functions::kGdsVersion)}));
  return call.routine.emit({Datum::view("gdsEdition"), Datum::view("Unlicensed")});
}

}  // namespace

void add_system_procedures(Registry& registry) {
  using enum Type;
  registry.add({"gds.version", {}, 0, {{"gdsVersion", string}}}, [](const Call& call) {
    return call.routine.emit({Datum::view(functions::kGdsVersion)});
  });
  registry.add({"gds.debug.sysInfo", {}, 0, {{"key", string}, {"value"}}}, describe_system);
  registry.add({"gds.license.state", {}, 0, {{"isLicensed", boolean}, {"details", string}}},
               [](const Call& call) {
                 return call.routine.emit(
                     {Datum::boolean(false), Datum::view("Braid needs no license key.")});
               });
  registry.add({"gds.listProgress",
                {{"jobId", string}, {"showCompleted", boolean}},
                0,
                untyped_fields({"username", "jobId", "taskName", "progress", "progressBar",
                                "status", "timeStarted", "elapsedTime"})},
               list_progress);
  // Neither can be created.
  const auto list_none = [](const Call&) -> Status { return Unit{}; };
  registry.add({"gds.pipeline.list",
                {{"pipelineName", string}},
                0,
                untyped_fields({"pipelineName", "pipelineType", "creationTime", "pipelineInfo"})},
               list_none);
  registry.add({"gds.model.list",
                {{"modelName", string}},
                0,
                untyped_fields({"modelName", "modelType", "modelInfo", "creationTime",
                                "trainConfig", "graphSchema", "loaded", "stored", "published"})},
               list_none);
  const Fields arrow = {{"running", boolean},
                        {"enabled", boolean},
                        {"listenAddress", string},
                        {"advertisedListenAddress", string},
                        {"versions", list}};
  registry.add({"gds.debug.arrow", {}, 0, arrow}, [](const Call& call) {
    return call.emit(make_fields({{"running", false},
                                  {"enabled", false},
                                  {"listenAddress", ""},
                                  {"advertisedListenAddress", ""},
                                  {"versions", Value::List()}}));
  });
}

}  // namespace braid::gds
