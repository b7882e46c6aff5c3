//! The questions that an auditor asks get whole answers.

use super::company::{Company, exception_fields, needs_team};
use super::{body, written};
use crate::break_glass::{expect_active, one_hour_session};
use crate::organization::resource_access::approve;
use crate::requests::insights::monthly_insights;
use crate::requests::releases::run;
use crate::support::changes::Approved;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, RequestId, TemplateId};
use governance::reporting::report::{ReportFormat, Standing};
use serde_json::{Value, json};
use service::audit::AuditFilter;
use service::directory::{clusters, environments, projects};
use service::page::PageRequest;
use service::requests::{self, RequestQuery, gated};
use service::{break_glass, insights, policies};

impl Company {
    async fn start_session(&self) -> BreakGlassSessionId {
        expect_active(break_glass::start(self.system(), &self.cast.di, &one_hour_session(), None).await.unwrap()).id
    }

    async fn let_through_freeze(&self, id: RequestId) {
        gated::freeze(self.system(), &self.cast.di, self.cast.production, "Quarter end").await.unwrap();
        self.start_session().await;
        break_glass::let_through(self.system(), &self.cast.di, id, Default::default(), None).await.unwrap();
        run(self.system(), &self.cast.el, id, "succeeded").await;
    }

    async fn open_release(&self, fields: Value) -> RequestId {
        let mut release =
            json!({ "action": "release.deploy", "target": { "project": "api", "environment": "production" } });
        release.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        let opened = requests::open(self.system(), &self.cast.el, requests::Submission::new(body(release)), None);
        opened.await.unwrap().request.id
    }

    async fn search_inbox(&self, text: &str) -> Vec<RequestId> {
        let query = RequestQuery { text: Some(text.into()), ..RequestQuery::default() };
        let found = requests::list(self.system(), &self.cast.di, &query, &PageRequest::first()).await.unwrap();
        found.items.iter().map(|request| request.id).collect()
    }

    async fn search_log(&self, text: &str) -> Vec<String> {
        self.log(AuditFilter { text: Some(text.into()), ..AuditFilter::default() }).await
    }

    /// Saves a policy's second version, with another description.
    async fn describe_policy(&self, id: TemplateId, mut policy: Value) {
        let (system, di) = (self.system(), &self.cast.di);
        policy["description"] = "Changed".into();
        policies::save(system, di, id, &body(json!({ "policy": policy })), None).approved(system, di).await.unwrap();
    }

    async fn count_versions(&self, filter: AuditFilter) -> usize {
        self.log(AuditFilter { kinds: vec![EventKind::PolicyChanged], ..filter }).await.len()
    }
}

#[tokio::test]
async fn deleted_project_keeps_the_changes_of_its_policies_until_then() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    let tools = company.world.create_project(di, "tools").await;
    company.world.create_environment(di, "tools", "production", None).await;
    let mut policies = Vec::new();
    for name in ["Before", "After"] {
        let policy = needs_team(name, "environment", "SRE");
        policies.push((company.bind(policy.clone(), json!({ "environment": "tools/production" })).await.0, policy));
    }

    company.describe_policy(policies[0].0, policies[0].1.clone()).await;
    gated::delete_project(system, di, tools, "Retired").approved(system, di).await.unwrap();
    company.describe_policy(policies[1].0, policies[1].1.clone()).await;

    let project = |name: &str| AuditFilter { project: Some(name.into()), ..AuditFilter::default() };
    assert_eq!(company.count_versions(project("tools")).await, 1);
    assert_eq!(company.count_versions(project("api")).await, 0);
}

#[tokio::test]
async fn moved_environment_keeps_the_changes_of_its_former_cluster_until_then() {
    let company = Company::new().await;
    let mut policies = Vec::new();
    for name in ["Before", "After"] {
        let policy = needs_team(name, "cluster", "SRE");
        policies.push((company.bind(policy.clone(), json!({ "cluster": "eu-1" })).await.0, policy));
    }

    company.describe_policy(policies[0].0, policies[0].1.clone()).await;
    company.edit_environment(company.cast.production, json!({ "name": "production", "cluster": null })).await;
    company.describe_policy(policies[1].0, policies[1].1.clone()).await;

    let filter = AuditFilter { environment: Some("api/production".into()), ..AuditFilter::default() };
    assert_eq!(company.count_versions(filter).await, 1);
}

#[tokio::test]
async fn log_finds_an_environment_that_once_counted_as_production() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    company.edit_environment(company.cast.staging, json!({ "name": "main", "countsAs": "production" })).await;
    environments::delete(system, di, company.cast.staging, "").approved(system, di).await.unwrap();

    let kinds = vec![EventKind::EnvironmentDeleted];
    let filter = AuditFilter { environment: Some("production".into()), kinds, ..AuditFilter::default() };
    assert_eq!(company.log(filter).await.len(), 1);
}

