"""Writes XLSX files part by part, for content that openpyxl would refuse to write."""

import io
import zipfile

_MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"'
_RELATIONSHIPS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"


def make_workbook(rows: str, *, strings: str = "", styles: str = "", properties: str = "") -> bytes:
    """Return a workbook with one sheet. Each argument is the XML inside the corresponding element."""
    sheets = f'<sheets><sheet xmlns:r="{_RELATIONSHIPS}" name="Contacts" sheetId="1" r:id="worksheet"/></sheets>'
    parts = {
        "_rels/.rels": _list_parts(officeDocument="xl/workbook.xml"),
        "xl/_rels/workbook.xml.rels": _list_parts(worksheet="1.xml", sharedStrings="/xl/s.xml", styles="styles.xml"),
        "xl/workbook.xml": f"<workbook {_MAIN}>{properties}{sheets}</workbook>",
        "xl/1.xml": f'<worksheet {_MAIN}><dimension ref="A1"/><sheetData>{rows}</sheetData></worksheet>',
        "xl/s.xml": f"<sst {_MAIN}>{strings}</sst>",
    }
    if styles:
        parts["xl/styles.xml"] = f"<styleSheet {_MAIN}>{styles}</styleSheet>"
    return make_zip({name: text.encode() for name, text in parts.items()})


def make_zip(members: dict[str, bytes]) -> bytes:
    with zipfile.ZipFile(content := io.BytesIO(), "w") as archive:
        for name, data in members.items():
            archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED, compresslevel=1)
    return content.getvalue()


def text_row(*cells: str) -> str:
    """Return a row of inline strings. A cell that starts with `<c` is inserted as it is."""
    xml = (cell if cell.startswith("<c") else f'<c t="inlineStr"><is><t>{cell}</t></is></c>' for cell in cells)
    return f"<row>{''.join(xml)}</row>"


def _list_parts(**targets: str) -> str:
    entries = (
        f'<Relationship Id="{kind}" Type="{_RELATIONSHIPS}/{kind}" Target="{path}"/>' for kind, path in targets.items()
    )
    namespace = "http://schemas.openxmlformats.org/package/2006/relationships"
    return f'<Relationships xmlns="{namespace}">{"".join(entries)}</Relationships>'
