//! The report must catch a faulty server, although that signs its log correctly.

use super::moves::{bind_deploys, gate_with_frozen_staging, shop_in};
use super::undo::first_binding;
use super::{body, export, row, written};
use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::changes::Approved;
use chrono::TimeDelta;
use governance::audit::{Checkpoint, ExportStream, Hash, Header, Line, SealedEntry, SigningKey, Writer, link};
use governance::ids::RequestId;
use governance::reporting::report::{CheckResult, Report, ReportFormat, ReportStream, Selection};
use serde_json::{Value, json};
use service::audit::AuditFilter;
use service::{Caller, System, bindings, policies};

/// A real log, in which tests change the events of one request.
#[derive(Clone)]
struct Log {
    header: Header,
    events: Vec<SealedEntry>,
    request: RequestId,
}

fn report(file: &[u8]) -> Report {
    let mut stream = ReportStream::new(ExportStream::new(None, Vec::new()), Selection::default());
    file.chunks(1000).for_each(|piece| stream.push(piece).unwrap());
    stream.finish().unwrap()
}

impl Log {
    async fn new(scene: &BreakGlassFixture, request: RequestId) -> Self {
        Self::read(&scene.world.system, &scene.cast.di, request).await
    }

    async fn read(system: &System, caller: &Caller, request: RequestId) -> Self {
        let file = export(system, caller, AuditFilter::default()).await;
        let mut lines = file.split_inclusive(|byte| *byte == b'\n');
        let header = Header::read(lines.next().unwrap()).unwrap();
        let events =
            lines.filter_map(|line| if let Ok(Line::Event(event, _)) = Line::read(line) { Some(*event) } else { None });
        Self { header, events: events.collect(), request }
    }

    /// Returns the position of the request's last event of this kind.
    fn position(&self, kind: &str) -> usize {
        self.events.iter().rposition(|event| event.request == Some(self.request) && event.kind == kind).unwrap()
    }

    fn event(&mut self, kind: &str) -> &mut SealedEntry {
        let position = self.position(kind);
        &mut self.events[position]
    }

    fn evidence(&mut self, kind: &str) -> &mut Value {
        &mut self.event(kind).detail["evidence"]
    }

    fn remove(&mut self, kind: &str) {
        self.events.remove(self.position(kind));
    }

    /// Edits the counted approvals of each policy, at the approval and at the claim.
    fn edit_counted(&mut self, edit: impl Fn(&mut Vec<Value>)) {
        for kind in ["request.approved", "request.claimed"] {
            for quorum in self.evidence(kind)["quorums"].as_array_mut().unwrap() {
                edit(quorum["counted"].as_array_mut().unwrap());
            }
        }
    }

    /// Removes the evidence from these of the policy Deploys' events, as if an earlier release had written them.
    fn make_older(&mut self, positions: &[usize]) {
        let mut own = Vec::from_iter(self.events.iter_mut().filter(|event| event.subject == "policy Deploys"));
        positions.iter().for_each(|at| drop(own[*at].detail.as_object_mut().unwrap().remove("evidence").unwrap()));
    }

    fn signed_report(mut self) -> Report {
        let (key, mut hashes) = (SigningKey::from_bytes(&[7; 32]), vec![Hash::GENESIS]);
        for (index, event) in self.events.iter_mut().enumerate() {
            event.sequence = index as u64 + 1;
            hashes.push(link(hashes[index], event.digest()));
        }
        let count = self.events.len();
        let head =
            Checkpoint::sign(self.header.organization, count as u64, hashes[count], self.header.exported_at, &key);
        let mut writer = Writer::new(&Header { head, public_key: key.public(), ..self.header });
        self.events.iter().zip(&hashes[1..]).for_each(|(event, hash)| writer.event(event, *hash));
        report(&writer.finish())
    }

