//! An organization's single sign-on rules: who can join automatically, and which teams and org roles a provider's
//! groups grant.
//!
//! A change applies immediately to every member whose groups are known from their last login or from SCIM. So the
//! caller must first confirm its impact: the affected members, and the approvals that become impossible.

use super::groups::{self, MemberSync};
use super::{Provider, scim};
use crate::directory::lost_rights;
use crate::directory::{grants, impact};
use crate::store::audit::events;
use crate::store::identity::{makers, providers};
use crate::store::organization::facts;
use crate::{Caller, Error, System, input};
use governance::authoring::impact::{Impact, MemberImpact, reduces_access};
use governance::event::{Actor, EventDetail};
use governance::ids::{MemberId, OrgRoleId};
use governance::organization::people::{Member, Roster};
use governance::organization::single_sign_on::{GroupRule, Joiners, JoiningRule, SignOnRules};
use governance::payloads::payload::Digest;
use governance::support::fields::required_line;
use governance::support::names;
use governance::wire::Ref;
use governance::wire::single_sign_on::{
    GroupBody, GroupView, JoiningBody, JoiningView, ProviderView, ScimView, SignOnBody, SignOnView,
};
use governance::{FieldErrors, Permission};
use std::collections::BTreeMap;

/// Returns the providers and the organization's rules.
#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<SignOnView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let connected = scim::connection_views(&tx, system, caller.organization, &roster).await?;
    Ok(to_view(system, &providers::rules(&tx, caller.organization).await?.without_deleted(&roster), connected, &roster))
}

/// Replaces all rules, and updates the teams and org roles of every member whose groups are known. The caller needs
/// every permission that a newly granted org role has.
///
/// Fails with [`Error::Unconfirmed`], which holds the impact, unless `confirmed` is the digest of that impact.
#[operation]
pub async fn save(
    system: &System,
    caller: &Caller,
    body: SignOnBody,
    confirmed: Option<Digest>,
) -> Result<SignOnView, Error> {
    edit(system, caller, confirmed, |_| body.clone()).await
}

/// Edits the rules like [`save`]. `change` receives the current rules and returns the new ones.
#[tracing::instrument(skip_all)]
pub async fn edit(
    system: &System,
    caller: &Caller,
    confirmed: Option<Digest>,
    change: impl Fn(SignOnBody) -> SignOnBody,
) -> Result<SignOnView, Error> {
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, organization).await?;
    let before = providers::rules(&tx, organization).await?.without_deleted(&roster);
    let scim_views = scim::connection_views(&tx, system, organization, &roster).await?;
    let author = makers::for_caller(&tx, caller).await?;
    let after = validate_rules(system, &change(to_body(&before)), &before, author, &scim_views, &roster)?;
    grants::check_can_grant(&roster, caller.member, &newly_granted_roles(&after, &before))?;

    let mut moved: BTreeMap<MemberId, (Member, &Provider)> = BTreeMap::new();
    for provider in system.providers() {
        for (id, member_groups) in groups::load(&tx, organization, provider, None).await? {
            let Some(member) = moved.get(&id).map(|(member, _)| member).or_else(|| roster.member(id)) else { continue };
            let updated = groups::apply_rules(&after, provider, member, &member_groups);
            moved.insert(id, (updated, provider));
        }
    }
    moved.retain(|id, (updated, _)| roster.member(*id).is_some_and(|member| *member != *updated));
    let new_roster = impact::with_members(&roster, |member| {
        if let Some((updated, _)) = moved.get(&member.id) {
            member.clone_from(updated);
        }
    });
    let mut change_impact = match reduces_access(&roster, &new_roster) {
        true => impact::compute(&tx, system, caller, &roster, &new_roster).await?,
        false => Impact::default(),
    };
    let changes = moved.iter().filter_map(|(id, (updated, _))| Some((roster.member(*id)?, updated)));
    change_impact.members = changes.map(|(member, updated)| MemberImpact::between(member, updated, &roster)).collect();
    if !change_impact.is_empty() && confirmed != Some(change_impact.digest()) {
        return Err(Error::Unconfirmed(change_impact));
    }

    providers::set_rules(&tx, organization, &after).await?;
    let changes = describe_changes(system, &before, &after, &roster);
    if !changes.is_empty() {
        let detail = EventDetail::OrganizationChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, t!(subjects.single_sign_on).to_owned(), detail).await?;
    }
    for (id, (updated, provider)) in &moved {
        let member = roster.member(*id).ok_or(Error::NotFound(t!(errors.member)))?;
        MemberSync { tx: &tx, system, organization, provider, roster: &roster }
            .save_memberships(member, updated)
            .await?;
    }
    lost_rights::end_sessions_and_access(&tx, system, organization, Actor::System).await?;
    tx.commit().await?;
    Ok(to_view(system, &after, scim_views, &roster))
}