#[tokio::test]
async fn list_of_requests_finds_a_project_by_its_former_slug_unless_another_has_it() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    let id = company.open_release(json!({})).await;
    let listed = async || {
        let query = RequestQuery { project: Some("api".into()), ..RequestQuery::default() };
        let found = requests::list(system, di, &query, &PageRequest::first()).await.unwrap();
        Vec::from_iter(found.items.iter().map(|request| request.id))
    };

    projects::update(system, di, company.cast.api, body(json!({ "slug": "shop", "name": "Shop" }))).await.unwrap();
    assert_eq!(listed().await, [id]);
    let by_path = RequestQuery { environment: Some("api/production".into()), ..RequestQuery::default() };
    assert_eq!(requests::list(system, di, &by_path, &PageRequest::first()).await.unwrap().items[0].id, id);
    company.world.create_project(di, "api").await;
    assert_eq!(listed().await, []);
}

#[tokio::test]
async fn approved_release_stays_approved_if_break_glass_skips_only_a_freeze() {
    let company = Company::with_sre_policy().await;
    let id = company.request(&company.cast.el, None, "api/production").await;
    approve(company.system(), &company.cast.bo, id).await.unwrap();
    company.let_through_freeze(id).await;

    let report = company.report(|_| {}).await;
    assert_eq!(
        report.verdict(),
        "1 change ran in production, and someone else approved it. 1 entry needs your attention."
    );
    let why = "Bo approved El's request. Di skipped the freeze of production with break-glass (“Checkout is down”), \
        which no one has reviewed yet.";
    assert_eq!(exception_fields(&report, "why"), [why]);

    let mut overview = report.overview().unwrap();
    assert_eq!(
        Vec::from_iter(overview.shares.iter().map(|share| (share.standing, share.count))),
        [(Standing::Approved, 1)]
    );
    assert_eq!(overview.groups[0].lines.next().unwrap().explanation, why);
    assert!(!written(&report, ReportFormat::Html).contains("Skipped: Releases"));
}

#[tokio::test]
async fn release_that_lacked_one_approval_is_not_approved_under_break_glass() {
    let company = Company::with_sre_policy().await;
    company.bind(needs_team("Platform", "project", "platform"), json!({ "project": "api" })).await;
    let id = company.request(&company.cast.el, None, "api/production").await;
    approve(company.system(), &company.cast.ana, id).await.unwrap();
    company.let_through_freeze(id).await;

    let report = company.report(|_| {}).await;
    assert!(report.verdict().starts_with("0 of 1 change in production was approved"), "{}", report.verdict());
    assert!(exception_fields(&report, "why")[0].starts_with("Di let El's request through"));
}

#[tokio::test]
async fn unjustified_session_has_an_entry_although_it_ran_nothing() {
    let company = Company::new().await;
    let (system, cast) = (company.system(), &company.cast);
    company.edit_member(cast.cy.member, json!({ "orgRoles": ["member", "auditor"] })).await;
    let session = company.start_session().await;
    break_glass::revoke(system, &cast.di, session, &body(json!({}))).await.unwrap();
    assert_eq!(company.exceptions().await, [""; 0]);

    let review = body(json!({ "account": "Nothing was down.", "justified": false }));
    break_glass::review(system, &cast.cy, session, &review).await.unwrap();
    let why = "Di started break-glass for the organization (“Checkout is down”), which Cy found not justified on 7 Jan 2026, 12:00.";
    assert_eq!(company.exceptions().await, [why]);
    let later = company.report(|selection| selection.from = Some(system.now() + TimeDelta::days(1))).await;
    assert!(!later.has_exceptions());
}

#[tokio::test]
async fn report_on_production_has_a_clusters_session_only_if_it_counted_as_production_then() {
    let company = Company::new().await;
    let (system, cast) = (company.system(), &company.cast);
    company.edit_member(cast.cy.member, json!({ "orgRoles": ["member", "auditor"] })).await;
    let counting_as = |name: Option<&str>| body(json!({ "slug": "us-1", "name": "us-1", "environment": name }));
    let created = clusters::create(system, &cast.di, counting_as(Some("production")), None).await.unwrap();
    let cluster = governance::ids::ClusterId(created.id);

    let steps = [
        ("Since its creation", Some("production")),
        ("After it stopped", None),
        ("While it counted", Some("production")),
    ];
    for (step, (reason, environment)) in steps.into_iter().enumerate() {
        if step > 0 {
            clusters::update(system, &cast.di, cluster, counting_as(environment), &Default::default()).await.unwrap();
        }

        let scope = json!({ "clusters": [cluster] });
        let start =
            json!({ "reason": reason, "actions": ["cluster.sync"], "scope": scope, "minutes": 60, "understood": true });
        let id = expect_active(break_glass::start(system, &cast.di, &body(start), None).await.unwrap()).id;
        break_glass::revoke(system, &cast.di, id, &body(json!({}))).await.unwrap();
        let review = body(json!({ "account": "We looked into it.", "justified": false }));
        break_glass::review(system, &cast.cy, id, &review).await.unwrap();
    }

    let report = company.report(|selection| selection.environment = Some("production".into())).await;
    let entries = exception_fields(&report, "why").concat();
    assert!(entries.contains("Since its creation"), "{entries}");
    assert!(entries.contains("While it counted") && !entries.contains("After it stopped"), "{entries}");
}

