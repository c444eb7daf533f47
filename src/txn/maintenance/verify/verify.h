// SPDX-License-Identifier: Apache-2.0
// Re-checks a graph from its log alone: the chain, every commit's lineage, every row's predecessor,
// every content hash recomputed from values, and the state against what the log makes it.
// Threads: one; the graph may be written to meanwhile.
#pragma once

#include <memory>
#include <string>

#include "braid/graph_types.h"
#include "storage/fragments/fragment_store.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "txn/commit/domain.h"
#include "txn/maintenance/verify/verify_state.h"

namespace braid::verify {

/// What is verified: the log up to the root's position, the state as it was not before that root.
struct Verified {
  const log::CommitLog& log;
  const manifest::Root& root;
  const fragments::FragmentStore& fragments;
  commit::DomainSet domains = {};
  std::shared_ptr<Scratch> scratch = std::make_shared<Scratch>();
};

/// Reads log, state and every file that the root's layers name. Of history that was given up, the
/// log is checked and the rows are not: then the fold that took its place stands for them. Never
/// fails because of what it finds: that goes into the report. After an error of the scratch
/// space or its budget, that error is the only finding.
VerifyReport verify_graph(const Verified& verified, StateImage state);

/// Of a graph that damage keeps from being opened: `why`, and every damaged place of its log.
VerifyReport verify_unopened(env::FileSystem& files, const std::string& path, const Error& why);

/// Adds a finding unless the report has it already or is full.
void add_finding(VerifyReport& report, const Error& error);
/// Adds every damaged place in the log of the graph at `path`.
void add_log_damage(VerifyReport& report, env::FileSystem& files, const std::string& path);

}  // namespace braid::verify
