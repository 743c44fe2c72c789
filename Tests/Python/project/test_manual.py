#!/usr/bin/env python3
"""Checks that the manual describes the present product, and that sentences for people use plain words.

  test_manual.py
"""
import re
import unittest

import released
from test_rules import LITERAL, ROOT, File, tree

DIARY = re.compile(r"\b20\d\d-\d\d-\d\d\b|\b[Ii]ssues? #?\d|\b[Ii]n (a second|an earlier|the previous|the last) run\b|\bslow day|\b[Bb]efore, (it|they|Muster|the)\b")
JARGON = re.compile(r"(?<![-`_/.\"\w])(store|boot|sagas?|seats?|floor|tombstoned|damped|standalone|appended|configuration \\)(?![-`/=\w])")
INTERPOLATION = re.compile(r"(?<=\\)\((?:[^()]|\([^()]*\))*\)")
# Schemas, statements of SQL and the checks of invariants are for programmers. The glossary explains the words.
TECHNICAL = re.compile(r".*/(MusterWire/|MusterSimulation/|LeaseRows|LogSchema|AsideFolder|\w+\+\w*Invariants)")
# The word is the name of a JSON value or a key here, a verb, or a term of RabbitMQ.
OTHER_MEANINGS = re.compile(r"the mode; standalone|disk \(store\)|--member: store|agents store |metadata store")


def prose(page: File) -> list[str]:
    """The lines of a page without code."""
    return re.sub(r"(?ms)^ *```.*?^ *```|`[^`]*`", "", page.text).splitlines()


def jargon(file: File) -> list[str]:
    texts = [INTERPOLATION.sub("", found[0]) for found in LITERAL.finditer(file.text) if not found[0].startswith("/")]
    return [text for text in texts if " " in text and JARGON.search(OTHER_MEANINGS.sub("", text), 1 if text.startswith('"') else 0)]


class ManualTests(unittest.TestCase):
    pages = tuple(file for file in tree() if re.fullmatch(r"docs/.*\.md", file.path) and file.name != "reference.md")

    def test_no_page_is_a_diary(self) -> None:
        pages = [*self.pages, *(file for file in tree() if file.path in ("README.md", "CHANGELOG.md", "CONTRIBUTING.md"))]
        self.assertEqual([f"{page.path}: {line}" for page in pages for line in prose(page) if DIARY.search(line)], [])
        self.assertRegex("In a second run on 2026-01-02", DIARY)

    def test_the_changelog_has_the_releases_and_the_next_one(self) -> None:
        titles = re.findall(r"(?m)^## (.+)", (ROOT / "CHANGELOG.md").read_text())
        self.assertEqual((titles[0], len(titles[1:])), ("Next", len(released.RELEASES)))

    def test_each_command_of_the_benchmarks_has_one_table_of_figures(self) -> None:
        text = (ROOT / "docs/BENCHMARKS.md").read_text()
        parts = re.split(r"(?s)```\n(.*?)\n```", text)[1:]
        commands, tables = parts[0::2], parts[1::2]
        self.assertEqual(len(commands), len(set(commands)))
        for command, table in zip(commands, tables, strict=True):
            self.assertEqual(len(re.findall(r"(?m)^\|-", table)) - table.count("| what is measured |"), 1, command)
        self.assertEqual(text.count("## Method"), 1)


class SourceTests(unittest.TestCase):
    def test_sentences_use_plain_words(self) -> None:
        files = [file for file in tree() if file.module and file.is_swift and not TECHNICAL.match(file.path)]
        self.assertEqual([f"{file.path}: {text}" for file in files for text in jargon(file)], [])
        for sentence in ("nothing was appended", r"the saga of \(node)", r"in configuration \(version)"):
            self.assertTrue(jargon(File("Sample.swift", f'let text = "{sentence}"')), sentence)

    def test_the_folders_are_the_architecture(self) -> None:
        folders = {path.name: {each.name for each in path.iterdir()} for path in (ROOT / "Sources").iterdir()}
        self.assertEqual(set(folders), {"Domain", "Rules", "Logs", "Manager", "Agents", "Interfaces", "Simulation", "Support"})
        self.assertEqual(folders["Agents"], {"MusterAgent", "MusterEtcd", "MusterKraft", "MusterRabbit"})
        self.assertEqual([path.name for path in (ROOT / "Tests/Python").glob("*.py")], [])
        architecture = (ROOT / "docs/ARCHITECTURE.md").read_text()
        self.assertEqual([name for names in folders.values() for name in names if name.startswith("Muster") and name not in architecture], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
