use crate::helm::edit_release;
use crate::{KEY, MAX_BYTES, capture, classify, edited, names};
use admission::{Allowance, ArgoCdAccounts, Classified, Context, Manifest, Obstacle, Review, classify_unread};
use serde_json::Value;

fn classify_outline(review: &Value) -> Classified {
    let outline = Review::parse_outline(review.to_string().as_bytes()).unwrap();
    classify_unread(&outline, &ArgoCdAccounts::for_gate(&Default::default()), true, Obstacle::Busy)
}

#[test]
fn outline_shows_the_same_ends_as_the_whole_review() {
    let outcome = |classified| match classified {
        Classified::Finished { succeeded, .. } => Some(succeeded),
        Classified::Change(change) => change.claimed_outcome(),
        Classified::Exempt => None,
    };
    let mut ends = 0;
    for name in names("") {
        let whole = outcome(classify(&capture(&name)));
        assert_eq!(outcome(classify_outline(&capture(&name))), whole, "{name}");
        ends += usize::from(whole.is_some());
    }
    assert!(ends > 3, "{ends}");
}

#[test]
fn unread_application_with_the_same_operation_starts_no_sync() {
    let report = edited("argocd-auto-sync", |request| {
        request["oldObject"]["operation"] = request["object"]["operation"].clone();
        request["object"]["status"] = "of any shape".into();
    });
    assert!(matches!(classify_outline(&report), Classified::Change(change) if change.tool.is_none()));
}

#[test]
fn outline_has_every_action_of_the_whole_review_and_is_no_more_of_a_dry_run() {
    // Of the controller's objects, a cluster sends only hooks.
    for name in names("").into_iter().filter(|name| name != "argocd-real-object-create") {
        let review = capture(&name);
        let Classified::Change(whole) = classify(&review) else { continue };
        let Classified::Change(unread) = classify_outline(&review) else { panic!("{name}") };
        assert!(
            whole.possible_actions().iter().all(|action| unread.actions.contains(action)),
            "{name}: {:?}",
            unread.actions
        );
        assert_eq!(unread.object.namespace, whole.object.namespace, "{name}");
        assert!(whole.is_dry_run || !unread.is_dry_run, "{name}");
    }
}

fn falls_short(review: &Value, bytes: usize) -> bool {
    let (allowance, argocd) = (&Allowance::new(bytes), &ArgoCdAccounts::for_gate(&Default::default()));
    let review = Review::parse(review.to_string().as_bytes()).unwrap();
    admission::classify(
        &review,
        Context {
            secret_key: &KEY,
            argocd,
            allowance,
            has_tolerances: true,
            has_release_tolerances: true,
            has_sync_tolerances: true,
            now: super::now(),
        },
    );
    allowance.fell_short()
}

#[test]
fn small_secret_needs_the_memory_that_its_release_unpacks_to() {
    let with_manifest = |manifest: String| {
        let edit = |release: &mut Value| release["manifest"] = manifest.into();
        edited("helm4-install.try1-denied", |request| edit_release(&mut request["object"], edit))
    };
    assert!(!falls_short(&capture("helm4-install.try1-denied"), 4 << 20));
    let owned = |request: &mut Value| request["object"]["metadata"]["ownerReferences"] = Value::Array(Vec::new());
    assert!(!falls_short(&edited("helm4-install.try1-denied", owned), 4 << 20), "more memory wouldn't help");
    assert!(!falls_short(&with_manifest("a: b: c".into()), 4 << 20));
    let many = with_manifest(format!("kind: Ports\nports:\n{}", "- port: 1\n".repeat(10_000)));
    assert!(falls_short(&many, 16 << 20) && !falls_short(&many, 64 << 20));
    let aliases = format!("kind: Ports\na: &a [{}]\nb: [{}]", "{port: 1},".repeat(1000), "*a,".repeat(80));
    assert!(falls_short(&with_manifest(aliases), MAX_BYTES));
}

#[test]
fn manifest_with_too_many_values_is_refused_before_it_is_parsed() {
    let error = Manifest::parse(&format!("kind: A\nb: [{}", "1,".repeat(600_000)), &KEY, MAX_BYTES).unwrap_err();
    assert!(error.to_string().contains("too many values"), "{error}");
}
