"""Shows the emails that the demo's link partner has got, so that a visitor can act as that partner."""

from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from typing import Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from config.dev.demo.apps import get_demo_directory
from config.dev.demo.partners import LINK_ADDRESS
from config.dev.demo.receivers import MAIL_FOLDER

MAX_MAILS: Final = 5


def show_mailbox(request: HttpRequest) -> HttpResponse:
    files = sorted((get_demo_directory() / MAIL_FOLDER).glob("*.eml"), reverse=True)
    mails = (message_from_bytes(file.read_bytes(), EmailMessage, policy=default) for file in files)
    shown = [(mail["Subject"], mail.get_content()) for mail in mails if mail["To"] == LINK_ADDRESS][:MAX_MAILS]
    context = {"title": f"Emails to {LINK_ADDRESS}", "mails": shown}
    return render(request, "demo_mailbox.html", context)
