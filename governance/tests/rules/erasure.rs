//! Tests of which audit log text is redacted when a person's data is erased.

use governance::reporting::erasure::{Person, is_erased};
use governance::samples::{ANA, BO};
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn bo() -> Person {
    Person {
        member: BO,
        number: 17,
        names: vec!["Bo".to_owned()],
        emails: vec!["bo@example.com".to_owned()],
        accounts: BTreeSet::from(["github:octocat".to_owned()]),
        others: vec!["Bo Diaz".to_owned()],
        texts: false,
    }
}

/// Erases `person` from an event by Bo. Returns the new subject and detail, or `None` if nothing changed.
fn erase_event(person: &Person, subject: &str, detail: Value) -> Option<(String, Value)> {
    person.erase(subject, &detail, Some(BO))
}

#[test]
fn name_is_erased_from_event_subjects() {
    let left = |subject| erase_event(&bo(), subject, Value::Null).map(|(subject, _)| subject);
    for (subject, expected) in [
        ("member Bo", "member Erased person 17"),
        ("invitation for bo@example.com", "invitation for Erased person 17"),
        ("break-glass session of Bo", "break-glass session of Erased person 17"),
        ("token Bo's laptop", "token Erased person 17's laptop"),
        ("delegation from Bo to Ana", "delegation from Erased person 17 to Ana"),
        ("delegation from Bo Diaz to Bo", "delegation from Bo Diaz to Erased person 17"),
    ] {
        assert_eq!(left(subject).as_deref(), Some(expected));
    }
    for other in ["member Bo Diaz", "member Bob", "team Bo", "#1 Deploy release to Bo / production"] {
        assert_eq!(left(other), None, "{other}");
    }
}

#[test]
fn name_is_erased_from_generated_text_and_other_names_are_kept() {
    let detail = json!({
        "change": "added Bo to SRE; added Bo Diaz to SRE; added Bob and Bo",
        "members": [{ "id": BO, "name": "Bo" }, { "id": ANA, "name": "Bo" }],
        "count": 2,
    });
    let expected = json!({
        "change": "added Erased person 17 to SRE; added Bo Diaz to SRE; added Bob and Erased person 17",
        "members": [{ "id": BO, "name": "Erased person 17" }, { "id": ANA, "name": "Bo" }],
        "count": 2,
    });
    assert_eq!(erase_event(&bo(), "team SRE", detail), Some(("team SRE".to_owned(), expected)));
}

#[test]
fn name_that_mimics_a_settings_change_does_not_erase_that_change() {
    let change = "decided to keep payloads for 1 month instead of forever";
    let person = Person { names: vec![change.to_owned()], ..bo() };
    for subject in ["organization Acme", "org role Admin", "single sign-on"] {
        assert_eq!(erase_event(&person, subject, json!({ "change": change })), None, "{subject}");
    }
}

#[test]
fn name_is_erased_from_generated_reasons_for_ending_a_session() {
    let left = |because: &str| erase_event(&bo(), "break-glass session of Ana", json!({ "because": because }));
    let expected = |because: &str| Some(("break-glass session of Ana".to_owned(), json!({ "because": because })));
    assert_eq!(left("Bo was deactivated"), expected("Erased person 17 was deactivated"));
    assert_eq!(left("Bo was right: the disk is full"), None, "somebody wrote it");
}

#[test]
fn own_comments_are_erased_only_on_request_and_those_of_others_never() {
    let review = || json!({ "verdict": "approve", "comment": "Bo was here" });
    assert_eq!(erase_event(&bo(), "#1", review()), None);
    let all = Person { texts: true, ..bo() };
    let erased = json!({ "verdict": "approve", "comment": "Erased" });
    assert_eq!(erase_event(&all, "#1", review()), Some(("#1".to_owned(), erased)));
    assert_eq!(all.erase("#1", &review(), Some(ANA)), None);
    assert_eq!(erase_event(&all, "#1", json!({ "verdict": "approve", "comment": "" })), None, "nothing was written");
}

#[test]
fn erased_delegation_keeps_its_dates_and_the_other_person() {
    let delegation = |delegator: Value, delegate: Value, note: &str| {
        let days = json!({ "delegator": delegator, "delegate": delegate, "firstDay": "2026-01-07", "note": note });
        json!({ "delegation": days })
    };
    let (named, erased) = (|| json!({ "id": BO, "name": "Bo" }), || json!({ "id": BO, "name": "Erased person 17" }));
    let ana = || json!({ "id": ANA, "name": "Ana" });
    let reviewed = |of: Value| json!({ "verdict": "approve", "comment": "", "onBehalfOf": of });
    // Columns: whether free text is erased too, the actor, the recorded detail, and the expected detail.
    let table = [
        (false, BO, delegation(named(), ana(), "Skiing"), delegation(erased(), ana(), "Skiing")),
        (true, BO, delegation(named(), ana(), "Skiing"), delegation(erased(), ana(), "Erased")),
        (true, ANA, delegation(ana(), named(), "Skiing"), delegation(ana(), erased(), "Skiing")),
        (false, ANA, reviewed(named()), reviewed(erased())),
    ];
    for (texts, by, recorded, expected) in table {
        let person = Person { texts, ..bo() };
        let actual = person.erase("#1", &recorded, Some(by)).map(|(_, detail)| detail);
        assert_eq!(actual, Some(expected), "{recorded}");
    }
}

