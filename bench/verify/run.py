#!/usr/bin/env python3
"""Measures the processor time of `mvn verify`, beside that of another clone; see docs/bench-verify.md.

    bench/verify/run.py [--beside CLONE]

Each build begins without compiled classes. Run `mvn verify` once in each clone before, so that no
download is counted. Needs Linux.
"""

import argparse
import ctypes
import multiprocessing
import os
import pathlib
import resource
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
PR_SET_CHILD_SUBREAPER = 36


def verify(clone):
    """Builds, and returns the seconds of processor time. Counts all children, so it needs a new process."""
    # Servers end after the JVM that started them. `time` misses them, because nobody waits for them.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError("this system can't count processes whose parent has ended")
    log = clone / ".vault-dr" / "verify.log"
    log.parent.mkdir(exist_ok=True)
    began = time.monotonic()
    with open(log, "wb") as out:
        maven = subprocess.Popen(["mvn", "-B", "verify"], cwd=clone, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    statuses = {}
    try:
        while True:
            process, statuses[process] = os.wait()
    except ChildProcessError:
        pass  # All have ended.
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = used.ru_utime + used.ru_stime
    print(f"{clone.name}: {seconds:.0f} s of processor time in {time.monotonic() - began:.0f} s", flush=True)
    if statuses[maven.pid] != 0:
        raise RuntimeError(f"{clone.name}: the build failed, so its time doesn't count; see {log}")
    return seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--beside", type=pathlib.Path)
    options = parser.parse_args()
    clones = [ROOT] + ([options.beside.resolve()] if options.beside else [])
    for clone in clones:
        subprocess.run(["mvn", "-B", "-q", "clean"], cwd=clone, check=True)
    with multiprocessing.Pool(1, maxtasksperchild=1) as pool:
        ours, *other = pool.map(verify, clones, chunksize=1)
    if other:
        print(f"{ours / other[0]:.2f} of the processor time of {clones[1].name}")


if __name__ == "__main__":
    main()
