#include <map>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "chaosd/http/openapi.hpp"
#include "common/api/chaos_status.hpp"
#include "common/input/yaml.hpp"
#include "common/wire/json_fields.hpp"

namespace faultline::api {
namespace {

/// Walks a struct and its schema side by side. Both must have the same fields, of the same types
/// and with the same enumerators.
class DocumentSchema : public ::testing::Test {
 protected:
  using Yaml = input::Yaml;
  using Words = std::set<std::string>;

  /// What a schema allows besides null, with its references and combinations resolved.
  struct Shape {
    Words types;
    Words enumerators;
    std::map<std::string, Yaml> fields;
    Yaml items;
  };

  void add(const Yaml& schema, Shape& shape) const {
    if (const auto ref = schema["$ref"].text(); !ref.empty()) {
      add(named(ref.substr(ref.rfind('/') + 1)), shape);
    }
    for (const Yaml& parts : {schema["allOf"], schema["oneOf"]}) {
      for (const auto& part : parts.items()) add(part, shape);
    }
    const Yaml type = schema["type"];
    if (type.is_text()) shape.types.insert(type.text());
    for (const auto& one : type.items()) shape.types.insert(one.text());
    shape.types.erase("null");
    const Yaml words = schema["enum"];
    for (const auto& word : words.items()) shape.enumerators.insert(word.text());
    const Yaml fields = schema["properties"];
    for (const auto& [name, field] : fields.entries()) shape.fields[name.text()] = field;
    if (schema["items"]) shape.items = schema["items"];
  }

  [[nodiscard]] Shape shape_of(const Yaml& schema, const char* type,
                               const std::string& place) const {
    Shape shape;
    add(schema, shape);
    EXPECT_EQ(shape.types, Words{type}) << place;
    return shape;
  }

  using Comparison = void (DocumentSchema::*)(const Yaml&, const std::string&) const;

  void compare_fields(const std::map<std::string, Comparison>& ours, bool has_all,
                      const Yaml& schema, const std::string& place) const {
    auto described = shape_of(schema, "object", place).fields;
    const std::string prefix = place + "/";
    for (const auto& [name, comparison] : ours) {
      ASSERT_TRUE(described.contains(name)) << prefix << name << " is not in the schema";
      (this->*comparison)(described[name], prefix + name);
    }
    for (const auto& [name, field] : described) {
      EXPECT_TRUE(!has_all || ours.contains(name)) << prefix << name << " is not in the struct";
    }
  }

  template <class T>
  void compare(const Yaml& schema, const std::string& place) const {
    [[maybe_unused]] T value{};
    if constexpr (requires { T::kFields; }) {
      std::map<std::string, Comparison> ours;
      wire::each_field(value, [&]<class Field>(const std::string& name, Field&, bool) {
        ours[name] = &DocumentSchema::compare<Field>;
      });
      compare_fields(ours, !std::is_base_of_v<wire::RawJson, T>, schema, place);
    } else if constexpr (requires { value.has_value(); }) {
      compare<typename T::value_type>(schema, place);
    } else if constexpr (requires { value.emplace_back(); }) {
      compare<typename T::value_type>(shape_of(schema, "array", place).items, place);
    } else if constexpr (requires { typename T::mapped_type; }) {
      compare<typename T::mapped_type>(schema["additionalProperties"], place);
      static_cast<void>(shape_of(schema, "object", place));
    } else if constexpr (std::is_enum_v<T>) {
      compare<wire::OpenEnum<T>>(schema, place);
    } else if constexpr (requires { T::kWords; }) {
      const auto names = T::kWords.all();
      Words ours(names.begin(), names.end());
      ours.erase("");
      const auto described = shape_of(schema, "string", place).enumerators;
      EXPECT_TRUE(described.empty() || described == ours) << place;
    } else if constexpr (requires { value.spelling; }) {
      const auto& names = kNames<typename T::Known>;
      const auto described = shape_of(schema, "string", place).enumerators;
      EXPECT_TRUE(described.empty() || described == Words(names.begin(), names.end())) << place;
    } else if constexpr (requires { value.value; }) {
      compare<decltype(value.value)>(schema, place);
    } else if constexpr (!std::is_same_v<T, wire::RawJson>) {
      const char* const type = std::is_same_v<T, std::string> ? "string"
                               : std::is_same_v<T, bool>      ? "boolean"
                               : std::is_same_v<T, double>    ? "number"
                                                              : "integer";
      static_cast<void>(shape_of(schema, type, place));
    }
  }

  [[nodiscard]] Yaml named(const std::string& name) const {
    return document["components"]["schemas"][name];
  }
  template <class T>
  void compare_named(const std::string& name) const {
    compare<T>(named(name), name);
  }
  template <class T>
  void compare_answer(const char* method, const std::string& path, const char* status) const {
    const Yaml answer = document["paths"]["/api/chaos/" + path][method]["responses"][status];
    compare<T>(answer["content"]["application/json"]["schema"], path);
  }

  Yaml document = input::parse_yaml(chaos::openapi_document()).value();
};

TEST_F(DocumentSchema, DescribesTheStructOfEveryAnswer) {
  compare_answer<Capabilities>("get", "v1/capabilities", "200");
  compare_answer<TargetList>("get", "v1/targets", "200");
  compare_answer<Events>("get", "v1/events", "200");
  compare_answer<Lever>("get", "v1/lever", "200");
  compare_answer<Plan>("post", "v1/plans", "200");
  compare_answer<FaultPage>("get", "v1/faults", "200");
  compare_answer<FaultRecord>("get", "v1/faults/{id}", "200");
  compare_answer<FaultPlan>("get", "v1/faults/{id}/plan", "200");
  compare_answer<FaultList>("post", "v1/heal", "202");
  compare_answer<ExperimentList>("get", "v1/experiments", "200");
  compare_answer<ExperimentRecord>("post", "v1/experiments", "202");
  compare_answer<ExperimentPlan>("post", "v1/experiment-plans", "200");
  compare_answer<StartedTarget>("post", "node/start", "202");
  compare_named<Injected>("Injected");
  compare_named<Problem>("Problem");
  compare_named<PlanNotAccepted>("PlanNotAccepted");
}

/// `faultline run` adds the client to what the user has written.
struct OrderWithClient : ExperimentOrder {
  using Extends = ExperimentOrder;
  std::optional<Heartbeat> client;
  FAULTLINE_FIELDS(client);
};

TEST_F(DocumentSchema, DescribesTheStructOfEveryOrder) {
  compare_named<OrderWithClient>("ExperimentOrder");
  compare_named<Acceptance>("Acceptance");
  const Yaml lever = document["paths"]["/api/chaos/v1/lever"]["put"]["requestBody"];
  compare<LeverOrder>(lever["content"]["application/json"]["schema"], "lever");
}

}  // namespace
}  // namespace faultline::api
