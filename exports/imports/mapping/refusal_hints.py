"""Finds the labels of yes/no columns that may say who is to be left out, so that a person is asked about them.

The search is broad. A false hint makes a script wait once, but a miss sends someone who has refused.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from exports.contacts.normalization import fold
from exports.imports.mapping.opt_out_labels import CAMEL_CASE, suggest_opt_out_value


@dataclass(frozen=True, kw_only=True)
class _Words:
    """The words of one language. A `*` stands for the rest of a word, and a `_` for a space that may be missing.

    Attributes:
        hints: Each is a hint by itself.
        verdicts: They forbid or allow something, and are a hint in a label that also has one of the `channels`.
        channels: The ways to reach someone, and what is sent.
        first_details: They begin a label that names a date, reason or the like.
        last_details: They end such a label.
    """

    hints: str
    verdicts: str
    channels: str
    first_details: str
    last_details: str = ""


_LANGUAGES: Final = {
    "English": _Words(
        hints="*optout* *optedout* opt_out* opted_out* opting_out opts_out opt_in opt_ins *optin opted_in* doi"
        " *unsubscri* unsub unsubs unsubbed subscribe* subscription_status *mail_subscription* *consent* permission*"
        " do_not donot* don_t dont* refus* declin* objection* object_to objects objected objector withdraw* revok*"
        " *suppress* supress* exclud* exclusion* block blocked *black_list* block_list* deny_list* stop stopped"
        " stop_list* banned barred restrict* forbid* prohibit* *deceased* dead died death passed_away gone_away*"
        " moved_away return_to_sender rts undeliver* *bounce* complain* spam* forgotten erase* erasure anonymi* gdpr*"
        " ccpa casl privacy data_protection vulnerable not_interested leave_alone lost_contact left_company quarantin*"
        " cleaned muted hear_from in_touch keep_me legitimate_interest* contactable uncontactable mailable unmailable"
        " emailable callable marketable *newsletter* marketing mailing mailings mailing_list* third_part* rd_party"
        " dnc* dnm dne dnd dnp dns dnt ndnc tps ctps mps fps bmps nixie robinson* preference_service",
        verdicts="no not non never none without neither nor cannot can may ok okay yes allow* disallow* accept* agree*"
        " permit* approved want* wish* receive receives send only pref* stop* block* hold pause* suspend* remov*"
        " reject* cancel* disabled enabled off ban omit skip limit* invalid bad wrong return* eligible ineligible"
        " optin",
        channels="mail* email* emarketing post postal letter* phon* telephon* tel mobile call calls calling sms mms"
        " text texts texting txt whatsapp fax* contact* comms communicat* correspond* messag* solicit* appeal* ask"
        " asks fundrais* raffle* lotter* catalog* magazine* brochure* offer* promo* advert* ads news updates campaign*"
        " survey* invit* visit* telemarket* telesales market* dm share sharing sell swap* trade profiling tracking"
        " outreach address list lists subscription* info information thank* christmas xmas gifts",
        first_details="date datetime timestamp time_of reason reasons source_of count_of number_of no_of num",
        last_details="date dates dt datetime time timestamp ts at on since until when by via who why reason reasons"
        " source origin method count counter note notes comment comments remark remarks description ip url version"
        " consent_text *optoutdate *optindate unsubscribedate",
    ),
    "German": _Words(
        hints="*sperr* *verbot* *widerspr* *widerruf* *verweiger* *einwillig* eingewilligt *zustimm* zugestimmt"
        " *einverst* *erlaubnis* *abgemeldet *abmeld* *abbestell* ausgetragen ausgeschlossen *ausschluss* abgelehnt"
        " *unerwünscht unerwuenscht untersagt blockiert *verstorben* *unzustellbar* *verzogen *rückläufer*"
        " *ruecklaeufer* *werbung* werbe* *stopp dsgvo datenschutz* schwarze_liste",
        verdicts="kein keine keinen keinerlei nein nicht nie ohne nur darf erlaubt erwünscht gewünscht ungültig"
        " erhalten möchte",
        channels="anruf* anschreib* postvers* postsend* postweg telefon* brief* kontakt* katalog* angebot* zusend*"
        " spendenaufruf* weitergabe ansprache stören rundschreiben",
        first_details="datum grund quelle anzahl zeitpunkt",
        last_details="*datum *grund *quelle *anzahl *zeitpunkt *notiz *notizen *bemerkung *kommentar am seit bis durch"
        " von",
    ),
    "French": _Words(
        hints="ne_pas* ne_plus désabonn* désinscri* opposition* opposé* exclu exclue exclus bloqué* interdi* décédé*"
        " décès dcd npai pnd bloctel liste_rouge liste_noire liste_orange autoris* rgpd infolettre* abonné* démarchage"
        " prospection publicit* lettre_d_information",
        verdicts="pas sans aucun aucune jamais accord souhaite recevoir uniquement invalide erronée",
        channels="courrier* courriel* appel appels appeler pub offre* sollicit* envoi* relance* adresse",
        first_details="motif raison origine nombre_de nb commentaire heure",
        last_details="le par depuis",
    ),
    "Spanish": _Words(
        hints="baja bajas desuscri* suscrit* suscript* exclui* bloquead* bloqueo oposición rechaz* revoca* fallecid*"
        " difunt* lista_negra autoriz* permiso* lopd* publicidad* boletín devuelt* no_desea no_quiere",
        verdicts="sin nunca ningún ninguna acepta* desea quiere recib* permite",
        channels="llamar llamada* correo* enviar envío* molestar comunica* ofert* carta cartas mensaje*",
        first_details="fecha motivo razón causa origen fuente número_de hora observaciones nota notas",
        last_details="fecha motivo por",
    ),
    "Italian": _Words(
        hints="consens* acconsent* disiscri* cancellat* opposizion* rpo rifiut* escluso esclusa esclusi esclusion*"
        " escludi* bloccat* blocco divieto decedut* defunt* irreperibil* lista_nera pubblicit*",
        verdicts="nessun nessuna niente senza accett* ricev* vuole desidera",
        channels="contatt* chiama* inviare invio posta disturbare offert*",
        first_details="data_di data_del* data_consenso data_revoca data_disiscrizione data_decesso data_opt* fonte"
        " numero_di",
        last_details="il",
    ),
    "Dutch": _Words(
        hints="*afgemeld* *afmeld* uitgeschreven uitschrij* *toestemming* *bezwaar* verzet geblokkeerd *blokkade*"
        " uitgesloten uitsluit* geweigerd overleden onbestelbaar bel_me_niet* bmnr postfilter *nieuwsbrief* *reclame*"
        " zwarte_lijst",
        verdicts="geen niet nooit zonder mag wil ontvang* akkoord toegestaan gewenst alleen retour",
        channels="bellen gebeld benader* telefoon* brieven aanbieding* sturen avg",
        first_details="reden bron aantal",
        last_details="*reden bron opmerking* op door sinds",
    ),
    "Portuguese": _Words(
        hints="descadastr* desinscri* oposição recus* revog* falecid* óbito permissão lgpd devolvid* não_deseja"
        " não_quer não_perturbe não_me_perturbe",
        verdicts="não sem nenhum nenhuma aceit* receb* deseja",
        channels="ligar ligaç* contat* chamada* correio* mensage* incomodar perturb* mala_direta",
        first_details="data_de data_da data_do origem observações",
        last_details="em",
    ),
    "Polish": _Words(
        hints="zgoda zgodę zgody zgód zgadza* sprzeciw* rezygn* zrezygn* wypis* zakaz* odmow* wyklucz* zablokowan*"
        " blokad* wycofa* zmarł* zmarl* nie_żyje czarna_lista rodo marketingow* subskry* reklam*",
        verdicts="nie bez brak chce",
        channels="dzwoni* wysył* wysyl* poczt* korespondenc*",
        first_details="data_zgod* data_rezygn* data_wypis* data_sprzeciw* data_wycofa* powód przyczyna źródło liczba"
        " uwagi",
        last_details="przez",
    ),
    "Russian": _Words(
        hints="отказ* отпис* подписан* подписк* соглас* запре* исключ* заблокир* блокир* отозв* умер умерла умерш*"
        " скончал* черный_список черном_списке стоп* рассылк* реклам* спам*",
        verdicts="не нет без нельзя можно разреш* получ*",
        channels="звон* беспоко* писать слать писем письм* отправ* связ* смс почт* телефон* контакт*",
        first_details="дата время причина источник количество комментарий примечание кто",
    ),
    "Swedish": _Words(
        hints="*spärr* *samtyck* avregistr* avanmäl* avböj* avlid* blockerad exkluder* nix* *reklam* nyhetsbrev*"
        " prenumer* *marknadsföring* svartlist* okänd_adress skyddad*",
        verdicts="ej inte inga ingen inget nej vill får önskar tillåt* godkänn*",
        channels="ring ringa ringas samtal utskick* epost* brev erbjudand*",
        first_details="orsak anledning källa antal",
        last_details="*orsak *källa kommentar av",
    ),
    "Norwegian": _Words(
        hints="reservert reservasjon* *samtykk* avmeld* utmeldt blokkert ekskluder* død *markedsføring* svartelist*",
        verdicts="ikke nei uten ønsker tillat* motta*",
        channels="ringe ringes utsendelse* henvendelse* tilbud",
        first_details="dato årsak grunn kilde antall",
        last_details="*dato *årsak *kilde merknad",
    ),
    "Danish": _Words(
        hints="afmeld* frameld* frabed* fravalg* afdød* *spærr* blokeret udelukket *beskytte* nyhedsbrev* tilladelse*",
        verdicts="uden må modtag*",
        channels="opkald udsendelse*",
        first_details="årsag",
        last_details="*årsag bemærkning* af",
    ),
}


def _compile_words(*rows: str) -> re.Pattern[str]:
    """Return a pattern that finds the entries of some rows in the result of `_split_words()`, also in "isblocked"."""
    entries = " ".join(rows).split()
    at_start = _join(entry for entry in entries if not entry.startswith("*"))
    anywhere = _join(entry for entry in entries if entry.startswith("*"))
    return re.compile(rf"\b(?:is|has)?{at_start}|{anywhere}")


def _join(entries: Iterable[str]) -> str:
    """Return a pattern for any of the entries, which ends with the word unless the entry ends with a `*`."""
    patterns = [fold(entry).strip("*").replace("_", " ?") + ("" if entry.endswith("*") else r"\b") for entry in entries]
    return f"(?:{'|'.join(patterns) or '(?!)'})"


def _compile_run_together() -> re.Pattern[str]:
    """Return a pattern for a verdict and a channel in one word, such as "nobulkmail", "oktocall" and "emailok"."""
    verdicts = [entry for words in _LANGUAGES.values() for entry in words.verdicts.split()]
    channels = [entry for words in _LANGUAGES.values() for entry in words.channels.split()]
    verdict_first = _join(f"{entry}*" for entry in verdicts) + "(?:s|to|bulk|direct)?" + _join(channels)
    channel_first = _join(f"{entry}*" for entry in channels) + "(?:s|ing)?" + _join(verdicts)
    return re.compile(rf"\b(?:is|has)?(?:{verdict_first}|{channel_first})")


_HINT: Final = _compile_words(*(words.hints for words in _LANGUAGES.values()))
_VERDICT: Final = _compile_words(*(words.verdicts for words in _LANGUAGES.values()))
_CHANNEL: Final = _compile_words(*(words.channels for words in _LANGUAGES.values()))
_RUN_TOGETHER: Final = _compile_run_together()
_BARE_CHANNEL: Final = re.compile(
    rf"(by|via|per|par|por) ({_CHANNEL.pattern})\w*|post(al)?|mail|letters?|calls?|sms|texts|whatsapp"
)
"""A yes/no column of this name is probably a consent. An empty "Fax" or "Mobile" is more likely meant for numbers."""
_ORDINARY: Final = re.compile(
    r"\b(do ?not (merge|delete|dedup\w*)|marketing qualified|mailing (address|street|city|state|zip|postal|country)"
    r"|no of|no$)\b"
)
"""These have a word of the table, but leave nobody out. The last two are numbers, as in "Phone no"."""

_FIRST_DETAIL: Final = _compile_words(*(words.first_details for words in _LANGUAGES.values()))
_LAST_DETAIL: Final = re.compile(
    f"({_compile_words(*(words.last_details for words in _LANGUAGES.values())).pattern})( utc)?$"
)
_NUMBER_SIGN: Final = re.compile(r"\s*(no\.|n[º°]|[#№])", re.IGNORECASE)
_NO_DETAIL: Final = re.compile(r"\b((any|this) (time|reason)|up to date|from now on|data do not)\b")
"""These only look like a detail, as in "Do not call at any time"."""


def hints_at_refusal(label: str) -> bool:
    """Return whether a yes/no column with this label may say who is to be left out, with either value."""
    text = _ORDINARY.sub("", _split_words(label))
    return bool(
        _HINT.search(text)
        or (_VERDICT.search(text) and _CHANNEL.search(text))
        or _RUN_TOGETHER.search(text)
        or _BARE_CHANNEL.fullmatch(text)
        or suggest_opt_out_value(label)
    )


def describes_detail(label: str) -> bool:
    """Return whether a label names the date, reason, source, count or author of something, or a note about it.

    Only its first and last words count: "Do not call at work" and "Source list opt-out" are refusals themselves.
    """
    text = _split_words(label)
    if _NO_DETAIL.search(text):
        return False
    return bool(_FIRST_DETAIL.match(text) or _LAST_DETAIL.search(text) or _NUMBER_SIGN.match(label))


def _split_words(label: str) -> str:
    """Return the words of a label, folded and with one space between them, without digits and Salesforce's suffix."""
    text = fold(CAMEL_CASE.sub(" ", label.removesuffix("__c")))
    text = " ".join(re.findall(r"[^\W\d_]+", text))
    return re.sub(r"\be (?=mail|post)", "e", text)
