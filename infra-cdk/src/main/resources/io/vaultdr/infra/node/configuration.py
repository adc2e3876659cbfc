"""Reads a server's own configuration on its machine. An SSM document runs it as root.

    tell UNIT              prints what a restore has to know, one line of JSON: the version of the
                           program, the audit devices that are declared, the programs of plugins
    set-aside UNIT RECORD  takes the audit blocks out of its configuration; each file that changes
                           keeps its original beside it, ending in .vault-dr, and a line in RECORD

What it can't read for sure it doesn't guess: it then changes nothing, says why and exits with 1.
Nothing else of a configuration is printed, for it may hold credentials, and AWS keeps the output.
Python 3.6 is enough.
"""

import collections
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

# HCL and JSON have the same tokens, but for the colon.
TOKEN = re.compile(
    r"""\s+|\#[^\n]*|//[^\n]*|/\*.*?\*/
    |(?P<string>"(?:[^"\\\n]|\\.)*")
    |(?P<heredoc><<-?(?P<mark>\w+)\r?\n.*?^[ \t]*(?P=mark)\b)
    |(?P<word>[\w.+-]+)
    |(?P<sign>[=:{}\[\],])""",
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)

Token = collections.namedtuple("Token", "kind text start end")
Item = collections.namedtuple("Item", "names value start end")

# Options of audit devices that send by HTTP. They often hold the key of a log service.
SECRETS = ("uri", "headers")


class Unknown(Exception):
    """The configuration can't be read reliably."""


class Text:
    """Parses a configuration file. Bodies become tuples, lists stay lists, the rest is strings."""

    def __init__(self, path):
        self.path = path
        self.text = path.read_text(encoding="utf-8-sig")
        self.tokens = collections.deque()
        at = 0
        while at < len(self.text):
            match = TOKEN.match(self.text, at)
            if match is None:
                raise self.unknown(at)
            kind = match.lastgroup if match.lastgroup != "mark" else "heredoc"
            if kind is not None:
                self.tokens.append(Token(kind, match.group(), at, match.end()))
            at = match.end()
        self.tokens.append(Token("end", "", at, at))
        self.json = self.tokens[0].text == "{"
        self.items = self.value()[0] if self.json else self.body("")
        if self.tokens[0].kind != "end":
            raise self.unknown(self.tokens[0].start)

    def unknown(self, at):
        line = self.text.count("\n", 0, at) + 1
        return Unknown(f"line {line} of {self.path} isn't understood")

    def body(self, closing):
        items = []
        while self.tokens[0].text != closing:
            names = []
            start = self.tokens[0].start
            while self.tokens[0].kind in ("string", "word"):
                names.append(self.plain(self.tokens.popleft()))
            if not names:
                raise self.unknown(self.tokens[0].start)
            if self.tokens[0].text in ("=", ":"):
                self.tokens.popleft()
            elif self.tokens[0].text != "{":
                raise self.unknown(self.tokens[0].start)
            value, end = self.value()
            items.append(Item(tuple(names), value, start, end))
            if self.tokens[0].text == ",":
                self.tokens.popleft()
        return tuple(items)

    def value(self):
        token = self.tokens.popleft()
        if token.text == "{":
            value = self.body("}")
        elif token.text == "[":
            value = []
            while self.tokens[0].text != "]":
                value.append(self.value()[0])
                if self.tokens[0].text == ",":
                    self.tokens.popleft()
        elif token.kind in ("string", "heredoc", "word"):
            return self.plain(token), token.end
        else:
            raise self.unknown(token.start)
        return value, self.tokens.popleft().end

    def plain(self, token):
        if token.kind != "string":
            return token.text
        if "${" in token.text:
            raise self.unknown(token.start)
        try:
            return json.loads(token.text)
        except ValueError as e:
            raise self.unknown(token.start) from e

    def named(self, name):
        return [item for item in self.items if item.names[0].lower() == name]

    def without(self, name):
        """The text of all other items."""
        kept = [self.text[i.start : i.end] for i in self.items if i.names[0].lower() != name]
        if self.json:
            return "{" + ",\n".join(kept) + "}\n"
        return "\n".join(["# vault-dr: the audit blocks are set aside.", *kept, ""])


def command_of(unit):
    """The command line of the running server, and its process id."""
    show = ["systemctl", "show", "--property=MainPID", unit]
    said = subprocess.run(show, stdout=subprocess.PIPE, check=True).stdout.decode()
    process = pathlib.Path("/proc", said.strip().partition("=")[2] or "0")
    if not process.is_dir():
        raise Unknown(f"{unit} doesn't run")
    return (process / "cmdline").read_text().split("\0")[:-1], process


