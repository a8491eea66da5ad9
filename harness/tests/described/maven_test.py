"""maven_test.py CLEAVE: releases from Maven. The user's settings name a repository in a folder.

Maven fetches its own plugin into the machine's usual repository, and the test only reads that.
"""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from described_test import CALM, Case

from scripted_test import run_and_report

POM = """<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId>
    <artifactId>shop</artifactId><version>%s</version></project>"""
CLIENT = """
    public class Client {
      public static void main(String[] words) {
        System.err.println("library " + Shop.version());
        cleave.CleaveClient.serve(() -> op -> java.util.UUID.randomUUID().toString());
      }
    }"""
MAVEN = {"release": "1.0", "artifacts": ["example:shop:{release}"], "sources": ["Client.java"]}
STORE = {"name": "shop", "nodes": 1, "offers": {"ids": ["generate"]}, "maven": MAVEN,
         "start": ["cleave-java", "-Xlog:class+load", "Shop"], "ready": ["true"],
         "version": ["cleave-java", "--release"], "client": ["cleave-java", "Client"]}
SHORT = [*CALM, "--ops", "40"]


class Mistakes(Case):
    def test_each_mistake_is_named(self):
        for change, words in [({"artifacts": ["a:b"]}, "GROUP:NAME:VERSION"),
                              ({"artifacts": ["a:<b>:{release}"]}, "GROUP:NAME:VERSION"),
                              ({"artifacts": ["a:b:1"]}, "needs {release}"),
                              ({"release": "../1"}, "a version"), ({"source": []}, "sources"),
                              ({"sources": ["src"]}, "A.java"), ({"training": 3}, "training"),
                              ({"jdk": "old"}, "jdk")]:
            self.assertIn(words, self.run_store(254, STORE | {"maven": MAVEN | change}))
        self.assertIn("keep one", self.run_store(254, STORE | {"releases": {"debian": "shop"}}))


class Releases(Case):
    def setUp(self):
        super().setUp()
        if not shutil.which("mvn") or not shutil.which("javac"):
            raise unittest.SkipTest("this machine lacks Maven or a JDK")
        self.write("pom.xml", POM % 0)
        goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
        if subprocess.call(["mvn", "-B", "-q", goal], cwd=self.folder):
            raise unittest.SkipTest("this machine lacks Maven's dependency plugin")
        (self.folder / ".m2").mkdir()
        (self.folder / "mirror").mkdir()
        for group in (Path.home() / ".m2/repository").iterdir():
            if group.name != "example":
                (self.folder / "mirror" / group.name).symlink_to(group)
        self.write(".m2/settings.xml", f"""<settings><mirrors><mirror><id>mine</id>
            <mirrorOf>central</mirrorOf><url>file://{self.folder}/mirror</url>
            </mirror></mirrors></settings>""")
        self.enterContext(mock.patch.dict(
            os.environ, XDG_CACHE_HOME=f"{self.folder}/cache", CLEAVE_NO_INSTALL="",
            MAVEN_OPTS=f"-Duser.home={self.folder} -XX:TieredStopAtLevel=1"))

    def publish(self, version, repository="mirror", says=None):
        folder = self.folder / repository / "example/shop" / version
        folder.mkdir(parents=True, exist_ok=True)
        (folder / f"shop-{version}.pom").write_text(POM % version)
        (folder / "Shop.java").write_text("""public class Shop {
            public static String version() { return "%s"; }
            public static void main(String[] words) throws Exception {
              java.util.concurrent.Executors.newCachedThreadPool();
              Thread.sleep(600_000);
            }}""" % (says or version))
        subprocess.run(f"javac --release 17 Shop.java && jar cf shop-{version}.jar Shop.class",
                       shell=True, cwd=folder, check=True)

    def test_each_install_takes_the_present_jar_of_a_snapshot(self):
        self.write("Client.java", CLIENT)
        store = STORE | {"maven": MAVEN | {"release": "1-SNAPSHOT", "training": False}}
        self.write("store.json", store)
        for build in "old", "new":
            self.publish("1-SNAPSHOT", ".m2/repository", build)
            self.cleave(0, "install", "store.json")
        self.run_store(0, store, *SHORT)
        self.assertIn("library new", self.stored("nodes/n1/client.log"))

    def test_a_store_gets_the_jdk_that_it_names(self):
        self.write("store.json", STORE | {"maven": MAVEN | {"jdk": 999}})
        self.write("Client.java", CLIENT.replace("Shop.version()", "Runtime.version().feature()"))
        self.assertIn("needs JDK 999", self.cleave(255, "install", "store.json"))
        if not list(Path("/usr/lib/jvm").glob("*17*/bin/javac")):
            self.skipTest("this machine lacks a JDK 17")
        self.publish("1.0")
        store = STORE | {"maven": MAVEN | {"jdk": 17, "training": False}}
        self.write("store.json", store)
        self.cleave(0, "install", "store.json")
        self.run_store(0, store, *SHORT)
        self.assertIn("library 17", self.stored("nodes/n1/client.log"))

    def test_each_release_has_its_own_jars_sources_and_archive(self):
        self.write("Client.java", CLIENT)
        for version, flags in ("1.0", []), ("2.0-rc1", ["--release", "2.0-rc1"]):
            self.publish(version)
            self.assertIn(f"shop {version} is not installed", self.run_store(255, STORE, *flags))
            self.assertNotIn("warning", self.cleave(0, "install", "store.json", *flags))
            self.run_store(0, STORE, *SHORT, *flags)
            self.assertIn(f"library {version}", self.stored("nodes/n1/client.log"))
            self.assertIn("Shop source: shared objects file", self.stored("nodes/n1/server.log"))
            self.assertIn(json.dumps(version), self.stored("test.json"))
        self.assertNotRegex(self.cleave(0, "install", "store.json"), "fetching|compiling|running")
        self.assertIn("shop:jar:3", self.cleave(255, "install", "store.json", "--release", 3))
        self.assertCountEqual(os.listdir(self.folder / "cache/cleave/releases/shop"),
                              ["1.0", "2.0-rc1"])

        # No test runs the classes of an older source, and a failed build destroys nothing.
        self.write("Client.java", CLIENT.replace("version()", "missing()"))
        for flags in [], ["--release", "2.0-rc1"]:
            self.assertIn("its sources is not installed", self.run_store(255, STORE, *flags))
        self.assertIn("do not compile", self.cleave(255, "install", "store.json"))
        self.write("Client.java", CLIENT)
        self.run_store(0, STORE | {"environment": {"CLEAVE_JVM": "stock"}}, *SHORT)
        self.assertIn("Shop source: file:", self.stored("nodes/n1/server.log"))


if __name__ == "__main__":
    run_and_report()
