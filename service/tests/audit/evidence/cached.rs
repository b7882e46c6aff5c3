//! The report's page continues with the events since its last view.

use super::written;
use crate::audit::chain::helpers::{open_deployment, protect_production, review, run_sql, tampering_connection};
use crate::database::live::another_process;
use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::Action;
use governance::reporting::report::{Report, ReportFormat, Selection};
use governance::request::Verdict;
use governance::wire::privacy::ErasureBody;
use service::audit::{self, AuditReport};
use service::directory::erasure;

async fn view(world: &World, cast: &SampleOrganization, selection: Selection) -> AuditReport {
    audit::view_report(&world.system, &cast.di, selection).await.unwrap()
}

async fn approve_a_release(world: &World, cast: &SampleOrganization) {
    let id = open_deployment(world, &cast.el, "api", "production").await;
    review(world, &cast.ana, id, Verdict::Approve).await;
}

/// Returns a world whose report was viewed once.
async fn viewed_world() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    protect_production(&world, &cast).await;
    approve_a_release(&world, &cast).await;
    assert_eq!(view(&world, &cast, Selection::default()).await.verified_earlier, None);
    (world, cast)
}

#[tokio::test]
async fn later_views_equal_a_report_from_the_whole_log() {
    let (world, cast) = viewed_world().await;
    let first_view = world.system.now();
    let content = |report: &Report| (report.verdict(), written(report, ReportFormat::Csv));

    for minutes in 1..=3 {
        world.clock.advance(TimeDelta::minutes(1));
        approve_a_release(&world, &cast).await;
        let since_now = Selection { from: Some(world.system.now()), ..Selection::default() };
        let staging = Selection { environment: Some("staging".into()), ..Selection::default() };
        for (selection, rows) in [(since_now, 1), (staging, 0), (Selection::default(), minutes + 1)] {
            let viewed = view(&world, &cast, selection.clone()).await;
            let whole = audit::report(&world.system, &cast.di, selection).await.unwrap();
            assert_eq!(viewed.verified_earlier.map(|earlier| earlier.at), Some(first_view));
            assert_eq!(whole.verified_earlier, None, "a download verifies everything");
            assert_eq!(content(&viewed.report), content(&whole.report));
            assert_eq!(viewed.report.rows().filter(|row| row.action == Some(Action::ReleaseDeploy)).count(), rows);
        }
    }

    world.clock.advance(TimeDelta::hours(1));
    assert_eq!(view(&world, &cast, Selection::default()).await.verified_earlier, None);
}

#[tokio::test]
async fn erasure_in_another_process_starts_again() {
    let (world, cast) = viewed_world().await;
    world.deactivate(&cast.di, cast.ana.member).await;
    let body = ErasureBody { member_name: "Ana".into(), reason: "They asked for it".into(), texts: true };
    erasure::erase(&another_process(&world).await, &cast.di, cast.ana.member, &body).await.unwrap();

    let viewed = view(&world, &cast, Selection::default()).await;
    assert_eq!(viewed.verified_earlier, None);
    assert!(!written(&viewed.report, ReportFormat::Csv).contains("Ana"));
}

#[tokio::test]
async fn restore_starts_again() {
    let (world, cast) = viewed_world().await;
    service::restores::record(&world.system).await.unwrap();
    assert_eq!(view(&world, &cast, Selection::default()).await.verified_earlier, None);
}

#[tokio::test]
async fn fault_in_the_cached_part_shows_once_anything_has_found_it() {
    for is_found_by_download in [true, false] {
        let (world, cast) = viewed_world().await;
        let change = "UPDATE events SET subject = 'changed' WHERE organization_id = ACME AND sequence = 2";
        run_sql(&tampering_connection(&world).await, &[change]).await;
        let other = another_process(&world).await;
        if is_found_by_download {
            assert!(!audit::report(&other, &cast.di, Selection::default()).await.unwrap().report.is_ok());
        } else {
            audit::verify(&other, &cast.di).await.unwrap();
        }

        for _ in 0..2 {
            let viewed = view(&world, &cast, Selection::default()).await;
            assert!(viewed.verified_earlier.is_none() && !viewed.report.is_log_intact());
        }
    }
}
