"""Time limits and ports for tests that share a busy machine."""
import atexit
import random
import socket
import threading
import time

# How long a test waits for something that a correct program does soon. Only a broken program reaches this limit.
PATIENCE = 600
# The sockets that keep ports reserved or closed.
OWN, CHOOSING = {}, threading.Lock()
atexit.register(lambda: [each.close() for each in OWN.values()])


def wait_for(what, fact, seconds=PATIENCE, every=0.1):
    """Waits until the condition is true and returns its value. Fails with the name of the condition."""
    end = time.monotonic() + seconds
    while True:
        found = fact()
        if found:
            return found
        if time.monotonic() > end:
            raise TimeoutError(f"{what}: not within {seconds} s")
        time.sleep(every)


def reserve(port):
    """Reserves a port until this process ends. Returns False if another process has it.

    The reservation is an abstract socket name. Like the port, it is the same for all users and runs.
    """
    claim = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    try:
        claim.bind(f"\0muster-test-port-{port}")
        with socket.socket() as each:
            each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            each.bind(("127.0.0.1", port))
    except OSError:
        claim.close()
        return False
    OWN[port] = claim
    return True


def free_ports(count, in_a_row=False):
    """Free ports, which no other test gets until this process ends.

    They are below the range from which the system chooses client ports, because any port in that range may be in use at
    any time.
    """
    with CHOOSING:
        while True:
            first = random.randrange(10_240, 32_000)
            ports = [first + place if in_a_row else random.randrange(10_240, 32_000) for place in range(count)]
            if len({*ports}) == count and OWN.keys().isdisjoint(ports) and all(map(reserve, ports)):
                return ports


def closed_port():
    """A port at which no server listens as long as this process runs: connections to it are refused."""
    closed = socket.socket()
    closed.bind(("127.0.0.1", 0))
    OWN[closed] = closed
    return closed.getsockname()[1]
