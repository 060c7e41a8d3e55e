"""Tests billing.py against `odradek dev --faults`. It needs confluent-kafka, and odradek in PATH or in $ODRADEK.

    python3 kafkatest/examples/python/test_billing.py
"""

import os
import subprocess
import sys
import unittest

ODRADEK = os.environ.get("ODRADEK", "odradek")
PORT = os.environ.get("ODRADEK_PORT", "19092")
SERVER = f"127.0.0.1:{PORT}"
BILLING = os.path.join(os.path.dirname(__file__), "billing.py")


def odradek(*arguments, **options):
    subprocess.run([ODRADEK, *arguments], check=True, text=True, stdout=subprocess.DEVNULL, **options)


class BillingTest(unittest.TestCase):
    def start(self, *command, **options):
        process = self.enterContext(subprocess.Popen(command, text=True, **options))
        self.addCleanup(process.terminate)
        return process

    def bill(self, fault=None, properties=()):
        """Returns the process of the check, after billing.py has processed ten orders."""
        cluster = self.start(ODRADEK, "dev", "--faults", "--port", PORT, stdout=subprocess.PIPE)
        self.assertTrue(any("bootstrap servers" in line for line in cluster.stdout), "the cluster did not start")
        for topic in ("orders", "invoices"):
            odradek("topic", "create", topic, "-b", SERVER)
        odradek("produce", "orders", "-b", SERVER, input="".join(f"order-{i}\n" for i in range(10)))
        if fault:
            odradek("chaos", "inject", fault, "--port", PORT)
        self.start(sys.executable, BILLING, SERVER, *properties)
        check = [ODRADEK, "chaos", "exactly-once", "orders", "invoices", "--port", PORT]
        return subprocess.run(check, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def test_the_mistake_passes_on_a_healthy_cluster(self):
        check = self.bill()
        self.assertEqual(check.returncode, 0, check.stdout)

    def test_the_mistake_repeats_an_invoice_after_a_lost_response(self):
        check = self.bill("at 0s api Produce drop-response")
        print(check.stdout)
        self.assertEqual(check.returncode, 1, check.stdout)
        self.assertIn("fault just before: at 0s api Produce drop-response", check.stdout)

    def test_idempotence_corrects_it(self):
        check = self.bill("at 0s api Produce drop-response", ["enable.idempotence=true"])
        self.assertEqual(check.returncode, 0, check.stdout)
        self.assertIn("1 of 1 faults", check.stdout)


if __name__ == "__main__":
    unittest.main()