    #[track_caller]
    fn assert_caught(&self, problem: &str, fault: impl FnOnce(&mut Self)) {
        let mut log = self.clone();
        fault(&mut log);
        let report = log.signed_report();
        let problems = row(&report, self.request).problems.join(" ");
        assert!(!report.is_ok() && problems.contains(problem), "{problems}");
    }
}

#[tokio::test]
async fn faulty_approvals_are_caught() {
    let scene = break_glass_fixture().await;
    let (cast, log) = (&scene.cast, Log::new(&scene, scene.run_approved().await).await);
    let intact = row(&log.clone().signed_report(), log.request);
    assert_eq!(intact.check, CheckResult::Passed, "{intact:?}");
    assert_eq!(intact.approvers, ["Ana (SRE, tech-lead at the time)", "Cy (platform at the time)"]);

    log.assert_caught("Production Deploy Gate still needed 1 approval", |log| {
        log.remove("request.reviewed");
        log.edit_counted(|counted| counted.truncate(1));
    });
    log.assert_caught("still needed 1 approval", |log| log.edit_counted(|counted| counted[1] = counted[0].clone()));
    log.assert_caught("Cy counted without having approved", |log| log.remove("request.reviewed"));
    log.assert_caught("The requester counted for Production Deploy Gate", |log| {
        log.event("request.opened").actor = Some(cast.cy.member);
        log.evidence("request.opened")["request"]["requester"] = json!(cast.cy.member);
    });
    log.assert_caught("didn't open the request", |log| log.event("request.opened").actor = Some(cast.bo.member));
    log.assert_caught("teams or roles of Cy differ", |log| {
        log.edit_counted(|counted| counted[1]["teams"] = json!([cast.sre]))
    });
    log.assert_caught("1 approval from SRE", |log| log.events.retain(|event| event.kind != "team.changed"));
    log.assert_caught("The digest isn't", |log| {
        log.evidence("request.claimed")["digest"] = json!(governance::Digest::compute("x"))
    });
    log.assert_caught("claimed twice", |log| log.events.push(log.events[log.position("request.claimed")].clone()));
    log.assert_caught("claimed while it wasn't approved", |log| log.remove("request.approved"));
    log.assert_caught("which wasn't making it", |log| {
        let change = log.events.iter().find(|event| event.kind == "binding.created").unwrap().clone();
        log.events.push(SealedEntry { request: Some(log.request), ..change });
    });
    log.assert_caught("never opened", |log| log.remove("request.opened"));
    log.assert_caught("aren't those of the request", |log| log.evidence("request.claimed")["quorums"] = json!([]));
    log.assert_caught("doesn't define version 1", |log| log.events.retain(|event| event.kind != "policy.created"));
    log.assert_caught("with an API token", |log| log.event("request.reviewed").token = Some(uuid::Uuid::nil().into()));
    log.assert_caught("Cy approved in Slack", |log| log.event("request.reviewed").detail["via"] = json!("slack"));
    log.assert_caught("Cy approved for Bo without a delegation", |log| {
        log.event("request.reviewed").detail["onBehalfOf"] = json!({ "id": cast.bo.member, "name": "Bo" });
    });
    for kind in ["request.opened", "request.approved", "request.claimed"] {
        log.assert_caught("The evidence is missing", |log| *log.evidence(kind) = json!({}));
    }
}

#[tokio::test]
async fn older_process_can_claim_without_evidence_only_during_the_upgrade() {
    let scene = break_glass_fixture().await;
    let mut log = Log::new(&scene, scene.run_approved().await).await;
    log.events.insert(0, SealedEntry { detail: Value::Null, ..log.events[0].clone() });
    *log.evidence("request.claimed") = json!({});
    assert_eq!(row(&log.clone().signed_report(), log.request).check, CheckResult::NotCheckable);
    log.assert_caught("The evidence is missing", |log| log.event("request.approved").at += chrono::TimeDelta::hours(1));
}

