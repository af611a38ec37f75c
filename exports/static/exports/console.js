/* Progressive enhancements. Every action also works without this script.

   data-live          Replace this element (it needs an id) periodically, unless it is in use. "always" skips that check.
   data-interval      While the server sends this element, wait this many seconds between those replacements.
   data-source        Take those replacements from this link's page, instead of the current one.
   data-tenant        The organization that the sidebar names. Background requests are about it, whatever another tab selects.
   data-seconds-left  Count down. At zero, replace the banner's heading and explanation with the text of data-ended.
   data-load          Load this element's text from the given URL.
   data-preview       On input, post this form with preview=yes and replace the elements with the listed ids.
   data-fallback      While a preview is outdated, give this button the attribute's text, and the value of data-value.
   data-restore       Bring this form's input back after Back or a reload. The value is the method that loaded the page.
   data-address       Use this form's action as the page's address.
   data-key           Keep this element and its inputs during a preview, unless the attribute's value has changed.
   data-submit        Submit this form when one of its select boxes changes, through its data-refresh button if it has one.
   data-selects       On input in this element, select the radio button with the given id.
   data-replacements  Have this button count that many replacements, plus the data-adds of each ticked box.
   data-copy          Copy the attribute's value.
   data-print         Print the page.
   data-tick-others   Select the radio button with the given value in each group of this form that has no answer yet.
   data-select-all    Toggle all checkboxes with the given name. */

"use strict";

