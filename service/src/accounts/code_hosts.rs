//! Members' GitHub and GitLab usernames. A pipeline uses them to report who started its job.

use crate::store::audit::events;
use crate::store::organization::{facts, members};
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::organization::people::account_name;
use governance::support::fields::required_line;
use governance::support::letters::lower;
use governance::wire::service_accounts::CodeHostNames;
use governance::{CodeHost, FieldErrors, Roster};

/// GitHub allows 39 characters, and GitLab 255.
const MAX_USERNAME_CHARS: usize = 255;

/// Returns the caller's usernames. API tokens can't call this.
#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<CodeHostNames, Error> {
    caller.require_in_person(t!(errors.read_account))?;
    let roster = facts::roster(&system.store.read().await?, caller.organization).await?;
    Ok(caller_usernames(caller, &roster))
}

/// Sets the caller's usernames, and removes any that are absent or empty. An inactive member's username can be taken
/// over. API tokens can't call this.
#[operation]
pub async fn set(system: &System, caller: &Caller, body: &CodeHostNames) -> Result<CodeHostNames, Error> {
    caller.require_in_person(t!(errors.change_account))?;
    let tx = system.store.write_as(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut errors = FieldErrors::default();
    let mut changes = Vec::new();
    for (host, text) in [(CodeHost::GitHub, &body.github), (CodeHost::GitLab, &body.gitlab)] {
        let name = text.as_deref().map(account_name).filter(|name| !name.is_empty());
        let name = name.map(|name| lower(&required_line(&mut errors, host.into_str(), name, MAX_USERNAME_CHARS)));
        if name.as_deref() == roster.name_at(host, caller.member) {
            continue;
        }
        let holder = name.as_deref().and_then(|name| roster.member_at(host, name));
        if let Some(holder) = holder.filter(|holder| holder.active) {
            errors.add(host.into_str(), t!(accounts.host_name_taken, name = holder.name));
        }
        changes.push((host, name, holder.map(|holder| holder.id)));
    }
    errors.or(())?;
    let mut descriptions = Vec::new();
    for (host, name, former) in changes {
        if let Some(former) = former {
            members::set_code_host_name(&tx, former, host, None).await?;
        }
        members::set_code_host_name(&tx, caller.member, host, name.as_deref()).await?;
        let old = roster.name_at(host, caller.member);
        descriptions.extend(old.map(|name| t!(subjects.removed_host_name, host = host.title(), name)));
        descriptions.extend(name.map(|name| t!(subjects.set_host_name, host = host.title(), name)));
    }
    if !descriptions.is_empty() {
        let detail = EventDetail::MemberChanged { change: descriptions.join("; ") };
        events::record(&tx, system, caller, t!(subjects.member, name = caller.name), detail).await?;
    }
    let roster = facts::roster(&tx, caller.organization).await?;
    tx.commit().await?;
    Ok(caller_usernames(caller, &roster))
}

fn caller_usernames(caller: &Caller, roster: &Roster) -> CodeHostNames {
    let name = |host| roster.name_at(host, caller.member).map(str::to_owned);
    CodeHostNames { github: name(CodeHost::GitHub), gitlab: name(CodeHost::GitLab) }
}
