//! The setup checklist on the home page.

use crate::break_glass::break_glass_fixture;
use crate::support::{field_error, world};
use governance::policy::PolicyBody;
use governance::policy::draft::{ConditionsBody, QuorumBody};
use governance::samples::production_gate_body;
use governance::wire::directory::ProjectBody;
use governance::wire::policies::PlaceBody;
use governance::{Mode, StateName};
use service::directory::projects;
use service::home::{self, SetupProgress};
use service::policies::{self, ChangeReason, NewPolicy};

#[tokio::test]
async fn setup_steps_are_shown_until_members_approve_a_request() {
    let empty = world().await;
    let (_, owner) = empty.set_up().await;
    let nothing = SetupProgress { has_target: false, is_protected: false, has_approvers: false, shortage: None };
    assert_eq!(home::setup_progress(&empty.system, &owner).await.unwrap(), Some(nothing));

    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let all = SetupProgress { has_target: true, is_protected: true, has_approvers: true, shortage: None };
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), Some(all.clone()));
    assert_eq!(home::setup_progress(system, &cast.el).await.unwrap(), None, "El can do none of it");
    let request = scene.deploy(&cast.el).await;
    scene.approve(&cast.ana, request.id).await;
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), Some(all), "it waits for another one");
    assert_eq!(scene.approve(&cast.cy, request.id).await.state, StateName::Approved);
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), None);
}

#[tokio::test]
async fn approvers_count_only_once_others_can_complete_the_callers_request() {
    let world = world().await;
    let (system, (_, owner)) = (&world.system, world.set_up().await);
    let body = PolicyBody { scope: "organization".into(), ..production_gate_body() };
    let sre = world.create_team(&owner, "SRE", &[&owner]).await;
    let quorum = QuorumBody { min_approvals: 2, required_team_ids: vec![sre.to_string()], ..QuorumBody::default() };
    let conditions = ConditionsBody { environments: vec!["production".into()], ..ConditionsBody::default() };
    let place = Some(PlaceBody { organization: Some(true), ..PlaceBody::default() });
    let body = PolicyBody { quorum, conditions, approvers: None, ..body };
    let new = NewPolicy { body, new_teams: Vec::new(), place, mode: Mode::Enforce };
    policies::create_bound(system, &owner, &new, ChangeReason::new(String::new(), None), None).await.unwrap();
    let status = async || home::setup_progress(system, &owner).await.unwrap().unwrap();
    let create_project = async |slug: &str, environments: &[String]| {
        let body = ProjectBody { slug: slug.into(), name: slug.into(), aliases: None };
        projects::create(system, &owner, &projects::NewProject::new(body, environments.to_vec()), None).await
    };

    create_project("web", &["staging".into()]).await.unwrap();
    assert!(!status().await.is_protected, "no environment is named production");
    let twice = create_project("api", &["production".into(), "Production".into()]).await;
    assert!(field_error(twice, "environments").starts_with("`Production`: "));
    assert_eq!(create_project("api", &["production".into()]).await.unwrap().environments.len(), 1);
    assert!(status().await.is_protected);

    world.join(&owner, "ana@example.com", &["member"]).await;
    let shortage = status().await.shortage.unwrap();
    assert_eq!((shortage.required, shortage.missing, shortage.teams[0].name.as_str()), (2, 1, "SRE"));
    world.join(&owner, "bo@example.com", &["member"]).await;
    let SetupProgress { has_approvers, shortage, .. } = status().await;
    assert!(!has_approvers, "only the requester is in SRE");
    assert_eq!(shortage.unwrap().missing, 0);
}