#[test]
fn job_starter_is_erased_from_opening_events() {
    let opened = |by: Value| json!({ "gate": "pending", "reason": "Fix checkout", "triggeredBy": by });
    let unknown = |name: &str| json!({ "name": name });
    let alias = || unknown("Erased person 17");
    for (started_by, expected) in [
        (json!({ "id": BO, "name": "Bo" }), Some(json!({ "id": BO, "name": "Erased person 17" }))),
        (unknown("github:octocat"), Some(alias())),
        (unknown("Octocat"), Some(alias())),
        (unknown("someone@example.com, BO@example.com"), Some(alias())),
        (unknown("gitlab:octocat"), None),
        (json!({ "id": ANA, "name": "octocat" }), None),
    ] {
        let actual = bo().erase("#1", &opened(started_by), None).map(|(_, detail)| detail);
        assert_eq!(actual, expected.map(opened));
    }
    // The reason belongs to the member who started the job, not to the API token's owner.
    let all = Person { texts: true, ..bo() };
    let of_ana = opened(json!({ "id": ANA, "name": "Ana" }));
    assert_eq!(all.erase("#1", &of_ana, Some(BO)), None);
    let own = opened(json!({ "id": BO, "name": "Bo" }));
    assert_eq!(all.erase("#1", &own, Some(ANA)).unwrap().1["reason"], "Erased");
}

#[test]
fn code_host_usernames_are_collected_and_erased_only_in_the_persons_own_events() {
    let change = "set their name at GitLab to bo.b; set their name at GitHub to hubot";
    let mut person = bo();
    person.collect_former_identities(change);
    person.collect_former_identities("removed their name at GitHub");
    person.collect_former_identities("renamed Bo to Robert");
    assert_eq!(person.accounts.iter().collect::<Vec<_>>(), ["github:hubot", "github:octocat", "gitlab:bo.b"]);
    let detail = || json!({ "change": change });
    let erased = "set their name at GitLab to Erased person 17; set their name at GitHub to Erased person 17";
    assert_eq!(erase_event(&person, "#1", detail()).unwrap().1["change"], erased);
    assert_eq!(person.erase("#1", &detail(), Some(ANA)), None, "someone else has this name now");
}

#[test]
fn former_email_addresses_are_collected_from_the_persons_own_events() {
    let changes = [
        "changed the email address from b.diaz@example.com to bo@example.com",
        "changed the email address from cy@example.com to bob@example.com",
        "changed the email address from bo@old.example to b.diaz@example.com",
    ];
    let mut person = bo();
    changes.iter().for_each(|change| person.collect_former_identities(change));
    assert_eq!(person.emails, ["bo@example.com", "b.diaz@example.com", "bo@old.example"]);
    let expected = "changed the email address from Erased person 17 to Erased person 17";
    assert_eq!(erase_event(&person, "member Bo", json!({ "change": changes[2] })).unwrap().1["change"], expected);
    assert_eq!(
        erase_event(&person, "invitation for bo@old.example", Value::Null).unwrap().0,
        "invitation for Erased person 17"
    );
}

#[test]
fn name_and_second_factor_names_are_erased_from_member_events() {
    for detail in [json!({ "name": "Bo" }), json!({ "factor": "passkey", "name": "Mum's phone" })] {
        let erase_from = |subject: &str| bo().erase(subject, &detail, Some(ANA));
        let (subject, erased) = erase_from("member Bo").unwrap();
        assert_eq!((subject.as_str(), &erased["name"]), ("member Erased person 17", &json!("Erased person 17")));
        assert_eq!(erase_from("member Ana"), None);
    }
}

#[test]
fn former_names_are_collected_by_following_renames_backwards() {
    let mut person = bo();
    for change in ["renamed Ana to Cy", "renamed Robert Berg to Bo; added Bo to SRE", "renamed R. Berg to Robert Berg"]
    {
        person.collect_former_name(change);
    }
    assert_eq!(person.names, ["Bo", "Robert Berg", "R. Berg"]);
    assert_eq!(person.redact_names("gave R. Berg the role admin"), "gave Erased person 17 the role admin");
}

#[test]
fn erased_person_gets_an_undeliverable_email_address() {
    assert_eq!(bo().alias_email(), "erased-17@erased.invalid");
    assert!(is_erased(&bo().alias_email()) && !is_erased("bo@example.com"));
}
