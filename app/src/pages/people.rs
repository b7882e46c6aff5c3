//! Loads all members of the organization, for pages with a member picker.

use governance::wire::directory::MemberView;
use service::page::PageRequest;
use service::{Caller, System, directory};

use crate::AppError;

/// Returns all members, including inactive ones, sorted by name.
pub async fn load_all_members(system: &System, caller: &Caller) -> Result<Vec<MemberView>, AppError> {
    let mut everyone = Vec::new();
    let mut seek = PageRequest::first();
    loop {
        let page = directory::members::list(system, caller, &Default::default(), &seek).await?;
        everyone.extend(page.items);
        match page.next {
            Some(next) => seek.after = Some(next),
            None => return Ok(everyone),
        }
    }
}
