"""compose_files_test.py CLEAVE [CLASS]: the roles from `init` get what the containers would."""
import gzip
import json
import os
import random
import re
import shutil
import sys
from unittest import mock

from described_test import CLEAVE, Case

from scripted_test import needs_compose, needs_namespaces, run_and_report

# It serves only if it is as expected.json says, so the dry run of `init` fails otherwise.
APP = """\
    import contextlib, json, os, socket, subprocess, sys
    right = json.load(open(os.path.dirname(os.path.realpath(__file__)) + "/expected.json"))
    seen = {"words": sys.argv[1:], "folder": os.path.basename(os.getcwd()),
            "variables": {name: os.environ.get(name) for name in right.get("variables", ())},
            "answers": {line: subprocess.getoutput(line) for line in right.get("answers", ())}}
    for key in right:
        if seen[key] != right[key]:
            sys.exit(f"wrong {key}: {seen[key]}")
    server = socket.create_server(("", int(os.environ.get("PORT", 8000))))
    while True:
        with server.accept()[0] as client, contextlib.suppress(OSError):
            client.sendall(b"hello")
    """
PYTHON = [sys.executable, "-S"]
WEB = {"image": "mine", "command": [*PYTHON, "app.py"], "ports": ["8000"]}
CONNECT = "bash -c 'exec 3<>/dev/tcp/$STORE_HOST/8000; cat <&3'"
PIECES = ["{dir}", "{web.port}", "{request.url}", "{{a}}", "{", "}", "'", '"', "$HOME", "${A}",
          "\\", "`id`", " ", "\n", "#", "*", "/api/login", "/api", "é", ";", "=", "%s", "~"]


def texts(seed, count):
    draw = random.Random(seed)
    return ["".join(draw.choices(PIECES, k=draw.randint(1, 5))) for _ in range(count)]


def escaped(value):
    return json.loads(json.dumps(value).replace("$", "$$"))


class Project(Case):
    def setUp(self):
        needs_namespaces()
        needs_compose(CLEAVE)
        super().setUp()
        self.folder /= "bob's {shop}"
        self.folder.mkdir()
        self.write("app.py", APP)
        self.expect()

    def write(self, name, content):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        return super().write(name, content)

    def expect(self, **facts):
        self.write("expected.json", facts)

    def init(self, code, services, *arguments, **keys):
        (self.folder / "shop.json").unlink(missing_ok=True)
        self.write("compose.yaml", {"services": services} | keys)
        said = self.cleave(code, "init", "shop", "--compose", "compose.yaml", *arguments)
        return " ".join(said.split())

    def draft(self):
        return json.loads(re.sub(r"(?m)^\s*//.*", "", (self.folder / "shop.json").read_text()))


