//! On-demand verification checks a limited number of events, and reports how far it got.

use crate::audit::chain::helpers::{run_sql, tampering_connection};
use crate::support::world_with_cast;
use governance::audit::FaultKind;
use governance::wire::audit::VerificationStatus;
use service::audit;

#[tokio::test]
async fn verification_stops_at_the_limit_and_resumes_on_the_next_call() {
    let (world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    world.clock.advance(chrono::TimeDelta::minutes(1));
    let count = audit::verification(&world.system, &cast.di).await.unwrap().count;

    let seen = audit::verify_up_to(&world.system, &cast.di, count).await.unwrap();
    assert_eq!((seen.swept, seen.swept_at), (0, Some(world.system.now())));
    assert!(seen.summary().starts_with("The whole audit log is verified"), "{}", seen.summary());

    world.clock.advance(chrono::TimeDelta::minutes(1));
    let seen = audit::verify_up_to(&world.system, &cast.di, count - 1).await.unwrap();
    assert_eq!((seen.status, seen.swept), (VerificationStatus::Intact, count - 1));
    assert!(seen.summary().contains(&format!("from #1 to #{}", count - 1)), "{}", seen.summary());
    let seen = audit::verify_up_to(&world.system, &cast.di, count - 1).await.unwrap();
    assert_eq!((seen.swept, seen.swept_at), (0, Some(world.system.now())), "asked again, it goes on to the end");
}

#[tokio::test]
async fn fault_beyond_the_limit_is_found_by_the_next_call() {
    let (world, cast) = world_with_cast().await;
    audit::upkeep::run(&world.system).await.unwrap();
    run_sql(
        &tampering_connection(&world).await,
        &["UPDATE events SET subject = '' WHERE organization_id = ACME AND sequence = 7"],
    )
    .await;
    let seen = audit::verify_up_to(&world.system, &cast.di, 6).await.unwrap();
    assert_eq!((seen.status, seen.swept), (VerificationStatus::Intact, 6));
    assert!(seen.summary().contains("from #1 to #6,"), "{}", seen.summary());
    let seen = audit::verify_up_to(&world.system, &cast.di, 6).await.unwrap();
    assert_eq!(seen.fault.map(|fault| (fault.sequence, fault.kind)), Some((7, FaultKind::Edited)));
}