def files_of(unit):
    command, process = command_of(unit)
    named = []
    words = iter(command)
    for word in words:
        name, equals, value = word.partition("=")
        if name in ("-config", "--config"):
            named.append(value if equals else next(words, ""))
    if not named:
        environment = (process / "environ").read_text().split("\0")
        named = [it[16:] for it in environment if it.startswith("BAO_CONFIG_PATH=")]
    if not named:
        raise Unknown(f"the command line of {unit} names no -config")
    files = []
    for name in named:
        path = pathlib.Path(os.readlink(process / "cwd"), name)
        inside = sorted(path.iterdir()) if path.is_dir() else []
        files += [
            it
            for it in inside
            if it.suffix in (".hcl", ".json") and it.is_file() and not it.name.startswith((".#", "#"))
        ] or [path]
    return [Text(path.resolve()) for path in files]


def devices(value, labels=()):
    """What an audit block declares, in any of its notations."""
    if isinstance(value, list):
        return [device for one in value for device in devices(one, labels)]
    if not isinstance(value, tuple) or len(labels) > 2:
        raise Unknown("an audit block isn't understood")
    fields = {item.names[0]: item.value for item in value if len(item.names) == 1}
    if not labels and isinstance(fields.get("type"), str) and isinstance(fields.get("path"), str):
        labels = (fields["type"], fields["path"])
    if len(labels) < 2:
        return [it for item in value for it in devices(item.value, labels + item.names)]
    kind, path = labels
    options = fields.get("options", ())
    bodies = options if isinstance(options, list) else [options]
    settings = {item.names[0]: item.value for body in bodies for item in body}
    if not all(isinstance(it, str) for it in settings.values()):
        raise Unknown(f'the options of audit "{kind}" "{path}" aren\'t understood')
    if kind == "http":
        settings.update({name: "(withheld)" for name in SECRETS if name in settings})
    device = {
        "type": kind,
        "description": fields.get("description", ""),
        "options": settings,
        "local": fields.get("local", "") == "true",
    }
    return [(path.rstrip("/") + "/", device)]


def tell(unit):
    texts = files_of(unit)
    audit = {}
    places = set()
    for text in texts:
        for item in text.named("audit"):
            audit.update(devices(item.value, item.names[1:]))
        places.update(item.value for item in text.named("plugin_directory"))
    if len(places) > 1:
        raise Unknown("several files name a plugin_directory")
    plugins = {}
    for place in places:
        for program in filter(pathlib.Path.is_file, pathlib.Path(place).iterdir()):
            digest = hashlib.sha256()
            with program.open("rb") as file:
                for part in iter(lambda: file.read(1 << 20), b""):
                    digest.update(part)
            plugins[program.name] = digest.hexdigest()
    # The version of the program on disk, which the next start runs. The running one may be older.
    program = os.readlink(command_of(unit)[1] / "exe").replace(" (deleted)", "")
    said = subprocess.run([program, "version"], stdout=subprocess.PIPE, check=True).stdout.decode()
    version = re.search(r"v(\d+\.\d+\.\d+[^\s,]*)", said)
    known = {"audit": audit, "plugins": plugins, "complete": True}
    print(json.dumps({"version": version.group(1) if version else None, **known}))


def set_aside(unit, record):
    for text in [it for it in files_of(unit) if it.named("audit")]:
        shutil.copy2(text.path, f"{text.path}.vault-dr")
        was = text.path.stat()
        os.chown(f"{text.path}.vault-dr", was.st_uid, was.st_gid)
        content = text.without("audit").encode()
        with open(record, "a", encoding="utf-8") as lines:
            lines.write(f"{hashlib.sha256(content).hexdigest()}  {text.path}\n")
        handle, name = tempfile.mkstemp(dir=text.path.parent, prefix=".vault-dr-")
        with os.fdopen(handle, "wb") as file:
            file.write(content)
        os.chown(name, was.st_uid, was.st_gid)
        os.chmod(name, was.st_mode & 0o7777)
        os.replace(name, text.path)


if __name__ == "__main__":
    try:
        {"tell": tell, "set-aside": set_aside}[sys.argv[1]](*sys.argv[2:])
    except (Unknown, OSError, ValueError, subprocess.CalledProcessError) as e:
        sys.exit(f"The server's configuration can't be read: {e}")
