"""Copies a deferred message for many.test until the queue has COUNT more, and logs 100 MB about them.

  fill-queue.py postfix|exim COUNT
"""
import glob, os, shutil, sys, time

system, count = sys.argv[1], int(sys.argv[2])
later = time.time() + 3600


def copies(path, target, old_id, ids):
    content, stat = open(path, "rb").read(), os.stat(path)
    for number, new_id in enumerate(ids):
        # Of the same length, because Postfix's records state theirs.
        address = b"%06d@m%03d.test" % (number, number % 1000)
        with open(target(new_id), "wb") as file:
            file.write(content.replace(b"nobody@many.test", address).replace(old_id.encode(), new_id.encode()))
        os.chown(file.name, stat.st_uid, stat.st_gid)
        os.chmod(file.name, stat.st_mode)
        # Postfix leaves a message alone until this time.
        os.utime(file.name, (later, later))


def original(pattern):
    return next(path for path in glob.glob(pattern) if b"nobody@many.test" in open(path, "rb").read())


if system == "postfix":
    ids = ["%X%09X" % (number % 16, number) for number in range(count)]
    for queue in ["defer", "deferred"]:
        folder = "/var/spool/postfix/" + queue
        path = original(folder + "/*/*")
        for digit in "0123456789ABCDEF":
            os.makedirs(f"{folder}/{digit}", exist_ok=True)
            shutil.chown(f"{folder}/{digit}", "postfix")
        copies(path, lambda new_id: f"{folder}/{new_id[0]}/{new_id}", "no id inside", ids)
    log = "/var/log/mail.log"
    line = time.strftime("%b %e %T") + " mail postfix/smtp[1]: %s: to=<a@many.test>, relay=none, status=deferred"
else:
    ids = ["1aaaaa-%06d-00" % number for number in range(count)]
    path = original("/var/spool/exim4/input/*-H")
    old_id = os.path.basename(path)[:-2]
    for name in ["/var/spool/exim4/input/%s-H", "/var/spool/exim4/msglog/%s"]:
        copies(name % old_id, lambda new_id: name % new_id, old_id, ids)
    log = "/var/log/exim4/mainlog"
    line = time.strftime("%F %T") + " %s == a@many.test R=dnslookup T=remote_smtp defer (111):"

with open(log, "a") as file:
    while file.tell() < 100_000_000:
        file.writelines(f"{line % new_id} (connect to mx.many.test[192.0.2.1]:25: refused)\n" for new_id in ids)
