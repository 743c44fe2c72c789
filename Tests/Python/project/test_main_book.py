"""A user of a list of members needs no word of Raft. A page of the main book may only link to the book on Raft."""
import re

import pytest
from fixtures.built import ROOT

pytestmark = [pytest.mark.step("pages", "ci"), pytest.mark.reads("*")]

DOCS = ROOT / "docs"
# The figures of both books stand on one page.
PAGES = sorted({*DOCS.glob("*.md"), *DOCS.glob("guides/*.md"), *DOCS.glob("reference/*.md")} - {DOCS / "BENCHMARKS.md"})
WORDS = re.compile(r"\b(raft|(?:vote|voter|quorum|learner|leader|leadership|group|agent|engine|hook|permit)s?|majority|placement"
                   r"|etcd|rabbitmq|zookeeper|nats)\b", re.IGNORECASE)
LINK_TO_RAFT = re.compile(r"\[[^]]*\]\((?:\.\./)*raft/[^)]*\)")
# The terms of Kafka and of Unix, and the stored names of fields.
OTHER_MEANINGS = re.compile(r"(?:consumer|process|classic|owner and the) group|manager-group|--group muster|\bgroup\.\w+"
                            r'|`groups`|`engine`|"group":|group=NAME|--clear-groups|unclean.leader')


def words_of_raft(text: str) -> list[str]:
    """The lines that have one."""
    return [line for line in OTHER_MEANINGS.sub("", LINK_TO_RAFT.sub("", text)).splitlines() if WORDS.search(line)]


def test_no_page_of_the_main_book_has_a_word_of_raft() -> None:
    assert len(PAGES) > 20
    assert [f"{page.relative_to(ROOT)}: {line}" for page in PAGES for line in words_of_raft(page.read_text())] == []


def test_a_word_of_raft_is_found() -> None:
    for line in ("Three voters remain.", "Start `muster agent`.", "| `--group GROUP` |", "[a Raft node](rules.md)"):
        assert words_of_raft(line) == [line]
    assert not words_of_raft("A consumer group reads `syncGroup`, unlike [an agent](../raft/reference/agent.md).")
