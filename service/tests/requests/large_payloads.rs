//! Detecting requests with large payloads, which need a lot of memory to load.

use crate::support::world_with_cast;
use governance::ids::RequestId;
use governance::wire::requests::{OpenBody, PayloadBody, TargetBody};
use service::memory::Reservation;
use service::{Caller, requests};

#[tokio::test]
async fn large_payload_is_detected_on_a_request_and_on_its_resubmission() {
    let (world, cast) = world_with_cast().await;
    let open = async |length: usize, resubmission_of: Option<RequestId>| {
        let payload = PayloadBody {
            media_type: Some("text/plain".into()),
            text: Some("é".repeat(length / 2)),
            ..PayloadBody::default()
        };
        let body = OpenBody {
            action: "release.deploy".into(),
            target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
            reason: "Import orders".into(),
            payload: Some(payload),
            resubmission_of,
            triggered_by: None,
            ..OpenBody::default()
        };
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.id
    };
    let large = open(300_000, None).await;
    let small = open(200_000, None).await;
    let reserves = async |caller: &Caller, id| {
        let reserved = requests::reserve_for_payload(&world.system, caller, id).await.unwrap();
        format!("{reserved:?}") != format!("{:?}", Reservation::default())
    };
    let is_large = async |id| reserves(&cast.ana, id).await;
    assert!(is_large(large).await && !is_large(small).await);
    assert!(is_large(open(10, Some(large)).await).await);
    let other = world.other_owner().await;
    assert!(!reserves(&other, large).await, "another organization's");
}

#[tokio::test]
async fn reading_of_a_large_payload_is_kept_for_its_page_until_it_is_removed() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let open = async |lines: usize| {
        let text = Some("# a comment in a manifest\n".repeat(lines) + "replicas: 1\n");
        let body = OpenBody {
            action: "release.deploy".into(),
            target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
            payload: Some(PayloadBody { media_type: Some("application/yaml".into()), text, ..PayloadBody::default() }),
            ..OpenBody::default()
        };
        requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.id
    };
    open(1).await;
    let large = open(12_000).await;
    requests::upkeep::run(system).await.unwrap();
    assert_eq!(system.payload_cache.sources(), [large].into());
    system.payload_cache.reading(large, None, || panic!("the payload is read again"));

    let tx = system.store.write().await.unwrap();
    service::store::requests::retention::purge_payloads(&tx, &[large], 1, system.now()).await.unwrap();
    tx.commit().await.unwrap();
    requests::upkeep::run(system).await.unwrap();
    assert_eq!(system.payload_cache.sources(), [].into());
}
