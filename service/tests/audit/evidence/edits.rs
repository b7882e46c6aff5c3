//! Every event that records an edit names the changed fields with their old and new values, and holds no secret.

use super::company::{Company, needs_team};
use super::undo::{at, closing};
use super::{body, confirmed};
use crate::support::changes::Approved;
use governance::event::EventKind as K;
use governance::policy::Mode;
use governance::wire::events::EventView;
use serde_json::json;
use service::accounts::code_hosts;
use service::audit::{self, AuditFilter};
use service::directory::{clusters, erasure, org_roles, organization, projects, teams};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{actions, bindings, cluster_gates, executors, policies, schedules, service_accounts, webhooks};
use std::collections::BTreeSet;

/// Stands in the path of every URL.
const PATH: &str = "hidden-path";

struct Edits {
    company: Company,
    checked: BTreeSet<K>,
    secrets: Vec<String>,
}

impl Edits {
    async fn events(&self, kinds: Vec<K>) -> Vec<EventView> {
        let filter = AuditFilter { kinds, ..AuditFilter::default() };
        let page = PageRequest { after: None, limit: Some(200) };
        audit::list(self.company.system(), &self.company.cast.di, &filter, &page).await.unwrap().items
    }

    /// Checks that the newest event of this kind says each of these, as the log's page shows it.
    async fn expect(&mut self, kind: K, parts: &[&str]) {
        let event = self.events(vec![kind]).await.swap_remove(0);
        let said =
            format!("{} {}", event.sentence, event.policy_change().map(|change| change.line()).unwrap_or_default());
        for part in parts {
            assert!(said.contains(part), "{} lacks `{part}`: {said}", kind.key());
        }
        self.checked.insert(kind);
    }

    async fn edit_resources(&mut self) {
        let (system, cast) = (&self.company.system().clone(), &self.company.cast.clone());
        let project = body(json!({ "slug": "store", "name": "Store", "aliases": ["acme/shop"] }));
        projects::update(system, &cast.di, cast.api, project).await.unwrap();
        self.expect(
            K::ProjectChanged,
            &["slug of the project from api to store", "to Store", "added the other name acme/shop"],
        )
        .await;

        let environment = json!({ "name": "main", "countsAs": "production", "labels": { "tier": "one" } });
        self.company.edit_environment(cast.production, environment).await;
        let parts = ["name of the environment from production to main", "count as production", "off the cluster eu-1"];
        self.expect(K::EnvironmentChanged, &parts).await;
        self.company.edit_environment(cast.production, json!({ "name": "main", "labels": { "tier": "two" } })).await;
        self.expect(K::EnvironmentLabelled, &["tier from one to two"]).await;

        for (slug, environment) in [("eu-1", "staging"), ("eu-2", "qa")] {
            let cluster = json!({ "slug": slug, "name": slug, "environment": environment, "labels": { "zone": slug } });
            clusters::update(system, &cast.di, cast.eu_1, body(cluster), &ChangeReason::default()).await.unwrap();
        }
        let parts = [
            "slug of the cluster from eu-1 to eu-2",
            "name of the cluster from eu-1 to eu-2",
            "count as qa instead of staging",
        ];
        self.expect(K::ClusterChanged, &parts).await;
        self.expect(K::ClusterLabelled, &["zone from eu-1 to eu-2"]).await;
        for mode in ["observe", "enforce"] {
            cluster_gates::update(system, &cast.di, cast.eu_1, body(json!({ "mode": mode })), "").await.unwrap();
        }
        self.expect(K::ClusterGateChanged, &["Mode: enforce (was: observe)"]).await;
    }

