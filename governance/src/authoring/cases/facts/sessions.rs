//! Builds the break-glass sessions of a policy test document.

use super::{SOURCE_NAME, not_found_message};
use crate::authoring::cases::DocumentIssue;
use crate::authoring::cases::file::{SessionEntry, TestDocument};
use crate::break_glass::{Grant, Session, Sessions};
use crate::ids::{BreakGlassSessionId, RequestId};
use crate::organization::people::Roster;
use crate::organization::resources::Resources;
use crate::support::yaml::Path;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Builds the document's sessions, and warns about any that can't cover a request.
pub(super) fn build_sessions(
    document: &TestDocument,
    roster: &Roster,
    resources: &Resources,
    errors: &mut Vec<DocumentIssue>,
    warnings: &mut Vec<DocumentIssue>,
) -> Sessions {
    let mut sessions = Vec::new();
    for (number, entry) in document.break_glass.iter().enumerate() {
        let path = Path::from_key("breakGlass").index(number);
        if let Some(useless) = ineffective_reason(entry) {
            warnings.push(DocumentIssue::new(path.clone(), t!(policy_tests.session_useless, reason = useless)));
        }
        let holder = roster.find_member(&entry.holder);
        if holder.is_none() {
            let known = roster.members().map(|member| member.name.clone());
            errors.push(DocumentIssue::new(
                path.key("holder"),
                not_found_message(t!(policy_files.noun_member), &entry.holder, known),
            ));
        }
        let scope = entry.scope.places(resources, SOURCE_NAME).map_err(|fields| {
            errors
                .extend(fields.0.into_iter().map(|error| DocumentIssue::new(path.field(&error.field), error.message)));
        });
        for action in &entry.actions {
            if let Err(unknown) = resources.actions().find(action.key()) {
                errors.push(DocumentIssue::new(path.key("actions"), unknown.to_string()));
            }
        }
        let (Some(holder), Ok(scope)) = (holder, scope) else { continue };
        sessions.push(Session {
            id: BreakGlassSessionId(super::sequential_id(number)),
            holder: holder.id,
            request: RequestId(Uuid::nil()),
            grant: Grant { actions: entry.actions.clone(), scope, tokens: BTreeSet::new() },
            reason: String::new(),
            started_at: entry.from,
            ends_at: entry.until,
            end: None,
        });
        // Model a revocation as an earlier end time. Policy tests don't depend on how a session ended.
        if let (Some(at), Some(session)) = (entry.revoked_at, sessions.last_mut()) {
            session.ends_at = session.ends_at.min(at);
        }
    }
    Sessions::new(sessions, None)
}

/// Explains why a session can't cover any request. Returns `None` if it can.
fn ineffective_reason(entry: &SessionEntry) -> Option<&'static str> {
    if entry.actions.is_empty() {
        Some(t!(policy_tests.session_no_action))
    } else if entry.scope == Default::default() {
        Some(t!(policy_tests.session_no_place))
    } else if entry.until <= entry.from {
        Some(t!(policy_tests.session_ends_early))
    } else {
        None
    }
}
