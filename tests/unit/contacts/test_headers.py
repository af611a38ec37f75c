"""Names and addresses are recognized under any prefix, and never pieced together from two."""

import pytest

from exports.imports.reading.headers import recognize_headers


@pytest.mark.parametrize(
    ("others", "street", "postal_code"),
    [
        (
            "Address 1,Address 2: Street 1,Address 2: ZIP/Postal Code",
            "Address 1: Street 1",
            "Address 1: ZIP/Postal Code",
        ),
        ("address2_line1,address2_postalcode,emailaddress1", "address1_line1", "address1_postalcode"),
        ("Name", "Address 1: Street 1 (Donor) (Contact)", "Address 1: ZIP/Postal Code (Donor) (Contact)"),
        ("OtherStreet,OtherPostalCode", "MailingStreet", "MailingPostalCode"),
        ("Contact.OtherStreet,Contact.OtherPostalCode", "Contact.MailingStreet", "Contact.MailingPostalCode"),
        ("Id", "npsp__MailingStreet__c", "npsp__MailingPostalCode__c"),
        ("Email Address,Shipping Zip", "Default Address Address1", "Default Address Zip"),
        ("Billing Street,Billing Zip", "Street", "Postcode"),
    ],
)
def test_contacts_own_address_is_recognized(others: str, street: str, postal_code: str) -> None:
    found = recognize_headers([*others.split(","), street, postal_code])

    assert (found["street"][0], found["postal_code"][0]) == (street, postal_code)


def test_name_is_recognized_under_a_prefix() -> None:
    found = recognize_headers(["Owner: First Name", "Owner: Last Name", "Contact: First Name", "Contact: Last Name"])

    assert found["given_name"] + found["family_name"] == ["Contact: First Name", "Contact: Last Name"]


@pytest.mark.parametrize(
    ("header", "part"),
    [
        ("Email Address,IP Address,Zip", "street"),
        ("Billing Street,Shipping Zip", "street"),
        ("Street,Billing Street,Billing Zip", "postal_code"),
        ("Donor,Spouse First Name,Spouse Last Name", "given_name"),
        ("Email,Created By: First Name,Created By: Last Name", "family_name"),
        ("Name,Employer Street,Employer Zip", "street"),
        ("Name,Spouse First Name,Spouse Last Name", "given_name"),
        ("Address 2,Address 2: Street 1,Address 2: ZIP/Postal Code", "address_line_2"),
    ],
)
def test_similar_header_is_not_recognized(header: str, part: str) -> None:
    assert recognize_headers(header.split(","))[part] == []


@pytest.mark.parametrize(
    "header",
    [
        "first_name,last_name,street,postal,city",
        "Vorname,Familienname,Anschrift,Postleitzahl,Wohnort",
        "Prénom,Nom de famille,Adresse 1,Code Postal,Commune",
        "Nombre,Apellidos,Dirección,Código postal,Población",
        "Nome,Cognome,Via,C.A.P.,Città",
        "Voornaam,Familienaam,Straatnaam,Postcode,Woonplaats",
        "Imię,Nazwisko,Ulica,Kod pocztowy,Miejscowość",
        "Nome,Sobrenome,Endereço,CEP,Cidade",
        "Имя,Фамилия,Улица,Почтовый индекс,Город",
        "Förnamn,Efternamn,Gatuadress,Postnr,Postort",
        "Fornavn,Etternavn,Gateadresse,Postnummer,Poststed",
    ],
)
def test_headings_are_known_in_each_language_of_addresses(header: str) -> None:
    found = recognize_headers(header.split(","))

    parts = ("given_name", "family_name", "street", "postal_code", "city")
    assert [found[part] for part in parts] == [[name] for name in header.split(",")]


def test_nombre_without_a_family_name_is_the_full_name() -> None:
    found = recognize_headers(["Nombre", "Dirección"])

    assert (found["full_name"], found["given_name"]) == (["Nombre"], [])


def recognize(header: str) -> dict[str, list[str]]:
    return {part: names for part, names in recognize_headers(header.split(";")).items() if names}


@pytest.mark.parametrize(
    "header",
    [
        "Donor First Name;Donor Last Name;Street;Zip",
        "Kunde Vorname;Kunde Nachname",
        "Billing Street;Billing Zip;Billing City",
        "Name;Mailing Street;Mailing Zip;City",
    ],
)
def test_fallback_changes_no_column_that_is_recognized_without_it(header: str) -> None:
    before = recognize(header)
    words = ["Contact Person", "Ansprechpartner", "Via", "Cap", "CP", "Str", "Nombre", "Nome", "Anschrift", "Navn"]
    words.append("Postal")  # Beside a postal code, it is often a consent.

    for added in [*words, ";".join(words), "Home Via;Home CAP;Home Città", "Home Nome;Home Sobrenome"]:
        assert recognize(f"{added};{header}").items() >= before.items(), added


def test_fallback_is_recognized_under_the_contacts_own_prefix() -> None:
    assert recognize("Via;Billing Street;Billing Code Postal")["street"][0] == "Billing Street"
    assert "city" not in recognize("Billing Street;Billing Zip;Home Via;Home CAP;Home Città")


@pytest.mark.parametrize("other", ["Nachname", "Vorname", "Name", "Nombre", "Kunde Vorname;Kunde Nachname"])
def test_contact_person_is_the_name_only_if_there_is_no_other(other: str) -> None:
    assert recognize("Firma;Ansprechpartner")["full_name"] == ["Ansprechpartner"]
    assert recognize(f"Ansprechpartner;{other}") == recognize(other)


def test_first_of_two_spanish_surnames_is_the_family_name() -> None:
    found = recognize("Nombre;Apellido paterno;Apellido materno")

    assert found == {"given_name": ["Nombre"], "family_name": ["Apellido paterno"]}


@pytest.mark.parametrize("header", ["Nombre;Apellidos del socio", "Nome;Cognome socio", "Nome;Último sobrenome"])
def test_nombre_beside_an_unknown_column_of_family_names_is_the_given_name(header: str) -> None:
    assert recognize(header) == {"given_name": header.split(";")[:1]}


def test_email_does_not_get_only_the_additional_addresses_of_a_replicated_table() -> None:
    assert recognize("properties_email;properties_hs_additional_emails") == {}
