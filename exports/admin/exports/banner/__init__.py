"""The banner on the pages about an export: what happened, why, and what to do.

Its reader is a clerk with a telephone in one hand. So it uses the partner's name, "we" and "you", and none of the
protocol's terms. It says only what the records show, and calls the rest "not known". `next_steps` chooses the task.

`pages` puts each page's banner together from its `story`, the rest of its `explanation`, and its `todo`.

Its sentences are here, except those that other places repeat: the causes of failures (`evidence_text`), reports about
a file (`news`), `remedies`, and exports of the same people (`same_mailing`). tests/protocol_drills/admin/banners.md
shows them whole, as each role reads them.
"""
