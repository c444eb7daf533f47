// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_files.h"

#include <memory>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/log/end_mark.h"
#include "storage/log/file_log.h"
#include "storage/log/survey.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/memory_state.h"
#include "storage/state/registry.h"
#include "storage/state/rocks_state.h"
#include "storage/state/state_files.h"
#include "storage/table/index_definition.h"
#include "txn/commit/erasure.h"
#include "txn/commit/record.h"
#include "txn/maintenance/verify/verify.h"

namespace braid::verify {
namespace {

constexpr std::size_t kWarningsMax = 100;

Result<std::vector<table::PinnedFragment>> files_published_by(const log::Record& record) {
  std::vector<table::PinnedFragment> files;
  if (const auto* const body = record.section(state::number_of(state::SectionTag::folds))) {
    BRAID_ASSIGN(const auto folds, table::decode_folds(*body));
    for (const auto& fold : folds)
      files.insert(files.end(), fold->fragments.begin(), fold->fragments.end());
  }
  BRAID_ASSIGN(const bool is_commit, commit::changes_rows(record));
  const auto* const body = record.section(state::number_of(state::SectionTag::pins));
  if (!is_commit || body == nullptr) return files;
  BRAID_ASSIGN(const auto pins, table::decode_pins(*body));
  for (const table::Pin& pin : pins)
    files.push_back({record.position, std::make_shared<const table::Pin>(pin)});
  return files;
}

// The next writer keeps a complete last group, so its files must exist.
Status verify_last_group(const history::Store& store, Position verified, const std::string& path,
                         VerifyReport& report) {
  const std::string directory = env::join(path, "log");
  BRAID_ASSIGN(const auto survey, log::survey_log(store.env.files, directory, store.graph));
  if (!survey.unproven || survey.unproven->header.first <= verified) return Unit{};
  BRAID_ASSIGN(const auto whole, log::FileLog::open_read_only(store.env, directory, store.graph));
  const log::LogTail end = survey.end.tail();
  whole->confirm(end.last, end.hash);
  const auto check = [&](const log::Record& record) -> Status {
    BRAID_ASSIGN(const auto files, files_published_by(record));
    for (const table::PinnedFragment& file : files) {
      Status intact = store.fragments.check_whole(*file.pin);
      if (intact && file.deletes != nullptr) intact = store.fragments.verify_deletes(file);
      if (!intact) add_finding(report, intact.error());
    }
    return Unit{};
  };
  return whole->read(survey.unproven->header.first, end.last, check);
}

Error rebuilt_by_writer(ErrorCode code, std::string message, const std::string& file) {
  return Error(code, std::move(message))
      .with("file", file)
      .with("remedy", "run \"<@optimize>\" to write it again"_refs);
}

std::string index_file(const table::Pin& pin, const std::string& suffix) {
  const std::string object = fragments::object_path(pin.object);
  const std::size_t shard = object.find('/');
  return "objects/index" + object.substr(shard, object.rfind('.') - shard) + suffix;
}

/// Fragments and the ids of their indexes.
using SecondaryFiles = std::set<std::pair<const table::Pin*, std::uint64_t>>;

void add_secondary_files(const table::Image& image, const schema::RecordType& type,
                         SecondaryFiles& files) {
  for (const table::IndexDefinition& definition : table::indexes_of(type)) {
    if (!definition.has_files()) continue;
    const auto fragments = image.fragments(type.id);
    if (!fragments) return;
    for (const table::PinnedFragment& fragment : *fragments)
      files.insert({fragment.pin.get(), definition.id});
  }
}

void verify_indexes_exist(const history::Store& store, const manifest::Root& root,
                          const std::string& path, VerifyReport& report) {
  std::set<TableId> edge_tables;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::EdgeType& edge : version->catalog->schema().edge_types())
      edge_tables.insert(edge.id);
  }
  std::set<std::string> files;
  for (const table::PinnedFragment& fragment : root.layers->all()) {
    if (edge_tables.contains(fragment.pin->table)) files.insert(index_file(*fragment.pin, ".adj"));
  }
  SecondaryFiles indexes;
  const auto held = std::make_shared<const manifest::Root>(root);
  for (const manifest::Branch* const branch : held->branches.list()) {
    const table::Image head = history::image_of(store, held, *branch);
    for (const auto& type : head.schema().node_types()) add_secondary_files(head, type, indexes);
    for (const auto& type : head.schema().edge_types()) add_secondary_files(head, type, indexes);
  }
  for (const auto& [pin, id] : indexes)
    files.insert(index_file(*pin, fmt::format(".{:016x}.idx", id)));
  for (const std::string& name : files) {
    const std::string file = env::join(path, name);
    if (store.env.files.stat(file)) continue;
    add_warning(report, Error(ErrorCode::not_found, "an index file is missing")
                            .with("file", file)
                            .with("remedy", "run \"<@repair>\" to write it again"_refs));
  }
}

}  // namespace

