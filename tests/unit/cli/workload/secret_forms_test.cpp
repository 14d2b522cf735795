#include "cli/workload/secret_forms.hpp"

#include <gtest/gtest.h>

namespace faultline::cli::workload {
namespace {

TEST(SecretForms, ACommonWordIsHiddenOnlyAsAWholeWord) {
  EXPECT_EQ(without_forms_of({"postgres", "test", "secret", ""},
                             "backends.postgresql pytest test_a 'postgres' secret"),
            "backends.postgresql pytest test_a '[secret]' [secret]");
  EXPECT_EQ(without_forms_of({"postgres"}, R"(u%3Apostgres%40h a\npostgres -ppostgres)"),
            R"(u%3A[secret]%40h a\n[secret] -p[secret])");
}

TEST(SecretForms, AnyOtherIsHiddenWithinWordsToo) {
  for (const std::string secret : {"hunter2", "Hunter", "correcthorse", "a-b"})
    EXPECT_EQ(without_forms_of({secret}, "x" + secret + "y"), "x[secret]y");
}

TEST(SecretForms, ItIsHiddenHoweverItIsEscaped) {
  for (const char* text : {R"(a/b 'c"%)", R"(a%2fb+%27c"%25)", R"(%61%2Fb%20'c%22%25)",
                           R"(a\/b 'c\"%)", R"(a/b '\''c"%)", R"(a/b\ \'c"%)", R"(a/b ''c"%)"})
    EXPECT_EQ(without_forms_of({R"(a/b 'c"%)"}, text), "[secret]") << text;
}

TEST(SecretForms, OneThatContainsAnotherIsHiddenWhole) {
  EXPECT_EQ(without_forms_of({"shop", "shop-4711"}, "shop-4711"), "[secret]");
}

}  // namespace
}  // namespace faultline::cli::workload
