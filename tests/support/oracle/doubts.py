"""Lets people ask for erasure with details that fit their records only doubtfully (I15, I16).

Each person is new, and is spelled as the history's CRM spells, among whatever contacts the history has left.
"""

from dataclasses import replace
from uuid import uuid4

from tests.support.oracle.crm import Cell, as_text
from tests.support.oracle.spelling import ADDRESS_KEYS, Name


def check_doubts(product, crm):
    """Check that each doubtful record is left out, is neither linked nor erased, and returns after "Someone else"."""
    changes = (_move, _change_email, _lose_street, _lose_country, _note_email, _note_phone, _change_phone, _label_phone)
    for make_doubt in changes:
        record = crm.add_newcomer()
        versions, subject = make_doubt(record, crm)
        request_id = _ask_for_erasure(product, versions, subject)
        assert record.id not in product.list_linked(request_id), f"I16: the doubtful {record} is linked"
        assert record.id in product.list_excluded(), f"I15: the doubtful {record} is sent despite {subject}"

        product.decide(request_id, record.id, is_same_person=False)
        assert record.id not in product.list_excluded(), f"I15: {record} stays out after Someone else"
        product.lift(request_id)

    record = crm.add_newcomer()
    product.lift(_ask_for_erasure(product, [record], {"phone": record.person.phone}))


def _ask_for_erasure(product, versions, subject):
    for record in versions:
        product.save([record], (), over_rest=False)
    product.list_stored()
    request_id = uuid4()
    product.record_request(request_id, subject, None, is_erasure=True)
    assert record.id in product.list_stored(), f"I16: {record} was erased on a guess by {subject}"
    return request_id


def _write_letter(record, address, crm):
    name = Name(record.person.given_name, record.person.family_name)
    writer = crm.writer
    return {
        "name": f"{name.given} {name.family}",
        "street": writer.write_line(address),
        "postal_code": writer.write_postal_code(address),
    }


def _with(record, **cells):
    return replace(record, cells=record.cells | cells)


def _move(record, crm):
    elsewhere = replace(record.postal, number="9876", street=crm.add_newcomer().postal.street, postal_code="99999")
    return [record], _write_letter(record, elsewhere, crm)


def _change_email(record, _crm):
    return [record, _with(record, email=Cell(f"new.{record.person.email}"))], {"email": record.person.email}


def _change_phone(record, _crm):
    return [record, _with(record, phone=Cell())], {"phone": record.person.phone}


def _label_phone(record, _crm):
    phone = record.person.phone
    return [_with(record, phone=Cell(), notes=as_text(f"Mobile: {phone}"))], {"phone": phone}


def _lose_street(record, crm):
    without_street = {key: Cell() for key in ADDRESS_KEYS if key != "postal_code"}
    return [_with(record, **without_street)], _write_letter(record, record.postal, crm)


def _lose_country(record, _crm):
    phone = record.person.phone
    return [_with(record, phone=Cell(f"030 {phone[5:]}"), country=Cell())], {"phone": phone}


def _note_email(record, _crm):
    return [_with(record, email=Cell(), notes=as_text(record.person.email))], {"email": record.person.email}


def _note_phone(record, _crm):
    return [_with(record, phone=Cell(), notes=as_text(record.cells["phone"].text))], {"phone": record.person.phone}