/// Returns the org roles granted by rules that are in `after` but not in `before`.
fn newly_granted_roles(after: &SignOnRules, before: &SignOnRules) -> Vec<OrgRoleId> {
    let joining = after.joining.iter().filter(|rule| !before.joining.contains(rule)).map(|rule| rule.role);
    let groups = after.groups.iter().filter(|rule| !before.groups.contains(rule)).flat_map(|rule| &rule.roles);
    joining.chain(groups.copied()).collect()
}

/// Validates the body and converts it to rules. Existing rules can stay even if their provider was removed or no longer
/// sends groups.
fn validate_rules(
    system: &System,
    body: &SignOnBody,
    before: &SignOnRules,
    author: MemberId,
    scim_views: &[ScimView],
    roster: &Roster,
) -> Result<SignOnRules, Error> {
    let mut errors = FieldErrors::default();
    let mut rules = SignOnRules::default();
    for (index, rule_input) in body.joining.iter().enumerate() {
        let path = format!("joining[{index}]");
        let issuer = resolve_issuer(
            &mut errors,
            &format!("{path}.provider"),
            rule_input.provider.as_deref(),
            system,
            before.issuers(),
        );
        let role = resolve_grantable_role(&mut errors, &format!("{path}.orgRole"), &rule_input.org_role, roster);
        let people = parse_joiners(&mut errors, &path, rule_input);
        let Some(((issuer, role), people)) = issuer.zip(role).zip(people) else { continue };
        if matches!(people, Joiners::Group(_)) {
            // Joining rules use only the groups sent at login. SCIM users join without a rule.
            require_group_support(&mut errors, &path, system.provider(&issuer), &[]);
        }
        if rules.joining.iter().any(|rule| rule.issuer == issuer && rule.people == people) {
            let field = if matches!(people, Joiners::Group(_)) { "group" } else { "domain" };
            errors.add(format!("{path}.{field}"), t!(single_sign_on.already_has_rule));
        }
        let stored = before.joining.iter().find(|rule| rule.issuer == issuer && rule.people == people);
        let author = stored.filter(|rule| rule.role == role).map_or(Some(author), |rule| rule.author);
        rules.joining.push(JoiningRule { issuer, people, role, author });
    }
    for (index, rule_input) in body.groups.iter().enumerate() {
        let path = format!("groups[{index}]");
        let issuer = resolve_issuer(
            &mut errors,
            &format!("{path}.provider"),
            rule_input.provider.as_deref(),
            system,
            before.issuers(),
        );
        let group = required_line(&mut errors, &format!("{path}.group"), &rule_input.group, 255);
        let teams = grants::resolve_teams(&mut errors, &format!("{path}.teams"), &rule_input.teams, roster);
        let field = format!("{path}.orgRoles");
        let roles = rule_input
            .org_roles
            .iter()
            .filter_map(|text| resolve_grantable_role(&mut errors, &field, text, roster))
            .collect();
        if rule_input.teams.is_empty() && rule_input.org_roles.is_empty() {
            errors.add(format!("{path}.teams"), t!(single_sign_on.gives_nothing));
        }
        let Some(issuer) = issuer else { continue };
        if !before.groups.iter().any(|rule| rule.issuer == issuer && rule.group == group) {
            require_group_support(&mut errors, &path, system.provider(&issuer), scim_views);
        }
        if rules.groups.iter().any(|rule| rule.issuer == issuer && rule.group == group) {
            errors.add(format!("{path}.group"), t!(single_sign_on.already_has_rule));
        }
        rules.groups.push(GroupRule { issuer, group, teams, roles });
    }
    Ok(errors.or(rules)?)
}

