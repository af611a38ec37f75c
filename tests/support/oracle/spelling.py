"""Names and postal addresses, and the many ways in which people write them. This module imports no application code.

There are two kinds of variation. A *notation*, such as `Rd` or `Adler, Ann`, changes only the text. A *slip*, such
as a typo or a nickname, gives another `Name` or `Address`, which remembers the one that was meant.

The words here come from postal conventions and everyday use. Never fill them from the application's word lists: the
oracle could then no longer show what those lack.
"""

import re
import unicodedata
from dataclasses import dataclass, field, replace
from random import Random


@dataclass(frozen=True)
class Name:
    """A name. `as_written()` fills in what depends on its notation.

    Attributes:
        title: A title that is part of the name: `Mr A Adler` is not `Mrs A Adler`.
        misreading: How the name is divided if only its last word is taken for the family name, unless that is right.
    """

    given: str
    family: str
    title: str = ""
    original: Name | None = field(default=None, compare=False, repr=False)
    misreading: Name | None = field(default=None, compare=False, repr=False)

    @property
    def meant(self) -> Name:
        return self.original or self

    @property
    def as_read(self) -> Name:
        return self.misreading or self


@dataclass(frozen=True)
class Address:
    number: str
    street: str
    postal_code: str
    unit: str = ""
    original: Address | None = field(default=None, compare=False, repr=False)

    @property
    def meant(self) -> Address:
        return self.original or self

    @property
    def building(self) -> tuple[str, str, str]:
        return self.number, self.street, self.postal_code

    def may_be(self, other: Address) -> bool:
        """Return whether both are in one building, and do not name different flats."""
        return self.building == other.building and (self.unit == other.unit or not (self.unit and other.unit))


@dataclass(frozen=True)
class Locale:
    """The names and addresses of one town. In each tuple of notations, the first is the plain one.

    Attributes:
        given_names: The first two are easily taken for each other.
        street_words: The notations of each word that says what kind of street it is.
        lines: The notations of a street with a house number.
        units: The notations of a flat's number.
    """

    country: tuple[str, ...]
    given_names: tuple[str, ...]
    family_names: tuple[str, ...]
    titles: tuple[str, ...]
    streets: tuple[str, ...]
    street_words: tuple[tuple[str, ...], ...]
    postal_codes: tuple[str, ...]
    lines: tuple[str, ...]
    units: tuple[str, ...]