    async fn edit_people(&mut self) {
        let (system, cast) = (&self.company.system().clone(), &self.company.cast.clone());
        self.company.send_invitation("gus@example.com", "SRE").await;
        self.expect(K::MemberInvited, &["invited a member as member, in the team SRE"]).await;
        self.company.edit_member(cast.el.member, json!({ "name": "Eleanor" })).await;
        self.expect(K::MemberChanged, &["renamed El to Eleanor"]).await;

        let team = json!({ "name": "Reliability", "members": [cast.ana.member] });
        confirmed(async |yes| teams::update(system, &cast.di, cast.sre, body(team.clone()), yes).await).await.unwrap();
        self.expect(K::TeamChanged, &["SRE to Reliability", "removed Bo"]).await;

        let role = |name: &str, permission: &str| body(json!({ "name": name, "permissions": [permission] }));
        let id = org_roles::create(system, &cast.di, role("readers", "audit.read"), None).await.unwrap().id;
        org_roles::update(system, &cast.di, id.into(), role("watchers", "security.alerts"), None).await.unwrap();
        self.expect(K::OrgRoleChanged, &["readers to watchers", "audit.read", "security.alerts"]).await;

        let account = |team: &str, scope: &str| json!({ "name": "Builds", "team": team, "scopes": [scope] });
        let created = service_accounts::create(system, &cast.di, body(account("platform", "requests.read")), &[], None);
        let id = created.await.unwrap().id.into();
        service_accounts::change(system, &cast.di, id, &body(account("security", "requests.open"))).await.unwrap();
        self.expect(
            K::ServiceAccountChanged,
            &["from platform", "put security", "from requests.read to requests.open"],
        )
        .await;

        let settings =
            json!({ "name": "Initech", "timezone": "Asia/Tokyo", "requestTtlHours": 48, "approvalTtlHours": 12 });
        organization::update(system, &cast.di, body(settings), "").await.unwrap();
        let said =
            Vec::from_iter(self.events(vec![K::OrganizationChanged]).await.into_iter().map(|event| event.sentence));
        for part in ["Acme to Initech", "UTC to Asia/Tokyo", "168 to 48"] {
            assert!(said.concat().contains(part), "{part}: {said:?}");
        }
        self.checked.insert(K::OrganizationChanged);
    }

    async fn edit_receivers(&mut self) {
        let (system, di) = (&self.company.system().clone(), &self.company.cast.di.clone());
        let url = |host: &str| format!("https://{host}.example.com/{PATH}?key={PATH}");
        let webhook = |host: &str, events: &str| json!({ "name": "Hook", "url": url(host), "events": [events] });
        let created = webhooks::create(system, di, body(webhook("old", "policy.*")), None).await.unwrap();
        webhooks::change(system, di, created.webhook.id, &body(webhook("new", "request.*"))).await.unwrap();
        let hosts = "from one at old.example.com to one at new.example.com";
        self.expect(K::WebhookChanged, &[hosts, "from policy.* to request.*"]).await;
        self.secrets.push(json!(created)["secret"].as_str().unwrap().to_owned());

        let executor = json!({ "project": "store", "url": url("old"), "timeLimitMinutes": 30 });
        let created = executors::create(system, di, body(executor), None).await.unwrap();
        let change =
            json!({ "url": url("new"), "actions": ["release.deploy"], "timeLimitMinutes": 5, "enabled": true });
        executors::change(system, di, created.executor.id, &body(change)).await.unwrap();
        let parts = [hosts, "Deploy instead of all approved requests", "from 30 minutes to 5 minutes"];
        self.expect(K::ExecutorChanged, &parts).await;
        self.secrets.push(json!(created)["secret"].as_str().unwrap().to_owned());
    }

