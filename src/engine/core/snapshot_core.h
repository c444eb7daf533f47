// SPDX-License-Identifier: Apache-2.0
// One branch at one root, as queries see it. Immutable; any thread may read.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "braid/graph.h"
#include "engine/core/access/permit.h"
#include "query/runtime/source.h"
#include "storage/manifest/root.h"
#include "storage/table/image.h"

namespace braid::engine {

class GraphCore;

class SnapshotCore {
 public:
  enum class Age : std::uint8_t { kLatest, kPast };
  /// `branch`: one of the root's, or what one would be that was forked at the root's position.
  SnapshotCore(std::shared_ptr<GraphCore> core, std::shared_ptr<const manifest::Root> root,
               manifest::Branch branch, Age age = Age::kLatest, CallerPointer who = nullptr);
  /// The same state for another caller, which has the same row rules.
  SnapshotCore(const SnapshotCore& other, CallerPointer who);

  /// Null for a handle without restrictions.
  const CallerPointer& caller() const { return caller_; }
  Permit permit() const { return {*core_, caller_}; }
  /// Authorises kRead or kExport. Queries, reads and exports authorise themselves.
  Status check(Action action) const;
  /// `history_reclaimed` if rows were erased after it was taken. check() includes this.
  Status check_not_erased() const;
  /// Whether the caller may know the schema and the head.
  bool is_visible() const { return check(Action::kRead) || check(Action::kExport); }

  const manifest::Branch& branch() const { return branch_; }
  const manifest::Root& root() const { return *root_; }
  const std::shared_ptr<const schema::Catalog>& catalog() const {
    return root_->catalogs->at(branch_.catalog)->catalog;
  }
  const table::Image& image() const { return image_; }
  const std::shared_ptr<GraphCore>& core() const { return core_; }
  runtime::Source source() const;
  Result<QueryResult> read(const DomainRequest& request) const;

 private:
  Result<QueryResult> read_unchecked(const DomainRequest& request) const;

  std::shared_ptr<GraphCore> core_;  // keeps log and state alive
  std::shared_ptr<const manifest::Root> root_;
  const manifest::Branch branch_;
  const Age age_;
  const CallerPointer caller_;
  table::Image image_;
  std::shared_ptr<exec::ImageViews> views_;
};

}  // namespace braid::engine
