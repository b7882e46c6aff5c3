//! Tests of the `t!` macro and the text file parser.

use crate::text::parse_entries;
use words::t;

words::track!();

#[test]
fn text_without_placeholders_is_a_literal() {
    const TITLE: &str = concat!(t!(examples.plain), "?");
    assert_eq!(TITLE, "Turn off SCIM?");
    assert_eq!(t!(examples.braces), "Write { and }");
}

#[test]
fn values_are_borrowed_and_fill_each_placeholder() {
    let name = "Bo".to_owned();
    let place = std::collections::BTreeMap::<u8, &str>::from([(1, "api")]);
    let text = t!(examples.twice, place = place.into_values().fold(String::new(), |all, one| all + one), name,);
    assert_eq!(text, format!("{name} can't approve what Bo requested in api"));
    assert_eq!(t!(examples.share, percent = 12.34), "12.3 %");
}

#[test]
fn count_is_evaluated_once_and_selects_the_plural_form() {
    let mut counts = 0_u64..;
    let mut next = || t!(examples.approvals, count = counts.next().unwrap(), team = "SRE");
    assert_eq!([next(), next(), next()], ["0 approvals", "One approval from SRE", "2 approvals"]);
}

#[test]
fn parse_error_names_the_key_and_the_fix() {
    for wrong in ["{name", "name}", "{}", "{0}", "{first name}"] {
        let refused = parse_entries(&format!("hello = \"Hi {wrong}\"")).unwrap_err();
        assert_eq!(refused, "hello: write a placeholder as {name}, and a brace as {{ or }}", "{wrong}");
    }
    for wrong in ["1", r#"{ one = "a" }"#, r#"{ one = "a", many = "b" }"#] {
        let refused = parse_entries(&format!("hello = {wrong}")).unwrap_err();
        assert_eq!(refused, r#"hello: write a text in quotes, or { one = "…", other = "…" }"#, "{wrong}");
    }
}
