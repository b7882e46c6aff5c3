//! The card that says what a service account can deploy, and changes it.

use governance::Place;
use governance::ids::{MemberId, TeamId};
use leptos::prelude::*;
use service::resource_access::{AccountGrant, RestrictedResource};
use words::view;

use crate::components::policies::scope::{resource_path, scope_icon};
use crate::components::settings::{AccountAccess, AccountAccessFields, confirm_impact};
use crate::form::{self, FormHandle};
use crate::kit::{Button, Card, Chip, Disclosure, ErrorSummary, Form};
use crate::server_functions::service_accounts::SetAccountAccess;

/// Further resources are only counted.
const MAX_NAMED: usize = 12;

#[component]
pub(super) fn AccessCard(
    account: MemberId,
    team: Option<TeamId>,
    access: AccountAccess,
    /// Whether the account has the scope to open requests.
    can_request: bool,
    /// Whether the viewer can manage resources.
    can_change: bool,
) -> impl IntoView {
    let granted = Vec::from_iter(access.granted());
    let summary = match (access.is_empty(), granted.is_empty()) {
        _ if !can_request => t!(grants.account_cannot_request),
        (true, _) => t!(grants.account_everywhere),
        (false, true) => t!(grants.account_open_only),
        (false, false) => t!(grants.account_granted),
    };
    let chips = (!granted.is_empty()).then(|| {
        let chips = granted.iter().copied().take(MAX_NAMED).map(chip).collect_view();
        let more = describe_rest(granted.len()).map(|text| view! { <span class="text-muted">{text}</span> });
        view! { <div class="chips">{chips} {more}</div> }
    });
    let team = if can_request { team } else { None };
    let form = (can_change && !access.is_empty()).then(|| access_form(account, team, access.clone()));
    view! { <Card title=t!(grants.account_title) id="access"><div class="grid gap-3"><p>{summary}</p> {chips} {form}</div></Card> }
}

fn describe_rest(total: usize) -> Option<String> {
    (total > MAX_NAMED).then(|| t!(grants.account_more, count = total - MAX_NAMED))
}

fn chip(granted: &RestrictedResource) -> AnyView {
    let name = match &granted.grant {
        Some(AccountGrant::Limited { environments, .. }) => {
            let names = Vec::from_iter(environments.iter().map(|one| one.name.as_str()));
            t!(grants.account_limited, name = granted.slug, environments = names.join(", "))
        }
        _ => granted.slug.clone(),
    };
    let scope = Place::from(granted.resource).scope();
    let href = resource_path(scope, granted.resource.id());
    view! { <Chip icon=scope_icon(scope) href>{name}</Chip> }.into_any()
}

fn access_form(account: MemberId, team: Option<TeamId>, access: AccountAccess) -> AnyView {
    let form = FormHandle::new(form::state_for::<SetAccountAccess>());
    let missing = Vec::from_iter(access.missing_projects(team).map(|one| one.slug.clone()));
    let team_hint = (!missing.is_empty()).then(|| {
        let named = missing[..missing.len().min(MAX_NAMED)].join(", ");
        describe_rest(missing.len()).map_or_else(|| named.clone(), |rest| format!("{named} {rest}"))
    });
    let open = form.is_refused() || (team_hint.is_some() && access.granted().next().is_none());
    view! {
        <Disclosure summary=t!(grants.account_change) open>
            <Form action={form::action::<SetAccountAccess>()}>
                <ErrorSummary errors=form.problems(&[("access", t!(grants.offered))]) />
                <input type="hidden" name="id" value=account.to_string() />
                <AccountAccessFields form access team_hint />
                {form.impact().map(confirm_impact)}
                <div class="actions"><Button>{t!(grants.account_save)}</Button></div>
            </Form>
        </Disclosure>
    }
    .into_any()
}
