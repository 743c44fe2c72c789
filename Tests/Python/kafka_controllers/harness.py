"""Muster beside controllers of Kafka."""

from fixtures.muster import Muster

from kafka_controllers.strange_kafka import CLUSTER

DISKS = {1: "4pWtx8myRmyHflX8f4EAjQ", 2: "VjkpcODkTdyrKkEcFteF8g", 3: "E5VPdEPgR-qco-vW2iyMPw"}


class KraftMuster(Muster):
    def beside(self, cluster, controller, address, properties="", disk=None, cluster_id=CLUSTER):
        """Starts the agent of a controller, and returns what it writes."""
        name = f"{cluster}-{controller}"
        data, config = self.folder / name, self.folder / f"{name}.properties"
        data.mkdir()
        config.write_bytes(properties if isinstance(properties, bytes) else properties.encode())
        (data / "meta.properties").write_text(
            f"#\n#Tue Dec 22 18:09:49 UTC 2026\nnode.id={controller}\ndirectory.id={disk or DISKS[controller]}\nversion=1\ncluster.id={cluster_id}\n")
        self.start(name, [self.program, "agent", "--cluster", cluster, "--data", data, "--kafka-controller", address, "--kafka-config", config,
                          "--beat-every", "500ms", "--observe-every", "300ms"])
        return self.folder / f"{name}.txt"