void add_warning(VerifyReport& report, const Error& error) {
  if (report.warnings.size() < kWarningsMax) report.warnings.push_back(error);
}

void verify_directory(const history::Store& store, const manifest::Root& root,
                      const std::string& path, VerifyReport& report) {
  // It fails on a damaged log, which is already reported, or beside a writer that switches
  // segments.
  static_cast<void>(verify_last_group(store, root.position, path, report).ok());
  verify_indexes_exist(store, root, path, report);
  const std::string mark = env::join(path, log::kEndMarkName);
  const auto marked = log::read_end_mark(store.env.files, mark, store.graph);
  bool has_state = dynamic_cast<const state::MemoryState*>(root.state.get()) == nullptr;
  if (!has_state) {
    const std::string directory = env::join(path, "state");
    const auto opened = state::RocksState::open_read_only(store.env, directory, store.graph);
    has_state = opened || opened.error().code() == ErrorCode::format_mismatch;
    if (!has_state) {
      add_warning(report, rebuilt_by_writer(opened.error().code(),
                                            "the state store is missing or damaged", directory)
                              .with("cause", to_string(opened.error())));
    }
  } else if (store.env.files.try_share(path, env::Sharing::kShared).ok()) {  // no writer
    const Status whole = state::check_table_files(store.env.files, env::join(path, "state"));
    if (!whole) add_warning(report, whole.error());
  }
  // Earlier releases write no mark. Their state store shows where the log ended.
  if (marked || (has_state && marked.error().code() == ErrorCode::not_found)) return;
  add_warning(report,
              rebuilt_by_writer(marked.error().code(),
                                "the end mark of the log is missing or damaged, so the loss "
                                "of the latest commits cannot be ruled out",
                                mark));
}

void verify_names_exist(const history::Store& store, const manifest::Root& root, Scratch& scratch,
                        VerifyReport& report) {
  std::set<std::string> principals;
  const auto collect = [&](const log::Record& record) -> Status {
    BRAID_TRY(Status(scratch.step()));
    if (record.type == state::number_of(state::RecordType::erasure)) {
      BRAID_ASSIGN(const commit::Erasure erasure, commit::erasure_of(record));
      principals.erase(erasure.erased_principal);
    }
    const auto* const body = record.section(state::number_of(state::SectionTag::batch));
    // The record of a nonce stores no name.
    if (body == nullptr || record.type == state::number_of(state::RecordType::receipt_only))
      return Unit{};
    BRAID_ASSIGN(const commit::MutationBatch batch, commit::decode_batch(*body));
    // Nor does that of a merge reference that cleanup deletes.
    if (!manifest::is_hidden(batch.scope.name)) principals.insert(batch.context.principal);
    return Unit{};
  };
  if (!store.log.read(store.log.first(), root.position, collect)) return;  // already reported
  for (const std::string& principal : principals) {
    if (store.names.find(principal)) continue;
    add_warning(report,
                Error(ErrorCode::not_found, "the name of an actor is missing")
                    .with("file", env::join("names", principal.substr(principal.rfind(':') + 1)))
                    .with("remedy", "restore the file from a backup, unless you deleted it"));
  }
}

}  // namespace braid::verify
