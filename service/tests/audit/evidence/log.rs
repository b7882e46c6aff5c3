//! Finding weaker protection afterwards, and reading the log and the report.

use super::{body, written};
use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::changes::Approved;
use governance::reporting::report::ReportFormat;
use governance::samples::noon;
use governance::{Mode, Permission};
use serde_json::json;
use service::audit::{self, AuditFilter};
use service::directory::members;
use service::page::PageRequest;
use service::{Error, bindings, policies, requests};

async fn sentences(scene: &BreakGlassFixture, filter: AuditFilter) -> Vec<String> {
    let page = audit::list(&scene.world.system, &scene.cast.di, &filter, &PageRequest::first()).await.unwrap();
    page.items.into_iter().rev().map(|event| event.sentence).collect()
}

#[tokio::test]
async fn weaker_protection_is_important_and_has_its_dates() {
    let scene = break_glass_fixture().await;
    let (system, di, gate) = (&scene.world.system, &scene.cast.di, scene.gate_id().await);
    let binding = policies::show(system, di, gate).await.unwrap().bindings[0].id;
    // The second request replaces the first.
    for _ in 0..2 {
        scene.deploy(&scene.cast.el).await;
    }
    for (approvals, requires_sre) in [(1, false), (2, false), (3, true)] {
        scene.advance_minutes(1);
        let edit = |policy: &mut governance::policy::PolicyBody| {
            if !requires_sre {
                policy.quorum = Default::default();
            }
            policy.quorum.min_approvals = approvals;
        };
        scene.save_gate(gate, edit).await.unwrap();
    }
    for mode in [Mode::Observe, Mode::Enforce] {
        scene.advance_minutes(1);
        bindings::set_mode(system, di, binding, mode, "").approved(system, di).await.unwrap();
    }
    bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();

    let important = sentences(&scene, AuditFilter { prominent: true, ..AuditFilter::default() }).await;
    let (roles, weakenings) = important.split_at(2);
    assert!(roles.iter().all(|sentence| sentence.contains("breaker")), "Ana and Bo can break the glass: {roles:?}");
    assert_eq!(
        weakenings,
        [
            "saved version 2 of the policy",
            "switched the policy from enforced to test mode for api / production",
            "unbound the policy from api / production"
        ]
    );
    let (report, minutes) = (scene.report().await, |at: governance::Timestamp| (at - noon()).num_minutes());
    let periods = report.weaker_periods().iter().map(|period| (minutes(period.from), period.until.map(minutes)));
    assert_eq!(Vec::from_iter(periods), [(1, Some(3)), (4, Some(5)), (5, None)]);

    let history = policies::history(system, &scene.cast.el, gate, &PageRequest::first()).await.unwrap().items;
    assert_eq!(Vec::from_iter(history.iter().map(|event| minutes(event.at))), [5, 5, 4, 3, 2, 1, 0, 0]);
    let summary =
        requests::detail(system, di, history[5].request.as_ref().unwrap().id).await.unwrap().changes[0].line();
    assert!(summary.contains("Weaker") && summary.contains("1 (was: 2)"), "{summary}");
}

#[tokio::test]
async fn search_finds_the_displayed_words() {
    let scene = break_glass_fixture().await;
    scene.run_approved().await;
    scene.open(&scene.cast.el, "rollback.execute", json!({ "project": "api", "environment": "staging" })).await;
    let expected = [
        ("Roll back api", 2),
        ("rollback.execute to", 2),
        ("APPROVED ana", 1),
        ("bound the policy to api", 1),
        ("Roll back web", 0),
        ("clusters", 0),
    ];
    let mut found = Vec::new();
    for (text, _) in expected {
        found.push((text, sentences(&scene, AuditFilter { text: Some(text.into()), ..AuditFilter::default() }).await));
    }
    assert_eq!(Vec::from_iter(found.iter().map(|(text, lines)| (*text, lines.len()))), expected, "{found:#?}");
}

#[tokio::test]
async fn report_says_what_a_policy_change_changed() {
    let scene = break_glass_fixture().await;
    let html = written(&scene.report().await, ReportFormat::Html);
    let change = "policy Second look: bound the policy to the organization";
    assert!(html.contains(&format!("#2 Policy change affecting api – {change}")), "{html}");
    assert!(!html.contains("policy_update to"), "{html}");
    assert!(written(&scene.report().await, ReportFormat::Csv).contains(&format!(",{change},")));
}

#[tokio::test]
async fn report_is_for_auditors_and_keeps_text_as_text() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    members::update(system, &cast.di, cast.el.member, body(json!({ "name": "=1+1 <script>&" })), None).await.unwrap();
    scene.run_approved().await;
    let report = scene.report().await;
    let html = written(&report, ReportFormat::Html);
    assert!(html.contains("<td>=1+1 &lt;script&gt;&amp;</td>") && !html.contains("<script"));
    assert!(written(&report, ReportFormat::Csv).contains(",'=1+1 <script>&,"));
    let refused = audit::report(system, &cast.el, Default::default()).await;
    assert!(matches!(refused, Err(Error::Forbidden(Permission::AuditRead))));
}
