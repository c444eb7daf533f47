// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/scan.h"

#include <algorithm>
#include <atomic>

#include <duckdb/planner/expression/list.hpp>
#include <duckdb/planner/operator/logical_get.hpp>

#include "query/lang/sql/worker/column_reader.h"

namespace braid::sql {
namespace {

struct BoundScan : db::TableFunctionData {
  ScanSource* source = nullptr;
  std::uint64_t table = 0;
  bool has_row_id = false;
  Value::List filters;
};

struct OpenScan : db::GlobalTableFunctionState {
  Message reply;
  std::atomic<std::uint64_t> next_part = 0;
  std::uint64_t parts() const { return field<std::uint64_t>(reply, "parts"); }
  db::idx_t MaxThreads() const override { return std::max<db::idx_t>(parts(), 1); }
};

std::string_view ask_on(env::Channel& channel, const Message& request) {
  channel.write(encode(request));
  const auto reply = channel.send() ? channel.receive() : std::nullopt;
  if (!reply || reply->empty()) throw db::InterruptException();  // the parent knows why
  return *reply;
}

std::string ask_shared(ScanSource& source, const Message& request) {
  const env::Lock lock(source.mutex);
  return std::string(ask_on(*source.shared_channel, request));
}

class PartReader : public db::LocalTableFunctionState {
 public:
  explicit PartReader(ScanSource& source) : source_(source) {
    const env::Lock lock(source.mutex);
    if (source.free_channels.empty()) return;
    channel_ = source.free_channels.back();
    source.free_channels.pop_back();
  }
  ~PartReader() override {
    const env::Lock lock(source_.mutex);
    if (channel_ != nullptr) source_.free_channels.push_back(channel_);
  }

  void read(OpenScan& scan, db::DataChunk& out) {
    while (next_ == rows_) {
      const std::uint64_t part = scan.next_part++;
      if (part >= scan.parts()) return;
      fetch(
          make_fields({{"do", "read"}, {"scan", field_value(scan.reply, "scan")}, {"part", part}}));
    }
    const std::size_t count = std::min<std::size_t>(rows_ - next_, STANDARD_VECTOR_SIZE);
    for (std::size_t i = 0; i < columns_.size(); ++i) columns_[i].read(next_, count, out.data[i]);
    out.SetCardinality(count);
    next_ += count;
  }

 private:
  void fetch(const Message& request) {
    if (channel_ == nullptr) copy_ = ask_shared(source_, request);
    base::ByteReader reply(channel_ == nullptr ? std::string_view(copy_)
                                               : ask_on(*channel_, request));
    char* const buffer = channel_ == nullptr ? copy_.data() : channel_->received_data();
    rows_ = reply.u64();
    next_ = 0;
    columns_.clear();
    while (rows_ > 0 && reply.remaining() > 0) columns_.emplace_back(reply, buffer, rows_);
  }

  ScanSource& source_;
  env::Channel* channel_ = nullptr;
  std::string copy_;
  std::vector<ColumnReader> columns_;
  std::size_t rows_ = 0;
  std::size_t next_ = 0;
};

db::unique_ptr<db::FunctionData> bind_scan(db::ClientContext& /*context*/,
                                           db::TableFunctionBindInput& input,
                                           db::vector<db::LogicalType>& types,
                                           db::vector<std::string>& names) {
  auto bound = db::make_uniq<BoundScan>();
  bound->source = &input.info->Cast<ScanSource>();
  bound->table = input.inputs[0].GetValue<std::uint64_t>();
  const TableShape& table = bound->source->tables.at(bound->table);
  types = table.types;
  names = table.columns;
  bound->has_row_id = input.inputs[1].GetValue<bool>();
  return bound;
}

db::virtual_column_map_t virtual_columns(db::ClientContext& /*context*/,
                                         db::optional_ptr<db::FunctionData> bound) {
  db::virtual_column_map_t columns;
  // Lets count(*) read no column.
  columns.emplace(db::COLUMN_IDENTIFIER_EMPTY, db::TableColumn("", db::LogicalType::BOOLEAN));
  if (bound->Cast<BoundScan>().has_row_id)
    columns.emplace(db::VIRTUAL_COLUMN_START, db::TableColumn(kRowIdColumn, db::LogicalType::BLOB));
  return columns;
}

/// In UTC, the cast of a TIMESTAMP to TIMESTAMPTZ changes no value.
const db::Expression* without_zone_cast(const db::Expression& operand) {
  if (operand.type != db::ExpressionType::OPERATOR_CAST ||
      operand.return_type.id() != db::LogicalTypeId::TIMESTAMP_TZ)
    return &operand;
  const db::Expression& child = *operand.Cast<db::BoundCastExpression>().child;
  return child.return_type.id() == db::LogicalTypeId::TIMESTAMP ? &child : &operand;
}

/// Describes the conditions that let the parent skip rows. DuckDB still evaluates all of them.
struct FilterCollector {
  const db::LogicalGet& get;
  Value::List& filters;
  bool is_of_graph = false;

  // A bound that is cut to milliseconds still admits every DateTime that passes it.
  void add(const db::Expression& operand, const char* test,
           const std::vector<const db::Expression*>& constants) {
    const db::Expression& column = is_of_graph ? *without_zone_cast(operand) : operand;
    if (column.type != db::ExpressionType::BOUND_COLUMN_REF) return;
    Value::List values;
    for (const db::Expression* const each : constants) {
      if (each->type != db::ExpressionType::VALUE_CONSTANT || each->return_type.IsNested() ||
          each->return_type.IsJSONType())
        return;
      const db::Value& constant = each->Cast<db::BoundConstantExpression>().value;
      values.push_back(is_of_graph ? to_result(constant) : to_stored(constant));
      if (values.back().is_null()) return;
    }
    const db::ColumnBinding& binding = column.Cast<db::BoundColumnRefExpression>().binding;
    if (binding.table_index != get.table_index) return;
    const std::uint64_t index = get.GetColumnIds()[binding.column_index].GetPrimaryIndex();
    filters.emplace_back(make_fields({{"column", index}, {"test", test}, {"values", values}}));
  }

