"""The report of `muster members` in a real spreadsheet."""
import subprocess
from xml.etree import ElementTree

import pytest
from fixtures.patience import PATIENCE

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("spreadsheet", "program")

TABLE, OFFICE = (f"{{urn:oasis:names:tc:opendocument:xmlns:{name}:1.0}}" for name in ("table", "office"))
REASONS = {"007": "=1+1", "1e5": "+2*3", "+A1": "-4", "@n": "@SUM(1;2)", "n5": '=HYPERLINK("x","y")'}


def cells_in_libreoffice(report, *options: str) -> list[tuple[str, str, bool]]:
    """The text and the type of each cell, and whether it has a formula."""
    subprocess.run(["soffice", f"-env:UserInstallation={report.parent.as_uri()}/office", "--headless", *options, "--convert-to", "fods",
                    report.name],
                   cwd=report.parent, check=True, capture_output=True, timeout=PATIENCE * 4)
    return [("".join(cell.itertext()).strip(), cell.get(f"{OFFICE}value-type"), f"{TABLE}formula" in cell.attrib)
            for cell in ElementTree.parse(report.with_suffix(".fods")).iter(f"{TABLE}table-cell")]


def test_libreoffice_opens_names_and_reasons_as_text(tmp_path):
    with Orders() as orders:
        orders.join("n1", *REASONS)
        for node, reason in REASONS.items():
            orders.run("remove", node, f"--reason={reason}")
        text = orders.run("members", "--since", "1h", "-o", "csv").stdout
    (tmp_path / "report.csv").write_text(text)
    cells = cells_in_libreoffice(tmp_path / "report.csv")
    assert not any(is_formula for _, _, is_formula in cells)
    for written in {*REASONS, *REASONS.values()} - {"n5"}:
        assert (f"'{written}", "string", False) in cells
    # Without the apostrophes, the same file would run formulas.
    (tmp_path / "plain.csv").write_text(text.replace("'", ""))
    assert any(is_formula for _, _, is_formula in cells_in_libreoffice(tmp_path / "plain.csv"))


def test_libreoffice_runs_no_formula_if_it_splits_at_semicolons(tmp_path):
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.run("remove", "n2", "--reason=old;=1+1;disk")
        text = orders.run("members", "--since", "1h", "-o", "csv").stdout
    for name, content, has_formula in ("report.csv", text, False), ("plain.csv", text.replace("'", ""), True):
        (tmp_path / name).write_text(content)
        # The codes are those of the semicolon, the quote and UTF-8.
        cells = cells_in_libreoffice(tmp_path / name, "--infilter=CSV:59,34,76")
        assert any(is_formula for _, _, is_formula in cells) == has_formula