#[tokio::test]
async fn inbox_and_log_find_words_versions_and_commits_also_after_the_upgrade() {
    let company = Company::with_sre_policy().await;
    let named = company.open_release(json!({ "artifact": "api:4.17.2", "reason": "Weekly release" })).await;
    approve(company.system(), &company.cast.ana, named).await.unwrap();
    let manifest = "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: api }\n\
        spec: { template: { spec: { containers: [{ name: api, image: 'api:4.18.0' }] } } }\n";
    let payload = json!({ "mediaType": "application/yaml", "text": manifest });
    let commit = "9c1d07b5db12aa3f4e5d6c7b8a9f0e1d2c3b4a59";
    let built = company.open_release(json!({ "artifact": commit, "payload": payload })).await;

    for is_upgraded in [false, true] {
        if is_upgraded {
            company.world.execute_sql("UPDATE requests SET tickets = NULL").await;
            company.world.migrate_again_since("m0098_searched_versions").await;
        }
        for (text, found) in [("4.17.2", &[named][..]), ("4.18.0", &[built]), ("9C1D07B api", &[built]), ("db", &[])] {
            assert_eq!(company.search_inbox(text).await, found, "{text}");
        }
        for text in ["Ana 4.17.2", "api/production ana", "production Ana api"] {
            assert_eq!(company.search_log(text).await, ["approved"], "{text}");
        }
        for text in ["4.18.0 requested", "9c1d07b requested"] {
            assert_eq!(company.search_log(text).await, ["requested approval"], "{text}");
        }
    }
}

#[tokio::test]
async fn number_in_a_search_finds_only_that_request() {
    let company = Company::new().await;
    for _ in 0..11 {
        company.request(&company.cast.el, None, "api/staging").await;
    }
    assert_eq!(company.search_log("#1 opened").await.len(), 1);
    assert_eq!(company.search_inbox("staging #1").await.len(), 1);
    assert_eq!(company.search_inbox("production #1").await, []);
}

#[tokio::test]
async fn closed_request_names_who_could_approve_then() {
    let company = Company::new().await;
    let cast = &company.cast;
    let mut policy = needs_team("Releases", "environment", "SRE");
    policy["approvers"] = json!({ "teams": ["SRE"] });
    company.bind(policy, json!({ "environment": "api/production" })).await;
    let id = company.deploy(&cast.el, "api/production", &[&cast.ana]).await;
    company.edit_member(cast.cy.member, json!({ "teams": ["SRE"] })).await;
    company.edit_member(cast.bo.member, json!({ "teams": [] })).await;

    let request = requests::show(company.system(), &cast.di, id).await.unwrap();
    assert_eq!(request.policies[0].history().last(), Some("Ana or Bo could approve."));
}

#[tokio::test]
async fn each_team_is_charged_only_its_own_wait() {
    let company = Company::new().await;
    let (system, cast) = (company.system(), &company.cast);
    for (team, stage) in [("SRE", 1), ("platform", 2)] {
        let mut policy = needs_team(team, "environment", team);
        policy["stage"] = stage.into();
        company.bind(policy, json!({ "environment": "api/production" })).await;
    }
    let waits = async || {
        insights::upkeep::run(system).await.unwrap();
        let teams = monthly_insights(&company.world, &cast.di).await.teams;
        let hours = |seconds: u64| (seconds as f64 / 1_800.0).round() / 2.0;
        Vec::from_iter(
            teams
                .into_iter()
                .map(|team| (team.of.name, team.waits.decided, hours(team.waits.decision.unwrap().p90_seconds))),
        )
    };

    let id = company.request(&cast.el, None, "api/production").await;
    company.pass(TimeDelta::hours(7));
    approve(system, &cast.ana, id).await.unwrap();
    company.pass(TimeDelta::minutes(30));
    approve(system, &cast.cy, id).await.unwrap();
    assert_eq!(waits().await, [("SRE".to_owned(), 1, 7.0), ("platform".to_owned(), 1, 0.5)]);

    // SRE never answers, so platform is never asked.
    let id = company.request(&cast.el, None, "api/production").await;
    company.pass(TimeDelta::hours(7));
    requests::cancel(system, &cast.el, id, "").await.unwrap();
    assert_eq!(waits().await, [("SRE".to_owned(), 2, 7.0), ("platform".to_owned(), 1, 0.5)]);
}
