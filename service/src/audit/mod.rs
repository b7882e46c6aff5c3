//! Lists, exports and verifies the audit log.

pub mod export;
pub(crate) mod filter;
mod key;
pub mod upkeep;
mod verification;

pub use filter::Filter;
pub use key::{Keyless, installation_key, public_key, read_key, signer, signing_key};
pub use verification::{alarm, verification, verify, verify_up_to};

use crate::page::Seek;
use crate::store::log::{self, Cursor};
use crate::{Caller, Error, System};
use filter::Scene;
use governance::Permission;
use governance::wire::Page;
use governance::wire::events::EventView;

/// Lists the matching events, newest first: by timestamp if the filter has a time range, and otherwise by sequence.
/// Needs `audit.read`.
///
/// The cost of a page doesn't depend on the log's length. A text filter scans at most [`log::search::LOOKED_AT`] events
/// that match the other criteria, so a page can be short or empty and still have a next page.
///
/// Fails with [`Error::Invalid`] if the cursor is malformed or belongs to the other sort order.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller, filter: &Filter, seek: &Seek) -> Result<Page<EventView>, Error> {
    let after = seek.place::<Cursor>()?;
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let scene = Scene::load(&tx, caller.organization).await?;
    let Some(criteria) = filter.criteria(&tx, &scene).await? else {
        return Ok(Page { items: Vec::new(), next: None });
    };
    if after.is_some_and(|after| !after.suits(&criteria)) {
        return Err(Error::field("after", t!(errors.page_of_other_order)));
    }
    let seen = log::find(&tx, caller.organization, &criteria, after, seek.limit(), &scene.roster).await?;
    Ok(Page { items: seen.events, next: seen.next.map(|next| next.to_string()) })
}
