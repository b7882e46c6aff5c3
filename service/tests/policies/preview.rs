//! The policy editor's validation and preview, and the data that the preview uses.

use crate::support::{field_error, world_with_cast};
use governance::samples::production_gate_body;
use governance::wire::editor::Draft;
use service::{Error, policies};

#[tokio::test]
async fn check_validates_a_policy_without_saving_it() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let mut wrong = production_gate_body();
    wrong.name = " ".into();
    wrong.quorum.required_team_ids = vec!["nobody".into()];
    assert_eq!(field_error(policies::check(system, di, &wrong).await, "name"), "is required");
    assert!(field_error(policies::check(system, di, &wrong).await, "quorum.requiredTeamIds").contains("nobody"));
    policies::check(system, di, &production_gate_body()).await.unwrap();
    let all = policies::list(system, di, true, &Default::default()).await.unwrap();
    assert!(all.items.is_empty());
}

#[tokio::test]
async fn preview_data_has_only_this_organizations_members_and_environments() {
    let (world, cast) = world_with_cast().await;
    let zoe = world.other_owner().await;
    world.deactivate(&cast.di, cast.el.member).await;
    let facts = policies::editor_facts(&world.system, &cast.di).await.unwrap();
    let roster = facts.roster();
    let bo = roster.find_member("bo@example.com").unwrap();
    assert_eq!((bo.id, bo.teams.contains(&cast.sre), bo.active), (cast.bo.member, true, true));
    assert!(roster.active(cast.el.member).is_none());
    assert!(roster.members().all(|member| member.id != zoe.member));
    assert_eq!(facts.environments.iter().map(String::as_str).collect::<Vec<_>>(), ["production", "staging"]);
    assert_eq!(policies::editor_facts(&world.system, &zoe).await.unwrap().roster().members().count(), 1);
}

#[tokio::test]
async fn preview_needs_policies_manage() {
    let (world, cast) = world_with_cast().await;
    let facts = policies::editor_facts(&world.system, &cast.bo).await.map(drop);
    let checked = policies::check(&world.system, &cast.bo, &production_gate_body()).await;
    let drawn = policies::summarize_draft(&world.system, &cast.bo, Draft::new(production_gate_body(), Vec::new()))
        .await
        .map(drop);
    for refused in [facts, checked, drawn] {
        assert!(matches!(refused, Err(Error::Forbidden(_))), "{refused:?}");
    }
}

#[tokio::test]
async fn server_preview_matches_the_browser_preview_for_successive_drafts() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let facts = policies::editor_facts(system, di).await.unwrap();
    for (approvals, team, is_new) in [(2, "SRE", false), (3, "SRE", true), (9, "SRE", false), (2, "on-call", true)] {
        let mut body = production_gate_body();
        body.quorum.min_approvals = approvals;
        body.quorum.required_team_ids = vec![team.to_owned()];
        let new_teams = if is_new { vec![team.to_owned()] } else { Vec::new() };
        let draft = Draft::new(body, new_teams);
        let expected = facts.to_editor_data().summarize(&draft).preview;
        assert!(expected.preview.is_some(), "{expected:?}");
        assert_eq!(policies::summarize_draft(system, di, draft).await.unwrap().preview, expected);
    }
}
