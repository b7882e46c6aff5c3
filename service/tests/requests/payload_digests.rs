//! Digests of JSON payloads with numbers that an `f64` can't represent exactly.

use crate::support::{World, world_with_cast};
use governance::ids::RequestId;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, RequestView, TargetBody};
use governance::{Digest, Refusal};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};
use service::store::entities::requests::{Column, Entity};
use service::{Caller, Error, requests};

/// Builds a JSON payload with this id. The tests use ids that an `f64` rounds to 900719925474099300.
pub fn payload_with_id(id: u64) -> PayloadBody {
    PayloadBody { json: Some(format!("{{\"id\":{id}}}").parse().unwrap()), ..PayloadBody::default() }
}

/// Replaces a request's digest with the one that release 0.1.0 computed from rounded numbers, and returns it.
pub async fn set_legacy_digest(world: &World, id: RequestId) -> Digest {
    let rounded = rounded_digest();
    let tx = world.system.store.write().await.unwrap();
    let update = Entity::update_many().col_expr(Column::Digest, Expr::value(rounded.to_string()));
    update.filter(Column::Id.eq(id.0)).exec(&*tx).await.unwrap();
    tx.commit().await.unwrap();
    rounded
}

fn rounded_digest() -> Digest {
    Digest::compute(r#"{"id":900719925474099300}"#)
}

async fn open_with_payload_id(world: &World, caller: &Caller, id: u64) -> RequestView {
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Import orders".into(),
        payload: Some(payload_with_id(id)),
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.view
}

#[tokio::test]
async fn a_request_is_claimed_only_with_its_stored_digest() {
    let (world, cast) = world_with_cast().await;
    let claim = |id: RequestId, payload_digest: Digest| {
        requests::claim(
            &world.system,
            &cast.el,
            id,
            requests::ClaimCall::new(ClaimBody::new(payload_digest), None),
            None,
        )
    };
    let refused = |answer| matches!(answer, Err(Error::Refused(Refusal::Violations(_))));
    let (one, other) = (900_719_925_474_099_301, 900_719_925_474_099_302);
    let [exact, different] = [one, other].map(|id| payload_with_id(id).check().unwrap().digest());

    let request = open_with_payload_id(&world, &cast.el, one).await;
    assert_eq!(request.payload.digest, exact);
    assert!(refused(claim(request.id, different).await));
    assert!(refused(claim(request.id, rounded_digest()).await));
    claim(request.id, exact).await.unwrap();

    let earlier = open_with_payload_id(&world, &cast.el, one).await;
    let rounded = set_legacy_digest(&world, earlier.id).await;
    assert!(refused(claim(earlier.id, different).await));
    assert!(refused(claim(earlier.id, exact).await));
    claim(earlier.id, rounded).await.unwrap();
}
