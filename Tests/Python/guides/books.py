"""The manual has a main book in `docs`, and a book on Raft in `docs/raft`. Some pages have the same name in both."""
from fixtures.built import ROOT

BOOKS = (ROOT / "docs", ROOT / "docs/raft")


def both_books(page: str) -> str:
    """The text of the two pages with this path."""
    return "\n".join((book / page).read_text() for book in BOOKS)