    async fn edit_rules(&mut self) {
        let (system, di) = (&self.company.system().clone(), &self.company.cast.di.clone());
        let action = |description: &str, kind: &str| {
            let schema = json!({ "type": kind });
            body(
                json!({ "key": "db.migrate", "name": "Migrate", "description": description, "risk": "high", "targets": ["environment"], "payloadSchema": schema }),
            )
        };
        actions::create(system, di, &action("Old text", "object")).await.unwrap();
        actions::change(system, di, "db.migrate".parse().unwrap(), &action("New text", "array")).await.unwrap();
        self.expect(K::ActionChanged, &["from “Old text” to “New text”", r#""object""#, r#""array""#]).await;

        // Many windows must not push another field out of the sentence.
        schedules::save(system, di, None, &body(closing(&[(22, 23)], at("store/main", "observe")))).await.unwrap();
        let id = schedules::list(system, di).await.unwrap()[0].id;
        let hours = Vec::from_iter((1..15).map(|hour| (hour, hour + 1)));
        schedules::save(system, di, Some(id), &body(closing(&hours, at("store/main", "enforce")))).await.unwrap();
        let sentence = self.events(vec![K::ScheduleChanged]).await.swap_remove(0).sentence;
        assert!(sentence.contains("store / main: enforce (was: observe)") && sentence.contains("22:00"), "{sentence}");
        self.checked.insert(K::ScheduleChanged);

        let mut policy = needs_team("Releases", "environment", "platform");
        let (id, binding) = self.company.bind(policy.clone(), json!({ "environment": "store/main" })).await;
        policy["quorum"]["minApprovals"] = 2.into();
        policies::save(system, di, id, &body(json!({ "policy": policy })), None).approved(system, di).await.unwrap();
        self.expect(K::PolicyChanged, &["Approvals: 2 (was: 1)"]).await;
        bindings::set_mode(system, di, binding, Mode::Observe, "").approved(system, di).await.unwrap();
        self.expect(K::BindingChanged, &["from enforced to test mode for store / main"]).await;
    }
}

#[tokio::test]
async fn every_kind_of_edit_names_its_fields_and_holds_no_secret_or_path() {
    let mut edits = Edits { company: Company::new().await, checked: BTreeSet::new(), secrets: vec![PATH.into()] };
    edits.edit_resources().await;
    edits.edit_people().await;
    edits.edit_receivers().await;
    edits.edit_rules().await;

    let of_edits = K::ALL.iter().copied().filter(|kind| kind.key().ends_with("changed") || *kind == K::MemberInvited);
    assert_eq!(edits.checked, of_edits.collect(), "a new kind of edit needs a step in this test");
    let log = json!(edits.events(Vec::new()).await).to_string();
    for secret in &edits.secrets {
        assert!(!log.contains(secret), "{secret}");
    }
}

#[tokio::test]
async fn erasure_removes_a_person_from_old_and_new_values() {
    let edits = Edits { company: Company::new().await, checked: BTreeSet::new(), secrets: Vec::new() };
    let (company, cast) = (&edits.company, &edits.company.cast);
    let system = company.system();
    company.edit_member(cast.el.member, json!({ "name": "Eleanor Rigby" })).await;
    for name in [json!("first-handle"), json!("second-handle"), json!(null)] {
        code_hosts::set(system, &cast.el, &body(json!({ "github": name }))).await.unwrap();
    }
    for name in ["Sandbox of Eleanor Rigby", "Sandbox"] {
        projects::update(system, &cast.di, cast.api, body(json!({ "slug": "api", "name": name }))).await.unwrap();
    }
    let personal = ["first-handle", "second-handle", "Rigby"];
    let log = async || json!(edits.events(Vec::new()).await).to_string();
    assert!(
        log().await.contains(
            "removed their name at GitHub, which was first-handle; set their name at GitHub to second-handle"
        )
    );

    company.world.deactivate(&cast.di, cast.el.member).await;
    let request = body(json!({ "memberName": "Eleanor Rigby", "reason": "Left" }));
    erasure::erase(system, &cast.di, cast.el.member, &request).await.unwrap();
    let log = log().await;
    assert_eq!(personal.map(|text| log.contains(text)), [false; 3], "{log}");
    assert!(log.contains("from Sandbox of Erased person 1 to Sandbox"), "{log}");
    assert!(company.report(|_| {}).await.is_ok());
}
