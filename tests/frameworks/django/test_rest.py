# SPDX-License-Identifier: Apache-2.0
import pytest
from rest_framework.test import APIClient


@pytest.mark.parametrize("turn", "ab")
def test_order(db, turn):
    assert APIClient().post("/rest", {"name": "a"}, format="json").status_code == 201
    assert APIClient().get("/rest").json() == {"orders": 2, "lines": 2}
