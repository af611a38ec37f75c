"""The terms that the transports without a server share."""

from collections.abc import Iterator

from exports.contracts.connection import ConnectionTerms, ContractFacts


class StoredTerms(ConnectionTerms):
    """There is no server, so nothing orders, overwrites or acknowledges files, and any file name is allowed."""

    # Someone opens the file in Excel, which needs a byte order mark to recognize UTF-8, and runs formulas.
    suggested_terms = {"encoding": "utf-8-sig", "spreadsheet_safe": True, "line_end": "crlf"}

    def find_contract_conflicts(self, contract: ContractFacts) -> Iterator[tuple[str, str]]:
        if contract.only_changes:
            yield (
                "only_changes",
                "A download always has the whole selection, because no one knows what the partner has.",
            )
        if contract.uploads_notices:
            yield "notices_to", "This partner has no server. Enter an email address or a webhook URL."