#[tokio::test]
async fn bypass_needs_an_active_session_of_the_requester() {
    let scene = break_glass_fixture().await;
    let (ana, session) = (&scene.cast.ana, scene.start(&scene.cast.ana).await);
    let id = scene.deploy(ana).await.id;
    scene.claim(ana, id).await.unwrap();
    scene.revoke(ana, session.id).await.unwrap();
    let log = Log::new(&scene, id).await;
    assert_eq!(row(&log.clone().signed_report(), id).check, CheckResult::Passed);
    let problem = "No active break-glass session";
    log.assert_caught(problem, |log| log.events.retain(|event| event.kind != "break_glass.started"));
    log.assert_caught(problem, |log| {
        log.events.retain(|event| event.kind != "request.approved" || event.session.is_some())
    });
    log.assert_caught(problem, |log| log.events.retain(|event| event.kind != "member.changed"));
    log.assert_caught(problem, |log| log.event("request.claimed").at += chrono::TimeDelta::hours(1));
    log.assert_caught(problem, |log| log.event("request.opened").actor = Some(scene.cast.el.member));
    log.assert_caught(problem, |log| {
        let claim = log.events.remove(log.position("request.claimed"));
        log.events.push(claim);
    });
}

#[tokio::test]
async fn weaker_policy_is_found_without_the_verdict_of_the_server() {
    let scene = break_glass_fixture().await;
    scene.save_gate(scene.gate_id().await, |policy| policy.quorum = Default::default()).await.unwrap();
    let mut log = Log::new(&scene, uuid::Uuid::nil().into()).await;
    let saved = log.events.iter_mut().find(|event| event.kind == "policy.changed").unwrap();
    saved.detail["evidence"]["summary"]["effect"] = json!("same");
    log.request = saved.request.unwrap();
    log.assert_caught("but no claim", |log| {
        ["request.claimed", "request.succeeded"].into_iter().for_each(|kind| log.remove(kind))
    });
    for (problem, kind) in [("a second result", "request.succeeded"), ("which wasn't making it", "policy.changed")] {
        log.assert_caught(problem, |log| log.events.push(log.events[log.position(kind)].clone()));
    }
    assert_eq!(log.clone().signed_report().weaker_periods().len(), 1);

    log.evidence("policy.changed")["changes"][0]["definition"]["laterField"] = json!(true);
    assert!(log.signed_report().verdict().contains("update this command"));
}

#[tokio::test]
async fn changes_of_an_older_process_fail_no_request_and_count_as_weaker() {
    let scene = break_glass_fixture().await;
    let id = scene.run_approved().await;
    policies::archive(&scene.world.system, &scene.cast.di, scene.gate_id().await, "")
        .approved(&scene.world.system, &scene.cast.di)
        .await
        .unwrap();
    let mut log = Log::new(&scene, id).await;
    for event in
        log.events.iter_mut().filter(|event| ["team.changed", "policy.archived"].contains(&event.kind.as_str()))
    {
        event.detail.as_object_mut().unwrap().remove("evidence");
    }
    log.assert_caught("teams or roles of Ana differ", |_| {});

    log.events.insert(0, SealedEntry { detail: Value::Null, ..log.events[0].clone() });
    let upgraded = log.signed_report();
    assert_eq!((row(&upgraded, id).check, upgraded.weaker_periods().len()), (CheckResult::NotCheckable, 1));
}

