"""Generates valid and invalid documents from the schemas of the inputs, and runs a command that reads them.

  scripts/python -m project.generate [--each N] [--seed N] FILE COMMAND ...      MUSTER_GENERATED names the file

Each line is an object with the message (without "muster." and ".v1"), whether it is valid, the document, and for an
invalid one what was changed.
"""
import argparse
import copy
import json
import os
import re
import warnings

import yaml
from hypothesis import HealthCheck, given, seed, settings, strategies
from hypothesis.configuration import set_hypothesis_home_dir
from hypothesis_jsonschema import from_schema

from fixtures import schemas

set_hypothesis_home_dir(schemas.ROOT / ".build" / "hypothesis")

CHANNELS = yaml.safe_load((schemas.FOLDER / "asyncapi.yaml").read_text())["channels"]
# groupObserved belongs to two topics.
INPUTS = list(dict.fromkeys(name for topic in ("events", "heartbeats", "requests") for name in CHANNELS[topic]["messages"]))
FORBIDDEN = [(int(each["from"], 16), int(each["to"], 16))
             for each in json.loads((schemas.FOLDER / "names.json").read_text())["forbidden"]]


def is_name(text):
    return 0 < len(text.encode()) <= 255 and not any(
        low <= ord(character) <= high for character in text for low, high in FORBIDDEN)


NAMES = strategies.text(
    strategies.characters(codec="utf-8", exclude_categories=["Cc", "Cf", "Cs"], exclude_characters="/"),
    min_size=1, max_size=40).filter(is_name)


def generable(node):
    """Prepares a schema for the generator: closed objects, formats for names, and patterns that end at the end of the
    text (in Python, `$` also matches before a final line break).
    """
    if isinstance(node, list):
        return [generable(each) for each in node]
    if not isinstance(node, dict):
        return node
    if node.get("format") == "muster-name":
        return {"type": "string", "format": "muster-name"}
    result = {key: generable(value) for key, value in node.items() if key not in ("description", "x-uniqueBy")}
    if result.get("type") == "object" and "properties" in result:
        result["additionalProperties"] = False
    if "pattern" in result:
        result["pattern"] = result["pattern"].removesuffix("$") + r"\Z"
    if result.get("type") == "array" and "maxItems" not in result:
        result["maxItems"] = 4
    return result


def unique_by(document, node):
    """Whether no list contains a name twice where the schema has x-uniqueBy."""
    while "$ref" in node:
        node = schemas.TYPES["$defs"][node["$ref"].rsplit("/", 1)[1]]
    if isinstance(document, dict):
        properties = node.get("properties", {})
        return all(unique_by(value, properties[key]) for key, value in document.items() if key in properties)
    if isinstance(document, list) and "items" in node:
        key = node.get("x-uniqueBy")
        keys = [each[key] for each in document] if key else []
        return len(set(keys)) == len(keys) and all(unique_by(each, node["items"]) for each in document)
    return True


def places(document, path=()):
    """The path of every value in the document."""
    pairs = document.items() if isinstance(document, dict) else enumerate(document)
    for key, value in pairs:
        yield path + (key,)
        if isinstance(value, (dict, list)):
            yield from places(value, path + (key,))


WRONG = [None, 1.5, -1, "", "\u202e", {}, [], [[]], {"x": 1}, "x" * 300, 2 ** 63, "18446744073709551616"]


def broken(document, validator, random):
    """A changed document that the schema refuses, with a description of the change; None if none was found."""
    for _ in range(20):
        variant = copy.deepcopy(document)
        path = random.choice(list(places(variant)))
        owner = variant
        for key in path[:-1]:
            owner = owner[key]
        if isinstance(owner, dict) and random.random() < 0.3:
            del owner[path[-1]]
            how = "without "
        else:
            owner[path[-1]] = random.choice(WRONG)
            how = "another value at "
        if not validator.is_valid(variant):
            return variant, how + "/" + "/".join(map(str, path))
    return None


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--each", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("file")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    warnings.simplefilter("ignore")
    with open(arguments.file, "w", encoding="utf-8") as file:
        generate(arguments, file)
    os.execvpe(arguments.command[0], arguments.command, {**os.environ, "MUSTER_GENERATED": arguments.file})


def generate(arguments, file):
    for message in INPUTS:
        name = f"muster.{message}.v1"
        validator = schemas.validator(name, exact=False)
        strategy = from_schema(schemas.bundled(name, generable), custom_formats={"muster-name": NAMES})

        @seed(arguments.seed)
        @settings(max_examples=arguments.each, database=None, deadline=None,
                  suppress_health_check=list(HealthCheck))
        @given(strategy, strategies.randoms(use_true_random=False))
        def emit(document, random):
            if not unique_by(document, schemas.schema(name)):
                return
            lines = [{"message": message, "valid": True, "document": document}]
            variant = broken(document, validator, random)
            if variant:
                lines.append({"message": message, "valid": False, "document": variant[0], "how": variant[1]})
            for line in lines:
                print(re.sub("[\ud800-\udfff]", "", json.dumps(line, ensure_ascii=False)), file=file)

        emit()


main()
