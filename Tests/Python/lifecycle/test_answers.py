"""What commands answer about a list is true without any option."""
import json
import re
import shlex

import pytest

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("member-lists", "quick")


def codes(orders: Orders) -> list[str]:
    return [each["code"] for each in json.loads(orders.run("status", "-o", "json", check=False).stdout)["findings"]]


@pytest.mark.parametrize(("begin", "end", "code"), [("pause", "resume", "paused"), ("hold n1", "release n1", "held"),
                                                    ("drain n1", "release n1", "drained")])
def test_the_claim_of_a_colleague_ends_only_by_its_id(begin, end, code):
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.run(*begin.split(), "--as", "ann")
        refused = orders.run(*end.split(), "--as", "bob", "-o", "json", check=False)
        assert (refused.returncode != 0, codes(orders)) == (True, [code])
        (command,) = set(re.findall("`muster ([^`]+)` ends the claim of ann", refused.stdout))
        orders.run(*shlex.split(command), "--as", "bob")
        assert codes(orders) == []
        orders.run(*begin.split(), "--as", "ann")
        orders.run(*end.split(), "--as", "ann")
        assert codes(orders) == []
