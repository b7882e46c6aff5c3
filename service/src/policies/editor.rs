//! Operations for the policy editor: loading its data, previewing a draft and validating it.

use crate::blocking::blocking_if_many_members;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::policy::PolicyBody;
use governance::wire::editor::{Draft, EditorData, EditorFacts, SummarizedDraft};

/// Returns the data that the editor needs for its preview: members with their teams and roles, and the time zone. Needs
/// `policies.manage`.
#[operation]
pub async fn editor_facts(system: &System, caller: &Caller) -> Result<EditorFacts, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    Ok(EditorFacts::from_facts(&facts, system.now()).with_editor(caller.member))
}

/// Like [`editor_facts`], for rendering the editor on the server.
#[operation]
pub async fn editor_data(system: &System, caller: &Caller) -> Result<EditorData, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    Ok(EditorData::new(&facts::load(&tx, caller.organization).await?, caller.member, system.now()))
}

/// Previews a draft policy as if `new_teams` had been created, with the approvers of the places that it's bound to.
/// Writes nothing. Needs `policies.manage`.
#[operation]
pub async fn summarize_draft(system: &System, caller: &Caller, draft: Draft) -> Result<SummarizedDraft, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let (roster, reader, now) = (facts.roster.clone(), caller.member, system.now());
    blocking_if_many_members(&roster, move || EditorData::new(&facts, reader, now).summarize(&draft)).await
}

/// Validates a policy without saving it. Needs `policies.manage`.
#[operation]
pub async fn check(system: &System, caller: &Caller, body: &PolicyBody) -> Result<(), Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    body.check_for_save(&facts.roster, facts.resources.actions())?;
    Ok(())
}
