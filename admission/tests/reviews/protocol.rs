use crate::{capture, classify, edited, leaves, names};
use admission::{Answer, InvalidReview, MAX_REVIEW_BYTES, Review};
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn parse(review: &Value) -> Result<Review, InvalidReview> {
    Review::parse(review.to_string().as_bytes())
}

#[test]
fn denial_is_a_403_and_warnings_are_one_line() {
    let sent = capture("scale.try1-denied");
    let (review, uid) = (parse(&sent).unwrap(), &sent["request"]["uid"]);
    assert_eq!(review.user(), "ana@example.com");
    let status = json!({ "code": 403, "reason": "Forbidden", "message": "No.\nlink" });
    let denied = review.respond(Answer::Deny { message: "No.\nlink".into() });
    assert_eq!(denied["response"], json!({ "uid": uid, "allowed": false, "status": status, "warnings": [] }));
    assert_eq!((&denied["apiVersion"], &denied["kind"]), (&sent["apiVersion"], &sent["kind"]));
    let allowed = review.respond(Answer::Allow { warnings: vec!["Would ask:\nlink".into()] });
    assert_eq!(allowed["response"], json!({ "uid": uid, "allowed": true, "warnings": ["Would ask: link"] }));
}

#[test]
fn incomplete_reviews_are_errors() {
    let without_old = edited("scale.try1-denied", |request| request["oldObject"] = Value::Null);
    assert_eq!(parse(&without_old).err(), Some(InvalidReview::MissingObject));
    let mut beta = capture("scale.try1-denied");
    beta["apiVersion"] = "admission.k8s.io/v1beta1".into();
    assert_eq!(parse(&beta).err(), Some(InvalidReview::OtherVersion));
    assert_eq!(Review::parse(&vec![b' '; MAX_REVIEW_BYTES + 1]).err(), Some(InvalidReview::TooLarge));
    assert!(matches!(Review::parse(&[b'['; 10_000]).err(), Some(InvalidReview::Unreadable { .. })));
}

/// Anyone who knows a gate's address can send it a review.
#[test]
fn objects_of_any_shape_cause_no_panic() {
    let mut tried = 0;
    for name in names("").iter().filter(|name| name.contains(".try1") && !name.starts_with("helm")) {
        let review = capture(name);
        let leaves = leaves(&review, "").into_iter().filter(|pointer| !pointer.contains("managedFields"));
        let parents: BTreeSet<String> = leaves.filter_map(|leaf| Some(leaf.rsplit_once('/')?.0.to_owned())).collect();
        for (pointer, other) in parents.iter().flat_map(|pointer| [(pointer, json!("é")), (pointer, json!([1]))]) {
            let mut review = review.clone();
            *review.pointer_mut(pointer).unwrap() = other;
            if parse(&review).is_ok() {
                if let admission::Classified::Change(change) = classify(&review) {
                    admission::Proposal::new(&change, BTreeSet::new(), &Default::default());
                }
                tried += 1;
            }
        }
    }
    assert!(tried > 900, "{tried}");
}