/// Resolves a provider's name or issuer to its issuer. Defaults to the only provider if `text` is empty. Also accepts
/// any of `stored_issuers`.
pub(super) fn resolve_issuer<'a>(
    errors: &mut FieldErrors,
    field: &str,
    text: Option<&str>,
    system: &System,
    mut stored_issuers: impl Iterator<Item = &'a str>,
) -> Option<String> {
    let text = text.map(str::trim).filter(|text| !text.is_empty());
    let configured = system.providers();
    let found = match (text, configured) {
        (None, [only]) => Some(only.issuer.clone()),
        (None, _) => None,
        (Some(text), _) => {
            let named = configured.iter().find(|provider| provider.issuer == text || names::same(&provider.name, text));
            let stored_issuers = || stored_issuers.find(|issuer| *issuer == text).map(str::to_owned);
            named.map(|provider| provider.issuer.clone()).or_else(stored_issuers)
        }
    };
    if found.is_none() {
        let names: Vec<_> = configured.iter().map(|provider| provider.name.as_str()).collect();
        let message = match names.as_slice() {
            [] => t!(single_sign_on.no_provider).to_owned(),
            names => t!(single_sign_on.unknown_provider, providers = names.join(", ")),
        };
        errors.add(field, message);
    }
    found
}

/// Resolves an org role that rules can grant. The owner role is refused, so that a mistake at a provider can never add
/// an owner or remove the last one.
pub(super) fn resolve_grantable_role(
    errors: &mut FieldErrors,
    field: &str,
    text: &str,
    roster: &Roster,
) -> Option<OrgRoleId> {
    if text.trim().is_empty() {
        errors.add(field, t!(errors.required));
        return None;
    }
    match roster.find_role(text).map(|role| role.id) {
        None => errors.add(field, roster.role_lookup_error(text)),
        id if id == grants::owner_role(roster) => errors.add(field, t!(single_sign_on.role_is_owner)),
        id => return id,
    }
    None
}

/// Parses the email domain or group that a joining rule applies to.
fn parse_joiners(errors: &mut FieldErrors, path: &str, rule: &JoiningBody) -> Option<Joiners> {
    let given =
        |text: &Option<String>| text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
    match (given(&rule.domain), given(&rule.group)) {
        (Some(domain), None) => {
            let domain = domain.trim_start_matches('@').to_lowercase();
            if !input::is_email(&format!("a@{domain}")) {
                errors.add(format!("{path}.domain"), t!(single_sign_on.not_a_domain));
            }
            Some(Joiners::Domain(domain))
        }
        (None, Some(group)) => Some(Joiners::Group(required_line(errors, &format!("{path}.group"), &group, 255))),
        _ => {
            errors.add(format!("{path}.domain"), t!(single_sign_on.domain_or_group));
            None
        }
    }
}

/// Returns whether a provider reports groups, at login or through SCIM. Until SCIM has sent a group, a rule's impact
/// can't be previewed.
fn sends_groups(provider: &Provider, scim_views: &[ScimView]) -> bool {
    provider.sends_groups || scim_views.iter().any(|scim| scim.provider == provider.name && !scim.groups.is_empty())
}

fn require_group_support(errors: &mut FieldErrors, path: &str, provider: Option<&Provider>, scim_views: &[ScimView]) {
    if let Some(provider) = provider.filter(|provider| !sends_groups(provider, scim_views)) {
        let message = t!(single_sign_on.no_group_claim, provider = provider.name);
        errors.add(format!("{path}.group"), message);
    }
}

