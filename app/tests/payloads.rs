//! Rendering tests for realistic payloads, reasons and results.

use crate::html::html;
use crate::requests::{card, text, words};
use app::components::plain_text::PlainText;
use leptos::prelude::*;

#[test]
fn a_text_in_any_language_has_nothing_marked() {
    let locale = "fa:\n  days:\n    - سه‌شنبه\n  submit: ذخیره‌ی %{model}\nml:\n  months:\n    - ജൂണ്‍.\n    - ഓഗസ്റ്റ്‌\n";
    let page = words(&card(&text("application/yaml", locale, None), ""));
    assert!(page.contains("ذخیره‌ی %{model}") && page.contains("ഓഗസ്റ്റ്‌"), "{page}");
    assert!(!page.contains("invisible") && !page.contains("⟨U+"), "{page}");
}

#[test]
fn a_plan_has_the_colours_of_its_terminal() {
    let plan = "  \u{1b}[32m+\u{1b}[0m\u{1b}[0m create\n\u{1b}[1m  # github_issue.test\u{1b}[0m must be \u{1b}[1m\u{1b}[31mreplaced\u{1b}[0m\n\u{1b}[2Kx";
    let page = card(&text("text/plain", plan, None), "");
    assert!(page.contains(r#"<span class="ink-green">+</span> create"#), "{page}");
    assert!(page.contains(r#"<span class="ink-red ink-bold">replaced</span>"#), "{page}");
    assert!(words(&page).contains("1 character would be invisible") && page.contains("[2Kx"), "{page}");
}

#[test]
fn a_progress_that_overwrote_its_line_is_read_line_by_line() {
    let page = card(&text("text/plain", "Get 10 %\rGet 20 %\r\ndone\n", None), "");
    assert!(page.contains(r#"id="L3""#) && !words(&page).contains("invisible"), "{page}");
}

#[test]
fn a_difference_in_line_ends_is_said_once_and_a_real_change_is_found() {
    let before: String = (1..=37).map(|line| format!("line {line}\n")).collect();
    let after = before.replace('\n', "\r\n");
    let ends = card(&text("text/plain", &after, Some(&before)), "");
    assert!(words(&ends).contains("Line endings changed from LF to CRLF.") && !ends.contains("diff-added"), "{ends}");
    let changed = card(&text("text/plain", &after.replace("line 9\r", "line nine\r"), Some(&before)), "");
    assert_eq!(changed.matches("diff-added").count(), 1, "{changed}");
    assert!(words(&changed).contains("from LF to CRLF") && !changed.contains("⟨U+000D⟩"), "{changed}");
}

#[test]
fn what_helm_writes_is_a_difference_and_its_hidden_values_are_no_secrets() {
    let helm = "default, foobar, Secret (v1) has changed:\n  kind: Secret\n  data:\n-   key1: '-------- # (6 bytes)'\n+   key1: '++++++++ # (13 bytes)'\n  type: Opaque\n\ndefault, nginx, Deployment (apps) has changed:\n-   name: nginx\n+   name: nginx-renamed\n";
    for media_type in ["text/plain", "text/x-diff"] {
        let page = card(&text(media_type, helm, None), "");
        assert_eq!(page.matches("diff-added").count(), 2, "{page}");
        assert!(!page.contains("Secrets are"), "{page}");
    }
}

#[test]
fn secrets_are_dots_until_somebody_asks_and_a_changed_one_shows_as_changed() {
    let manifest = |password: &str| format!("kind: Secret\nstringData:\n  password: {password}\n");
    let payload = text("application/yaml", &manifest("hunter2"), Some(&manifest("hunter1")));
    for query in ["", "diff=split", "as=whole"] {
        let page = card(&payload, query);
        assert!(!page.contains("hunter") && words(&page).contains("Secrets are hidden. Show secrets"), "{page}");
        assert!(query == "as=whole" || page.contains(r#"<mark class="x">"#), "{page}");
    }
    let asked = card(&payload, "diff=split&secrets=show");
    assert!(asked.contains("hunter") && words(&asked).contains("Hide secrets"), "{asked}");
    let json = text("application/json", r#"{"apiKey":"hunter2","user":"ana"}"#, None);
    for query in ["", "as=sent"] {
        let page = card(&json, query);
        assert!(!page.contains("hunter2") && page.contains("ana"), "{page}");
    }
}

#[test]
fn a_reason_is_shown_as_it_was_written_with_links_and_colours() {
    let shown = |text: &str| {
        html({
            let text = text.to_owned();
            || view! { <PlainText text /> }
        })
    };
    for written in
        ["Scale to 2*3*4 nodes", "Fix __init__ in setup.py", r"Delete C:\temp\_old and \\srv\*", "  a\n\n    b"]
    {
        assert!(shown(written).contains(written), "{}", shown(written));
    }
    let page = shown("See https://ci.example/1.\n\u{1b}[31mError:\u{1b}[0m <b>no</b>\u{202e}");
    assert!(page.contains(r#"<a href="https://ci.example/1" rel="noopener nofollow" class="link">"#), "{page}");
    assert!(page.contains(r#"<span class="ink-red">Error:</span> &lt;b&gt;no&lt;/b&gt;⟨U+202E⟩"#), "{page}");
    assert!(!page.contains("<details"), "{page}");
    let exact = shown("\u{1b}[1m\u{1b}[31mError\u{1b}[0m https://ci.example/1");
    assert!(
        exact.contains("<div class=\"plain-text\">\n<span class=\"ink-red ink-bold\">Error</span> \n<a "),
        "{exact}"
    );
    assert!(exact.contains("https://ci.example/1</a></div>"), "no space is added: {exact}");
    let long = shown(&format!("Bump\n{}", "- note\n".repeat(1_400)));
    assert!(long.contains("Show all") && long.matches("- note").count() == 1_400, "{}", &long[..600]);
}
