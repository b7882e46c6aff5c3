//! The summary of changes, the policies that depend on it, and the deliberate decision.

use serde_json::{Value, json};

use super::acme::{acme, deployment, deployment_of, merged, one_approval};
use super::steps::{OpenedRequest, open_request};

fn sample(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../reader/tests/payloads/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Returns a deployment that replaces one sample manifest with another.
fn manifest_change(before: &str, after: &str) -> Value {
    let payload = json!({ "mediaType": "application/yaml", "text": sample(after), "before": sample(before) });
    merged(deployment(), json!({ "payload": payload }))
}

#[tokio::test]
async fn plan_is_coloured_with_its_preamble_folded_and_each_object_has_a_heading() {
    let acme = acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    let plan = open_request(&acme.rest, deployment_of(&sample("tofu/mixed-coloured.txt"))).await;
    owner.open(&plan.page).await;
    owner.expand("What will change");
    let viewer = owner.card("What will change");
    viewer.assert_contains("will perform the following actions");
    viewer.find(".line").shown().containing("will perform the following actions").assert_absent();
    viewer.find(".plan-remove").containing(r#"resource "terraform_data" "destroyed""#).assert_shown();

    let change = manifest_change("samples/manifest-old.yaml", "samples/manifest-new.yaml");
    owner.open(&open_request(&acme.rest, change).await.page).await;
    owner.expand("What will change");
    let objects = [
        "ConfigMap api/api-config",
        "Deployment api/api",
        "Deployment api/worker",
        "Service api/api",
        "PersistentVolumeClaim api/customer-uploads",
        "ClusterRole api",
    ];
    assert_eq!(viewer.find("h3").shown().texts(), objects);
}

#[tokio::test]
async fn policy_for_dangers_is_edited_simulated_and_explained() {
    let acme = acme().await;
    let for_privileges = merged(one_approval(), json!({ "conditions": { "changes": ["privilege"] } }));
    let policy = acme.protect_production(for_privileges).await.policy;
    let owner = acme.owner().await;
    owner.open(&format!("/approval-policies/{policy}/edit")).await;
    owner.group("Kinds of change").check("Destroy");
    owner.main().press("Save").await;
    owner.main().assert_contains("the change destroys something or affects privileges");

    let request = open_request(&acme.rest, deployment_of("DROP TABLE orders;")).await;
    owner.open(&request.page).await;
    owner.main().assert_contains("One approval applies because the change destroys something.");

    owner.open(&format!("/simulator?request={}", request.id)).await;
    owner.group("Kinds of change").uncheck("Destroy");
    owner.group("Kinds of change").check("No danger");
    owner.main().press("Simulate").await;
    owner.main().assert_contains("othing in the change destroys something or affects privileges");
}

#[tokio::test]
async fn approving_despite_a_request_for_changes_asks_once_more() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let OpenedRequest { id, number, page } = open_request(&acme.rest, deployment_of(&sample("tofu/aws.txt"))).await;
    let ana = acme.join("Ana").await;
    let bo = acme.join("Bo").await;
    ana.open(&page).await;
    ana.fill("Comment", "Careful: this drops the reports.");
    ana.press("Comment").await;
    bo.open(&page).await;
    bo.find("#approval-status").assert_shows("Careful: this drops the reports.");
    bo.card("Your review").fill("Comment", "Checked the backup.");

    let rejection = ana.open_dialog("Reject…", "Reject ");
    rejection.fill("Reason", "Keep the bucket.");
    rejection.press("Request changes").await;
    ana.assert_notice("You requested changes");
    ana.open("/approvals").await;
    let badges = ana.find(&format!("#request-{id} .row-title > span"));
    badges.nth(0).assert_contains("Destroy");
    assert_eq!(badges.texts()[1..], ["Changes requested", "2 comments"]);

    bo.press("Approve #").await;
    bo.assert_notice("This is new since you opened the page: Ana requested changes: Keep the bucket.");
    let dialog = bo.open_dialog("Approve #", &format!("Approve #{number}?"));
    dialog.assert_contains("Ana requested changes: Keep the bucket.");
    bo.save_for_axe();
    dialog.press("Yes, approve").await;
    bo.assert_notice(&format!("You approved #{number}."));
    assert_eq!(acme.rest.get(&format!("/requests/{id}")).await["reviews"][0]["comment"], "Checked the backup.");
}

#[tokio::test]
async fn bulk_review_shows_what_each_request_removes_and_asks_once_more_if_the_risk_is_critical() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.rest.post("/actions", json!({ "key": "stack.apply", "risk": "critical" })).await;
    let policy = merged(one_approval(), json!({ "scope": "project", "actions": ["stack.apply"] }));
    acme.bind(policy, json!({ "project": "api" })).await;
    let apply = |environment: &str, before: &str| {
        let fields = json!({ "action": "stack.apply", "target": { "project": "api", "environment": environment } });
        merged(manifest_change(before, "kustomize/new.yaml"), fields)
    };
    let same = open_request(&acme.rest, apply("staging", "kustomize/new.yaml")).await;
    let removing = open_request(&acme.rest, apply("production", "kustomize/old.yaml")).await;

    let bo = acme.join("Bo").await;
    bo.open(&format!("/approvals/bulk?request={}&request={}", same.id, removing.id)).await;
    bo.main().find("h2, h3").named(&format!("No changes #{}", same.number)).assert_shown();
    assert!(bo.main().link("Remove PersistentVolumeClaim").attribute("href").contains(&removing.id));
    bo.save_for_axe();
    bo.open_dialog("Approve all 2", "Approve all 2 requests?").press("Yes, approve").await;
    bo.main().assert_contains("You approved 2 requests");
}
