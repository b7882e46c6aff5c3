//! Lists, exports and verifies the audit log.

mod baseline;
pub(crate) mod checked_logs;
pub mod export;
pub(crate) mod filter;
mod key;
mod report;
mod request_steps;
pub(crate) mod targets;
pub mod upkeep;
mod verification;

pub use baseline::record_baselines;
pub use checked_logs::WholeVerification;
pub use filter::AuditFilter;
pub use key::{SigningKeyUnavailable, installation_key, public_key, read_key, signing_key, try_signing_key};
pub use report::{AuditReport, report, view_report};
pub use request_steps::request_steps;
pub use targets::target_history;
pub use verification::{alarm, verification, verify, verify_up_to};

use crate::page::PageRequest;
use crate::store::audit::log::{self, Cursor, Details};
use crate::{Caller, Error, System};
use filter::AuditContext;
use governance::Permission;
use governance::wire::Page;
use governance::wire::events::EventView;

/// Lists the matching events, newest first: by timestamp if the filter has a time range, and otherwise by sequence.
/// Needs `audit.read`.
///
/// The cost of a page doesn't depend on the log's length. A text filter scans at most
/// [`log::search::MAX_SCANNED_EVENTS`] events that match the other criteria, so a page can be short or empty and still
/// have a next page.
///
/// Fails with [`Error::Invalid`] if the cursor is malformed or belongs to the other sort order.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    filter: &AuditFilter,
    seek: &PageRequest,
) -> Result<Page<EventView>, Error> {
    find(system, caller, filter, seek, Details::Whole).await
}

/// Like [`list`], for people to read. A very long event, such as a large organization's baseline, has a note in place
/// of its evidence's changes.
#[operation]
pub async fn list_shortened(
    system: &System,
    caller: &Caller,
    filter: &AuditFilter,
    seek: &PageRequest,
) -> Result<Page<EventView>, Error> {
    find(system, caller, filter, seek, Details::Shortened).await
}

async fn find(
    system: &System,
    caller: &Caller,
    filter: &AuditFilter,
    seek: &PageRequest,
    details: Details,
) -> Result<Page<EventView>, Error> {
    let after = seek.parse_cursor::<Cursor>()?;
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let context = AuditContext::load(&tx, caller.organization).await?;
    let Some(criteria) = filter.criteria(&tx, &context).await? else {
        return Ok(Page { items: Vec::new(), next: None });
    };
    if after.is_some_and(|after| !after.is_valid_for(&criteria)) {
        return Err(Error::field("after", t!(errors.page_of_other_order)));
    }
    let AuditContext { organization, roster, .. } = context;
    let page = log::find(&tx, organization, &criteria, after, seek.limit(), &roster, details).await?;
    Ok(Page { items: page.events, next: page.next.map(|next| next.to_string()) })
}
