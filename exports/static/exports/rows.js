/* Adapts the inputs of condition and column rows to the chosen field's type, and separates pasted cells.
   The server validates them regardless. */

"use strict";

(() => {
    const COLUMN_TEXTS = {
        ":constant": "Text",
        ":change": "added/changed/removed",
        boolean: "Y/N",
        country_or_default: "US",
        date: "mm-dd-yyyy",
        national: "Country: US",
    };
    /* A spreadsheet separates copied cells with tabs and line breaks, and quotes a cell that contains either. */
    const CELL = /"(?<quoted>(?:[^"]|"")*)"(?=[\t\r\n]|$)|[^\t\r\n]+/g;

    function offerOptions(select, type) {
        for (const option of select.options) {
            option.hidden = option.disabled = type !== "" && !option.dataset.types.split(" ").includes(type);
        }
        if (select.selectedOptions[0].disabled) select.value = [...select.options].find((each) => !each.disabled).value;
    }

    /* A disabled input is not submitted, so a leftover value cannot take effect unseen. */
    function show(input, isShown) {
        input.disabled = !isShown;
        input.closest(".field").hidden = !isShown;
    }

    /* Replaces the value's text input with a select of the given choices, or restores it if there are none. */
    function offerChoices(control, choices) {
        const text = control.textInput ?? control;
        if (!choices) {
            if (text !== control) control.replaceWith(text);
            return text;
        }
        if (control.offered === String(choices)) return control;
        if (text !== control) text.value = "";
        const select = Object.assign(document.createElement("select"), { id: text.id, name: text.name, textInput: text });
        select.offered = String(choices);
        const chosen = choices.find((choice) => choice.toLowerCase() === text.value.toLowerCase()) ?? text.value;
        const offered = [...new Set([...choices, chosen])].filter(Boolean);
        select.append(...offered.map((choice) => new Option(choice, choice, false, choice === chosen)));
        control.replaceWith(select);
        return select;
    }

    function adaptCondition(input, type) {
        offerOptions(input("operator"), type);
        const operator = input("operator").value;
        const text = input("value").textInput ?? input("value");
        const hints = JSON.parse(text.dataset.hints);
        const takesValue = hints[operator] !== "";
        text.placeholder = hints[operator] ?? hints[type] ?? "";
        show(offerChoices(input("value"), JSON.parse(text.dataset.choices)[type]), takesValue);
        show(input("include_empty"), takesValue && !["has_none", "on_list", "not_on_list"].includes(operator));
    }

    function adaptColumn(input, type, row) {
        offerOptions(input("format"), type);
        const key = input("field").value;
        const isFixed = key.startsWith(":");
        const hint = COLUMN_TEXTS[isFixed ? key : input("format").value];
        show(input("format"), !isFixed);
        show(input("value"), hint !== undefined);
        show(input("max_length"), type === "text" && !input("format").value.startsWith("sha256") && key !== "external_id");
        row.querySelector("[data-join]")?.toggleAttribute("hidden", isFixed || input("format").value !== "as_stored");
        input("value").placeholder = hint ?? "";
        input("header").placeholder = isFixed ? "" : key;
    }

    function adaptRule(input) {
        show(input("prefer"), input("merge_by").value !== "");
    }

    function readCell(match) {
        const text = match.groups.quoted?.replaceAll('""', '"') ?? match[0];
        return text.replace(/[\t\r\n]+/g, " ").trim();
    }

    function quoteIfNeeded(value) {
        return /[,"]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
    }

    /* The browser would join the cells with spaces, into one value that no contact has. */
    function pasteCells(event) {
        const input = event.target;
        if (!input.matches('input[name$="-value"]')) return;

        const text = event.clipboardData.getData("text/plain");
        const cells = [...text.matchAll(CELL)].map(readCell).filter(Boolean);
        const [firstLine] = text.trim().split(/[\r\n]/);
        const isSeparated = firstLine.trimEnd().endsWith(",");
        if (cells.length < 2 || isSeparated) return;

        const before = input.value.slice(0, input.selectionStart).trim();
        const after = input.value.slice(input.selectionEnd).trim();
        let values = cells.map(quoteIfNeeded).join(", ");
        if (before && !before.endsWith(",")) values = `, ${values}`;
        if (after && !after.startsWith(",")) values = `${values}, `;

        event.preventDefault();
        // Unlike setRangeText(), this can be undone, and fires the input event that updates the preview.
        document.execCommand("insertText", false, values);
    }

    for (const row of document.querySelectorAll("[data-row]")) {
        const input = (name) => row.querySelector(`[name$="-${name}"], [name="${name}"]`);
        const adapt = { condition: adaptCondition, column: adaptColumn, rule: adaptRule }[row.dataset.row];
        const update = () => adapt(input, input("field")?.selectedOptions[0].dataset.types, row);
        row.addEventListener("change", update);
        if (row.dataset.row === "condition") row.addEventListener("paste", pasteCells);
        update();
    }
})();
