//! Pins GitHub and GitLab account names to their account ids. A stranger can register a name that was given up, so each
//! name stays tied to the id from the first CI ID token that contained it.

use super::{authorize, begin_authorized_write};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::code_host_ids as store;
use crate::store::organization::organizations;
use crate::{Caller, Error, System};
use governance::Timestamp;
use governance::delivery::pipelines::{JobClaims, NameKind, TrustedPipeline};
use governance::event::EventDetail;
use governance::ids::OrganizationId;
use governance::wire::service_accounts::CodeHostIdView;
use uuid::Uuid;

/// Returns all stored ids: owners first, then by name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<CodeHostIdView>, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let mut all = store::list(&tx, caller.organization).await?;
    all.sort_by(|one, other| (one.kind, &one.name, one.id).cmp(&(other.kind, &other.name, other.id)));
    Ok(all)
}

/// Deletes a pinned id and returns it. The next job with that name pins a new one.
#[operation]
pub async fn reset(system: &System, caller: &Caller, id: Uuid) -> Result<CodeHostIdView, Error> {
    let (tx, roster) = begin_authorized_write(system, caller).await?;
    let old = store::delete(&tx, caller.organization, id).await?;
    // Record a member's username as a member event, so that erasing the member's personal data finds it.
    let (subject, detail) = match roster.member_at(old.host, &old.name).filter(|_| old.kind == NameKind::Actor) {
        Some(member) => {
            let change = t!(tokens.reset_member_id, host = old.host.title(), name = member.name);
            (t!(subjects.member, name = member.name), EventDetail::MemberChanged { change })
        }
        None => {
            let change = t!(tokens.reset_id, host = old.host.into_str(), name = old.name, id = old.host_id);
            let name = organizations::reference(&tx, caller.organization).await?.name;
            (t!(subjects.organization, name), EventDetail::OrganizationChanged { change })
        }
    };
    events::record(&tx, system, caller, subject, detail).await?;
    tx.commit().await?;
    Ok(old)
}

/// Pins the ids of a job's repository owner and actor, or compares them with the pinned ones.
///
/// Fails with [`Error::IdToken`] if a pinned id differs or is missing from the claims.
pub(super) async fn pin_or_verify(
    tx: &Tx,
    organization: OrganizationId,
    pipeline: &TrustedPipeline,
    claims: &JobClaims,
    now: Timestamp,
) -> Result<(), Error> {
    for named in claims.named_ids(pipeline.host) {
        if let Some(stored) = store::pin(tx, organization, pipeline, &named, now).await?
            && named.id.as_ref() != Some(&stored)
        {
            let (host, id) = (pipeline.host.title(), named.id.as_deref().unwrap_or(t!(tokens.no_id)));
            return Err(Error::IdToken(t!(tokens.id_changed, name = named.name, host, id, stored)));
        }
    }
    Ok(())
}
