"""The check of the templates' layout in `make lint`."""

from pathlib import Path

import pytest

from config.dev.template_rules import main


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("x" * 121, "Wrap this line"),
        ("<p>{% if ready %}Ready{% endif %}</p>", "Begin a new line with the if tag"),
        ("{% if ready %}{% card %}Ready{% endcard %}{% endif %}", "Begin a new line with the card tag"),
        ('{% if job.status == "Failed" %}', "Decide this in Python"),
        ("{% elif 'full' != mode %}", "Decide this in Python"),
        ('{% if job.status in "Failed Stopped" %}', "Decide this in Python"),
    ],
)
@pytest.mark.parametrize("name", ["page.html", "email.txt"])
def test_check_names_the_line_and_the_remedy(tmp_path: Path, name: str, line: str, advice: str) -> None:
    (tmp_path / "nested").mkdir()
    (tmp_path / "nested" / name).write_text(f"Hello\n{line}\n", encoding="utf-8")

    with pytest.raises(SystemExit, match=f"{name}:2: {advice}"):
        main([str(tmp_path)])


def test_check_accepts_a_template_that_follows_the_rules(tmp_path: Path) -> None:
    lines = [
        "é" * 120,
        "<a href=\"{% url 'admin:index' %}\"",
        '   {% if entry == current %}aria-current="page"{% endif %}>Overview</a>',
        '{% fact "Rows" %}{{ rows }}{% endfact %}',
    ]
    (tmp_path / "page.html").write_text("\n".join(lines), encoding="utf-8")

    main([str(tmp_path)])


def test_check_fails_if_it_finds_no_templates(tmp_path: Path) -> None:
    with pytest.raises(SystemExit, match="There are no templates here"):
        main([str(tmp_path / "moved")])
