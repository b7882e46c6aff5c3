//! Keeps a form from saving over a change that was made after its page was opened.
//!
//! The form carries a [`Revision`], which its post puts into the [`Caller`]. [`super::Store::write_as`] checks it under the
//! organization's lock, so no operation needs code for that.

use super::Tx;
use super::identity::service_accounts;
use super::organization::{facts, organizations};
use super::outgoing::executors::{self, Executor};
use super::outgoing::slack::users;
use super::outgoing::webhooks::{self, Webhook};
use super::outgoing::{message_settings, notifications};
use super::requests::retention;
use crate::{Caller, Error};
use governance::ids::{
    ClusterId, EnvironmentId, ExecutorId, MemberId, OrgRoleId, ProjectId, ScheduleId, TeamId, TemplateId, WebhookId,
};
use governance::organization::grants::Resource;
use governance::organization::people::CodeHost;
use governance::organization::resources::{Cluster, ClusterGateMode, ClusterGateSettings, Environment};
use governance::payloads::payload::Digest;
use governance::{Action, Facts, Permission};
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

/// The stored values that one form edits. The last three are the caller's own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    Member(MemberId),
    Team(TeamId),
    OrgRole(OrgRoleId),
    ServiceAccount(MemberId),
    Project(ProjectId),
    Environment(EnvironmentId),
    Cluster(ClusterId),
    ClusterGate(ClusterId),
    Access(Resource),
    Action(Action),
    Policy(TemplateId),
    Schedule(ScheduleId),
    Executor(ExecutorId),
    Webhook(WebhookId),
    Organization,
    BreakGlassLimits,
    Retention,
    MessageSettings,
    NotificationPreferences,
    SlackKinds,
    CodeHostNames,
}

/// A record, and the digest of the values that it had when its form was rendered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    record: Record,
    digest: Digest,
}

impl Revision {
    /// Returns a revision that no record has.
    pub fn unknown(record: Record) -> Self {
        Self { record, digest: Digest::from_sha256([0; 32]) }
    }

    pub(crate) async fn load(tx: &Tx, caller: &Caller, record: Record) -> Result<Self, Error> {
        let facts = facts::load(tx, caller.organization).await?;
        Ok(Self { record, digest: load_digest(tx, caller, record, &facts).await? })
    }

    pub(super) async fn check(self, tx: &Tx, caller: &Caller) -> Result<(), Error> {
        if Self::load(tx, caller, self.record).await? == self { Ok(()) } else { Err(Error::Outdated) }
    }
}

/// Leaves out what changes by itself, or through another form of the same page, such as a freeze or a rotated secret.
async fn load_digest(tx: &Tx, caller: &Caller, record: Record, facts: &Facts) -> Result<Digest, Error> {
    let Caller { organization, member, .. } = *caller;
    let Facts { roster, resources, .. } = facts;
    Ok(match record {
        Record::Member(id) => digest(roster.member(id).map(|member| (&member.name, &member.teams, &member.roles))),
        Record::Team(id) => digest((roster.team(id), roster.all_in_team(id))),
        Record::OrgRole(id) => digest(roster.role(id)),
        Record::ServiceAccount(id) => digest(service_accounts::find(tx, organization, id).await?),
        Record::Project(id) => digest(resources.project(id)),
        Record::Environment(id) => {
            digest(resources.environment(id).map(|one| Environment { freeze: None, ..one.clone() }))
        }
        Record::Cluster(id) => digest(resources.cluster(id).map(|one| Cluster { gate: None, ..one.clone() })),
        // Connecting the cluster changes the mode, so the form sends a mode only if the user chose another.
        Record::ClusterGate(id) => {
            let settings = resources.gate(id).cloned().unwrap_or_default();
            digest(ClusterGateSettings { mode: ClusterGateMode::Off, ..settings })
        }
        Record::Access(resource) => digest(roster.access(resource)),
        Record::Action(action) => digest(resources.actions().custom_for(action)),
        Record::Policy(id) => digest(facts.policies.policy(id).map(|policy| policy.version)),
        Record::Schedule(id) => digest(resources.schedule(id).map(|schedule| schedule.version)),
        // A URL can hold a secret, and its digest would confirm a guess.
        Record::Executor(id) => {
            tx.authorize(caller, Permission::ResourcesManage).await?;
            let Executor { url, actions, limit_minutes, enabled, .. } = executors::get(tx, organization, id).await?;
            digest((url, actions, limit_minutes, enabled))
        }
        Record::Webhook(id) => {
            tx.authorize(caller, Permission::OrganizationManage).await?;
            let Webhook { name, url, events, enabled, cdevents, chat, targets, .. } =
                webhooks::find(tx, organization, id).await?;
            digest((name, url, events, enabled, cdevents, chat, targets))
        }
        Record::Organization => digest(organizations::load_view(tx, organization).await?),
        Record::BreakGlassLimits => digest(&facts.settings.break_glass),
        Record::Retention => digest(retention::load_settings(tx, organization).await?),
        Record::MessageSettings => digest(message_settings::read(tx, organization).await?),
        Record::NotificationPreferences => {
            let muted = notifications::muted_kinds(tx, caller).await?;
            let without_email = notifications::email_opt_outs(tx, member).await?;
            let quiet_hours = notifications::load_quiet_hours(tx, member).await?;
            digest((muted, without_email, quiet_hours))
        }
        Record::SlackKinds => digest(users::read(tx, member).await?.muted),
        Record::CodeHostNames => digest([CodeHost::GitHub, CodeHost::GitLab].map(|host| roster.name_at(host, member))),
    })
}

/// The digest is never stored, so its format can change. At worst, a form from before an upgrade is refused once.
fn digest(values: impl Debug) -> Digest {
    Digest::compute(format!("{values:?}"))
}