LOCALES = {
    "DE": Locale(
        country=("DE", "Germany", "Deutschland"),
        given_names=("Jan", "Jana", "Zoë", "René", "Jürgen", "Katharina", "Ole", "Anna-Lena"),
        family_names=("Müller", "Köhler", "Berg", "von Arnim", "Weiß"),
        titles=("Frau", "Herr", "Dr.", "Herrn Prof. Dr."),
        streets=("Hauptstraße", "Grüner Weg", "Berliner Straße"),
        street_words=(("straße", "str.", "strasse", "str"), ("Straße", "Str.", "Strasse"), ("Weg",)),
        postal_codes=("01067", "10115"),
        lines=("{street} {number}",),
        units=("Wohnung {}", "Whg. {}", "Whg {}"),
    ),
    "US": Locale(
        country=("US", "USA", "United States"),
        given_names=("Daniel", "Danielle", "Robert", "Margaret", "William", "Elizabeth", "José", "Susan"),
        family_names=("O'Neil", "Van Dyk", "Smith", "Peña", "Lloyd-Jones"),
        titles=("Mrs", "Mr.", "Ms", "Dr."),
        streets=("Mill Road", "Maple Avenue", "Sunset Boulevard"),
        street_words=(
            ("Road", "Rd", "Rd."),
            ("Avenue", "Ave", "Ave."),
            ("Boulevard", "Blvd"),
            ("Street", "St", "St."),
            ("Drive", "Dr"),
            ("Lane", "Ln"),
            ("Court", "Ct"),
        ),
        postal_codes=("06457", "94110"),
        lines=("{number} {street}",),
        units=("Apartment {}", "Apt {}", "Apt. {}", "#{}", "Unit {}"),
    ),
    "GB": Locale(
        country=("GB", "UK", "United Kingdom"),
        given_names=("Oliver", "Olivia", "Edward", "Richard", "Margaret", "Siân", "Anthony", "Thomas"),
        family_names=("McAllister", "Thornton", "O'Brien", "Patel", "St John"),
        titles=("Mrs", "Mr", "Miss", "Dr"),
        streets=("High Street", "Albert Crescent", "St Mary's Lane"),
        street_words=(("Street", "St"), ("Crescent", "Cres"), ("Lane", "Ln")),
        postal_codes=("LS6 2AB", "SW19 4EU"),
        lines=("{number} {street}", "{number}, {street}"),
        units=("Flat {}", "Apartment {}"),
    ),
    "FR": Locale(
        country=("FR", "France"),
        given_names=("Michel", "Michèle", "François", "Hélène", "Jean-Luc", "Chloé", "Yves", "Inès"),
        family_names=("Lefèvre", "de la Tour", "Martin", "D'Arcy", "Girard"),
        titles=("Mme", "Madame", "Monsieur"),
        streets=("avenue Victor Hugo", "boulevard Voltaire", "place de l'Église"),
        street_words=(("avenue", "av.", "av"), ("boulevard", "bd"), ("place", "pl.")),
        postal_codes=("06000", "75011"),
        lines=("{number} {street}", "{number}, {street}"),
        units=("Appartement {}", "Appt {}", "Apt {}"),
    ),
    "ES": Locale(
        country=("ES", "Spain", "España"),
        given_names=("Mario", "María", "José Luis", "Begoña", "Álvaro", "Carmen", "Iñigo", "Lucía"),
        family_names=("García López", "Muñoz", "Fernández", "del Río", "Sanz"),
        titles=("Sra.", "Sr.", "Doña"),
        streets=("Calle Mayor", "Avenida de América", "Plaza Nueva"),
        street_words=(("Calle", "C/"), ("Avenida", "Avda.", "Av."), ("Plaza", "Pza.", "Pl.")),
        postal_codes=("08001", "28013"),
        lines=("{street} {number}", "{street}, {number}", "{street}, nº {number}"),
        units=("Puerta {}", "Pta. {}"),
    ),
    "IT": Locale(
        country=("IT", "Italy", "Italia"),
        given_names=("Paolo", "Paola", "Niccolò", "Giulia", "Andrea", "Chiara", "Luca", "Elena"),
        family_names=("Rossi", "D'Angelo", "De Luca", "Cantù", "Bianchi"),
        titles=("Sig.", "Sig.ra", "Dott."),
        streets=("Piazza Garibaldi", "Corso Cavour", "Viale Europa"),
        street_words=(("Piazza", "P.za", "P.zza"), ("Corso", "C.so"), ("Viale", "V.le")),
        postal_codes=("00184", "20121"),
        lines=("{street} {number}", "{street}, {number}"),
        units=("Interno {}", "int. {}"),
    ),
    "NL": Locale(
        country=("NL", "Netherlands", "Nederland"),
        given_names=("Johan", "Johanna", "Daniël", "Sanne", "Pieter", "Femke", "Bram", "Lotte"),
        family_names=("van der Berg", "de Vries", "Jansen", "Bakker", "Smit"),
        titles=("Dhr.", "Mevr.", "Mevrouw"),
        streets=("Kerkstraat", "Beatrixlaan", "Stationsplein"),
        street_words=(("straat", "str."), ("laan", "ln"), ("plein",)),
        postal_codes=("1012 AB", "3511 KC"),
        lines=("{street} {number}",),
        units=("Appartement {}", "app. {}"),
    ),
    "IN": Locale(
        country=("IN", "India"),
        given_names=("राम", "रमा", "कमल", "कमला", "सुनील", "गीता", "अनिल", "पूजा"),
        family_names=("शर्मा", "वर्मा", "पटेल", "गुप्ता", "यादव"),
        titles=(),
        streets=("गांधी मार्ग", "नेहरू मार्ग", "तिलक मार्ग"),
        street_words=(("मार्ग",),),
        postal_codes=("110001", "302004"),
        lines=("{number} {street}", "{number}, {street}"),
        units=("Flat {}",),
    ),
    "GR": Locale(
        country=("GR", "Greece"),
        given_names=("Γεώργιος", "Γεωργία", "Ελένη", "Νίκος", "Μαρία", "Κώστας", "Σοφία", "Δήμητρα"),
        family_names=("Παππάς", "Οικονόμου", "Βλάχος", "Γεωργίου", "Ζερβός"),
        titles=(),
        streets=("Ερμού", "Σταδίου", "Πατησίων"),
        street_words=(),
        postal_codes=("105 63", "546 24"),
        lines=("{street} {number}",),
        units=("Apt {}",),
    ),
}
NICKNAMES = {
    "Anthony": ("Tony",),
    "Barbara": ("Barb",),
    "Charles": ("Chuck", "Charlie"),
    "Christopher": ("Chris",),
    "Daniel": ("Dan", "Danny"),
    "David": ("Dave",),
    "Edward": ("Ted", "Ed"),
    "Elizabeth": ("Liz", "Betty", "Beth"),
    "James": ("Jim", "Jimmy"),
    "Jennifer": ("Jen", "Jenny"),
    "John": ("Jack",),
    "Joseph": ("Joe",),
    "Jürgen": ("Jogi",),
    "Katharina": ("Kathi",),
    "Margaret": ("Peggy", "Maggie"),
    "Michael": ("Mike",),
    "Patricia": ("Pat", "Trish"),
    "Rebecca": ("Becky",),
    "Richard": ("Dick", "Rick"),
    "Robert": ("Bob", "Rob"),
    "Susan": ("Sue",),
    "Thomas": ("Tom",),
    "William": ("Bill", "Will"),
}
NAME_KEYS = ("given_name", "family_name", "full_name")
ADDRESS_KEYS = ("street", "house_number", "address_line_2", "postal_code")
AMBIGUOUS_TITLE = "Doña"
"""It cannot be ignored like the other titles, because Dona is a given name."""
_END_OF_DIGRAPH = re.compile("(?<=[aou])e|(?<=a)a")
_PARTICLES = {"de", "del", "der", "la", "st", "van", "von"}
_TRANSLITERATION = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue"})


