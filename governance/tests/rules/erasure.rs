//! Tests of which audit log text is redacted when a person's data is erased.

use governance::erasure::{Person, is_erased};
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
fn left(person: &Person, subject: &str, detail: Value) -> Option<(String, Value)> {
    person.erase(subject, &detail, Some(BO))
}

#[test]
fn subjects_no_longer_name_them() {
    let left = |subject| left(&bo(), subject, Value::Null).map(|(subject, _)| subject);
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
fn what_countersign_wrote_no_longer_names_them_and_others_stay() {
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
    assert_eq!(left(&bo(), "team SRE", detail), Some(("team SRE".to_owned(), expected)));
}

#[test]
fn no_name_hides_a_change_of_settings() {
    let change = "decided to keep payloads for 1 month instead of forever";
    let person = Person { names: vec![change.to_owned()], ..bo() };
    for subject in ["organization Acme", "org role Admin", "single sign-on"] {
        assert_eq!(left(&person, subject, json!({ "change": change })), None, "{subject}");
    }
}

#[test]
fn why_a_session_ended_no_longer_names_them() {
    let left = |because: &str| left(&bo(), "break-glass session of Ana", json!({ "because": because }));
    let says = |because: &str| Some(("break-glass session of Ana".to_owned(), json!({ "because": because })));
    assert_eq!(left("Bo was deactivated"), says("Erased person 17 was deactivated"));
    assert_eq!(left("Bo was right: the disk is full"), None, "somebody wrote it");
}

#[test]
fn what_they_wrote_goes_only_if_that_is_wanted_and_what_others_wrote_never() {
    let review = || json!({ "verdict": "approve", "comment": "Bo was here" });
    assert_eq!(left(&bo(), "#1", review()), None);
    let all = Person { texts: true, ..bo() };
    let erased = json!({ "verdict": "approve", "comment": "Erased" });
    assert_eq!(left(&all, "#1", review()), Some(("#1".to_owned(), erased)));
    assert_eq!(all.erase("#1", &review(), Some(ANA)), None);
    assert_eq!(left(&all, "#1", json!({ "verdict": "approve", "comment": "" })), None, "nothing was written");
}

#[test]
fn delegations_keep_their_days_and_name_only_the_other_person() {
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
        let left = person.erase("#1", &recorded, Some(by)).map(|(_, detail)| detail);
        assert_eq!(left, Some(expected), "{recorded}");
    }
}

#[test]
fn jobs_no_longer_name_who_started_them() {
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
        let left = bo().erase("#1", &opened(started_by), None).map(|(_, detail)| detail);
        assert_eq!(left, expected.map(opened));
    }
    // The reason belongs to the member who started the job, not to the API token's owner.
    let all = Person { texts: true, ..bo() };
    let of_ana = opened(json!({ "id": ANA, "name": "Ana" }));
    assert_eq!(all.erase("#1", &of_ana, Some(BO)), None);
    let own = opened(json!({ "id": BO, "name": "Bo" }));
    assert_eq!(all.erase("#1", &own, Some(ANA)).unwrap().1["reason"], "Erased");
}

#[test]
fn names_where_pipelines_run_are_learned_from_their_own_changes_and_erased_there() {
    let change = "set their name at GitLab to bo.b; set their name at GitHub to hubot";
    let mut person = bo();
    person.learn_own(change);
    person.learn_own("removed their name at GitHub");
    person.learn_own("renamed Bo to Robert");
    assert_eq!(person.accounts.iter().collect::<Vec<_>>(), ["github:hubot", "github:octocat", "gitlab:bo.b"]);
    let detail = || json!({ "change": change });
    let erased = "set their name at GitLab to Erased person 17; set their name at GitHub to Erased person 17";
    assert_eq!(left(&person, "#1", detail()).unwrap().1["change"], erased);
    assert_eq!(person.erase("#1", &detail(), Some(ANA)), None, "someone else has this name now");
}

#[test]
fn addresses_that_they_had_before_are_learned_from_their_own_changes() {
    let changes = [
        "changed the email address from b.diaz@example.com to bo@example.com",
        "changed the email address from cy@example.com to bob@example.com",
        "changed the email address from bo@old.example to b.diaz@example.com",
    ];
    let mut person = bo();
    changes.iter().for_each(|change| person.learn_own(change));
    assert_eq!(person.emails, ["bo@example.com", "b.diaz@example.com", "bo@old.example"]);
    let expected = "changed the email address from Erased person 17 to Erased person 17";
    assert_eq!(left(&person, "member Bo", json!({ "change": changes[2] })).unwrap().1["change"], expected);
    assert_eq!(
        left(&person, "invitation for bo@old.example", Value::Null).unwrap().0,
        "invitation for Erased person 17"
    );
}

#[test]
fn events_about_them_no_longer_name_them_or_their_second_factors() {
    for detail in [json!({ "name": "Bo" }), json!({ "factor": "passkey", "name": "Mum's phone" })] {
        let left = |subject: &str| bo().erase(subject, &detail, Some(ANA));
        let (subject, erased) = left("member Bo").unwrap();
        assert_eq!((subject.as_str(), &erased["name"]), ("member Erased person 17", &json!("Erased person 17")));
        assert_eq!(left("member Ana"), None);
    }
}

#[test]
fn names_that_they_had_before_are_learned_from_the_newest_to_the_oldest() {
    let mut person = bo();
    for change in ["renamed Ana to Cy", "renamed Robert Berg to Bo; added Bo to SRE", "renamed R. Berg to Robert Berg"]
    {
        person.learn(change);
    }
    assert_eq!(person.names, ["Bo", "Robert Berg", "R. Berg"]);
    assert_eq!(person.line("gave R. Berg the role admin"), "gave Erased person 17 the role admin");
}

#[test]
fn an_erased_person_has_an_address_at_which_nothing_arrives() {
    assert_eq!(bo().address(), "erased-17@erased.invalid");
    assert!(is_erased(&bo().address()) && !is_erased("bo@example.com"));
}
