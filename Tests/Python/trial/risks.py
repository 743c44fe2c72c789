"""Reads from a command line which stores it gives up."""
import re
import shlex

# The values of `--risk-group` that stand for many stores.
KINDS = {"*", "stream", "classic queue", "quorum queue", "non-durable queue", "transient-message queue"}


def risked_groups(line: str) -> set[str]:
    words = shlex.split(line.replace("--risk-group ", "--risk-group="))
    return {word.partition("=")[2] for word in words if word.startswith("--risk-group=")}


def gives_up_consumers(line: str, store: str, advice: str) -> bool:
    """The name of a consumer is ACCOUNT/STORE/CONSUMER."""
    return any(f"/{store}/" in (advice if group == "consumer" else group) for group in risked_groups(line))


def gives_up(line: str, store: str, advice: str) -> bool:
    """An option for many stores covers only those of which the advice has warned."""
    groups = risked_groups(line)
    # The name of a group may begin with an account or a virtual host.
    if any(group.rpartition("/")[2] == store for group in groups):
        return True
    covers_many = "--risk-protected" in shlex.split(line) or not groups.isdisjoint(KINDS)
    return covers_many and store in re.findall(r"\w+", advice)