def remove_accents(text: str) -> str:
    """Remove the accents of Latin and Greek letters. The vowel signs of other scripts are not accents."""
    letters = (each for each in unicodedata.normalize("NFD", text) if not "\u0300" <= each <= "\u036f")
    return unicodedata.normalize("NFC", "".join(letters))


def as_written(name: Name, full_name: str, locale: Locale) -> Name:
    """Return a name with what its notation adds or hides. `full_name` is empty if each part has its own column."""
    title = ""
    for candidate in locale.titles:
        if remove_accents(full_name).lower().startswith(remove_accents(f"{candidate} ").lower()):
            title = candidate
    if "," in full_name or (name.given and not full_name):  # The parts are marked, and there is no title.
        return name

    *first_words, family = name.family.split()
    while first_words and first_words[-1].lower() in _PARTICLES:
        family = f"{first_words.pop()} {family}"
    given_words = name.given.split() + first_words
    if title == AMBIGUOUS_TITLE:
        given_words.insert(0, title)
    elif given_words and len(given_words[0]) > 1:  # Beside a given name, a title is only a notation.
        title = ""

    reading = Name(" ".join(given_words), family)
    return replace(name, title=title, misreading=None if reading == name else reading)


def _simplify(word: str) -> str:
    """Return a word without case and accents, also those that are written as two letters, such as `ue` and `aa`."""
    return _END_OF_DIGRAPH.sub("", remove_accents(word).casefold())


def _count_digraphs(word: str) -> int:
    return len(_END_OF_DIGRAPH.findall(remove_accents(word).casefold()))