#[tokio::test]
async fn older_binding_is_restored_by_a_wider_one() {
    // The events are the creation, a binding, its removal, a new version and the wider binding.
    let cases: [(&str, &[usize]); 5] = [
        ("Releases", &[1, 2]),
        ("Deploys", &[0, 2]),
        ("Deploys", &[0, 1, 2]),
        ("Deploys", &[0, 1, 2, 3]),
        ("Deploys", &[0, 1, 2, 3, 4]),
    ];
    for (name, older) in cases {
        let scene = break_glass_fixture().await;
        let (system, di) = (&scene.world.system, &scene.cast.di);
        // No other policy protects this action, so none replaces this one.
        let policy = |name, scope| json!({ "name": name, "scope": scope, "actions": ["rollback.execute"] });
        let id = policies::create(system, di, &body(policy("Deploys", "environment")), None).await.unwrap().id;
        let narrow = body(json!({ "policy": id, "environment": "api/staging" }));
        bindings::bind(system, di, &narrow, "", None).await.unwrap();
        bindings::unbind(system, di, policies::show(system, di, id).await.unwrap().bindings[0].id, "")
            .approved(system, di)
            .await
            .unwrap();
        policies::save(system, di, id, &body(json!({ "policy": policy(name, "project") })), None)
            .approved(system, di)
            .await
            .unwrap();
        scene.advance_minutes(1);
        bindings::bind(system, di, &body(json!({ "policy": id, "project": "api" })), "", None).await.unwrap();

        let mut log = Log::new(&scene, uuid::Uuid::nil().into()).await;
        log.make_older(older);
        let report = log.signed_report();
        let lengths = report.weaker_periods().iter().map(|one| one.until.map(|until| (until - one.from).num_minutes()));
        assert_eq!(Vec::from_iter(lengths), [Some(1)], "{older:?}");
    }
}

#[tokio::test]
async fn period_of_a_policy_that_an_older_release_renamed_is_uncertain() {
    for (name, reuses_name) in [("Deploys", false), ("Releases", false), ("Releases", true)] {
        let scene = break_glass_fixture().await;
        let (system, di) = (&scene.world.system, &scene.cast.di);
        let policy = |name, action| json!({ "name": name, "scope": "project", "actions": [action] });
        let create = async || {
            let id = policies::create(system, di, &body(policy("Deploys", "release.deploy")), None).await.unwrap().id;
            bindings::bind(system, di, &body(json!({ "policy": id, "project": "api" })), "", None).await.unwrap();
            id
        };
        let id = create().await;
        bindings::unbind(system, di, policies::show(system, di, id).await.unwrap().bindings[0].id, "")
            .approved(system, di)
            .await
            .unwrap();
        policies::save(system, di, id, &body(json!({ "policy": policy(name, "manifest.apply") })), None)
            .approved(system, di)
            .await
            .unwrap();
        if reuses_name {
            create().await;
        }
        let mut log = Log::new(&scene, uuid::Uuid::nil().into()).await;
        log.make_older(&[0, 1, 2]);
        let saved = log.events.iter_mut().rfind(|event| event.kind == "policy.changed").unwrap();
        saved.detail.as_object_mut().unwrap().remove("evidence");
        let report = log.signed_report();
        let [period] = report.weaker_periods() else { panic!("{:?}", report.weaker_periods()) };
        let is_renamed = name != "Deploys";
        assert_eq!((period.until, period.uncertain, period.change.contains("renamed")), (None, is_renamed, is_renamed));
    }
}

#[tokio::test]
async fn policy_that_an_older_process_unbound_is_lifted_for_a_move() {
    let gate = gate_with_frozen_staging().await;
    let (world, system, di) = (&gate.world, gate.system(), &gate.cast.di);
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let (policy, binding) = first_binding(world, &gate.cast).await;
    bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
    gate.change(shop_in("api/staging")).await.unwrap();
    let version = json!({ "name": "Deploys", "scope": "environment", "actions": ["manifest.apply"], "quorum": { "minApprovals": 2 } });
    policies::save(system, di, policy, &body(json!({ "policy": version })), None).approved(system, di).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    bind_deploys(&gate, policy, "api/production").await;
    // The older process writes only the unbinding, or has also created the policy.
    for older in [&[2][..], &[0, 1, 2]] {
        let mut log = Log::read(system, di, uuid::Uuid::nil().into()).await;
        log.make_older(older);
        let report = log.signed_report();
        let [unbound, moved] = report.weaker_periods() else { panic!("{:?}", report.weaker_periods()) };
        assert_eq!((unbound.until, moved.until), (Some(moved.from), None));
    }
}

