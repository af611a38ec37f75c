/* Adapts the inputs of condition and column rows to the chosen field's type. The server validates them regardless. */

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

    for (const row of document.querySelectorAll("[data-row]")) {
        const input = (name) => row.querySelector(`[name$="-${name}"], [name="${name}"]`);
        const adapt = { condition: adaptCondition, column: adaptColumn, rule: adaptRule }[row.dataset.row];
        const update = () => adapt(input, input("field")?.selectedOptions[0].dataset.types, row);
        row.addEventListener("change", update);
        update();
    }
})();