@dataclass
class Writer:
    """Someone who writes down names and addresses.

    Attributes:
        notation_share: How often each choice of notation or column is not simply the plain one.
        slip_share: How often a name has a slip, and how often an address has one.
    """

    rng: Random
    locale: Locale
    notation_share: float
    slip_share: float

    # Slips

    def recall_name(self, name: Name) -> Name:
        """Return the name, perhaps with a slip in one part."""
        if self.rng.random() >= self.slip_share:
            return name
        given = [self._mistype(name.given, start=1), name.given[0], "", *NICKNAMES.get(name.given, ()) * 2]
        family = [self._mistype(name.family), *{name.family.translate(_TRANSLITERATION)} - {name.family}]
        slips = [*(replace(name, given=each) for each in given), *(replace(name, family=each) for each in family * 2)]
        return replace(self.rng.choice(slips), original=name)

    def recall_address(self, address: Address) -> Address:
        """Return the address, perhaps with a slip in one part."""
        if self.rng.random() >= self.slip_share:
            return address
        stem = address.street
        for word, *_ in self.locale.street_words:
            stem = stem.removeprefix(f"{word} ").removesuffix(word).strip()
        slips = [
            replace(address, street=address.street.replace(stem, self._mistype(stem))),
            replace(address, number=self._change_digit(address.number)),
            replace(address, postal_code=self._change_digit(address.postal_code)),
            replace(address, unit=""),
        ]
        return replace(self.rng.choice(slips), original=address)

    def _mistype(self, word: str, start: int = 0) -> str:
        """Drop or double a letter, or swap it with the next."""
        pairs = [index for index in range(start, len(word) - 1) if word[index : index + 2].isalpha()]
        if not pairs:
            return word
        index = self.rng.choice(pairs)
        first, second = word[index], word[index + 1]
        typo = word[:index] + self.rng.choice((first, first + second * 2, second + first)) + word[index + 2 :]
        for known in (word, *self.locale.given_names):
            if _simplify(typo) == _simplify(known):  # Then the typo is only a notation of that word.
                return known
        if _count_digraphs(typo) > _count_digraphs(word):  # It would be a notation of another typo.
            return word
        return typo

    def _change_digit(self, text: str) -> str:
        index = self.rng.choice([index for index, each in enumerate(text) if each.isdigit()])
        return text[:index] + self.rng.choice("123456789".replace(text[index], "")) + text[index + 1 :]

    # Notations

    def write_name(self, name: Name) -> dict[str, str]:
        """Return the text of each of `NAME_KEYS`."""
        if self._varies():
            texts = ("", "", self.write_full_name(name))
        else:
            texts = (self._decorate(name.given), self._decorate(name.family), "")
        return dict(zip(NAME_KEYS, texts, strict=True))

    def write_full_name(self, name: Name) -> str:
        given = self._choose(name.given, f"{name.given}.") if len(name.given) == 1 else name.given
        titled = [f"{title} {given}" for title in self.locale.titles]
        plain = f"{self._choose(given, *titled)} {name.family}"
        return self._decorate(" ".join(self._choose(plain, f"{name.family}, {given}" if given else plain).split()))

    def write_address(self, address: Address) -> dict[str, str]:
        """Return the text of each of `ADDRESS_KEYS`."""
        street, unit = self._write_street(address), self._write_unit(address)
        line = self._choose(*self.locale.lines).format(street=street, number=address.number)
        layouts = [
            (f"{line}\n{unit}".strip(), "", ""),
            (self.write_line(address), "", ""),
            (line, "", unit),
            (street, address.number, unit),
        ]
        texts = (*map(self._decorate, self.rng.choice(layouts) if self._varies() else layouts[0]),)
        return dict(zip(ADDRESS_KEYS, (*texts, self.write_postal_code(address)), strict=True))

    def write_line(self, address: Address) -> str:
        """Return the street, house number and flat as one line."""
        line = self._choose(*self.locale.lines).format(street=self._write_street(address), number=address.number)
        if not (unit := self._write_unit(address)):
            return line
        return f"{unit}, {line}" if self.locale is LOCALES["GB"] else self._choose(f"{line}, {unit}", f"{line} {unit}")

    def write_postal_code(self, address: Address) -> str:
        code = address.postal_code
        if self.locale is LOCALES["US"]:
            return self._choose(code, f"{code}-{self.rng.randrange(10_000):04}")
        return self._choose(code, code.replace(" ", ""), code.lower())

    def _write_street(self, address: Address) -> str:
        for word, *others in self.locale.street_words:
            if address.street.endswith(word):
                return address.street.removesuffix(word) + self._choose(word, *others)
            if address.street.startswith(f"{word} "):
                return self._choose(word, *others) + address.street.removeprefix(word)
        return address.street

    def _write_unit(self, address: Address) -> str:
        return self._choose(*self.locale.units).format(address.unit) if address.unit else ""

    def _decorate(self, text: str) -> str:
        return self.rng.choice((text, text, text.upper(), remove_accents(text).replace("'", "")))

    def _choose(self, plain: str, *others: str) -> str:
        return self.rng.choice(others) if others and self._varies() else plain

    def _varies(self) -> bool:
        return self.rng.random() < self.notation_share