/// Returns the provider's name, or its issuer if the provider is no longer configured.
pub(super) fn provider_name<'a>(system: &'a System, issuer: &'a str) -> &'a str {
    system.provider(issuer).map_or(issuer, |provider| &provider.name)
}

fn to_body(rules: &SignOnRules) -> SignOnBody {
    let joining = rules.joining.iter().map(|rule| {
        let (domain, group) = domain_and_group(&rule.people);
        JoiningBody { provider: Some(rule.issuer.clone()), domain, group, org_role: rule.role.to_string() }
    });
    let groups = rules.groups.iter().map(|rule| GroupBody {
        provider: Some(rule.issuer.clone()),
        group: rule.group.clone(),
        teams: rule.teams.iter().map(ToString::to_string).collect(),
        org_roles: rule.roles.iter().map(ToString::to_string).collect(),
    });
    SignOnBody { joining: joining.collect(), groups: groups.collect() }
}

fn domain_and_group(people: &Joiners) -> (Option<String>, Option<String>) {
    match people {
        Joiners::Domain(domain) => (Some(domain.clone()), None),
        Joiners::Group(group) => (None, Some(group.clone())),
    }
}

fn to_view(system: &System, rules: &SignOnRules, scim: Vec<ScimView>, roster: &Roster) -> SignOnView {
    let providers = system.providers().iter().map(|provider| ProviderView {
        name: provider.name.clone(),
        issuer: provider.issuer.clone(),
        sends_groups: sends_groups(provider, &scim),
    });
    let joining = rules.joining.iter().map(|rule| {
        let (domain, group) = domain_and_group(&rule.people);
        let org_role = Ref::new(rule.role.0, roster.role_name(rule.role));
        JoiningView { provider: provider_name(system, &rule.issuer).to_owned(), domain, group, org_role }
    });
    let groups = rules.groups.iter().map(|rule| GroupView {
        provider: provider_name(system, &rule.issuer).to_owned(),
        group: rule.group.clone(),
        teams: rule.teams.iter().map(|id| Ref::new(id.0, roster.team_name(*id))).collect(),
        org_roles: rule.roles.iter().map(|id| Ref::new(id.0, roster.role_name(*id))).collect(),
    });
    SignOnView { providers: providers.collect(), joining: joining.collect(), groups: groups.collect(), scim }
}

/// Describes the added and removed rules, for the audit log.
fn describe_changes(system: &System, before: &SignOnRules, after: &SignOnRules, roster: &Roster) -> Vec<String> {
    let joining = |rule: &JoiningRule| {
        let (provider, role) = (provider_name(system, &rule.issuer), roster.role_name(rule.role));
        match &rule.people {
            Joiners::Domain(domain) => t!(single_sign_on.domain_rule, domain, provider, role),
            Joiners::Group(group) => t!(single_sign_on.joining_group_rule, provider, group, role),
        }
    };
    let group = |rule: &GroupRule| {
        let teams = rule.teams.iter().map(|id| roster.team_name(*id));
        let granted: Vec<_> = teams.chain(rule.roles.iter().map(|id| roster.role_name(*id))).collect();
        t!(
            single_sign_on.group_rule,
            provider = provider_name(system, &rule.issuer),
            group = rule.group,
            teams_and_roles = granted.join(", ")
        )
    };
    let all = |rules: &SignOnRules| -> Vec<String> {
        rules.joining.iter().map(joining).chain(rules.groups.iter().map(group)).collect()
    };
    let (before, after) = (all(before), all(after));
    let added = after.iter().filter(|rule| !before.contains(rule)).map(|rule| t!(single_sign_on.added_rule, rule));
    let removed = before.iter().filter(|rule| !after.contains(rule)).map(|rule| t!(single_sign_on.removed_rule, rule));
    added.chain(removed).collect()
}
