//! Lists the subjects that another system must trust, for one target, and one service account or all people.

use crate::store::organization::facts;
use crate::{Caller, Error, System, service_accounts};
use governance::authoring::analysis::{ApprovalNeed, Protection, ProtectionAnalysis, targets_of};
use governance::delivery::credentials::{ReviewLevel, target_id};
use governance::ids::{MemberId, OrganizationId};
use governance::policy::production::is_production;
use governance::request::RELEASE_ACTIONS;
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::credentials::IssuerView;
use governance::{Action, Executor, Place, Resources, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

/// AWS takes 64 characters, and the rest is for a suffix.
const MAX_ROLE_NAME_CHARS: usize = 55;

#[derive(Clone, Debug)]
pub struct CredentialTrust {
    pub issuer: IssuerView,
    /// For people, it has no ID.
    pub account: Ref,
    /// The actions to choose from. `release.deploy` stands for promotions and rollbacks, too.
    pub actions: Vec<Action>,
    pub action: Action,
    /// The targets of `action`, production first.
    pub targets: Vec<Ref>,
    /// `None` if `action` has no target yet.
    pub target: Option<Ref>,
    /// A name for the role in the other system, such as `deployer-api-production`.
    pub role_name: String,
    /// The `approved` subjects, and then those of break-glass. For people, only the first.
    pub subjects: Vec<String>,
    /// The subject of people under break-glass, which everyone with `break_glass.initiate` can get.
    pub break_glass_subject: Option<String>,
    /// The actions for which some requests need no one else's approval.
    pub gaps: Vec<(Action, Protection)>,
}

/// Needs the permissions to manage service accounts. Takes `release.deploy` in place of an unknown action, and the
/// action's first target in place of one that it doesn't have. Fails with [`Error::NotFound`] if the server has no key.
#[operation]
pub async fn trust(
    system: &System,
    caller: &Caller,
    account: MemberId,
    action: Option<&str>,
    target: Option<Uuid>,
) -> Result<CredentialTrust, Error> {
    let tx = system.store.read().await?;
    service_accounts::authorize(&tx, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let issuer = super::show(system, caller).await?;
    let name = facts.roster.service_account(account).ok_or(Error::NotFound(t!(errors.service_account)))?.name.clone();

    let (resources, organization) = (&facts.resources, caller.organization);
    let is_offered = |action: &Action| {
        action.executor() == Executor::Caller && (*action == Action::ReleaseDeploy || !RELEASE_ACTIONS.contains(action))
    };
    let actions = Vec::from_iter(resources.actions().all().map(|own| own.action).filter(is_offered));
    let action = actions.iter().copied().find(|one| Some(one.key()) == action).unwrap_or(Action::ReleaseDeploy);
    let targets = list_targets(action, resources, organization);
    let chosen = targets.iter().find(|(_, one)| Some(one.id) == target).or(targets.first()).cloned();

    let mut trust = CredentialTrust {
        issuer,
        account: Ref::new(account.0, &name),
        actions,
        action,
        targets: targets.into_iter().map(|(_, one)| one).collect(),
        target: None,
        role_name: String::new(),
        subjects: Vec::new(),
        break_glass_subject: None,
        gaps: Vec::new(),
    };
    let Some((target, named)) = chosen else { return Ok(trust) };
    let trusted = if action == Action::ReleaseDeploy { RELEASE_ACTIONS.to_vec() } else { vec![action] };
    for review in [ReviewLevel::Approved, ReviewLevel::BreakGlass] {
        trust.subjects.extend(trusted.iter().map(|action| review.subject(named.id, account, *action)));
    }
    trust.role_name = role_name(&name, &named, &trust.targets, action);
    let now = system.now();
    let find_gaps = move || {
        let mut analysis = ProtectionAnalysis::new(&facts, now);
        let protections = trusted.into_iter().map(|action| (action, analysis.protection(action, target)));
        protections.filter(|(_, protection)| protection.needs_approval != ApprovalNeed::Always).collect()
    };
    Ok(CredentialTrust { target: Some(named), gaps: system.analyses().run(find_gaps).await?, ..trust })
}

/// Returns each target with its name, and with its ID in a subject.
pub(super) fn list_targets(action: Action, resources: &Resources, organization: OrganizationId) -> Vec<(Target, Ref)> {
    let projects = resources.projects().map(|project| Place::Project(project.id).target(resources));
    let wider = projects.chain([Target::ORGANIZATION]).filter(|target| resources.check(action, target).is_ok());
    let mut seen = BTreeSet::new();
    let mut targets = Vec::new();
    for target in targets_of(action, resources).into_iter().chain(wider) {
        let id = target_id(&target, organization);
        if seen.insert(id) {
            targets.push((target, Ref::new(id, resources.name(&target))));
        }
    }
    targets.sort_by_cached_key(|(target, named)| (!is_production(target, resources), sort_key(&named.name)));
    targets
}

/// Two targets must not share a name, because pasting one role would replace the other. `api / eu-prod` and
/// `api-eu / prod` would, so the later of them gets a suffix.
pub(super) fn role_name(account: &str, target: &Ref, all: &[Ref], action: Action) -> String {
    let action = if action == Action::ReleaseDeploy { "" } else { action.key() };
    let name_of = |target: &Ref| slug::slugify(format!("{account} {} {action}", target.name));
    let name = name_of(target);
    let is_taken = all.iter().any(|other| other.id < target.id && name_of(other) == name);
    if !is_taken && name.len() <= MAX_ROLE_NAME_CHARS {
        return name;
    }
    let hash = crc32fast::hash(format!("{name} {}", target.id).as_bytes());
    format!("{}-{hash:08x}", &name[..name.len().min(MAX_ROLE_NAME_CHARS)])
}
