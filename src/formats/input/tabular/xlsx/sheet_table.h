// SPDX-License-Identifier: Apache-2.0
// Presents a sheet as a table. A first pass finds its header, its columns and their types.
// Layer: input.
// Threads: as the package.
#pragma once

#include <memory>
#include <string>

#include "formats/input/tabular/xlsx/workbook.h"

namespace braid::tabular::xlsx {

/// What it refers to outlives the table.
struct SheetInput {
  const Package& package;
  const Workbook& book;
  const Sheet& sheet;
  const std::string& source_name;
  const Input& input;
  load::Warnings& warnings;
};

Result<std::unique_ptr<TableSource>> open_sheet(const SheetInput& in);

}  // namespace braid::tabular::xlsx
