/* Progressive enhancements. Every action also works without this script.

   data-live        Replace this element (it needs an id) periodically, unless it is in use. "always" skips that check.
   data-interval    While this element is present, wait this many seconds between those replacements.
   data-load        Load this element's text from the given URL.
   data-preview     On input, post this form with preview=yes and replace the elements with the listed ids.
   data-key         Keep this element and its inputs during a preview, unless the attribute's value has changed.
   data-submit      Submit this form when one of its select boxes changes, through its data-refresh button if it has one.
   data-resets      On input in this element, select the first radio button with the given name.
   data-copy        Copy the attribute's value.
   data-print       Print the page.
   data-select-all  Toggle all checkboxes with the given name. */

"use strict";

(() => {
    const REFRESH_MS = 5000;
    const MAX_REFRESH_MS = 60000;
    const TIMEOUT_MS = 15000;
    const PREVIEW_DELAY_MS = 400;
    const RESUBMIT_DELAY_MS = 5000;

    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    document.cookie = `timezone=${zone}; path=/; max-age=31536000; SameSite=Lax`;

    async function parse(response) {
        return new DOMParser().parseFromString(await response.text(), "text/html");
    }

    /* The header keeps the request from extending an idle session. */
    function fetchInBackground(url) {
        const signal = AbortSignal.timeout(TIMEOUT_MS);
        return fetch(url, { headers: { "X-Refresh": "yes" }, redirect: "manual", signal });
    }

    async function loadText(element) {
        const response = await fetchInBackground(element.dataset.load).catch(() => null);
        if (response?.ok) element.textContent = await response.text();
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
            for (const cell of table.querySelectorAll(":scope > tbody > tr > *")) {
                const isTitle = cell.cellIndex === 0 && cell.matches("th, :has(a, strong)");
                if (!isTitle && headings[cell.cellIndex]) cell.dataset.label = headings[cell.cellIndex];
                cell.toggleAttribute("data-empty", !cell.textContent.trim() && !cell.querySelector("input, select, span"));
            }
        }
    }

    function isInUse(region) {
        const selection = getSelection();
        return region.matches(":hover, :focus-within")
            || region.querySelector("input:checked, details[open]") !== null
            || (!selection.isCollapsed && region.contains(selection.anchorNode));
    }

    function getInterval() {
        const seconds = document.querySelector("[data-interval]")?.dataset.interval;
        return seconds ? seconds * 1000 : REFRESH_MS;
    }

    class LiveUpdates {
        delay = getInterval();
        paused = false;

        constructor() {
            this.button = Object.assign(document.createElement("button"), { type: "button" });
            this.button.title = "Pause or resume automatic updates";
            this.button.addEventListener("click", () => this.toggle());
            document.querySelector(".page-actions").prepend(this.button);
            document.addEventListener("visibilitychange", () => this.schedule(REFRESH_MS));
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
                const response = await fetchInBackground(location.href);
                if (response.type === "opaqueredirect") return this.indicate("Signed out: reload the page", "red");
                if (!response.ok) throw new Error(String(response.status));
                this.update(await parse(response));
                this.delay = getInterval();
            } catch {
                this.delay = Math.min(this.delay * 2, MAX_REFRESH_MS);
                this.indicate("Out of date: reconnecting", "amber");
            }
            this.schedule();
        }

        update(page) {
            if (this.paused) return; // paused while the request was in flight
            const previousStatus = getStatus();
            for (const region of document.querySelectorAll("[data-live]")) {
                const fresh = page.getElementById(region.id);
                if (fresh && (region.dataset.live === "always" || !isInUse(region))) region.replaceWith(fresh);
            }
            labelCells();
            this.indicate("Live", "green");
            if (getStatus() !== previousStatus) announce(getStatus());
            if (!document.querySelector("[data-live]")) {
                this.paused = true;
                this.button.style.visibility = "hidden";
            }
        }
    }

    function enablePreview(form) {
        let latest;
        form.addEventListener("input", () => {
            clearTimeout(latest);
            const timer = latest = setTimeout(async () => {
                const body = new FormData(form);
                body.set("preview", "yes");
                const options = { method: "POST", body, signal: AbortSignal.timeout(TIMEOUT_MS) };
                const page = await fetch(form.getAttribute("action") ?? location.href, options).then(parse).catch(() => null);
                if (timer !== latest) return; // superseded by later input
                for (const id of form.dataset.preview.split(" ")) {
                    const region = document.getElementById(id);
                    const fresh = page?.getElementById(id);
                    if (region?.dataset.key && (!fresh || fresh.dataset.key === region.dataset.key)) continue;
                    if (fresh) region?.replaceWith(fresh);
                    else region?.replaceChildren("The preview could not be updated.");
                }
                labelCells();
            }, PREVIEW_DELAY_MS);
        });
    }

    document.addEventListener("click", async ({ target }) => {
        if (target.matches("[data-print]")) print();
        if (!target.matches("[data-copy]")) return;
        try {
            await navigator.clipboard.writeText(target.dataset.copy);
            target.textContent = "Copied";
            announce("Copied");
        } catch {
            prompt("Copy this text:", target.dataset.copy); // the clipboard API requires HTTPS
        }
    });

    document.addEventListener("input", ({ target }) => {
        const name = target.closest("[data-resets]")?.dataset.resets;
        const [first] = name ? document.getElementsByName(name) : [];
        if (first) first.checked = true;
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

    labelCells();
    document.querySelector(".error-summary")?.focus();
    document.querySelectorAll("form[data-preview]").forEach(enablePreview);
    document.querySelectorAll("[data-load]").forEach(loadText);
    if (document.querySelector("[data-live]")) new LiveUpdates();
})();
