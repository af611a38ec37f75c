/* Makes long select boxes searchable: a click or a typed letter opens a list that narrows as you type.
   The select box stays the form's control, so arrow keys, touch screens and screen readers keep its native behavior. */

"use strict";

(() => {
    const MIN_OPTIONS = 16;
    const VISIBLE_OPTIONS = 10;

    const isLong = (element) => element.matches("main select:enabled:not([multiple])") && listOptions(element).length >= MIN_OPTIONS;
    const listOptions = (select) => [...select.options].filter((each) => !each.disabled);
    const simplify = (text) => text.normalize("NFD").replace(/[^\p{L}\p{N}]/gu, "").toLowerCase();

    function open(select, text) {
        const popup = Object.assign(document.createElement("dialog"), { className: "select-search", ariaLabel: "Choices" });
        const input = Object.assign(document.createElement("input"), { type: "search", ariaLabel: "Search the choices", placeholder: "Search", value: text });
        const list = Object.assign(document.createElement("select"), { size: VISIBLE_OPTIONS, ariaLabel: "Matching choices" });

        function narrow() {
            const words = input.value.split(" ").map(simplify);
            const matches = listOptions(select).filter((each) => words.every((word) => simplify(each.text).includes(word)));
            list.replaceChildren(...matches.map((each) => new Option(each.text, each.value)));
            const best = matches.findIndex((each) => input.value ? simplify(each.text).startsWith(words.join("")) : each.selected);
            list.selectedIndex = Math.max(best, 0);
        }

        function choose() {
            if (list.selectedIndex < 0) return;
            select.value = list.value;
            popup.close();
            for (const name of ["input", "change"]) select.dispatchEvent(new Event(name, { bubbles: true }));
        }

        input.addEventListener("input", narrow);
        popup.addEventListener("click", ({ target }) => target.matches("option") ? choose() : target === popup && popup.close());
        popup.addEventListener("close", () => popup.remove());
        popup.addEventListener("keydown", (event) => {
            const step = event.target === input && { ArrowDown: 1, ArrowUp: -1 }[event.key];
            if (!step && event.key !== "Enter") return;
            event.preventDefault();
            if (step) list.selectedIndex = Math.min(Math.max(list.selectedIndex + step, 0), list.length - 1);
            else choose();
        });

        popup.append(input, list);
        document.body.append(popup);
        narrow();
        select.focus(); // A dialog returns the focus to where it was.
        popup.showModal();
        input.setSelectionRange(text.length, text.length);
        const box = select.getBoundingClientRect();
        popup.style.left = `${Math.max(Math.min(box.left, innerWidth - popup.offsetWidth - 8), 0)}px`;
        popup.style.top = `${Math.max(Math.min(box.top, innerHeight - popup.offsetHeight - 8), 0)}px`;
    }

    document.addEventListener("mousedown", (event) => {
        if (event.button !== 0 || !matchMedia("(pointer: fine)").matches || !isLong(event.target)) return;
        event.preventDefault();
        open(event.target, "");
    });

    document.addEventListener("keydown", (event) => {
        if (!/^[\p{L}\p{N}]$/u.test(event.key) || event.ctrlKey || event.metaKey || event.altKey || !isLong(event.target)) return;
        event.preventDefault();
        open(event.target, event.key);
    });
})();
