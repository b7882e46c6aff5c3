//! Plays random months with renames, deletions, reused names, pipelines, sessions and recorded outages. Every filter of
//! the log and the report must then give what a plain list gives, which the test keeps without reading the log.

use super::company::{Company, exception_fields};
use super::{body, export};
use crate::break_glass::expect_active;
use chrono::TimeDelta;
use governance::event::EventKind as K;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::{Action, Scope};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use service::audit::{self, AuditFilter};
use service::directory::{clusters, environments, projects};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::requests::gated;
use service::{Caller, break_glass};
use std::collections::BTreeSet;
use uuid::Uuid;

const SCOPES: [Scope; 3] = [Scope::Project, Scope::Environment, Scope::Cluster];

/// Few enough that they're reused.
const fn names(scope: Scope) -> [&'static str; 3] {
    match scope {
        Scope::Project => ["api", "tools", "shop"],
        Scope::Cluster => ["eu-1", "us-1", "ap-1"],
        _ => ["production", "staging", "main"],
    }
}

/// A project, an environment or a cluster.
#[derive(Clone, Debug)]
struct Item {
    scope: Scope,
    id: Uuid,
    /// The current one comes last.
    names: Vec<&'static str>,
    project: Option<Uuid>,
    cluster: Option<Uuid>,
    is_deleted: bool,
}

impl Item {
    fn new(scope: Scope, id: Uuid, name: &'static str, project: Option<Uuid>, cluster: Option<Uuid>) -> Self {
        Self { scope, id, names: vec![name], project, cluster, is_deleted: false }
    }

    fn name(&self) -> &'static str {
        self.names[self.names.len() - 1]
    }

    /// Returns its own ID, and those of what contains it.
    fn ids(&self) -> BTreeSet<Uuid> {
        [Some(self.id), self.project, self.cluster].into_iter().flatten().collect()
    }
}

struct Deployment {
    id: RequestId,
    targets: BTreeSet<Uuid>,
    people: BTreeSet<Uuid>,
    is_bypassed: bool,
}

struct Session {
    id: BreakGlassSessionId,
    reason: String,
    /// `None` stands for the organization.
    scope: Vec<Option<Uuid>>,
    /// [`Item::ids`] of everything that existed while it was active.
    existing: BTreeSet<BTreeSet<Uuid>>,
    starts: usize,
    is_recorded: bool,
    is_justified: bool,
}

impl Session {
    fn covers(&self, targets: &BTreeSet<Uuid>) -> bool {
        let is_covered = |ids: &BTreeSet<Uuid>| self.scope.iter().any(|place| place.is_none_or(|id| ids.contains(&id)));
        self.existing.iter().any(|ids| is_covered(ids) && !ids.is_disjoint(targets))
    }
}

struct Month {
    company: Company,
    pipeline: Caller,
    random: StdRng,
    items: Vec<Item>,
    deployments: Vec<Deployment>,
    sessions: Vec<Session>,
    active: Option<Session>,
}

impl Month {
    async fn play(seed: u64) -> Self {
        let company = Company::new().await;
        company.edit_member(company.cast.cy.member, json!({ "orgRoles": ["member", "auditor"] })).await;
        let pipeline = company.create_pipeline("Deployments").await;
        let cast = &company.cast;
        // The list knows only names, so the cluster must not count as production.
        let plain = body(json!({ "slug": "eu-1", "name": "eu-1" }));
        clusters::update(company.system(), &cast.di, cast.eu_1, plain, &ChangeReason::default()).await.unwrap();
        let items = vec![
            Item::new(Scope::Project, cast.api.0, "api", None, None),
            Item::new(Scope::Cluster, cast.eu_1.0, "eu-1", None, None),
            Item::new(Scope::Environment, cast.staging.0, "staging", Some(cast.api.0), None),
            Item::new(Scope::Environment, cast.production.0, "production", Some(cast.api.0), Some(cast.eu_1.0)),
        ];
        let random = StdRng::seed_from_u64(seed);
        let mut month = Self { company, pipeline, random, items, deployments: vec![], sessions: vec![], active: None };

        for day in 0..30 {
            if day % 4 == 1 {
                month.start_session().await;
            }
            for _ in 0..4 {
                month.step().await;
                let existing = month.existing();
                if let Some(session) = &mut month.active {
                    session.existing.extend(existing);
                }
            }
            month.end_session().await;
            if day % 7 == 3 {
                month.record_outage().await;
            }
            month.company.pass(TimeDelta::days(1));
        }
        month
    }

    fn existing(&self) -> BTreeSet<BTreeSet<Uuid>> {
        self.items.iter().filter(|item| !item.is_deleted).map(Item::ids).collect()
    }

