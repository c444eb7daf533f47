// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/label_reader.h"

#include <algorithm>

namespace braid::runtime {
namespace {

std::string_view covering_label(const std::vector<std::string>& required) {
  return required.empty() ? std::string_view() : required.front();
}

}  // namespace

Status LabelReader::expect(std::size_t rows) {
  constexpr double kBitsPerTest = 256;
  const table::NumberedRows* const all = table_.shared_rows().get();
  if (all == nullptr) return Unit{};
  return rows_.expect(
      rows, graph_.context(),
      [this] { return exec::DerivedViews::labelled_rows(table_.type().id, test_); },
      [all] { return 128 + all->end() / kBitsPerTest + (all->end() - all->base()->end()) / 2.0; });
}

Result<const index::LabelledRows*> LabelReader::build() {
  if (rows() != nullptr) return rows();
  BRAID_TRY(table_.numbered());
  const auto key = exec::DerivedViews::labelled_rows(table_.type().id, test_);
  BRAID_ASSIGN(rows_.view, derived_views(graph_.context()).get<index::LabelledRows>(key));
  return rows();
}

Result<bool> LabelReader::passes_singly(Element element) {
  const Draft* const draft = graph_.changes().find(element);
  if (draft == nullptr && rows() != nullptr) {
    if (!is_covered()) table_.note_read(element);
    return rows()->contains(table_.number_of(element));
  }
  if (draft != nullptr && draft->is_deleted) return false;
  BRAID_ASSIGN(const auto labels, graph_.labels(element));
  return index::passes(test_, labels);
}

Result<Column> LabelReader::passes(const Column& elements) {
  BRAID_TRY(expect(elements.size()));
  std::vector<std::int64_t> bits(elements.size());
  for (std::size_t at = 0; at < bits.size(); ++at) {
    if (elements.is_null(at)) continue;
    const Element element = elements.bits()[at];
    // A statement that only reads can have the drafts of virtual edges.
    BRAID_ASSIGN(const bool has,
                 graph_.changes().empty() ? passes(element) : passes_singly(element));
    bits[at] = has ? 1 : 0;
  }
  return Column(Type::boolean, std::move(bits), {elements.nulls().begin(), elements.nulls().end()});
}

void LabelReader::record_all() {
  ReadContext& context = graph_.context();
  if (!context.reads) return;
  if (test_.empty() || context.source.image.is_restricted())
    context.reads->add_table(table_.type().id);
  for (const auto& labels : test_)
    context.reads->add_label(table_.type().id, covering_label(labels));
  static_cast<void>(is_covered());
}

bool LabelReader::is_covered() {
  const std::optional<ReadSet>& reads = graph_.context().reads;
  if (!reads || is_noted_) return true;
  if (test_.empty()) return reads->covers(table_.type().id);
  const bool covers = std::ranges::all_of(test_, [&](const auto& labels) {
    return reads->covers(table_.type().id, covering_label(labels));
  });
  is_noted_ = covers && rows() != nullptr;
  if (is_noted_) table_.note_covered(*rows());
  return covers;
}

}  // namespace braid::runtime
