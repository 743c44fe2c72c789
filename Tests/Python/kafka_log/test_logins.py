"""Each common login, in both spellings of a properties file, from each form in which Muster is shipped."""
import os
import subprocess
import tempfile
import uuid

import pytest
from fixtures import built, images
from fixtures.patience import PATIENCE
from releases.fetching import packaged_librdkafka

from kafka_log.credentials import PASSWORD, openssl
from kafka_log.secure_brokers import SCRAM, SECURITY, SecureBrokers, write_properties

pytestmark = [pytest.mark.step("kafka-logins", "kafka-production"), pytest.mark.kafka]


@pytest.fixture(scope="module")
def broker():
    with SecureBrokers() as broker:
        broker.add_manager("muster", "own")
        yield broker


@pytest.fixture(scope="module")
def logins(broker) -> dict[str, dict]:
    key, keystore, truststore = (broker.folder / name for name in ("client.pem", "key.p12", "trust.p12"))
    broker.authority.issue("muster", key)
    openssl("pkcs12", "-export", "-in", key, "-out", keystore, "-passout", f"pass:{PASSWORD}")
    subprocess.run(["keytool", "-importcert", "-noprompt", "-file", broker.authority.certificate, "-keystore", truststore,
                    "-storepass", PASSWORD], check=True)
    java = {"ssl.ca.location": None, "ssl.truststore.location": truststore, "ssl.truststore.password": PASSWORD}
    oauth = broker.tls("LOGIN") | {"sasl.mechanism": "OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url": f"{broker.issuer.url}/token"}
    return {
        "TLS": broker.tls("TLS"),
        "certificate": broker.tls("MUTUAL") | {"ssl.certificate.location": key, "ssl.key.location": key},
        **{mechanism: broker.login("muster", mechanism) for mechanism in ("PLAIN", *SCRAM)},
        "OAuth": oauth | {"sasl.oauthbearer.client.id": "muster", "sasl.oauthbearer.client.secret": PASSWORD},
        "Java PKCS12": broker.tls("MUTUAL") | java | {"ssl.keystore.location": keystore, "ssl.keystore.password": PASSWORD},
        "Java PEM": broker.tls("MUTUAL") | java | {"ssl.keystore.location": key, "ssl.keystore.type": "PEM"},
        "Java suites": broker.login("muster") | {"ssl.cipher.suites": "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"},
        "Java SCRAM": broker.tls("LOGIN") | java | {
            "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.jaas.config": f'{SECURITY}.scram.ScramLoginModule required \\\n  username="muster" \\\n  password="{PASSWORD}";'},
        "Java OAuth": oauth | java | {
            "sasl.login.callback.handler.class": f"{SECURITY}.oauthbearer.OAuthBearerLoginCallbackHandler",
            "sasl.jaas.config": f'{SECURITY}.oauthbearer.OAuthBearerLoginModule required clientId="muster" clientSecret="{PASSWORD}";'},
    }


@pytest.fixture(scope="module")
def program() -> list:
    with packaged_librdkafka() as library:
        return ["env", *map("=".join, library.items()), built.MUSTER]


def create_topics(program: list, broker: SecureBrokers, login: dict, *more: str, prefix: str = "own") -> subprocess.CompletedProcess[str]:
    """This command administers, writes and reads."""
    return subprocess.run([*program, "topics", "create", "--partitions", "1", *more,
                           "--log", f"kafka://{login['bootstrap.servers']}/{prefix}{uuid.uuid4().hex}",
                           "--kafka-properties", write_properties(broker.folder / "client.properties", login)],
                          capture_output=True, text=True, timeout=PATIENCE, check=False)


def check_logins(program: list, broker: SecureBrokers, logins: dict[str, dict]) -> None:
    assert "librdkafka 2.8.0" in subprocess.check_output([*program, "version"], text=True)
    for name, login in logins.items():
        done = create_topics(program, broker, login)
        assert (done.returncode, done.stderr) == (0, ""), name
        if name != "TLS":
            assert create_topics(program, broker, login, prefix="foreign").returncode == 7, name


def test_each_login_works_and_gets_only_its_own_rights(program, broker, logins):
    check_logins(program, broker, logins)


@pytest.mark.step("shipped-logins", "package")
@pytest.mark.image
def test_each_login_works_from_the_package_the_archive_and_the_image(broker, logins, tmp_path):
    package, archive = subprocess.check_output([built.ROOT / "packaging/deb", "--program", images.PROGRAM, "--output", tmp_path],
                                               text=True, env=os.environ | {"DPKG_DEB_COMPRESSOR_TYPE": "none"}).splitlines()
    subprocess.run(["dpkg-deb", "--extract", package, tmp_path / "package"], check=True)
    subprocess.run(["tar", "--extract", "--file", archive, "--strip-components", "1"], cwd=tmp_path, check=True)
    subprocess.run([tmp_path / "install", tmp_path / "archive"], check=True)
    for root in tmp_path / "package", tmp_path / "archive":
        assert (root / "usr/share/doc/muster/copyright.librdkafka.gz").exists()
        check_logins([root / "usr/bin/muster"], broker, logins)
    check_logins([*images.entrance("muster", tempfile.gettempdir()), "muster"], broker, logins)


@pytest.mark.parametrize(("name", "secret"), [("SCRAM-SHA-512", "sasl.password"), ("OAuth", "sasl.oauthbearer.client.secret")])
def test_a_wrong_secret_is_a_failed_login(program, broker, logins, name, secret):
    done = create_topics(program, broker, logins[name] | {secret: "a-wrong-guess"})
    assert done.returncode == 7
    assert "the login to Kafka fails" in done.stderr
    assert "librdkafka" not in done.stderr
    assert "a-wrong-guess" not in done.stderr


@pytest.mark.parametrize(("mistake", "cause"), [
    ({"ssl.keystore.location": None}, "check the client certificate"),
    ({"ssl.keystore.password": "a-wrong-guess"}, "the password is wrong"),
    ({"ssl.truststore.location": None, "ssl.ca.location": "absent.pem"}, "absent.pem: No such file"),
])
def test_a_mistake_with_certificates_is_named(program, broker, logins, mistake, cause):
    assert cause in create_topics(program, broker, logins["Java PKCS12"] | mistake).stderr


@pytest.mark.parametrize("name", ["SCRAM-SHA-512", "OAuth"])
def test_the_library_of_debian_12_is_named_with_the_way_to_a_newer_one(broker, logins, name):
    if "librdkafka 2.0.2" not in subprocess.check_output([built.MUSTER, "version"], text=True):
        pytest.skip("later releases of librdkafka have these logins")
    said = create_topics([built.MUSTER], broker, logins[name]).stderr
    assert "librdkafka 2.0.2" in said
    assert "`scripts/librdkafka --install`" in said


def test_the_log_of_librdkafka_is_shown_without_secrets(program, broker, logins):
    for name, login in logins.items():
        said = create_topics(program, broker, login, "-X", "debug=all").stderr
        assert "librdkafka: CONNECT" in said, name
        # Each token begins with the last text.
        for secret in PASSWORD, "PRIVATE KEY", "eyJhbGci":
            assert secret not in said, name
