"""A car dealer's CRM, which changes on working days, and what each partner should get from it."""

import csv
import io
import random
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import count

SIZE = 1_500


@dataclass(frozen=True)
class Customer:
    email: str
    opt_out: bool
    birthday: date
    lease_end: date


Customers = dict[str, Customer]


class Crm:
    def __init__(self, today: date) -> None:
        self._random = random.Random(1)  # noqa: S311 - sample data
        self._numbers = count()
        self.customers: Customers = {}
        self._add(SIZE, today)

    def work(self, today: date) -> None:
        """Make one day's changes."""
        if today.weekday() >= 5:
            return
        self._add(self._random.randint(0, 6), today)
        for key in self._choose(6):
            del self.customers[key]
        for key in self._choose(3):
            self.customers[key] = replace(self.customers[key], opt_out=True)
        for key in self._choose(4):
            self.customers[key] = replace(self.customers[key], email=f"new{next(self._numbers)}@example.org")
        for key, customer in self.customers.items():
            if customer.lease_end < today:
                self.customers[key] = replace(customer, lease_end=today + timedelta(days=1_095))

    def _choose(self, at_most: int) -> list[str]:
        return self._random.sample(list(self.customers), self._random.randint(0, at_most))

    def _add(self, customers: int, today: date) -> None:
        for _ in range(customers):
            number = next(self._numbers)
            self.customers[f"C{number:05}"] = Customer(
                email=f"customer{number}@example.org",
                opt_out=self._random.random() < 0.12,
                birthday=date(1950, 1, 1) + timedelta(days=self._random.randrange(18_000)),
                lease_end=today + timedelta(days=self._random.randrange(1_095)),
            )


def as_csv(customers: Customers) -> str:
    file = io.StringIO()
    writer = csv.writer(file)
    writer.writerow(["external_id", "email", "opt_out", "birthday", "lease_end"])
    writer.writerows([key, each.email, each.opt_out, each.birthday, each.lease_end] for key, each in customers.items())
    return file.getvalue()


def expect(partner: str, customers: Customers, today: date) -> dict[str, str]:
    """Return the email addresses, by ID, that a partner should hold after a delivery."""
    return {
        key: each.email
        for key, each in customers.items()
        if not each.opt_out
        and (partner != "leases" or 0 <= (each.lease_end - today).days <= 120)
        and (partner != "birthdays" or each.birthday.month == today.month)
    }