#[tokio::test]
async fn version_of_an_older_process_is_a_loss_unless_it_was_a_draft() {
    for (first_name, saves_again) in [("Deploys", false), ("Draft", false), ("Deploys", true)] {
        let scene = break_glass_fixture().await;
        let (system, di) = (&scene.world.system, &scene.cast.di);
        let policy = |name, approvals| json!({ "name": name, "scope": "project", "actions": ["release.deploy"], "quorum": { "minApprovals": approvals } });
        let id = policies::create(system, di, &body(policy(first_name, 3)), None).await.unwrap().id;
        policies::save(system, di, id, &body(json!({ "policy": policy("Deploys", 2) })), None)
            .approved(system, di)
            .await
            .unwrap();
        bindings::bind(system, di, &body(json!({ "policy": id, "project": "api" })), "", None).await.unwrap();
        if saves_again {
            policies::save(system, di, id, &body(json!({ "policy": policy("Deploys", 1) })), None)
                .approved(system, di)
                .await
                .unwrap();
        }
        let mut log = Log::new(&scene, uuid::Uuid::nil().into()).await;
        // The last version's rules come late, as in the next baseline.
        let mut late = log.events.iter().rfind(|event| event.kind == "policy.changed").unwrap().clone();
        late.detail["evidence"].as_object_mut().unwrap().retain(|name, _| name == "changes");
        let first = usize::from(first_name == "Deploys");
        log.make_older(&Vec::from_iter(first..first + 2 + usize::from(saves_again)));
        log.events.push(late);
        assert_eq!(log.signed_report().weaker_periods().len(), usize::from(saves_again), "{first_name}");
    }
}

#[tokio::test]
async fn edited_or_filtered_export_passes_nothing() {
    let scene = break_glass_fixture().await;
    scene.run_approved().await;
    let edited = String::from_utf8(export(&scene.world.system, &scene.cast.di, AuditFilter::default()).await)
        .unwrap()
        .replace("checkout", "payments");
    let filtered = export(
        &scene.world.system,
        &scene.cast.di,
        AuditFilter { project: Some("api".into()), ..AuditFilter::default() },
    )
    .await;
    for (file, problem) in [(edited.into_bytes(), "isn't intact"), (filtered, "without filters")] {
        let report = report(&file);
        assert!(!report.is_ok() && report.rows().next().is_none());
        assert!(ReportFormat::ALL.iter().all(|format| written(&report, *format).contains(problem)));
    }
}

#[tokio::test]
async fn requests_and_approvals_without_access_are_caught() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let policy = json!({ "name": "Anyone", "scope": "organization", "actions": ["cluster.restart"], "quorum": { "minApprovals": 1 } });
    service::policies::create(system, &cast.di, &super::body(policy), None).await.unwrap();
    let binding = super::body(json!({ "policy": "Anyone", "organization": true }));
    service::bindings::bind(system, &cast.di, &binding, "", None).await.unwrap();
    let access = &super::body(json!({ "mode": "restricted", "grants": [{ "team": "SRE", "level": "request" }] }));
    let set = async |digest| {
        service::resource_access::set(
            system,
            &cast.di,
            cast.eu_1.into(),
            access,
            &service::policies::ChangeReason::new("", digest),
        )
        .await
    };
    super::confirmed(set).await.unwrap();
    let id = scene.open(&cast.ana, "cluster.restart", json!({ "cluster": "eu-1" })).await;
    scene.approve(&cast.bo, id).await;
    let log = Log::new(&scene, id).await;
    assert_eq!(row(&log.clone().signed_report(), id).check, CheckResult::Passed);
    let grant_to = |team| {
        move |log: &mut Log| {
            let change = log.events.iter_mut().rfind(|event| event.kind == "organization.changed").unwrap();
            assert!(change.prominent);
            change.detail["evidence"]["changes"][0]["access"]["grants"][0]["to"]["team"] = json!(team);
        }
    };
    log.assert_caught("Ana opened it without access", grant_to(cast.platform));
    log.assert_caught("Bo counted for Anyone, but couldn't approve", grant_to(cast.security));
}
