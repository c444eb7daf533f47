// SPDX-License-Identifier: Apache-2.0
// Records what a statement reads, assigns and asserts, for its footprint. The plan says what to
// record (plan/use_marking.h). Rows are noted as elements, because their ids may not be final yet.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "query/plan/use_marking.h"
#include "query/runtime/graph/graph_view.h"
#include "storage/table/footprint_builder.h"

namespace braid::runtime {

class UseRecorder {
 public:
  using Operands = std::span<const ColumnPointer>;

  /// `salt` is table::content_hash_salt(). `notes_result`: a later statement may rely on the
  /// result.
  UseRecorder(GraphView& graph, std::uint64_t salt, bool notes_result)
      : graph_(graph), salt_(salt), notes_result_(notes_result) {}

  /// Requires: Expression::use is set.
  void note_read(const algebra::Expression& read, Operands operands, std::size_t rows);
  void note_all_read(Element element, algebra::Use use);
  void note_set(Element element, table::CellName name, algebra::Assignment how);
  void note_probe(const std::shared_ptr<const algebra::UseProbe>& probe, Operands operands,
                  std::size_t rows);
  /// For a probe whose operands could not be evaluated.
  void note_failed(const std::shared_ptr<const algebra::UseProbe>& probe);

  /// Requires: all ids are final.
  Status report(table::FootprintBuilder& uses, table::FootprintBuilder& returned);

 private:
  struct Note {
    Element element = kNoElement;
    table::CellName name = 0;
    std::uint16_t cell_flags = 0;
    std::uint16_t row_flags = 0;
  };
  struct Notes {
    std::vector<Note> rows;
    std::size_t reads = 0;
    /// The reads that were too many to list, by the position of their table.
    std::map<std::size_t, table::RowUse> any_row;
  };
  struct Pattern {
    /// Its plan may end before the statement does.
    std::shared_ptr<const algebra::UseProbe> probe;
    /// The key of a bound part is its Element until report().
    table::PatternReads reads;
    std::vector<table::CellName> key_names;
    bool is_widened = false;
  };

  void add_read(Note note, algebra::Use use);
  Pattern& pattern_of(const std::shared_ptr<const algebra::UseProbe>& probe);
  /// `listed` stands for the operand that is a list.
  void add_lookup(Pattern& pattern, Operands operands, std::size_t row, const Datum& listed);
  void note_merged(const algebra::UseProbe& probe, Operands operands, std::size_t rows);
  /// Whether no other branch can have the row.
  bool is_private(Element element);
  Status report(Notes& notes, table::FootprintBuilder& uses);
  table::PatternReads resolved(Pattern&& pattern);

  GraphView& graph_;
  const std::uint64_t salt_;
  const bool notes_result_;
  Notes deciding_;
  Notes returned_;
  /// In the order of their first use.
  std::vector<Pattern> patterns_;
  std::map<const algebra::UseProbe*, std::size_t> pattern_numbers_;
};

}  // namespace braid::runtime
