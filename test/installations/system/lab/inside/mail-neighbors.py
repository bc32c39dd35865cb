"""What a mail server deals with.

mail-neighbors.py provider FOLDER    an MX that rejects each client whose address is a file in FOLDER:
                                     at MAIL FROM, or on its second address in the greeting
mail-neighbors.py milter|spamd       a filter on port 7830 that finds nothing
mail-neighbors.py send HOST PORT SOURCE MESSAGES RECIPIENTS TO [LOGIN]    a # in TO becomes a number
"""
import os, smtplib, socketserver, struct, sys

role, *words = sys.argv[1:]


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        getattr(self, role)()

    def say(self, text):
        self.wfile.write(text.encode() + b"\r\n")

    def provider(self):
        is_blocked = os.path.exists(os.path.join(words[0], self.client_address[0]))
        if is_blocked and self.request.getsockname()[0].endswith(".3"):
            return self.say("554-gmx.net Nemesis\r\n554-No SMTP service\r\n554 IP address is block listed.")
        self.say("220 provider")
        for line in self.rfile:
            if line.startswith(b"QUIT"):
                return self.say("221 bye")
            if line.startswith(b"MAIL") and is_blocked:
                self.say(f"550 5.7.1 {line.decode().strip()}: zelda is on our block list (S3150).")
                continue
            if line.startswith(b"DATA"):
                self.say("354 go on")
                while self.rfile.readline() not in (b".\r\n", b""):
                    pass
            self.say("250 ok")

    def milter(self):
        while size := self.rfile.read(4):
            command = self.rfile.read(struct.unpack("!I", size)[0])[:1]
            reply = b"O" + struct.pack("!III", 6, 0, 0) if command == b"O" else b"c"
            if command not in b"DAQ":
                self.wfile.write(struct.pack("!I", len(reply)) + reply)

    def spamd(self):
        self.rfile.read()
        self.say("SPAMD/1.1 0 EX_OK\r\nSpam: False ; 0.0 / 5.0\r\n\r\nclean")


def send(host, port, source, messages, recipients, to, login=None):
    for message in range(int(messages)):
        with smtplib.SMTP(host, int(port), "client.test", source_address=(source, 0)) as client:
            if login:
                client.login(login, "their-password")
            addresses = [to.replace("#", f"{message}.{at}") for at in range(int(recipients))]
            try:
                client.sendmail("zelda@hotmail.test", addresses, "From: zelda@hotmail.test\n\nHello")
            except smtplib.SMTPRecipientsRefused as refusal:
                print(refusal)


if role == "send":
    send(*words)
else:
    socketserver.ThreadingTCPServer.request_queue_size = 100
    socketserver.ThreadingTCPServer(("", 25 if role == "provider" else 7830), Session).serve_forever()
