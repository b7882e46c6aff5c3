//! Lists the subjects that another system must trust, to give people the role that an action stands for.

use super::CredentialTrust;
use super::trust::{list_targets, role_name};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::authoring::analysis::{ApprovalNeed, ProtectionAnalysis};
use governance::delivery::credentials::ReviewLevel;
use governance::request::Access;
use governance::wire::Ref;
use governance::{Action, Permission};
use uuid::Uuid;

const HOLDERS: &str = "people";

/// Needs `policies.manage`. Takes the action's first target in place of one that it doesn't have. Fails with
/// [`Error::NotFound`] if the server has no key, or if the action can't be a role.
#[operation]
pub async fn people_trust(
    system: &System,
    caller: &Caller,
    action: Action,
    target: Option<Uuid>,
) -> Result<CredentialTrust, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    if !Access::can_be_role(action) || facts.resources.actions().find(action.key()).is_err() {
        return Err(Error::NotFound(t!(credentials.role)));
    }
    let targets = list_targets(action, &facts.resources, caller.organization);
    let chosen = targets.iter().find(|(_, one)| Some(one.id) == target).or(targets.first()).cloned();
    let mut trust = CredentialTrust {
        issuer: super::show(system, caller).await?,
        account: Ref::new(Uuid::nil(), HOLDERS),
        actions: vec![action],
        action,
        targets: targets.into_iter().map(|(_, one)| one).collect(),
        target: None,
        role_name: String::new(),
        subjects: Vec::new(),
        break_glass_subject: None,
        gaps: Vec::new(),
    };
    let Some((target, named)) = chosen else { return Ok(trust) };
    trust.subjects = vec![ReviewLevel::PersonApproved.subject_for_people(named.id, action)];
    trust.break_glass_subject = Some(ReviewLevel::PersonBreakGlass.subject_for_people(named.id, action));
    trust.role_name = role_name(HOLDERS, &named, &trust.targets, action);
    let now = system.now();
    let find_gaps = move || {
        let mut analysis = ProtectionAnalysis::new(&facts, now);
        let own = analysis.protection(action, target);
        let needs = [own.needs_approval, analysis.protection(Action::TokenIssue, target).needs_approval];
        if needs.contains(&ApprovalNeed::Always) { Vec::new() } else { vec![(action, own)] }
    };
    Ok(CredentialTrust { target: Some(named), gaps: system.analyses().run(find_gaps).await?, ..trust })
}