(() => {
    const REFRESH_MS = 5000;
    const MAX_REFRESH_MS = 60000;
    const TIMEOUT_MS = 15000;
    const PREVIEW_TIMEOUT_MS = 120000; // The server may take 30 seconds for each of a preview's queries.
    const PREVIEW_DELAY_MS = 400;
    const RESUBMIT_DELAY_MS = 5000;
    const MAX_UNDATED_MS = 45000;
    const TICK_MS = 250;

    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    document.cookie = `timezone=${zone}; path=/; max-age=31536000; SameSite=Lax`;

    async function parse(response) {
        return new DOMParser().parseFromString(await response.text(), "text/html");
    }

    /* X-Refresh keeps the request from extending an idle session. */
    function fetchInBackground(url) {
        const signal = AbortSignal.timeout(TIMEOUT_MS);
        const headers = { "X-Refresh": "yes", "X-Tenant": document.querySelector("[data-tenant]").dataset.tenant };
        return fetch(url, { headers, redirect: "manual", signal });
    }

    async function loadText(element) {
        const read = (response) => response.ok ? response.text() : null;
        const text = await fetchInBackground(element.dataset.load).then(read).catch(() => null);
        if (text !== null) element.textContent = text;
    }

    function announce(text) {
        document.getElementById("announcements").textContent = text;
    }

    function getStatus() {
        return document.querySelector("[data-announce]")?.dataset.announce ?? "";
    }

    /* On a narrow screen, the style sheet shows each row as a card, in which a cell needs its column's heading. */
    function labelCells() {
        for (const table of document.querySelectorAll("main table:not(.stacked, .waterfall, .file-rows, .comparison, .cards)")) {
            const headings = [...table.tHead?.rows[0].cells ?? []].map((cell) => cell.querySelector(".visually-hidden") ? "" : cell.textContent.trim());
            table.classList.add("cards");
            for (const row of table.querySelectorAll(":scope > tbody > tr")) {
                let column = 0;
                for (const cell of row.cells) {
                    const isTitle = column === 0 && cell.matches("th, :has(a, strong)");
                    // No one heading describes a cell that spans several columns.
                    if (!isTitle && cell.colSpan === 1 && headings[column]) cell.dataset.label = headings[column];
                    cell.toggleAttribute("data-empty", !cell.textContent.trim() && !cell.querySelector("input, select, span"));
                    column += cell.colSpan;
                }
            }
        }
    }

    /* A page that is not kept current says when it was, so that nobody takes "Waiting" or "2 min ago" for the present. */
    const asOf = Object.assign(document.createElement("p"), { className: "as-of badge grey", hidden: true });
    let currentAt = new Date();

    function showAge() {
        asOf.hidden = Date.now() - currentAt < MAX_UNDATED_MS;
        const isToday = currentAt.toDateString() === new Date().toDateString();
        const text = `Page as of ${currentAt.toLocaleString("en-GB", { dateStyle: isToday ? undefined : "medium", timeStyle: "short" })}`;
        if (asOf.textContent !== text) asOf.textContent = text;
    }

    /* It counts from the server's remaining seconds, so that a wrong clock in the browser does not matter. */
    function countDown(timer) {
        timer.deadline ??= Date.now() + timer.dataset.secondsLeft * 1000;
        const seconds = Math.ceil((timer.deadline - Date.now()) / 1000);
        if (seconds > 0) timer.textContent = seconds;
        else timer.closest(".story").replaceChildren(Object.assign(document.createElement("h2"), { id: "banner-heading", textContent: timer.dataset.ended }));
    }

    function isInUse(region) {
        const selection = getSelection();
        return region.matches(":hover, :focus-within")
            || region.querySelector("input:checked, details[open]") !== null
            || (!selection.isCollapsed && region.contains(selection.anchorNode));
    }

    function getInterval(page) {
        const seconds = page.querySelector("[data-interval]")?.dataset.interval;
        return seconds ? seconds * 1000 : REFRESH_MS;
    }

    class LiveUpdates {
        delay = getInterval(document);
        paused = false;

        constructor() {
            this.button = Object.assign(document.createElement("button"), { type: "button" });
            this.button.title = "Pause or resume automatic updates";
            this.button.addEventListener("click", () => this.toggle());
            document.querySelector(".page-actions").prepend(this.button);
            document.addEventListener("visibilitychange", () => this.schedule(0));
            this.indicate("Live", "green");
            this.schedule();
        }

        indicate(text, tone) {
            this.button.textContent = text;
            this.button.className = `link live ${tone}`;
        }

        toggle() {
            this.paused = !this.paused;
            this.indicate(this.paused ? "Paused" : "Live", this.paused ? "grey" : "green");
            this.schedule(REFRESH_MS);
        }

        schedule(delay = this.delay) {
            clearTimeout(this.timer);
            if (!this.paused && !document.hidden) this.timer = setTimeout(() => this.refresh(), delay);
        }

        async refresh() {
            try {
                const response = await fetchInBackground(document.querySelector("[data-source]")?.href ?? location.href);
                if (response.type === "opaqueredirect") return this.indicate("Signed out: reload the page", "red");
                if (!response.ok) throw new Error(String(response.status));
                const page = await parse(response);
                this.delay = getInterval(page); // A region that is in use keeps its outdated attribute.
                this.update(page);
            } catch {
                this.delay = Math.min(this.delay * 2, MAX_REFRESH_MS);
                this.indicate("Out of date: reconnecting", "amber");
            }
            this.schedule();
        }

        update(page) {
            if (this.paused) return; // paused while the request was in flight
            const previousStatus = getStatus();
            let isCurrent = true;
            let isHeldBack = false;
            for (const region of document.querySelectorAll("[data-live]")) {
                const fresh = page.getElementById(region.id);
                if (region.isEqualNode(fresh)) continue; // Replacing it would take the focus, and repeat its alert.
                if (!fresh) isCurrent = false;
                else if (region.dataset.live === "always" || !isInUse(region)) region.replaceWith(fresh);
                else isHeldBack = true;
            }
            if (isCurrent && !isHeldBack) currentAt = new Date();
            labelCells();
            if (isHeldBack) {
                this.indicate("Paused while in use", "grey");
                this.delay = REFRESH_MS; // To catch up soon after the pointer has left.
            } else {
                this.indicate("Live", "green");
            }
            if (getStatus() !== previousStatus) announce(getStatus());
            if (!document.querySelector("[data-live]")) {
                this.paused = true;
                this.button.style.visibility = "hidden";
            }
        }
    }

    /* Returns the page that the server answers with, or null. */
    function fetchPreview(url, body) {
        const options = { method: "POST", body, signal: AbortSignal.timeout(PREVIEW_TIMEOUT_MS) };
        return fetch(url, options).then(parse).catch(() => null);
    }

    function enablePreview(form) {
        const ids = form.dataset.preview.split(" ");
        let latest;
        let inFlight;
        form.addEventListener("input", () => {
            clearTimeout(latest);
            for (const button of document.querySelectorAll("[data-fallback]")) {
                Object.assign(button, { textContent: button.dataset.fallback, value: button.dataset.value });
            }
            const timer = latest = setTimeout(async () => {
                for (const id of ids) document.getElementById(id)?.setAttribute("aria-busy", "true");
                // The server finishes an abandoned preview too, and a few slow ones would take all of its threads.
                await inFlight;
                if (timer !== latest) return; // superseded by later input
                const body = new FormData(form);
                body.set("preview", "yes");
                inFlight = fetchPreview(form.getAttribute("action") ?? location.href, body);
                const page = await inFlight;
                if (timer !== latest) return;
                for (const id of ids) {
                    const region = document.getElementById(id);
                    region?.removeAttribute("aria-busy");
                    const fresh = page?.getElementById(id);
                    if (region?.dataset.key && (!fresh || fresh.dataset.key === region.dataset.key)) continue;
                    const hasFocus = region === document.activeElement;
                    if (fresh) region?.replaceWith(fresh);
                    else region?.replaceChildren(region.dataset.fallback ?? "The preview could not be updated.");
                    if (hasFocus) fresh?.focus();
                }
                labelCells();
            }, PREVIEW_DELAY_MS);
        });
    }

    /* Has the server lay out remembered input. The parameter `edit` asks only for that, and saves or starts nothing. */
    async function restore(input) {
        const main = document.querySelector("main");
        const body = new URLSearchParams(input);
        body.set("edit", "restore");
        main.inert = true;
        const page = await fetchPreview(location.href, body);
        if (page?.querySelector("form[data-restore]")) {
            // Unlike innerHTML, a fragment runs its scripts.
            main.replaceChildren(document.createRange().createContextualFragment(page.querySelector("main").innerHTML));
            // The input may be about another organization than the one that is selected by now.
            document.querySelector(".sidebar").replaceWith(page.querySelector(".sidebar"));
        }
        main.inert = false;
    }

    /* Keeps a form's input for its entry in the tab's history. It may name people, so it belongs in no URL or session. */
    async function keepInput() {
        const findForm = () => document.querySelector("form[data-restore]");
        const key = history.state?.key ?? String(Math.random());
        const address = "address" in findForm().dataset ? findForm().getAttribute("action") : location.href;
        // This also turns the entry of a POST request into one of a GET request, which Back can load again.
        history.replaceState({ key }, "", address);

        const input = sessionStorage.getItem(key);
        if (input) await restore(input);

        const form = findForm();
        let isEdited = form.dataset.restore === "POST";
        form.addEventListener("input", () => isEdited = true);
        window.addEventListener("pagehide", () => {
            if (isEdited) sessionStorage.setItem(key, new URLSearchParams(new FormData(form)));
        });
    }

    function countReplacements(button) {
        const label = button.textContent;
        const update = () => {
            let count = Number(button.dataset.replacements);
            for (const box of button.form.querySelectorAll("[data-adds]:checked")) count += Number(box.dataset.adds);
            const total = `Send ${count.toLocaleString("en-GB")} replacement${count === 1 ? "" : "s"}`;
            button.textContent = count ? total : label;
        };
        button.form.addEventListener("change", update);
        update();
    }

    async function start() {
        if (!document.querySelector(".shell")) sessionStorage.clear(); // The user has signed out.
        if (document.querySelector("form[data-restore]")) await keepInput();

        labelCells();
        document.querySelector(".error-summary")?.focus();
        document.querySelectorAll("form[data-preview]").forEach(enablePreview);
        document.querySelectorAll("[data-replacements]").forEach(countReplacements);
        document.querySelectorAll("[data-load]").forEach(loadText);
        if (document.querySelector("[data-live]")) new LiveUpdates();
        document.querySelector(".shell > header")?.append(asOf);
        setInterval(() => {
            document.querySelectorAll("[data-seconds-left]").forEach(countDown);
            showAge();
        }, TICK_MS);
    }

    document.addEventListener("click", async ({ target }) => {
        // The target can be inside the button: a browser's translation wraps the text in elements of its own.
        const button = target.closest("button");
        if (!button) return;

        if (button.matches("[data-print]")) print();
        if (button.matches("[data-tick-others]")) {
            const radios = button.form.querySelectorAll(`[type="radio"][value="${button.dataset.tickOthers}"]`);
            for (const radio of radios) {
                if (!button.form.elements[radio.name].value) radio.checked = true;
            }
        }
        if (!button.matches("[data-copy]")) return;
        try {
            await navigator.clipboard.writeText(button.dataset.copy);
            button.textContent = "Copied";
            announce("Copied");
        } catch {
            prompt("Copy this text:", button.dataset.copy); // the clipboard API requires HTTPS
        }
    });

    document.addEventListener("input", ({ target }) => {
        const id = target.closest("[data-selects]")?.dataset.selects;
        if (id) document.getElementById(id).checked = true;
    });

    document.addEventListener("change", ({ target }) => {
        if (target.matches("[data-submit] select")) target.form.requestSubmit(target.form.querySelector("[data-refresh]"));
        // An upload does not carry its file's modification time, which decides whether its data is the newest.
        const modifiedAt = target.files?.length && target.form.elements.modified_at;
        if (modifiedAt) modifiedAt.value = new Date(target.files[0].lastModified).toISOString();
        if (target.matches("[data-select-all]")) {
            for (const checkbox of document.getElementsByName(target.dataset.selectAll)) checkbox.checked = target.checked;
        }
    });

    // Requests are idempotent on the server; ignoring a double click only saves a round trip.
    // Only the pressed button is locked, because the page stays open after a download.
    document.addEventListener("submit", (event) => {
        const form = event.target;
        if (form.getAttribute("method") !== "post") return;
        const trigger = event.submitter ?? form;
        if (trigger.dataset.sent) event.preventDefault();
        trigger.dataset.sent = "yes";
        setTimeout(() => delete trigger.dataset.sent, RESUBMIT_DELAY_MS);
    });
    // A page restored from the back/forward cache may be submitted again.
    window.addEventListener("pageshow", () => document.querySelectorAll("[data-sent]").forEach((each) => delete each.dataset.sent));

    start();
})();
