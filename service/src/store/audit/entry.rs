//! Converts an event row to the entry that the hash chain covers.

use crate::store::entities::events;
use governance::audit::{Fault, FaultKind, Hash, Row, Seal, SealedEntry, UniqueValue};
use governance::ids::{ClusterId, EnvironmentId, EventId, MemberId, OrganizationId, ProjectId, RequestId, TokenId};
use governance::organization::resources::Target;
use serde::Deserialize;

/// The JSON in an event's `happening` column.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredDetail {
    kind: String,
    #[serde(default)]
    detail: Option<UniqueValue>,
}

/// Converts an event row to the entry that is hashed.
///
/// Fails with [`FaultKind::Edited`] if the `happening` column or the seal can't be parsed, or if the `kind` column
/// differs from the kind in `happening`. Otherwise people could see one kind while the chain proves the other.
pub fn parse_entry(event: &events::Model) -> Result<SealedEntry, Fault> {
    let sequence = u64::try_from(event.sequence).unwrap_or_default();
    let edited = |message: String| Fault { sequence, kind: FaultKind::Edited, description: message };
    let stored: StoredDetail =
        serde_json::from_str(&event.happening).map_err(|error| edited(t!(audit.event_unreadable, sequence, error)))?;
    if stored.kind != event.kind {
        let StoredDetail { kind, .. } = stored;
        return Err(edited(t!(audit.kind_differs, sequence, stored = event.kind, contained = kind)));
    }
    let seal = parse_seal(event).map_err(|why| edited(t!(audit.proof_unreadable, sequence, why)))?;
    let target = Target {
        project: event.project_id.map(ProjectId),
        environment: event.environment_id.map(EnvironmentId),
        cluster: event.cluster_id.map(ClusterId),
    };
    Ok(SealedEntry {
        actor: event.actor_id.map(MemberId),
        at: event.at,
        detail: stored.detail.map(|detail| detail.0).unwrap_or_default(),
        id: EventId(event.id),
        kind: stored.kind,
        organization: OrganizationId(event.organization_id),
        prominent: event.prominent,
        request: event.request_id.map(RequestId),
        sequence,
        session: event.session_id.map(Into::into),
        subject: event.subject.clone(),
        target: (target != Target::ORGANIZATION).then_some(target),
        token: event.token_id.map(TokenId),
        seal,
    })
}

/// Parses how the chain covers an event's text: directly, through a salt, or through an erasure proof.
fn parse_seal(event: &events::Model) -> Result<Seal, String> {
    match (&event.salt, &event.erased) {
        (None, None) => Ok(Seal::Plain),
        (Some(salt), None) => salt.parse().map(Seal::Salted).map_err(|bad| t!(audit.salt_invalid, error = bad)),
        (None, Some(erased)) => serde_json::from_str(erased).map(Seal::Erased).map_err(|bad| bad.to_string()),
        (Some(_), Some(_)) => Err(t!(audit.erased_with_salt).to_owned()),
    }
}

/// Like [`parse_entry`], but also parses the stored hash, and fails if that is malformed.
pub fn parse_entry_with_hash(event: &events::Model) -> Result<Row, Fault> {
    let entry = parse_entry(event)?;
    let hash: Hash = event.hash.parse().map_err(|error| {
        let message = t!(audit.hash_invalid, sequence = entry.sequence, error);
        Fault { sequence: entry.sequence, kind: FaultKind::Edited, description: message }
    })?;
    Ok((entry, hash))
}
