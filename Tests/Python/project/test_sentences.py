"""Checks that the sentences that the program prints use plain words."""
import re
import unittest

import pytest

from project.test_rules import LITERAL, File, tree

pytestmark = [pytest.mark.step("sentences", "ci"), pytest.mark.unbuilt]

JARGON = re.compile(r"(?<![-`_/.\"\w])(store|boot|sagas?|seats?|floor|tombstoned|damped|standalone|appended|configuration \\)(?![-`/=\w])")
INTERPOLATION = re.compile(r"(?<=\\)\((?:[^()]|\([^()]*\))*\)")
# Schemas, statements of SQL and the checks of invariants are for programmers. The glossary explains the words.
TECHNICAL = re.compile(r".*/(MusterWire/|MusterListMessages/|MusterSimulation/|LeaseRows|LogSchema|AsideFolder|\w+Invariants)")
# The word is the name of a JSON value or a key here, a verb, or a term of RabbitMQ.
OTHER_MEANINGS = re.compile(r"the mode; standalone|disk \(store\)|--member: store|agents store |metadata store")


def jargon(file: File) -> list[str]:
    texts = [INTERPOLATION.sub("", found[0]) for found in LITERAL.finditer(file.text) if not found[0].startswith("/")]
    return [text for text in texts if " " in text and JARGON.search(OTHER_MEANINGS.sub("", text), 1 if text.startswith('"') else 0)]


class SentenceTests(unittest.TestCase):
    def test_sentences_use_plain_words(self) -> None:
        files = [file for file in tree() if file.module and file.is_swift and not TECHNICAL.match(file.path)]
        self.assertEqual([f"{file.path}: {text}" for file in files for text in jargon(file)], [],
                         "say it without the words of JARGON, or add another meaning of one to OTHER_MEANINGS")
        for sentence in ("nothing was appended", r"the saga of \(node)", r"in configuration \(version)"):
            self.assertTrue(jargon(File("Sample.swift", f'let text = "{sentence}"')), sentence)