  void add_comparison(const db::Expression& filter, const char* test, const char* mirrored) {
    const auto& comparison = filter.Cast<db::BoundComparisonExpression>();
    add(*comparison.left, test, {comparison.right.get()});
    add(*comparison.right, mirrored, {comparison.left.get()});
  }

  void add_call(const db::vector<db::unique_ptr<db::Expression>>& arguments, const char* test) {
    std::vector<const db::Expression*> constants;
    for (std::size_t i = 1; i < arguments.size(); ++i) constants.push_back(arguments[i].get());
    add(*arguments[0], test, constants);
  }

  void collect(const db::Expression& filter) {
    using enum db::ExpressionType;
    switch (filter.type) {
      case COMPARE_EQUAL: add_comparison(filter, "in", "in"); break;
      case COMPARE_LESSTHAN:
      case COMPARE_LESSTHANOREQUALTO: add_comparison(filter, "max", "min"); break;
      case COMPARE_GREATERTHAN:
      case COMPARE_GREATERTHANOREQUALTO: add_comparison(filter, "min", "max"); break;
      case COMPARE_IN: add_call(filter.Cast<db::BoundOperatorExpression>().children, "in"); break;
      case COMPARE_BETWEEN: {
        const auto& between = filter.Cast<db::BoundBetweenExpression>();
        add(*between.input, "min", {between.lower.get()});
        add(*between.input, "max", {between.upper.get()});
        break;
      }
      case BOUND_FUNCTION: {
        const auto& call = filter.Cast<db::BoundFunctionExpression>();
        if (call.function.name == "list_contains" || call.function.name == "contains")
          add_call(call.children, "contains");
        break;
      }
      default: break;
    }
  }
};

db::unique_ptr<db::GlobalTableFunctionState> open_scan(db::ClientContext& /*context*/,
                                                       db::TableFunctionInitInput& input) {
  const auto& bound = input.bind_data->Cast<BoundScan>();
  Value::List columns;
  for (const std::uint64_t column : input.column_ids) {
    if (column != db::COLUMN_IDENTIFIER_EMPTY) columns.emplace_back(column);
  }
  auto scan = db::make_uniq<OpenScan>();
  scan->reply = *decode(ask_shared(*bound.source, make_fields({{"do", "open"},
                                                               {"table", bound.table},
                                                               {"columns", columns},
                                                               {"filters", bound.filters}})));
  return scan;
}

db::unique_ptr<db::LocalTableFunctionState> open_reader(db::ExecutionContext& /*context*/,
                                                        db::TableFunctionInitInput& input,
                                                        db::GlobalTableFunctionState* /*scan*/) {
  return db::make_uniq<PartReader>(*input.bind_data->Cast<BoundScan>().source);
}

void read_scan(db::ClientContext& /*context*/, db::TableFunctionInput& input, db::DataChunk& out) {
  input.local_state->Cast<PartReader>().read(input.global_state->Cast<OpenScan>(), out);
}

}  // namespace

bool scans_graph(const db::LogicalGet& get) {
  if (get.function.bind != bind_scan) return false;
  const auto& bound = get.bind_data->Cast<BoundScan>();
  return bound.source->tables[bound.table].is_of_graph;
}

const db::vector<std::string>* checked_words(const db::LogicalGet& get, std::size_t column) {
  if (get.function.bind != bind_scan) return nullptr;
  const auto& bound = get.bind_data->Cast<BoundScan>();
  const auto& words = bound.source->tables[bound.table].words;
  const bool has_words = column < words.size() && !words[column].empty();
  return bound.source->is_for_write && has_words ? &words[column] : nullptr;
}

db::TableFunction scan_function(db::shared_ptr<ScanSource> source) {
  db::TableFunction scan("braid_scan", {db::LogicalType::BIGINT, db::LogicalType::BOOLEAN},
                         read_scan, bind_scan, open_scan, open_reader);
  scan.function_info = std::move(source);
  scan.projection_pushdown = true;
  scan.pushdown_complex_filter = [](db::ClientContext&, db::LogicalGet& get, db::FunctionData* data,
                                    db::vector<db::unique_ptr<db::Expression>>& filters) {
    FilterCollector collector{get, data->Cast<BoundScan>().filters, scans_graph(get)};
    for (const auto& filter : filters) collector.collect(*filter);
  };
  scan.get_virtual_columns = virtual_columns;
  scan.cardinality = [](db::ClientContext&, const db::FunctionData* data) {
    const auto& bound = data->Cast<BoundScan>();
    const std::string reply =
        ask_shared(*bound.source, make_fields({{"do", "estimate"}, {"table", bound.table}}));
    return db::make_uniq<db::NodeStatistics>(base::ByteReader(reply).u64());
  };
  scan.to_string = [](db::TableFunctionToStringInput& input) {
    const auto& bound = input.bind_data->Cast<BoundScan>();
    db::InsertionOrderPreservingMap<std::string> lines;
    lines["Table"] = bound.source->tables[bound.table].name;
    return lines;
  };
  scan.dynamic_to_string = [](db::TableFunctionDynamicToStringInput& input) {
    db::InsertionOrderPreservingMap<std::string> lines;
    lines["Access"] = field(input.global_state->Cast<OpenScan>().reply, "access");
    return lines;
  };
  return scan;
}

}  // namespace braid::sql
