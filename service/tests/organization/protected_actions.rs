//! Custom actions: the policies that protect them, and their audit events.

use crate::support::{error_text, world_with_cast};
use governance::organization::action::{Action, ActionBody};
use governance::policy::Mode;
use governance::wire::policies::BindBody;
use serde_json::json;
use service::{actions, bindings, policies};

fn terraform_action() -> ActionBody {
    ActionBody { key: "terraform.apply".into(), ..ActionBody::default() }
}

#[tokio::test]
async fn only_policies_with_an_enforced_binding_protect_an_action() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let action = actions::create(system, di, &terraform_action()).await.unwrap().key;
    let bound = async |name: &str, protects: &[&str], mode: Option<Mode>| {
        let body = json!({ "name": name, "scope": "organization", "actions": protects });
        let policy = policies::create(system, di, &serde_json::from_value(body).unwrap(), None).await.unwrap().id;
        if let Some(mode) = mode {
            let body = BindBody { policy: policy.to_string(), organization: Some(true), mode, ..BindBody::default() };
            bindings::bind(system, di, &body, "", None).await.unwrap();
        }
    };
    bound("Unbound", &["terraform.apply"], None).await;
    bound("Test", &["terraform.apply"], Some(Mode::Observe)).await;
    assert!(actions::protecting_policies(system, &cast.el, action).await.unwrap().is_empty());
    bound("Infrastructure", &["terraform.apply", "cluster.scale"], Some(Mode::Enforce)).await;
    bound("Deploys", &["release.deploy"], Some(Mode::Enforce)).await;

    let protected = actions::policy_counts(system, &cast.el).await.unwrap();
    assert_eq!((protected[&action], protected[&Action::ReleaseDeploy], protected[&Action::ProjectDelete]), (1, 1, 0));
    let names =
        actions::protecting_policies(system, &cast.el, action).await.unwrap().into_iter().map(|policy| policy.name);
    assert_eq!(names.collect::<Vec<_>>(), ["Infrastructure"]);
}

#[tokio::test]
async fn audit_log_records_creating_archiving_and_restoring_an_action() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    assert_eq!(
        error_text(actions::create(system, &cast.el, &terraform_action()).await),
        "you need the permission policies.manage for that"
    );
    let Action::Custom(key) = actions::create(system, di, &terraform_action()).await.unwrap().key else {
        panic!("expected a custom action");
    };
    actions::archive(system, di, key).await.unwrap();
    actions::restore(system, di, key).await.unwrap();
    let told = world.audit_lines(di).await;
    assert_eq!(
        told[told.len() - 3..],
        [
            "Di defined the action [action terraform.apply]",
            "Di archived the action [action terraform.apply]",
            "Di restored the action [action terraform.apply]",
        ]
    );
}
