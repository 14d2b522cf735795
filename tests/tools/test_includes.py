import pytest

from check_includes import problems_of


@pytest.mark.parametrize(
    "line",
    [
        "#include <nlohmann/json_fwd.hpp>",
        '#include "common/client/chaos_client.hpp"',
        "void show(const nlohmann::json& plan);",
    ],
)
def test_json_is_kept_out_of_the_views_of_the_command_line(line):
    [problem] = problems_of("cli/view/new.hpp", line)
    assert "nlohmann" in problem
    assert problems_of("cli/commands/new.hpp", line) == []


def test_a_view_may_include_the_struct_of_a_document():
    assert problems_of("cli/view/new.hpp", '#include "common/api/plan.hpp"') == []