    fn pick(&mut self, scope: Scope) -> Option<Item> {
        let all = Vec::from_iter(self.items.iter().filter(|item| item.scope == scope && !item.is_deleted));
        all.choose(&mut self.random).map(|item| (*item).clone())
    }

    fn free_name(&mut self, scope: Scope, project: Option<Uuid>) -> Option<&'static str> {
        let name = *names(scope).choose(&mut self.random)?;
        let has_it = |item: &Item| !item.is_deleted && item.project == project && item.name() == name;
        (!self.items.iter().any(has_it)).then_some(name)
    }

    async fn step(&mut self) -> Option<()> {
        let scope =
            *[Scope::Project, Scope::Environment, Scope::Environment, Scope::Cluster].choose(&mut self.random)?;
        match self.random.random_range(0..12) {
            0..=2 => self.create(scope).await,
            3..=5 => self.edit(scope).await,
            6 => self.delete(scope).await,
            7 if self.active.is_some() => self.widen_session().await,
            _ => self.deploy().await,
        }
    }

    async fn create(&mut self, scope: Scope) -> Option<()> {
        let project = if scope == Scope::Environment { Some(self.pick(Scope::Project)?.id) } else { None };
        let cluster = project.and_then(|_| self.pick(Scope::Cluster));
        let name = self.free_name(scope, project)?;
        let (world, di) = (&self.company.world, &self.company.cast.di);
        let id = match (scope, project) {
            (_, Some(project)) => {
                world.create_environment(di, &project.to_string(), name, cluster.as_ref().map(Item::name)).await.0
            }
            (Scope::Project, _) => world.create_project(di, name).await.0,
            _ => world.create_cluster(di, name, None).await.0,
        };
        self.items.push(Item::new(scope, id, name, project, cluster.map(|cluster| cluster.id)));
        Some(())
    }

    /// Renames something. An environment also moves to a random cluster.
    async fn edit(&mut self, scope: Scope) -> Option<()> {
        let item = self.pick(scope)?;
        let name = self.free_name(scope, item.project).unwrap_or(item.name());
        let cluster = item.project.and_then(|_| self.pick(Scope::Cluster)).map(|cluster| cluster.id);
        let (system, di) = (self.company.system(), &self.company.cast.di);
        let named = json!({ "slug": name, "name": name });
        match scope {
            Scope::Project => drop(projects::update(system, di, item.id.into(), body(named)).await.unwrap()),
            Scope::Cluster => {
                drop(clusters::update(system, di, item.id.into(), body(named), &ChangeReason::default()).await.unwrap())
            }
            _ => self.company.edit_environment(item.id.into(), json!({ "name": name, "cluster": cluster })).await,
        }
        let item = self.items.iter_mut().find(|other| other.id == item.id)?;
        item.names.push(name);
        item.cluster = cluster;
        Some(())
    }

    async fn delete(&mut self, scope: Scope) -> Option<()> {
        let id = self.pick(scope)?.id;
        let is_host = self.items.iter().any(|item| !item.is_deleted && item.cluster == Some(id));
        let (system, di) = (self.company.system(), &self.company.cast.di);
        match scope {
            Scope::Project => drop(gated::delete_project(system, di, id.into(), "Retired").await.unwrap()),
            Scope::Cluster if is_host => return None,
            Scope::Cluster => clusters::delete(system, di, id.into()).await.unwrap(),
            _ => drop(environments::delete(system, di, id.into(), "").await.unwrap()),
        }
        for item in self.items.iter_mut().filter(|item| item.ids().contains(&id)) {
            item.is_deleted = true;
        }
        Some(())
    }

    /// Where Di's session covers the target, Di deploys through a freeze.
    async fn deploy(&mut self) -> Option<()> {
        let environment = self.pick(Scope::Environment)?;
        let targets = environment.ids();
        let scope = self.active.iter().flat_map(|session| &session.scope);
        let is_bypassed = scope.copied().any(|place| place.is_none_or(|id| targets.contains(&id)));
        let (company, cast) = (&self.company, &self.company.cast);
        let callers = [
            (&cast.el, None),
            (&self.pipeline, None),
            (&self.pipeline, Some(&cast.el)),
            (&self.pipeline, Some(&cast.ana)),
        ];
        let (by, starter) = if is_bypassed { (&cast.di, None) } else { *callers.choose(&mut self.random)? };

        if is_bypassed {
            gated::freeze(company.system(), &cast.di, environment.id.into(), "Incident").await.unwrap();
        }
        let path = format!("{}/{}", environment.project?, environment.name());
        let address = starter.map(|starter| format!("{}@example.com", starter.name.to_lowercase()));
        let id = company.deploy_as(by, address.as_deref(), &path, &[]).await;
        if is_bypassed {
            gated::unfreeze(company.system(), &cast.di, environment.id.into(), "Over").await.unwrap();
        }

        let people = [Some(by), starter].into_iter().flatten().map(|person| person.member.0).collect();
        self.deployments.push(Deployment { id, targets, people, is_bypassed });
        Some(())
    }

    /// Returns a random place, and the scope of a session for it.
    fn pick_scope(&mut self) -> (Option<Uuid>, Value) {
        let scope = *[&SCOPES[..], &SCOPES, &[Scope::Organization]].concat().choose(&mut self.random).unwrap();
        match self.pick(scope) {
            Some(item) => (Some(item.id), json!({ format!("{scope}s"): [item.id] })),
            None => (None, json!({ "organization": true })),
        }
    }

    fn new_session(
        &mut self,
        id: BreakGlassSessionId,
        reason: String,
        place: Option<Uuid>,
        is_recorded: bool,
    ) -> Session {
        let is_justified = self.random.random_bool(0.4);
        Session { id, reason, scope: vec![place], existing: self.existing(), starts: 1, is_recorded, is_justified }
    }

    async fn start_session(&mut self) {
        let (place, scope) = self.pick_scope();
        let reason = format!("Incident {} of the month", self.sessions.len());
        let start = json!({ "reason": reason, "actions": ["release.deploy"], "scope": scope, "minutes": 60, "understood": true });
        let started = break_glass::start(self.company.system(), &self.company.cast.di, &body(start), None).await;
        self.active = Some(self.new_session(expect_active(started.unwrap()).id, reason, place, false));
    }

    async fn widen_session(&mut self) -> Option<()> {
        let (place, scope) = self.pick_scope();
        let session = self.active.as_mut()?;
        let addition = body(json!({ "reason": "It spreads further", "scope": scope, "understood": true }));
        // It's refused if it adds nothing.
        break_glass::add_to_session(self.company.system(), &self.company.cast.di, session.id, &addition, None)
            .await
            .ok()?;
        session.scope.push(place);
        session.starts += 1;
        Some(())
    }

    async fn end_session(&mut self) {
        let Some(session) = self.active.take() else { return };
        break_glass::revoke(self.company.system(), &self.company.cast.di, session.id, &body(json!({}))).await.unwrap();
        self.review(session).await;
    }

    async fn record_outage(&mut self) {
        let (place, scope) = self.pick_scope();
        let reason = format!("Outage {} of the month", self.sessions.len());
        let system = self.company.system();
        let at = system.now().to_rfc3339();
        let outage =
            json!({ "reason": reason, "actions": ["release.deploy"], "scope": scope, "from": at, "until": at });
        let id = break_glass::record_later(system, &self.company.cast.di, &body(outage), None).await.unwrap().id;
        let session = self.new_session(id, reason, place, true);
        self.review(session).await;
    }

    async fn review(&mut self, session: Session) {
        let review = body(json!({ "account": "We looked into it.", "justified": session.is_justified }));
        break_glass::review(self.company.system(), &self.company.cast.cy, session.id, &review).await.unwrap();
        self.sessions.push(session);
    }

    /// Reads all pages, and returns the sequence numbers, and the events about deployments and sessions.
    async fn log(&self, filter: &AuditFilter) -> (Vec<i64>, Vec<(K, Uuid)>) {
        let mut events = Vec::new();
        let mut page = PageRequest { after: None, limit: Some(23) };
        loop {
            let found = audit::list(self.company.system(), &self.company.cast.di, filter, &page).await.unwrap();
            events.extend(found.items);
            page.after = found.next;
            if page.after.is_none() {
                break;
            }
        }

        let mut lines = Vec::from_iter(events.iter().filter_map(|event| match event.kind? {
            kind @ (K::RequestOpened | K::RequestSucceeded | K::BreakGlassBypassed) => {
                event.subject.contains("release.deploy").then_some((kind, event.request.as_ref()?.id.0))
            }
            kind @ (K::BreakGlassStarted | K::BreakGlassRevoked | K::BreakGlassExpired | K::BreakGlassReviewed) => {
                Some((kind, event.session.as_ref()?.id.0))
            }
            _ => None,
        }));
        lines.sort_unstable();
        (events.iter().rev().map(|event| event.sequence).collect(), lines)
    }

    async fn check_target(&self, scope: Scope, text: &str, targets: &BTreeSet<Uuid>) {
        let deployments = Vec::from_iter(self.deployments.iter().filter(|one| !one.targets.is_disjoint(targets)));
        let mut expected = Vec::from_iter(deployments.iter().flat_map(|one| one.lines()));
        for session in self.sessions.iter().filter(|session| session.covers(targets)) {
            let end = if session.is_recorded { K::BreakGlassExpired } else { K::BreakGlassRevoked };
            let kinds = [vec![K::BreakGlassStarted; session.starts], vec![end, K::BreakGlassReviewed]].concat();
            expected.extend(kinds.into_iter().map(|kind| (kind, session.id.0)));
        }
        expected.sort_unstable();

        let [project, environment, cluster] = SCOPES.map(|one| (one == scope).then(|| text.to_owned()));
        let filter = AuditFilter { project, environment, cluster, ..AuditFilter::default() };
        let (sequences, lines) = self.log(&filter).await;
        assert_eq!(lines, expected, "the log of the {scope} {text}");
        let by_time = AuditFilter { from: Some(governance::Timestamp::default()), ..filter.clone() };
        assert_eq!(self.log(&by_time).await.0, sequences, "the log of the {scope} {text}, in a period");
        assert_eq!(self.exported(&filter).await, sequences, "the export of the {scope} {text}");

        let AuditFilter { project, environment, cluster, .. } = filter;
        let report = self
            .company
            .report(|all| (all.project, all.environment, all.cluster) = (project, environment, cluster))
            .await;
        let rows = report.rows().filter(|row| row.action == Some(Action::ReleaseDeploy));
        let ids = Vec::from_iter(deployments.iter().map(|one| one.id));
        assert_eq!(Vec::from_iter(rows.map(|row| row.id)), ids, "the report for the {scope} {text}");
        let entries = exception_fields(&report, "why").concat();
        for session in self.sessions.iter().filter(|session| session.is_recorded || !session.is_justified) {
            let reason = &session.reason;
            assert_eq!(entries.contains(reason), session.covers(targets), "{reason}, for the {scope} {text}");
        }
    }

    async fn exported(&self, filter: &AuditFilter) -> Vec<i64> {
        let file = export(self.company.system(), &self.company.cast.di, filter.clone()).await;
        let lines = serde_json::Deserializer::from_slice(&file).into_iter::<Value>().map(Result::unwrap);
        lines.filter(|line| line.get("subject").is_some()).filter_map(|event| event["sequence"].as_i64()).collect()
    }

    async fn check_person(&self, person: &Caller) {
        let own = self.deployments.iter().filter(|one| one.people.contains(&person.member.0));
        let mut expected = Vec::from_iter(own.flat_map(Deployment::lines));
        expected.sort_unstable();

        let filter = AuditFilter { actor: Some(person.member.to_string()), ..AuditFilter::default() };
        let (sequences, lines) = self.log(&filter).await;
        assert_eq!(lines, expected, "the log of {}", person.name);
        assert_eq!(self.exported(&filter).await, sequences, "the export of {}", person.name);
    }

    async fn check(&self) {
        for item in &self.items {
            self.check_target(item.scope, &item.id.to_string(), &[item.id].into()).await;
        }
        for scope in SCOPES {
            for name in names(scope) {
                let holders = self.items.iter().filter(|item| item.scope == scope && item.names.contains(&name));
                self.check_target(scope, name, &holders.map(|item| item.id).collect()).await;
            }
        }
        for person in [&self.company.cast.el, &self.company.cast.ana, &self.pipeline] {
            self.check_person(person).await;
        }
    }
}

impl Deployment {
    fn lines(&self) -> Vec<(K, Uuid)> {
        let kinds = [K::RequestOpened, K::RequestSucceeded]
            .into_iter()
            .chain(self.is_bypassed.then_some(K::BreakGlassBypassed));
        kinds.map(|kind| (kind, self.id.0)).collect()
    }
}

/// For a long run, set `COUNTERSIGN_MONTHS`.
#[tokio::test]
async fn filtered_log_and_report_of_a_month_equal_a_plain_list() {
    let months = std::env::var("COUNTERSIGN_MONTHS").map_or(2, |text| text.parse().unwrap());
    for seed in 1..=months {
        println!("seed {seed}");
        Month::play(seed).await.check().await;
    }
}

#[tokio::test]
async fn events_from_before_the_upgrade_are_found_for_the_person_behind_a_pipeline() {
    let month = Month::play(0).await;
    month.company.world.migrate_again_since("m0097_related_events").await;
    assert!(month.deployments.iter().any(|one| one.people.contains(&month.company.cast.ana.member.0)));
    month.check_person(&month.company.cast.ana).await;
}
