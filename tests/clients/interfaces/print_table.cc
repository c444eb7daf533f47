// SPDX-License-Identifier: Apache-2.0
// Prints the table of operations, and the row that each endpoint names, as JSON.
#include <iostream>
#include <string>

#include "engine/operations/table.h"
#include "formats/json/json.h"
#include "server/routes/routes.h"

int main() {
  namespace json = braid::json;
  braid::Value::Object rows;
  for (const braid::ops::Operation& row : braid::ops::all_operations()) {
    json::set(rows, row.name,
              json::object({{"is_group", row.run == nullptr},
                            {"command_line", std::string(row.not_in.command_line)},
                            {"http", std::string(row.not_in.http)},
                            {"mcp", std::string(row.not_in.mcp)},
                            {"cypher", std::string(row.not_in.cypher)},
                            {"libraries", std::string(row.not_in.libraries)}}));
  }
  braid::Value::Object endpoints;
  for (const braid::api::Route& route : braid::routes::all_routes())
    json::set(endpoints, route.name, std::string(route.operation));
  std::cout << json::to_text(json::object({{"rows", rows}, {"endpoints", endpoints}})) << '\n';
}
