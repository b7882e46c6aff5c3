//! Plans from jobs with an API token, which proves nothing about their order.

use super::Releases;
use super::stacks::{plan_to, production, show, with_terraform};
use crate::organization::resource_access::{approve, body, violation};
use governance::StateName;
use governance::wire::requests::{EmptyPlanView, RequestView};
use serde_json::json;
use service::requests::{self, gated};
use service::{Caller, Error};

struct Pipeline {
    scene: Releases,
    token: Caller,
}

impl Pipeline {
    /// Ana has approved a plan of the stack `app` that removes the database.
    async fn with_approved_removal() -> (Self, RequestView) {
        let scene = with_terraform().await;
        let token = scene.world.token(&scene.cast.di, &["requests.open", "requests.claim"]).await;
        let pipeline = Self { scene, token };
        let removal = pipeline.plan("app", &["+cache", "-db"]).await.unwrap();
        approve(pipeline.scene.system(), &pipeline.scene.cast.ana, removal.id).await.unwrap();
        (pipeline, removal)
    }

    async fn plan(&self, stack: &str, changes: &[&str]) -> Result<RequestView, Error> {
        let mut plan = plan_to(changes);
        plan.leg = Some(stack.to_owned());
        Ok(requests::open(self.scene.system(), &self.token, plan, None).await?.request.view)
    }

    async fn plan_nothing(&self, caller: &Caller, stack: &str) -> EmptyPlanView {
        let plan = body(json!({ "action": "terraform.apply", "target": production(), "leg": stack }));
        requests::record_empty_plan(self.scene.system(), caller, plan, None).await.unwrap()
    }

    async fn assert_held(&self, plan: &RequestView) {
        assert!(violation(self.scene.try_claim(plan, false).await).starts_with("newer-released"));
    }
}

#[tokio::test]
async fn later_plan_holds_the_approved_one_even_if_it_is_cancelled() {
    let (pipeline, removal) = Pipeline::with_approved_removal().await;
    let revert = pipeline.plan("app", &["+cache"]).await.unwrap();
    pipeline.assert_held(&removal).await;
    requests::cancel(pipeline.scene.system(), &pipeline.scene.cast.di, revert.id, "").await.unwrap();
    pipeline.assert_held(&removal).await;
    pipeline.scene.try_claim(&removal, true).await.unwrap();
}

#[tokio::test]
async fn later_plan_of_a_job_with_an_id_token_holds_it_too() {
    let (pipeline, removal) = Pipeline::with_approved_removal().await;
    pipeline.scene.submit_in_run(1, plan_to(&["+cache"])).await;
    pipeline.assert_held(&removal).await;
}

#[tokio::test]
async fn another_stack_or_the_same_plan_holds_nothing() {
    let (pipeline, removal) = Pipeline::with_approved_removal().await;
    let network = pipeline.plan("network", &["+subnet"]).await.unwrap();
    pipeline.scene.ship(&network).await;
    assert_eq!(pipeline.plan_nothing(&pipeline.token, "network").await, EmptyPlanView::default());
    pipeline.plan("app", &["+cache", "-db"]).await.unwrap();
    pipeline.scene.try_claim(&removal, false).await.unwrap();
}

#[tokio::test]
async fn empty_plan_cancels_only_the_plans_of_its_own_account() {
    let (pipeline, removal) = Pipeline::with_approved_removal().await;
    assert_eq!(pipeline.plan_nothing(&pipeline.scene.cast.bo, "app").await, EmptyPlanView::default());
    assert_eq!(pipeline.plan_nothing(&pipeline.token, "app").await.cancelled[0].id, removal.id);
    assert_eq!(show(&pipeline.scene, &removal).await.state, StateName::Cancelled);
    assert_eq!(pipeline.plan_nothing(&pipeline.token, "app").await, EmptyPlanView::default());
}

#[tokio::test]
async fn revert_that_a_freeze_refused_is_recorded_once_and_holds_the_approved_plan() {
    let (pipeline, removal) = Pipeline::with_approved_removal().await;
    let (system, cast) = (pipeline.scene.system(), &pipeline.scene.cast);
    gated::freeze(system, &cast.di, cast.production, "Stop").await.unwrap();
    for _ in 0..2 {
        pipeline.plan("app", &["+cache"]).await.unwrap_err();
    }
    gated::unfreeze(system, &cast.di, cast.production, "").await.unwrap();
    pipeline.assert_held(&removal).await;

    // Freezing and unfreezing are requests, too.
    assert_eq!(pipeline.plan("network", &["+subnet"]).await.unwrap().number, removal.number + 4);
}

#[tokio::test]
async fn json_plan_reads_the_same_in_any_order_of_its_relevant_attributes() {
    let scene = with_terraform().await;
    let plan = |attributes: [&str; 2]| {
        let mut plan = plan_to(&[]);
        let json = json!({ "format_version": "1.2", "resource_changes": [], "relevant_attributes": attributes });
        plan.body.payload = Some(body(json!({ "json": json })));
        plan
    };
    let first = scene.submit_in_run(1, plan(["a", "b"])).await;
    approve(scene.system(), &scene.cast.ana, first.id).await.unwrap();
    scene.submit_in_run(2, plan(["b", "a"])).await;
    scene.try_claim(&first, false).await.unwrap();
}
