"""The streams and consumers that NATS places itself, as protected groups."""
import hashlib
import string

from client import Client
from server import Json


def peer_id(name: str) -> str:
    """NATS derives it from the name of a server."""
    digits = string.digits + string.ascii_uppercase + string.ascii_lowercase
    return "".join(digits[byte % 62] for byte in hashlib.sha256(name.encode()).digest()[:8])


def is_current(peer: Json) -> bool:
    """Under load a follower is always some entries behind."""
    return not peer.get("offline") and 0 < peer["active"] < 5e9 and (peer["current"] or peer.get("lag", 0) < 100)


def protected(client: Client) -> list[Json]:
    """Only a group's leader knows who is behind. The others know who runs."""
    own, found = client.info["server_name"], []
    for account in client.state(consumer=True, config=True, limit=1 << 30).get("account_details", []):
        for stream in account.get("stream_detail", []):
            name, replicas = f"{account['name']}/{stream['name']}", stream["config"]["num_replicas"]
            durable = {f"{name}/{each['name']}": each for each in stream.get("consumer_detail", []) if each["config"].get("durable_name")}
            for title, group in {name: stream, **durable}.items():
                cluster = group.get("cluster", {})
                is_led = cluster.get("leader") not in (None, "", own)
                current = {peer["peer"]: not peer.get("offline") if is_led else is_current(peer) for peer in cluster.get("replicas", [])}
                current[peer_id(own)] = True
                members = [{"id": peer, "current": value} for peer, value in current.items()]
                found.append({"name": title, "members": members, "needed": (group["config"].get("num_replicas") or replicas) // 2 + 1})
    return found
