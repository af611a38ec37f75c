"""Alternative column names for the default contact fields, as used by common CRMs and address books."""

import re
from collections.abc import Iterable
from itertools import chain
from typing import Final

from exports.contacts.normalization import fold
from exports.contacts.values import MAX_HEADER_LENGTH

_MAIN: Final[dict[str, str]] = {
    "external_id": "external_id id contact_id customer_id crm_id record_id record_id_contact customer_number euid"
    " urn kundennummer kundennr kdnr",
    "email": "email e_mail mail email_address e_mail_address e_mail_1_value primary_email email_work email_home"
    " email_other e_mail_2_address e_mail_2_value e_mail_adresse correo correo_electronico courriel"
    " hs_additional_emails additional_email_addresses",
    "given_name": "given_name first_name forename fname vorname prenom voornaam",
    "family_name": "family_name last_name surname lname nachname nom apellido apellidos cognome achternaam",
    "full_name": "full_name name contact_name customer_name display_name vollstandiger_name nom_complet"
    " nombre_completo nome_completo volledige_naam naam",
    "phone": "phone phone_number telephone tel telefon telefono phone_1_value business_phone work_phone phone_work"
    " mobile mobile_phone mobile_number mobile_phone_number phone_mobile mobiltelefon phone_2_value home_phone"
    " phone_home cell_phone cell telefoon telefoonnummer mobiel mob",
    "company": "company company_name organization organisation organization_name organization_1_name account_name"
    " associated_company account employer firma empresa",
    "country": "country country_code country_region cc mailing_country business_country_region"
    " work_country address_1_country home_country_region home_country land pays pais",
    "notes": "notes note comment comments remark remarks description notizen notiz",
    "street": "street street_address mailing_street address address_line_1 address_1 address_1_street"
    " business_street home_street strasse street_1 street_name addr_1 straat rue calle indirizzo adresse adres"
    " line_1",
    "house_number": "house_number house_no house_nr house_num street_number street_no building_number hausnummer hausnr"
    " haus_nr hnr huisnummer huisnr numero_de_rue numero_civico civico",
    "address_line_2": "address_line_2 address_2 addr_2 street_2 street_address_2 mailing_street_2 address_1_street_2"
    " business_street_2 home_street_2 supplemental_address_1 apartment apt flat suite apt_suite adresszusatz"
    " complement_d_adresse toevoeging toev huisnummertoevoeging huisnr_toev addition line_2",
    "address_line_3": "address_line_3 address_3 addr_3 street_3 street_address_3 mailing_street_3 address_1_street_3"
    " business_street_3 home_street_3 supplemental_address_2 line_3",
    "postal_code": "postal_code postcode zip zip_code mailing_postal_code mailing_zip mailing_zip_postal_code"
    " address_1_postal_code business_postal_code home_postal_code plz postleitzahl eircode"
    " eircode_postcode postcode_eircode zip_postal_code zip_postcode postcode_zip postnummer kod_pocztowy"
    " zip_or_postal_code postal_zip_code",
    "city": "city town mailing_city address_1_city business_city home_city ort stadt ville plaats woonplaats",
    "region": "region state province state_region mailing_state mailing_state_province address_1_region"
    " business_state home_state bundesland state_province state_or_province",
    "birthday": "birthday birthdate date_of_birth dob geburtstag geburtsdatum",
}
_FALLBACKS: Final[dict[str, str]] = {
    "given_name": "nombre nome primeiro_nome imie имя fornamn fornavn",
    "family_name": "familienname zuname nom_de_famille primer_apellido apellido_1 apellido_paterno familienaam"
    " sobrenome apelido nazwisko фамилия efternamn etternavn efternavn",
    "full_name": "nom_et_prenom nom_prenom prenom_nom prenom_et_nom nombre_y_apellidos apellidos_y_nombre"
    " nome_e_cognome cognome_e_nome nominativo imie_i_nazwisko фио namn navn",
    "street": "anschrift strasse_hausnummer strasse_und_hausnummer strasse_nr str adresse_1 adresse_postale"
    " direccion domicilio via straatnaam rua morada endereco logradouro ulica улица адрес adress gatuadress"
    " gateadresse vejnavn",
    "house_number": "n_civico numero_de_voie numer_domu nr_domu дом husnummer husnr",
    "address_line_2": "adresse_2 direccion_2 indirizzo_2 complemento numer_mieszkania nr_lokalu квартира",
    "postal_code": "code_postal codigo_postal cod_postal codice_postale codice_di_avviamento_postale почтовый_индекс"
    " индекс postnr cp cap cep postal",
    "city": "wohnort commune ciudad localidad poblacion municipio citta comune localita cidade localidade miasto"
    " miejscowosc город postort poststed",
}
"""These count only for a field that has no column otherwise. Add new words here, so that no file loses a column."""
_CONTACT_PERSON: Final = (
    "contact_person ansprechpartner ansprechpartnerin kontaktperson nom_du_contact persona_de_contacto contactpersoon"
)


def simplify(header: str) -> str:
    """Normalize a column header for comparison.

    Convert it to lowercase, and remove accents, spaces, punctuation and Pipedrive's "Person - " prefix.
    """
    return re.sub(r"[\W_]+", "", fold(header).removeprefix("person - "))


def _split(names: str) -> list[str]:
    return list(map(simplify, names.split()))


MAIN_ALIASES: Final = {key: _split(names) for key, names in _MAIN.items()}
"""`ALIASES` without the fallbacks."""
ALIASES: Final = {key: main + _split(_FALLBACKS.get(key, "")) for key, main in MAIN_ALIASES.items()}
"""The column headers that other products use for each contact field, keyed by field key.

The headers are normalized with `simplify()`, and the best match comes first. They cover Salesforce, HubSpot,
Pipedrive, Zoho, Mailchimp, Google Contacts, Outlook and Thunderbird.
"""
CONTACT_PERSON_HEADERS: Final = _split(_CONTACT_PERSON)
"""These hold the full name in a file that has no other name. Beside one, they name someone else."""
MAIN_HEADERS: Final = frozenset(chain(*MAIN_ALIASES.values()))
KNOWN_HEADERS: Final = frozenset(chain(*ALIASES.values(), CONTACT_PERSON_HEADERS))
PERSONAL_HEADERS: Final = frozenset(
    ALIASES["full_name"] + ALIASES["given_name"] + ALIASES["family_name"] + ALIASES["email"] + CONTACT_PERSON_HEADERS
)
"""The headers of the columns that say who a row is about."""


def count_known_headers(cells: Iterable[str], known: frozenset[str] = KNOWN_HEADERS) -> int:
    return len(known.intersection(simplify(cell[:MAX_HEADER_LENGTH]) for cell in cells))
