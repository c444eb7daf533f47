// SPDX-License-Identifier: Apache-2.0
// The declaration of a route. Routing, validation, the OpenAPI document and the manual's table of
// permissions are all derived from these declarations.
// Layer: api. Threads: immutable once declared.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/util/references.h"
#include "braid/caller.h"

namespace braid::api {

class Call;

/// A function of a Call. It may take a subclass, and then runs only with that adapter.
class Handler : public std::function<Status(Call&)> {
 public:
  Handler() = default;
  template <class Function>
    requires(!std::is_same_v<Function, Handler>)
  Handler(Function run)  // NOLINT(google-explicit-constructor): a route names a plain function
      : function(of_any_call(std::function(std::move(run)))) {}

 private:
  template <class Kind>
  static std::function<Status(Call&)> of_any_call(std::function<Status(Kind&)> run) {
    if constexpr (std::is_same_v<Kind, Call>) {
      return run;
    } else {
      return [inner = std::move(run)](Call& call) -> Status {
        if (auto* const fitting = dynamic_cast<Kind*>(&call)) return inner(*fitting);
        return Error(ErrorCode::unsupported, "this route needs a server");
      };
    }
  }
};

/// A member of a request or a response.
struct Field {
  enum class Type : std::uint8_t { kString, kInteger, kNumber, kBoolean, kObject, kAny };
  std::string name;
  Type type = Type::kString;
  base::MarkedText help = {};
  bool is_required = false;
  /// An array of `type`; in a query string, a repeated parameter.
  bool is_list = false;
  std::vector<std::string> choices = {};
  /// Of an object. Empty: any members.
  std::vector<Field> members = {};
  bool is_nullable = false;
  /// Another name in the query string, which may be that of a placeholder.
  std::string query_alias = {};
};

struct Route {
  enum class Body : std::uint8_t {
    kNone,       ///< the fields are in the query string
    kJson,       ///< the fields are a JSON object within the request size limit
    kLargeJson,  ///< the same, with the limit of loads
    kBytes,      ///< the fields are in the query string, and the handler reads the body
  };
  enum class Admission : std::uint8_t {
    kPublic,  ///< needs no identity, and has no actions
    kRead,
    kWrite,
    kStream,   ///< a read without a time limit
    kAdapter,  ///< has no actions and no graph, and works only through server::Call::dispatch()
  };
  /// The OpenAPI operation id, such as "branches_create".
  std::string name;
  std::string method;
  /// Such as "/graphs/{graph}/branches/{name}". Each placeholder is also a field.
  std::string path;
  std::string summary;
  Admission admission = Admission::kRead;
  /// Every action that the route may ask for, its main one first. Any other is refused, and so is a
  /// successful response for which none was asked.
  std::vector<Action> actions = {};
  /// The gateway methods that may commit for it (ActionRequest::method). Any other is refused.
  std::vector<std::string> commit_owners = {};
  Body body = Body::kNone;
  std::vector<Field> request = {};
  std::vector<Field> response = {};
  /// Media types other than JSON. The handler itself reads a request body of such a type.
  std::vector<std::string> request_types = {};
  std::vector<std::string> response_types = {};
  bool needs_signature = false;
  /// With the field `typed_values`, the whole response is extended JSON, also that of an error.
  bool has_extended_json = false;
  /// The row of the table of operations that does the same, such as "branch merge". It supplies the
  /// admission of a write, and `actions` and `commit_owners` unless the route narrows them.
  std::string_view operation = {};
  /// The response is the declared result of `operation`, in place of `response`.
  bool has_declared_result = false;
  /// Answers through the call. The adapter turns a returned error into the response.
  Handler handle = {};
  /// Answers instead of `handle` if the caller is denied all of `actions`. The call has only the
  /// fields of the URL, and no graph. Null: the error is the response.
  Status (*refuse)(Call& call, const Error& denial) = nullptr;
};

using Routes = std::vector<Route>;

}  // namespace braid::api
