// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/json_path.h"

#include "base/temporal/calendar.h"
#include "base/util/ascii.h"

namespace braid::functions {
namespace {

/// Takes `name`, `*`, `['name']`, `[1]` or `[*]`.
bool take_json_selector(std::string_view& rest, JsonPath::Step& out) {
  constexpr std::size_t kNone = std::string_view::npos;
  if (!rest.starts_with('[')) {
    const std::string_view name = rest.substr(0, rest.find_first_of(".["));
    rest.remove_prefix(name.size());
    if (name != "*") out.name = name;
    return !name.empty() && name.find_first_of("( ]") == kNone;
  }
  if (rest.starts_with("['") || rest.starts_with("[\"")) {
    const std::size_t quote = rest.find(rest[1], 2);
    if (quote == kNone || rest.substr(quote + 1, 1) != "]") return false;
    out.name = rest.substr(2, quote - 2);
    rest.remove_prefix(quote + 2);
    return out.name->find('\\') == kNone;
  }
  const std::size_t end = rest.find(']');
  if (end == kNone) return false;
  const std::string_view inner = rest.substr(1, end - 1);
  rest.remove_prefix(end + 1);
  out.position = base::parse_number<std::int64_t>(inner);
  return out.position || inner == "*";
}

}  // namespace

Result<JsonPath> JsonPath::parse(std::string_view text) {
  constexpr std::int64_t kBytesMax = 4096;
  BRAID_TRY(temporal::check_range("the length of a JSON path", std::ssize(text), 0, kBytesMax));
  JsonPath out;
  const bool has_root = text.starts_with('$');
  for (std::string_view rest = text.substr(has_root ? 1 : 0); !rest.empty();) {
    // A path without `$` is read as if it followed `$.`.
    int dots = !has_root && out.steps.empty() ? 1 : 0;
    for (; rest.starts_with('.'); rest.remove_prefix(1)) ++dots;
    Step step{.is_deep = dots == 2};
    if (dots > 2 || (dots == 0 && rest[0] != '[') || !take_json_selector(rest, step)) {
      return Error(ErrorCode::unsupported,
                   "the JSON path " + temporal::excerpt(text) + " is not supported")
          .with("remedy", "use only names, positions, `*` and `..`, and select from the result");
    }
    out.is_list = out.is_list || step.is_deep || (!step.name && !step.position);
    out.steps.push_back(step);
  }
  return out;
}

}  // namespace braid::functions
