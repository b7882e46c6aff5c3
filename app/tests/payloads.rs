//! Rendering tests for realistic payloads, reasons and results.

use crate::html::html;
use crate::requests::{render_payload_card, strip_tags, text_payload};
use app::components::plain_text::PlainText;
use leptos::prelude::*;

#[test]
fn joiners_in_persian_and_malayalam_are_not_flagged_as_invisible() {
    let locale = "fa:\n  days:\n    - سه‌شنبه\n  submit: ذخیره‌ی %{model}\nml:\n  months:\n    - ജൂണ്‍.\n    - ഓഗസ്റ്റ്‌\n";
    let page = strip_tags(&render_payload_card(&text_payload("application/yaml", locale, None), ""));
    assert!(page.contains("ذخیره‌ی %{model}") && page.contains("ഓഗസ്റ്റ്‌"), "{page}");
    assert!(!page.contains("invisible") && !page.contains("⟨U+"), "{page}");
}

#[test]
fn terraform_plan_keeps_its_terminal_colours() {
    let plan = "  \u{1b}[32m+\u{1b}[0m\u{1b}[0m create\n\u{1b}[1m  # github_issue.test\u{1b}[0m must be \u{1b}[1m\u{1b}[31mreplaced\u{1b}[0m\n\u{1b}[2Kx";
    let page = render_payload_card(&text_payload("text/plain", plan, None), "");
    assert!(page.contains(r#"<span class="ink-green">+</span> create"#), "{page}");
    assert!(page.contains(r#"<span class="ink-red ink-bold">replaced</span>"#), "{page}");
    assert!(strip_tags(&page).contains("1 character would be invisible") && page.contains("[2Kx"), "{page}");
}

#[test]
fn carriage_returns_in_progress_output_start_new_lines() {
    let page = render_payload_card(&text_payload("text/plain", "Get 10 %\rGet 20 %\r\ndone\n", None), "");
    assert!(page.contains(r#"id="L3""#) && !strip_tags(&page).contains("invisible"), "{page}");
}

#[test]
fn changed_line_endings_are_reported_once_and_do_not_hide_real_changes() {
    let before: String = (1..=37).map(|line| format!("line {line}\n")).collect();
    let after = before.replace('\n', "\r\n");
    let ends = render_payload_card(&text_payload("text/plain", &after, Some(&before)), "");
    assert!(
        strip_tags(&ends).contains("Line endings changed from LF to CRLF.") && !ends.contains("diff-added"),
        "{ends}"
    );
    let changed =
        render_payload_card(&text_payload("text/plain", &after.replace("line 9\r", "line nine\r"), Some(&before)), "");
    assert_eq!(changed.matches("diff-added").count(), 1, "{changed}");
    assert!(strip_tags(&changed).contains("from LF to CRLF") && !changed.contains("⟨U+000D⟩"), "{changed}");
}

#[test]
fn helm_diff_is_shown_as_a_diff_and_its_masked_values_are_not_secrets() {
    let helm = "shop, smtp, Secret (v1) has changed:\n  kind: Secret\n  data:\n-   pin: '-------- # (4 bytes)'\n+   pin: '++++++++ # (8 bytes)'\n  type: Opaque\n\nshop, mailer, Deployment (apps) has changed:\n-   replicas: 2\n+   replicas: 3\n";
    for media_type in ["text/plain", "text/x-diff"] {
        let page = render_payload_card(&text_payload(media_type, helm, None), "");
        assert_eq!(page.matches("diff-added").count(), 2, "{page}");
        assert!(!page.contains("Secrets are"), "{page}");
    }
}

#[test]
fn secrets_are_masked_until_requested_and_changes_are_still_marked() {
    let manifest = |password: &str| format!("kind: Secret\nstringData:\n  password: {password}\n");
    let payload = text_payload("application/yaml", &manifest("hunter2"), Some(&manifest("hunter1")));
    for query in ["", "diff=split", "as=whole"] {
        let page = render_payload_card(&payload, query);
        assert!(
            !page.contains("hunter")
                && strip_tags(&page)
                    .contains("Values that look like secrets are hidden. Others can remain. Show secrets"),
            "{page}"
        );
        assert!(query == "as=whole" || page.contains(r#"<mark class="x">"#), "{page}");
    }
    let revealed = render_payload_card(&payload, "diff=split&secrets=show");
    assert!(revealed.contains("hunter") && strip_tags(&revealed).contains("Hide secrets"), "{revealed}");
    let json = text_payload("application/json", r#"{"apiKey":"hunter2","user":"ana"}"#, None);
    for query in ["", "as=sent"] {
        let page = render_payload_card(&json, query);
        assert!(!page.contains("hunter2") && page.contains("ana"), "{page}");
    }
}

#[test]
fn reason_is_shown_verbatim_with_links_and_colours() {
    let render = |text: &str| {
        html({
            let text = text.to_owned();
            || view! { <PlainText text /> }
        })
    };
    for written in
        ["Scale to 2*3*4 nodes", "Fix __init__ in setup.py", r"Delete C:\temp\_old and \\srv\*", "  a\n\n    b"]
    {
        assert!(render(written).contains(written), "{}", render(written));
    }
    let page = render("See https://ci.example/1.\n\u{1b}[31mError:\u{1b}[0m <b>no</b>\u{202e}");
    assert!(page.contains(r#"<a href="https://ci.example/1" rel="noopener nofollow" class="link">"#), "{page}");
    assert!(page.contains(r#"<span class="ink-red">Error:</span> &lt;b&gt;no&lt;/b&gt;⟨U+202E⟩"#), "{page}");
    assert!(!page.contains("<details"), "{page}");
    let exact = render("\u{1b}[1m\u{1b}[31mError\u{1b}[0m https://ci.example/1");
    assert!(
        exact.contains("<div class=\"plain-text\">\n<span class=\"ink-red ink-bold\">Error</span> \n<a "),
        "{exact}"
    );
    assert!(exact.contains("https://ci.example/1</a></div>"), "no space is added: {exact}");
    let long = render(&format!("Bump\n{}", "- note\n".repeat(1_400)));
    assert!(long.contains("Show all") && long.matches("- note").count() == 1_400, "{}", &long[..600]);
}
