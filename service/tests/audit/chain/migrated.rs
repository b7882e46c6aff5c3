//! The migration that hashes events recorded before the hash chain existed.

use crate::audit::chain::helpers::{open_deployment, protect_production, review};
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::request::Verdict;
use governance::wire::audit::VerificationStatus;
use sea_orm::{EntityTrait, QueryOrder};
use service::audit;
use service::store::entities::events;

async fn event_hashes(world: &World) -> Vec<String> {
    let tx = world.system.store.read().await.unwrap();
    let order = events::Entity::find().order_by_asc(events::Column::OrganizationId);
    let rows = order.order_by_asc(events::Column::Sequence).all(&*tx).await.unwrap();
    rows.into_iter().map(|row| row.hash).collect()
}

async fn create_rejected_request(world: &World, cast: &SampleOrganization) {
    protect_production(world, cast).await;
    let id = open_deployment(world, &cast.ana, "api", "production").await;
    review(world, &cast.bo, id, Verdict::Reject).await;
}

#[tokio::test]
async fn migration_hashes_old_events_and_new_events_extend_the_chain() {
    let (world, cast) = world_with_cast().await;
    let zoe = world.other_owner().await;
    create_rejected_request(&world, &cast).await;
    let before = event_hashes(&world).await.len();

    world.migrate_again_since("m0014_chain").await;

    let hashes = event_hashes(&world).await;
    assert!(hashes.len() == before && hashes.iter().all(|hash| hash.len() == 64), "{hashes:?}");
    create_approved_request(&world, &cast).await;
    for auditor in [&cast.di, &zoe] {
        let seen = audit::verify(&world.system, auditor).await.unwrap();
        assert_eq!((seen.status, seen.verified), (VerificationStatus::Intact, seen.count));
    }
}

async fn create_approved_request(world: &World, cast: &SampleOrganization) {
    let id = open_deployment(world, &cast.ana, "api", "production").await;
    review(world, &cast.bo, id, Verdict::Approve).await;
}
