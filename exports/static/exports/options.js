/* Shows a contract's options only while they apply. The server resets the others; see `Applies` in exports/contracts/base.py. */

"use strict";

(() => {
    const form = document.querySelector("form.editor");
    const getWrapper = (input) => input.closest(".field");

    function readText(name) {
        const input = form.elements[name];
        return getWrapper(input).hidden || (input.type === "checkbox" && !input.checked) ? "" : input.value;
    }

    function holds([terms, pattern, isNegated]) {
        return terms.some((name) => new RegExp(pattern).test(readText(name))) !== isNegated;
    }

    function followColumns({ key_column: key, too_long: tooLong }) {
        const rows = [...form.querySelectorAll('[data-row="column"]')];
        const read = (row, name) => row.querySelector(`[name$="-${name}"]:enabled`)?.value.trim();
        getWrapper(tooLong).hidden = !rows.some((row) => read(row, "max_length") || read(row, "width"));
        if (key === document.activeElement) return;
        const titles = rows.filter((row) => /^[^:]/.test(read(row, "field"))).map((row) => read(row, "header") || read(row, "field"));
        const chosen = key.value;
        key.replaceChildren(key.options[0], ...titles.map((title) => new Option(title, title)));
        key.value = titles.includes(chosen) ? chosen : "";
    }

    function followLayout({ layout, pgp_keys: keys }) {
        form.querySelector("#widths").hidden = layout.value !== "fixed_width";
        const isInUse = keys.value || keys.ariaInvalid || keys === document.activeElement;
        form.querySelector("#encryption").hidden = layout.value === "workbook" && !isInUse;
    }

    function update() {
        for (const input of form.querySelectorAll("[data-applies]")) {
            getWrapper(input).hidden = !JSON.parse(input.dataset.applies).every(holds);
        }
        if (form.elements.key_column) followColumns(form.elements);
        if (form.elements.layout) followLayout(form.elements);
    }

    form.addEventListener("input", update);
    form.addEventListener("change", update);
    update();
})();
