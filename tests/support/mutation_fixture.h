// SPDX-License-Identifier: Apache-2.0
// Mutations without a language: a function calls the builder by hand, the rest is as always.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "storage/table/mutation_builder.h"
#include "storage/table/row_hash.h"
#include "support/graph_fixture.h"
#include "txn/write/write_operation.h"

namespace braid::graph_test {

using Steps = std::function<Status(table::MutationBuilder&, const table::Image&)>;

inline write::WriteRequest request_of(engine::GraphCore& core, std::string text, Steps steps,
                                      write::WhenTouched when_touched) {
  const std::uint64_t salt = table::content_hash_salt(core.graph());
  write::WriteRequest request;
  request.digest = base::sha256(text);
  request.plan = [=](const std::shared_ptr<const schema::Catalog>&) {
    write::WriteRequest::Plan plan;
    plan.when_touched = when_touched;
    plan.build = [=](const table::Image& image) -> Result<table::BuiltChanges> {
      table::MutationBuilder builder(image, {salt});
      BRAID_TRY(steps(builder, image));
      return std::move(builder).finish();
    };
    return Result<write::WriteRequest::Plan>(std::move(plan));
  };
  return request;
}

inline TableId table_named(const table::Image& image, std::string_view name) {
  const schema::NodeType* node = image.schema().node_type(name);
  return node != nullptr ? node->id : image.schema().edge_type(name)->id;
}

/// An item of kSchema.
inline table::RowWrite item_row(const table::Image& image, std::string slug, std::int64_t count) {
  table::RowWrite write;
  write.type = image.schema().node_type("Item");
  write.assigned = {{0, std::move(slug)}, {1, count}};
  return write;
}

/// Upserts an item.
inline Result<Receipt> put_item(engine::GraphCore& core, const std::string& slug,
                                std::int64_t count, const WriteOptions& options = {}) {
  const auto steps = [=](table::MutationBuilder& builder, const table::Image& image) {
    return builder.insert(item_row(image, slug, count));
  };
  return core.write(request_of(core, fmt::format("put {} {}", slug, count), steps,
                               write::WhenTouched::kPreparedAgain),
                    options);
}

/// Sets the count of an item that is there.
inline Result<Receipt> set_count(engine::GraphCore& core, const std::string& slug,
                                 std::int64_t count, const WriteOptions& options = {}) {
  const auto steps = [=](table::MutationBuilder& builder, const table::Image& image) {
    return builder.update(table_named(image, "Item"), slug, {{1, count}});
  };
  return core.write(
      request_of(core, fmt::format("set {} {}", slug, count), steps, write::WhenTouched::kRefused),
      options);
}

inline Result<Receipt> remove_item(engine::GraphCore& core, const std::string& slug,
                                   const WriteOptions& options = {}) {
  const auto steps = [=](table::MutationBuilder& builder, const table::Image& image) {
    return builder.remove(table_named(image, "Item"), slug);
  };
  return core.write(request_of(core, "remove " + slug, steps, write::WhenTouched::kRefused),
                    options);
}

inline WriteOptions on_branch(std::string branch) {
  WriteOptions options;
  options.branch = std::move(branch);
  return options;
}

inline BranchOptions forked_from(std::string from) {
  BranchOptions options;
  options.from = std::move(from);
  return options;
}

}  // namespace braid::graph_test
