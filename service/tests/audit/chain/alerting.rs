//! Tampering raises one alert for the members who receive security alerts, and doesn't block other work.

use crate::audit::chain::helpers::{open_deployment, protect_production, review, run_sql, tampering_connection};
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::Digest;
use governance::event::EventKind;
use governance::request::Verdict;
use governance::wire::audit::VerificationStatus;
use governance::wire::directory::OrgRoleBody;
use governance::wire::events::EventView;
use governance::wire::requests::ClaimBody;
use service::page::PageRequest;
use service::{Caller, audit, directory, notifications, requests};

/// Returns the `audit.broken` events.
async fn tampering_events(world: &World, cast: &SampleOrganization) -> Vec<EventView> {
    let filter = audit::AuditFilter { kinds: vec![EventKind::AuditBroken], ..audit::AuditFilter::default() };
    audit::list(&world.system, &cast.di, &filter, &PageRequest::first()).await.unwrap().items
}

async fn alert_kinds(world: &World, caller: &Caller) -> Vec<EventKind> {
    let page = notifications::list_alerts(&world.system, caller, false, &PageRequest::first()).await.unwrap();
    page.items.into_iter().filter_map(|alert| alert.event.kind).collect()
}

#[tokio::test]
async fn broken_log_alerts_once_while_reviews_and_claims_keep_working() {
    let (world, cast) = world_with_cast().await;
    let guard = OrgRoleBody { name: "guard".into(), permissions: vec!["security.alerts".into()] };
    directory::org_roles::create(&world.system, &cast.di, guard, None).await.unwrap();
    let gus = world.join(&cast.di, "gus@example.com", &["guard"]).await;
    protect_production(&world, &cast).await;
    audit::upkeep::run(&world.system).await.unwrap();
    let signed = audit::verification(&world.system, &cast.di).await.unwrap().checkpoint.unwrap();

    let intruder = tampering_connection(&world).await;
    run_sql(&intruder, &["UPDATE events SET subject = 'nothing' WHERE organization_id = ACME AND sequence = 7"]).await;
    for _ in 0..3 {
        audit::upkeep::run(&world.system).await.unwrap();
        let id = open_deployment(&world, &cast.ana, "api", "production").await;
        review(&world, &cast.bo, id, Verdict::Approve).await;
        let claim = ClaimBody::new(Digest::compute(""));
        requests::claim(&world.system, &cast.ana, id, requests::ClaimCall::new(claim, None), None).await.unwrap();
    }

    let told = tampering_events(&world, &cast).await;
    assert_eq!(told.len(), 1, "{told:?}");
    assert!(told[0].prominent && told[0].actor.is_none());
    assert_eq!(told[0].detail["sequence"], 7);
    assert_eq!(told[0].detail["fault"], "edited");
    assert!(told[0].sentence.contains("#7 was changed"), "{}", told[0].sentence);
    for hears in [&cast.di, &gus] {
        assert_eq!(alert_kinds(&world, hears).await, [EventKind::AuditBroken], "{}", hears.name);
    }
    assert!(alert_kinds(&world, &cast.ana).await.is_empty());
    let seen = audit::verification(&world.system, &cast.di).await.unwrap();
    assert_eq!((seen.status, seen.verified), (VerificationStatus::Broken, 6));
    assert!(seen.advice.unwrap().contains("backup"));
    assert_eq!(seen.checkpoint.unwrap(), signed, "nothing is signed over a broken log");
}

#[tokio::test]
async fn earlier_fault_alerts_again_and_a_repair_clears_the_fault() {
    let (world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    let intruder = tampering_connection(&world).await;
    let mend = "UPDATE events SET subject = (SELECT subject FROM saved WHERE saved.id = events.id)";
    run_sql(&intruder, &["CREATE TABLE saved AS SELECT * FROM events"]).await;
    for (sequence, count) in [(9, 1), (11, 1), (4, 2)] {
        let edit = format!("UPDATE events SET subject = 'x' WHERE organization_id = ACME AND sequence = {sequence}");
        run_sql(&intruder, &[&edit]).await;
        audit::upkeep::run(&world.system).await.unwrap();
        assert_eq!(tampering_events(&world, &cast).await.len(), count, "#{sequence}");
    }
    let seen = audit::verification(&world.system, &cast.di).await.unwrap();
    assert_eq!(seen.fault.unwrap().sequence, 4);
    run_sql(&intruder, &[&format!("{mend} WHERE sequence < 12")]).await;
    let seen = audit::verify(&world.system, &cast.di).await.unwrap();
    assert_eq!((seen.status, seen.verified, seen.fault), (VerificationStatus::Intact, seen.count, None));
    assert_eq!(tampering_events(&world, &cast).await.len(), 2, "what was told stays told");
}
