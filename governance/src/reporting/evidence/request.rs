//! The evidence of a request's events: what was requested, and whose approvals counted.

use super::Evidence;
use crate::event::{Event, EventKind};
use crate::facts::Facts;
use crate::ids::{MemberId, OrgRoleId, OrganizationId, Ref, TeamId, TemplateId};
use crate::organization::action::Action;
use crate::organization::people::Roster;
use crate::organization::resources::Resources;
use crate::policy::production::{hosted_production, is_production};
use crate::policy::{Approval, Place, Policy};
use crate::request::{Outcome, Request, targets};
use crate::support::names;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A request as it was opened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Opening {
    pub number: u64,
    pub action: Action,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_actions: Vec<Action>,
    pub requester: MemberId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub co_requester: Option<MemberId>,
    pub target: String,
    pub projects: Vec<Ref>,
    /// Includes the names that targets count as, and the production that a whole cluster hosts.
    pub environments: BTreeSet<String>,
    pub clusters: Vec<Ref>,
}

/// A policy version, with the approvals that counted for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct RecordedQuorum {
    pub policy: TemplateId,
    pub version: u32,
    pub counted: Vec<CountedApproval>,
}

/// An approval. The teams and roles are those of the member for whom it counts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CountedApproval {
    pub by: MemberId,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_behalf_of: Option<MemberId>,
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

impl Evidence {
    /// Returns the evidence of each event of an outcome. `facts` are those that decided it.
    pub fn for_outcome(outcome: &Outcome, facts: &Facts) -> Vec<Self> {
        let (request, digest) = (&outcome.request, Some(outcome.request.digest));
        let scope = || Some(request.access_scope()).filter(|scope| facts.roster.is_restricted(scope));
        let for_event = |event: &Event| match event.detail.kind() {
            EventKind::RequestOpened => {
                let scope = scope().filter(|_| request.needs_grant() && request.session.is_none());
                let origin = outcome.origin().cloned().map(Box::new);
                let rolls_back_to = request.verified_run.rolls_back_to;
                Self {
                    request: Some(Opening::new(request, facts)),
                    origin,
                    rolls_back_to,
                    digest,
                    scope,
                    ..Self::default()
                }
            }
            EventKind::RequestApproved | EventKind::RequestClaimed | EventKind::RequestReevaluated => {
                let quorums =
                    request.enforced().map(|matched| RecordedQuorum::new(&matched.policy, request, &facts.roster));
                let evidence = Self { digest, quorums: Some(quorums.collect()), scope: scope(), ..Self::default() };
                if event.detail.kind() != EventKind::RequestClaimed {
                    return evidence;
                }
                let credentials = outcome.credentials().cloned().map(Box::new);
                Self { digest: outcome.claimed_digest, credentials, ..evidence }
            }
            EventKind::BreakGlassBypassed => Self { let_through_for: event.concerns, ..Self::default() },
            EventKind::RequestResumed | EventKind::ClaimRefused => Self { job: outcome.job.clone(), ..Self::default() },
            _ => Self::default(),
        };
        outcome.events().iter().map(for_event).collect()
    }
}

impl Opening {
    pub(super) fn new(request: &Request, Facts { resources, roster, .. }: &Facts) -> Self {
        let (mut projects, mut clusters) = (Vec::new(), Vec::new());
        for place in request.places(resources) {
            match place {
                Place::Project(id) => projects.push(Ref::new(id.0, place.name(resources))),
                Place::Cluster(id) => clusters.push(Ref::new(id.0, place.name(resources))),
                Place::Organization | Place::Environment(_) => {}
            }
        }
        let mut environments = environment_names(request, resources);
        for target in targets(request.target, &request.touches) {
            environments.extend(hosted_production(&target, resources).into_iter().map(str::to_owned));
        }
        // A report for production must show the deletion of a project that had it.
        if let (Action::ProjectDelete, Some(project)) = (request.action, request.target.project) {
            // Old previews would bloat the event.
            let all = resources.environments_ever_in(project);
            let own = all.filter(|one| resources.has_target(one) || is_production(one, resources));
            let names = own.flat_map(|one| resources.environment_names(&one).all());
            environments.extend(names.map(str::to_owned));
        }
        Self {
            number: request.number,
            action: request.action,
            other_actions: request.actions().split_off(1),
            requester: request.requester,
            co_requester: roster.co_requester(request.id),
            target: request.logged_target(),
            projects,
            environments,
            clusters,
        }
    }
}

impl RecordedQuorum {
    fn new(policy: &Policy, request: &Request, roster: &Roster) -> Self {
        let record = |approval: Approval| {
            let member = roster.member(approval.of)?;
            let (teams, roles) = (member.teams.clone(), member.roles.clone());
            Some(CountedApproval { by: approval.by, on_behalf_of: approval.on_behalf_of(), teams, roles })
        };
        let counted = request.counted_approvals(policy, roster).into_iter().filter_map(record).collect();
        Self { policy: policy.id, version: policy.version, counted }
    }
}

/// Returns the names that a policy's `environments` condition compares for this request.
pub fn environment_names(request: &Request, resources: &Resources) -> BTreeSet<String> {
    let all = targets(request.target, &request.touches);
    all.iter().flat_map(|target| resources.environment_names(target).all()).map(str::to_owned).collect()
}

/// Returns the ID under which requests for an environment name are indexed, like those for a resource. Databases hold
/// these IDs, so the result must never change.
pub fn environment_name_id(organization: OrganizationId, name: &str) -> Uuid {
    let hash = Sha256::new().chain_update(organization.0).chain_update(names::key(name)).finalize();
    Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
}

/// Reads the number, the action and the target's name from a [`Request::subject`].
pub(crate) fn parse_subject(subject: &str) -> Option<(u64, Action, &str)> {
    let (number, described) = subject.strip_prefix('#')?.split_once(' ')?;
    let is_session_start = described == Action::BreakGlassInitiate.describe_with_target("");
    let action =
        if is_session_start { Action::BreakGlassInitiate } else { described.split(' ').next()?.parse().ok()? };
    Some((number.parse().ok()?, action, described.strip_prefix(&action.describe_with_target(""))?))
}
