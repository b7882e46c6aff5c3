//! The steps of an organization's ordinary days. Di is its only admin. Ana and Bo are in SRE, and Bo and Cy in platform.

use super::{body, confirmed, written};
use crate::organization::resource_access::approve;
use crate::requests::releases::run;
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use crate::support::{PASSWORD, SampleOrganization, World, link_secret, world_with_cast};
use chrono::TimeDelta;
use governance::event::{Event, EventDetail};
use governance::ids::{BindingId, EnvironmentId, MemberId, RequestId, TemplateId};
use governance::reporting::evidence::Evidence;
use governance::reporting::report::{Report, ReportFormat, Selection};
use serde_json::{Value, json};
use service::accounts::{confirmations, invitations, login};
use service::directory::{environments, members};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::policies::files::{self, ApplyOptions};
use service::store::audit::events;
use service::{Caller, System, audit, bindings, notifications, policies, requests, service_accounts, tokens};

pub(super) struct Company {
    pub world: World,
    pub cast: SampleOrganization,
}

/// Returns a policy that needs one approval from a team for deployments.
pub(super) fn needs_team(name: &str, scope: &str, team: &str) -> Value {
    let quorum = json!({ "minApprovals": 1, "requiredTeamIds": [team] });
    json!({ "name": name, "scope": scope, "actions": ["release.deploy"], "quorum": quorum })
}

impl Company {
    pub async fn new() -> Self {
        let (world, cast) = world_with_cast().await;
        Self { world, cast }
    }

    /// Lets `api / production` need one approval from SRE.
    pub async fn with_sre_policy() -> Self {
        let company = Self::new().await;
        company.bind(needs_team("Releases", "environment", "SRE"), json!({ "environment": "api/production" })).await;
        company
    }

    /// Lets Bo give the organization's first approval, to a release that never runs. Takes no time.
    pub async fn finish_setup(self) -> Self {
        let (system, cast) = (self.system(), &self.cast);
        let target = json!({ "project": "api", "environment": "production" });
        let request = body(json!({ "action": "release.deploy", "target": target }));
        let id = requests::open(system, &cast.el, requests::Submission::new(request), None).await.unwrap().request.id;
        approve(system, &cast.bo, id).await.unwrap();
        requests::cancel(system, &cast.el, id, "").await.unwrap();
        self
    }

    pub const fn system(&self) -> &System {
        &self.world.system
    }

    pub fn pass(&self, time: TimeDelta) {
        self.world.clock.advance(time);
    }

    pub async fn bind(&self, policy: Value, mut place: Value) -> (TemplateId, BindingId) {
        let (system, di) = (self.system(), &self.cast.di);
        let id = policies::create(system, di, &body(policy), None).await.unwrap().id;
        place["policy"] = json!(id);
        bindings::bind(system, &over_rest(di), &body(place), "", None).await.unwrap();
        (id, policies::show(system, di, id).await.unwrap().bindings[0].id)
    }

    /// Exports the policy file, replaces a name in it, and applies it with `--prune`.
    pub async fn rename_in_file(&self, name: &str, new_name: &str) {
        let (system, di) = (self.system(), &self.cast.di);
        let file = json!(files::export(system, di).await.unwrap()).to_string().replace(name, new_name);
        let options = ApplyOptions { prune: true, ..ApplyOptions::default() };
        files::apply(system, di, &serde_json::from_str(&file).unwrap(), &options, None)
            .approved(system, di)
            .await
            .unwrap();
    }

    pub async fn edit_member(&self, member: MemberId, change: Value) {
        let update = async |yes| members::update(self.system(), &self.cast.di, member, body(change.clone()), yes).await;
        confirmed(update).await.unwrap();
    }

    /// Saves an environment. Leaving out `cluster` removes it.
    pub async fn edit_environment(&self, id: EnvironmentId, mut fields: Value) {
        let (system, di) = (self.system(), &self.cast.di);
        fields["project"] = "".into();
        environments::update(system, &over_rest(di), id, body(fields), &ChangeReason::default())
            .approved(system, di)
            .await
            .unwrap();
    }

    /// Records that Di made a password link for a member, as logs of earlier releases can.
    pub async fn record_password_link(&self, member: &Caller) {
        let mut evidence = Evidence::default();
        evidence.create_password_link(member.member);
        let event = Event {
            at: self.system().now(),
            actor: self.cast.di.actor(),
            request: None,
            session: None,
            target: None,
            subject: format!("member {}", member.name),
            concerns: Some(member.member),
            detail: EventDetail::PasswordLinkCreated { name: member.name.clone(), by_administrator: false },
        };
        let tx = self.system().store.write().await.unwrap();
        events::append_with_evidence(&tx, self.cast.organization, &[event], vec![evidence]).await.unwrap();
        tx.commit().await.unwrap();
    }

