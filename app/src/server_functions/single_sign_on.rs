//! Server functions for single sign-on: join rules, group mappings and SCIM tokens.

use governance::payloads::payload::Digest;
use governance::wire::single_sign_on::{GroupBody, JoiningBody, ScimBody, SignOnBody};
use leptos::prelude::*;
use service::Idempotency;
use service::accounts::providers::{rules, scim};

use crate::session::{caller, system};
use crate::{AppError, form};

const SSO_SETTINGS_URL: &str = "/settings/single-sign-on";

/// Adds a rule that lets people from a domain or group join without an invitation. The viewer must have every
/// permission of the org role.
#[server(endpoint = "single-sign-on/allow")]
pub async fn allow_joining(
    #[server(default)] provider: String,
    #[server(default)] domain: String,
    #[server(default)] group: String,
    #[server(default)]
    #[server(rename = "orgRole")]
    org_role: String,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let rule = JoiningBody { provider: Some(provider), domain: Some(domain), group: Some(group), org_role };
    let add = |mut body: SignOnBody| {
        body.joining.push(rule.clone());
        body
    };
    let saved = rules::edit(&system()?, &caller().await?, confirmed, add).await;
    saved.map_err(|error| strip_error_field_prefixes(error.into()))?;
    form::redirect_with_notice(SSO_SETTINGS_URL, t!(single_sign_on.rule_added));
    Ok(())
}

/// Removes a join rule. Members who joined through it stay.
#[server(endpoint = "single-sign-on/disallow")]
pub async fn disallow_joining(
    #[server(default)] id: String,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let remove = |mut body: SignOnBody| {
        body.joining.retain(|rule| join_rule_id(rule) != id);
        body
    };
    rules::edit(&system()?, &caller().await?, confirmed, remove).await?;
    form::redirect_with_notice(SSO_SETTINGS_URL, t!(single_sign_on.rule_removed));
    Ok(())
}

/// Maps a provider's group to teams and org roles, replacing any earlier mapping. The viewer must have every permission
/// of the org roles.
///
/// Fails with 409 and lists the impact on members and approvals, unless `confirmed` is that impact's digest.
#[server(endpoint = "single-sign-on/map")]
pub async fn map_group(
    #[server(default)] provider: String,
    #[server(default)] group: String,
    #[server(default)] teams: Vec<String>,
    #[server(default)]
    #[server(rename = "orgRoles")]
    org_roles: Vec<String>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let rule = GroupBody { provider: Some(provider), group: group.trim().to_owned(), teams, org_roles };
    let replace = |mut body: SignOnBody| {
        body.groups.retain(|other| group_mapping_id(other) != group_mapping_id(&rule));
        body.groups.push(rule.clone());
        body
    };
    let saved = rules::edit(&system()?, &caller().await?, confirmed, replace).await;
    saved.map_err(|error| strip_error_field_prefixes(error.into()))?;
    form::redirect_with_notice(SSO_SETTINGS_URL, &t!(single_sign_on.group_saved, group = rule.group));
    Ok(())
}

/// Removes a group mapping. The group's members keep their teams and org roles, which can then be edited manually.
///
/// Fails with 409 and lists the impact on members and approvals, unless `confirmed` is that impact's digest.
#[server(endpoint = "single-sign-on/unmap")]
pub async fn unmap_group(
    #[server(default)] id: String,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let remove = |mut body: SignOnBody| {
        body.groups.retain(|rule| group_mapping_id(rule) != id);
        body
    };
    rules::edit(&system()?, &caller().await?, confirmed, remove).await?;
    form::redirect_with_notice(SSO_SETTINGS_URL, t!(single_sign_on.group_removed));
    Ok(())
}

/// Creates a provider's SCIM token, which appears only on the next page. Only owners can do this. `once` is the form's
/// idempotency key.
#[server(endpoint = "single-sign-on/connect-scim")]
pub async fn connect_scim(
    #[server(default)] provider: String,
    #[server(default)]
    #[server(rename = "orgRole")]
    org_role: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let body = ScimBody { provider: Some(provider), org_role };
    let key = Idempotency::for_form(&once, "SCIM token", &body)?;
    match scim::connect(&system, &caller, &body, key.as_ref()).await {
        Ok(token) => form::redirect_with_secret(SSO_SETTINGS_URL, t!(single_sign_on.token_created), token.secret),
        Err(error) => {
            form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(SSO_SETTINGS_URL, "");
        }
    }
    Ok(())
}

/// Revokes a provider's SCIM token. Only owners can do this.
#[server(endpoint = "single-sign-on/disconnect-scim")]
pub async fn disconnect_scim(#[server(default)] provider: String) -> Result<(), AppError> {
    scim::disconnect(&system()?, &caller().await?, Some(&provider)).await?;
    form::redirect_with_notice(SSO_SETTINGS_URL, t!(single_sign_on.turned_off));
    Ok(())
}

/// Returns the id of a join rule in forms: its issuer, domain and group, separated by spaces. An issuer has no spaces.
pub fn join_rule_id(rule: &JoiningBody) -> String {
    let (provider, domain) = (rule.provider.as_deref().unwrap_or_default(), rule.domain.as_deref().unwrap_or_default());
    format!("{provider} {domain} {}", rule.group.as_deref().unwrap_or_default())
}

/// Returns the id of a group mapping in forms: its issuer and group, separated by a space.
pub fn group_mapping_id(rule: &GroupBody) -> String {
    format!("{} {}", rule.provider.as_deref().unwrap_or_default(), rule.group)
}

/// Shortens error fields for a form that edits a single rule: `groups[3].teams` becomes `teams`.
fn strip_error_field_prefixes(refused: AppError) -> AppError {
    let errors = refused.errors.into_iter();
    let errors = errors.map(|(field, message)| (field.rsplit('.').next().unwrap_or_default().to_owned(), message));
    AppError { errors: errors.collect(), ..refused }
}