class Values(Project):
    def test_generated_texts_arrive_as_they_are(self):
        words, values = texts(1, 30), {f"V{i}": text for i, text in enumerate(texts(2, 30))}
        of_image = {f"I{i}": text.replace("\n", "") for i, text in enumerate(texts(3, 30))}
        self.write("Dockerfile", "FROM python\nWORKDIR /api\nCOPY . .\n" + "".join(
            f'ENV {name}="' + re.sub(r'(["$\\])', r"\\\1", text) + '"\n'
            for name, text in of_image.items()))
        web = escaped({"build": ".", "command": [*PYTHON, "/api/app.py", *words],
                       "environment": values | {"a.b": "dotted"}})
        job = web | {"command": ["sh", "-c", 'test "$$V0" = "$$0"', escaped(values["V0"])]}
        web |= {"ports": ["8000"],
                "depends_on": {"job": {"condition": "service_completed_successfully"}}}
        self.expect(words=words, variables=values | of_image | {"a.b": "dotted"})
        self.init(0, {"web": web, "job": job})
        # With a variable, each run takes the whole command from Compose.
        web["command"][1] = "${FLAG:--S}"
        self.init(0, {"web": web, "job": job})

    def test_compose_reads_the_variables_and_the_draft_has_none_of_their_values(self):
        self.write(".env", "PROJECT=planted1\nTOKEN=planted2\nFLAVOUR=planted3\nPLACE=./planted4\n"
                           "COMPOSE_PROFILES=on\nCODE=.:/code\nKEY='planted5\nmore'\n")
        self.write("planted4/file", "mounted")
        self.write("first.env", "MODE=first\nDB=${UNSET:-5432}\nLINES=\"1\\n2\"\nCOLOUR=#ff0000\n"
                                "WORD=pa$$word\nNAME=${PROJECT}_test\nQUOTE='it\\'s'\nCOLON: yes\n")
        self.write("second.env", "MODE=test\n")
        self.write("password.txt", "planted6")
        self.write("Dockerfile", "FROM python\nARG FLAVOUR\nENV MODE=production TASTE=a$FLAVOUR\n"
                                 "WORKDIR /code\n")
        self.write("compose.override.yaml", {"services": {"web": {"environment": {"OVER": "1"}}}})
        self.expect(
            variables={"MODE": "test", "DB": "5432", "LINES": "1\n2", "COLOUR": "#ff0000",
                       "WORD": "pa$word", "NAME": "planted1_test", "QUOTE": "it's", "COLON": "yes",
                       "TOKEN": "planted2", "TASTE": "aplanted3", "OVER": "1", "DEEP": "x"},
            answers={"cat /mounted/file": "mounted", "cat /run/secrets/db": "planted6",
                     "cat /run/secrets/key": "planted5\nmore", "cat /motd": "hi planted1",
                     "cat /code/password.txt": "planted6"})
        self.init(0, {"web": WEB | {
            "build": {"context": ".", "args": ["FLAVOUR"]}, "profiles": ["on"],
            "env_file": ["first.env", "second.env"], "volumes": ["${PLACE}:/mounted", "${CODE}"],
            "environment": ["TOKEN", "DEEP=${A:-${B:-${C:-x}}}"],
            "secrets": ["db", "key"], "configs": ["motd"]}},
            secrets={"db": {"file": "password.txt"}, "key": {"environment": "KEY"}},
            configs={"motd": {"content": "hi ${PROJECT}"}})
        self.assertNotIn("planted", json.dumps(self.draft()))
        self.assertIn(f"{self.folder}/store/",
                      self.cleave((0, 2), "test", "shop.json", "--nemesis", "none", "--time-limit",
                                  "1s", "--run", CONNECT))
        self.assertFalse(os.path.lexists("/mounted") or os.path.lexists("/run/secrets/db"))

    def test_a_role_gets_its_own_stage_of_the_dockerfile(self):
        for name in "app.py", "expected.json":
            (self.folder / name).rename(self.folder / self.write(f"back end/{name}", ""))
        self.write("enter", '#!/bin/sh\nexec "$@"\n')
        self.write("back end/package.json", {})
        self.write("back end/node_modules/.bin/tool", "#!/bin/sh\necho local\n")
        (self.folder / "back end/node_modules/.bin/tool").chmod(0o755)
        self.write("Dockerfile", f"""\
            ARG BASE=base
            FROM python AS base
            ENV GREETING hello big world
            ENV MODE=base \\
                # a comment
                BOTH="$GREETING ${{NONE:-!}}"
            CMD ["forgotten"]
            RUN <<END
            ENV MODE=heredoc
            END
            FROM $BASE AS Dev
            WORKDIR /srv/my
            WORKDIR app
            COPY --chown=1 ["back end", "."]
            COPY enter /enter
            ENTRYPOINT {json.dumps(["/enter", *PYTHON, "/srv/my/app/app.py"])}
            FROM python
            ENV MODE=production ONLY=here
            CMD ["false"]
            """)
        self.write("back end/expected.json", {
            "words": [], "folder": "back end", "answers": {"tool": "local"},
            "variables": {"MODE": "base", "BOTH": "hello big world !", "ONLY": None}})
        self.init(0, {"web": {"build": {"context": ".", "target": "dev"}, "expose": ["8000"]}})

    def test_a_procfile_runs_as_under_foreman(self):
        for name in "app.py", "expected.json":
            (self.folder / name).rename(self.folder / self.write(f"app/{name}", ""))
        words = [text.replace("\n", "") for text in texts(4, 30)]
        line = " ".join("'" + word.replace("'", "'\\''") + "'" for word in words)
        self.write("app/Procfile", f"clock: sleep 999\rweb: {' '.join(PYTHON)} app.py {line}\r")
        self.write("app/.env", "PORT=3000\nWORD=pa$word # {web.port}\n")
        self.write("app/expected.json", {
            "words": words, "folder": "app",
            "variables": {"PORT": "3100", "WORD": "pa$word # {web.port}"}})
        self.cleave(0, "init", "shop", "--procfile", "app/Procfile")


class Choices(Project):
    def test_what_is_left_out_is_named_and_each_verdict_repeats_it(self):
        services = {
            "web": WEB | {"user": "nobody", "restart": "on-failure", "depends_on": {
                "debug": {"condition": "service_started", "required": False}}},
            "admin": {"image": "dpage/pgadmin4"}, "cron": {"image": "x", "command": "sleep 999"},
            "proxy": {"image": "traefik", "command": "--api"},
            "never": WEB | {"deploy": {"replicas": 0}}, "debug": {"image": "x", "profiles": ["a"]},
            "once": WEB | {"deploy": {"restart_policy": {"condition": "none"}}}}
        said = self.init(0, services, "--without", "cron")
        for words in ("never is left out", "debug is left out"):
            self.assertIn(words, said)
        self.assertEqual({name: role.get("exits") for name, role in self.draft()["roles"].items()},
                         {"web": True, "once": None})
        said = self.cleave((0, 2), "test", "shop.json", "--nemesis", "none", "--time-limit", "1s",
                           "--quiet", "--run", CONNECT)
        for words in ("admin: it is left out", "proxy: it is left out", "cron: it is left out",
                      "web: not used: user", "web: it also starts again after a success"):
            self.assertIn("unlike in Compose, " + words, " ".join(said.split()))

    def test_what_cannot_be_tested_is_refused_by_name_and_nothing_is_written(self):
        search = {"search": {"image": "elastic"}}
        for services, options, words in [
                (search, [], "search: it is left out"),
                (search | {"web": WEB | {"depends_on": ["search"]}}, [], "web needs search"),
                ({"web": WEB}, ["--without", "wbe"], "did you mean 'web'"),
                ({"web": WEB | {"profiles": ["a"]}}, [], "no service is left"),
                ({"web": WEB | {"command": "${NO_SUCH_NAME:?}"}}, [], "NO_SUCH_NAME"),
                ({"web": WEB | {"depends_on": ["web"]}}, [], "cycle")]:
            self.assertIn(words, self.init(254, services, *options))
            self.assertFalse((self.folder / "shop.json").exists())
        with mock.patch.dict(os.environ, PATH="/nonexistent"):
            self.assertIn("Install Docker's Compose plugin", self.init(254, {"web": WEB}))


