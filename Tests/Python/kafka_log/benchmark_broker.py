"""Runs the program of the benchmarks, with its options, beside a broker that also has a listener with TLS and SCRAM."""
import os
import shutil
import subprocess
import sys

from fixtures.broker import home_variables
from releases.fetching import packaged_librdkafka

from kafka_log.secure_brokers import SecureBrokers, write_properties

if __name__ == "__main__":
    os.environ.update(home_variables())
    settings = "authorizer.class.name=", "group.min.session.timeout.ms=500", "auto.create.topics.enable=false"
    with packaged_librdkafka() as library, SecureBrokers(1, *settings) as broker:
        broker.set_password("muster")
        write_properties(broker.folder / "client.properties", broker.login("muster"))
        shutil.copy(f"{library['LD_LIBRARY_PATH']}/librdkafka.so.1", broker.folder)
        sys.exit(subprocess.call([*sys.argv[1:], "--brokers", broker.servers, "--login", broker.folder]))