    pub async fn invite(&self, name: &str, email: &str, team: &str) -> Caller {
        self.accept_invitation(name, &self.send_invitation(email, team).await).await
    }

    pub async fn add_gus_to_sre(&self) -> Caller {
        let gus = self.invite("Gus", "gus@example.com", "platform").await;
        self.edit_member(gus.member, json!({ "teams": ["SRE"] })).await;
        gus
    }

    pub async fn send_invitation(&self, email: &str, team: &str) -> String {
        let invitation = body(json!({ "email": email, "orgRoles": ["member"], "teams": [team] }));
        invitations::create(self.system(), &self.cast.di, invitation, None).await.unwrap().url
    }

    pub async fn accept_invitation(&self, name: &str, link: &str) -> Caller {
        let acceptance = body(json!({ "name": name, "password": PASSWORD }));
        let joined = invitations::accept(self.system(), link_secret(link), acceptance).await.unwrap();
        self.confirm_all().await;
        login::caller(self.system(), joined.login, Some(joined.organization)).await.unwrap()
    }

    /// Cy confirms Di's new accounts and tokens.
    async fn confirm_all(&self) {
        for waiting in confirmations::list(self.system(), &self.cast.cy).await.unwrap() {
            confirmations::confirm(self.system(), &self.cast.cy, &[waiting.id]).await.unwrap();
        }
    }

    /// Di creates a service account, and a token for it.
    pub async fn create_pipeline(&self, name: &str) -> Caller {
        let (system, di) = (self.system(), &self.cast.di);
        let account = body(json!({ "name": name, "scopes": ["requests.open", "requests.read", "requests.claim"] }));
        let id = service_accounts::create(system, di, account, &[], None).await.unwrap().id.into();
        self.create_token(id).await
    }

    pub async fn create_token(&self, account: MemberId) -> Caller {
        let (system, di) = (self.system(), &self.cast.di);
        let issued = service_accounts::issue(system, di, account, body(json!({ "name": "ci" })), None).await.unwrap();
        self.confirm_all().await;
        tokens::authenticate(system, &issued.secret).await.unwrap()
    }

    pub async fn revoke_token(&self, pipeline: &Caller) {
        tokens::revoke(self.system(), &self.cast.di, pipeline.actor().token_id().unwrap()).await.unwrap();
    }

    /// Requests a deployment to `project/environment`, lets these people approve, and runs it.
    pub async fn deploy(&self, by: &Caller, path: &str, approvers: &[&Caller]) -> RequestId {
        self.deploy_as(by, None, path, approvers).await
    }

    pub async fn deploy_as(&self, by: &Caller, starter: Option<&str>, path: &str, approvers: &[&Caller]) -> RequestId {
        let id = self.request(by, starter, path).await;
        for approver in approvers {
            approve(self.system(), approver, id).await.unwrap();
        }
        run(self.system(), by, id, "succeeded").await;
        id
    }

    pub async fn request(&self, by: &Caller, starter: Option<&str>, path: &str) -> RequestId {
        self.pass(TimeDelta::minutes(1));
        let (project, environment) = path.split_once('/').unwrap();
        let target = json!({ "project": project, "environment": environment });
        let request = json!({ "action": "release.deploy", "target": target, "triggeredBy": starter });
        requests::open(self.system(), by, requests::Submission::new(body(request)), None).await.unwrap().request.id
    }

    pub async fn report(&self, select: impl FnOnce(&mut Selection)) -> Report {
        let mut selection = Selection::default();
        select(&mut selection);
        audit::report(self.system(), &self.cast.di, selection).await.unwrap().report
    }

    /// Returns the sentence of each exception in the whole log.
    pub async fn exceptions(&self) -> Vec<String> {
        exception_fields(&self.report(|_| {}).await, "why")
    }

    /// Returns the titles of Di's alerts, the oldest first.
    pub async fn alerts(&self) -> Vec<&'static str> {
        let page =
            notifications::list_alerts(self.system(), &self.cast.di, false, &PageRequest::first()).await.unwrap();
        page.items.iter().rev().filter_map(|alert| alert.event.title()).collect()
    }

    /// Returns the sentences of the events that match, the oldest first.
    pub async fn log(&self, filter: audit::AuditFilter) -> Vec<String> {
        let page = audit::list(self.system(), &self.cast.di, &filter, &PageRequest::first()).await.unwrap();
        page.items.into_iter().rev().map(|event| event.sentence).collect()
    }
}

pub(super) const ARRANGED: &str = "Approval with a new right";
pub(super) const WEAKER: &str = "Weaker protection in production";

pub(super) fn exception_fields(report: &Report, field: &str) -> Vec<String> {
    let json: Value = serde_json::from_str(&written(report, ReportFormat::Json)).unwrap();
    json["exceptions"].as_array().unwrap().iter().map(|one| one[field].as_str().unwrap().to_owned()).collect()
}
