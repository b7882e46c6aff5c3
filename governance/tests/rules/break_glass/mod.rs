//! Tests of break-glass sessions (docs/reference/rules.md, section 9), and their shared fixtures.

mod alerts;
mod bypass;
mod claim;
mod coverage;
mod limits;
mod messages;
mod review;
mod termination;

use crate::rules::fixtures::{grant, org_facts, policy_needing};
use chrono::TimeDelta;
use governance::break_glass::{Grant, Session, Sessions};
use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::organization::people::{Member, Roster};
use governance::samples::{EL, noon};
use governance::{Action, Facts, Permission, Place, Timestamp};
use uuid::Uuid;

/// The id of the session that [`session`] returns.
pub const SESSION: BreakGlassSessionId = BreakGlassSessionId(Uuid::from_u128(401));

/// Returns El's session for these actions and this scope. It starts at noon and lasts an hour.
pub fn session(actions: &[Action], scope: &[Place]) -> Session {
    Session {
        id: SESSION,
        holder: EL,
        request: RequestId(Uuid::from_u128(300)),
        grant: Grant {
            actions: actions.iter().copied().collect(),
            scope: scope.iter().copied().collect(),
            tokens: Default::default(),
        },
        reason: "Checkout is down".to_owned(),
        started_at: noon(),
        ends_at: session_end(),
        end: None,
    }
}

pub fn session_end() -> Timestamp {
    noon() + TimeDelta::hours(1)
}

pub fn one_second() -> TimeDelta {
    TimeDelta::seconds(1)
}

/// Returns El's session for deployments in the whole organization.
pub fn deploy_session() -> Session {
    session(&[Action::ReleaseDeploy], &[Place::Organization])
}

/// Gives El the permission to start break-glass, and makes `session` the only session.
pub fn install_session(facts: &mut Facts, session: Session) {
    grant(facts, &[EL], &[Permission::BreakGlassInitiate]);
    facts.sessions = Sessions::new([session], None);
}

/// Returns facts with an organization-wide policy that needs one approval, and with [`deploy_session`].
pub fn facts_with_session() -> Facts {
    let mut facts = org_facts([policy_needing(1)]);
    install_session(&mut facts, deploy_session());
    facts
}

/// Changes the roster so that only `holders` have `permission`.
pub fn grant_only_to(facts: &mut Facts, holders: &[MemberId], permission: Permission) {
    let without = facts.roster.roles().cloned().map(|mut role| {
        role.permissions.remove(&permission);
        role
    });
    let members: Vec<Member> = facts.roster.members().cloned().collect();
    facts.roster = Roster::new(members, facts.roster.teams().cloned(), without.collect::<Vec<_>>());
    grant(facts, holders, &[permission]);
}