class Stores(Project):
    def needs(self, program):
        if not shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin"):
            self.skipTest(f"{program} is not installed")

    def first_scripts(self, shell_line):
        self.write("schema.sql", "CREATE TABLE t (a int);")
        self.write("more/3.sh", shell_line)
        (self.folder / "data.gz").write_bytes(gzip.compress(b"INSERT INTO t VALUES (1);"))
        return [f"./{here}:/docker-entrypoint-initdb.d/{there}" for here, there in
                [("more/3.sh", "3.sh"), ("data.gz", "2.sql.gz"), ("schema.sql", "1.sql")]]

    def test_postgres_has_its_user_its_scripts_in_their_order_and_its_durability(self):
        self.needs("psql")
        self.write("user.txt", "o'ne\n")
        db = {"image": "postgres:16", "secrets": ["user"], "command": "postgres -c fsync=off",
              "environment": {"POSTGRES_USER_FILE": "/run/secrets/user", "POSTGRES_DB": ""},
              "volumes": self.first_scripts('psql -U "$POSTGRES_USER" -c "UPDATE t SET a = a + 1"')}
        ask = """psql -h db -U "o'ne" -XAtc """
        self.expect(answers={ask + "'SELECT a FROM t'": "2", ask + "'SHOW fsync'": "off"})
        self.init(0, {"db": db, "web": WEB}, secrets={"user": {"file": "user.txt"}})
        self.assertNotIn("differences", self.draft())
        self.init(0, {"db": {"image": "postgres", "environment": {"POSTGRES_USER": "shop"}}})

    def test_mariadb_has_its_users_its_database_and_its_scripts(self):
        self.needs("mariadbd")
        password = "it's \\ `a`"
        line = 'mariadb -uroot -p"$MYSQL_ROOT_PASSWORD" "$MYSQL_DATABASE" -e "UPDATE t SET a = 2"'
        db = {"image": "mariadb", "volumes": self.first_scripts(line), "environment": {
            "MYSQL_ROOT_PASSWORD": "top", "MARIADB_USER": "shop", "MARIADB_PASSWORD": password,
            "MARIADB_DATABASE": "my-orders", "MARIADB_INITDB_SKIP_TZINFO": "1"}}
        ask = """mariadb -h db -ushop -p"$P" my-orders -Ne 'SELECT a FROM t'"""
        self.expect(answers={ask: "2"})
        self.init(0, {"db": db, "web": WEB | {"environment": {"P": password}}})
        self.assertEqual(self.draft()["differences"], ["db: not used: MARIADB_INITDB_SKIP_TZINFO."])

    def test_redis_has_its_durability_and_its_password_and_a_url_keeps_its_parts(self):
        self.needs("redis-server")
        self.write(".env", "WORD=planted\n")
        ask = 'redis-cli --no-auth-warning -u "$URL" '
        self.expect(answers={ask + "CLIENT INFO | grep -o 'db=.'": "db=2",
                             ask + "CONFIG GET appendonly": "appendonly\nyes",
                             "redis-cli -h plain CONFIG GET appendonly": "appendonly\nno"})
        options = "--requirepass $WORD --appendonly yes"
        self.init(0, {"plain": {"image": "redis:7"},
                      "log": {"image": "redis", "command": "redis-server --appendonly yes"},
                      "cache": {"image": "redis", "command": options},
                      "web": WEB | {"environment": {"URL": "redis://default:$WORD@cache:6379/2"}}})
        self.assertEqual(self.draft()["roles"]["log"], {"target": "redis --appendonly yes"})
        self.assertNotIn("planted", json.dumps(self.draft()))

    def test_a_store_without_the_login_changes_only_that_part_of_a_url(self):
        self.cleave(0, "install", "nats")
        self.expect(variables={"URL": "nats://bus:4222/a?b=c"})
        self.init(0, {"bus": {"image": "nats"},
                      "web": WEB | {"environment": {"URL": "nats://me:word@bus:4222/a?b=c"}}})
        self.assertEqual(self.draft()["differences"],
                         ["web: URL has the login of Cleave's server."])


if __name__ == "__main__":
    run_and_report()
