//! `/settings/service-accounts`: the list of service accounts with their scopes.

use governance::wire::service_accounts::{CodeHostTokenView, ServiceAccountView};
use leptos::prelude::*;
use service::{reruns, service_accounts};
use words::view;

use super::require_account_manager;
use super::reruns::refusal_notice;
use crate::components::settings::{DeactivatedBadge, LinkChips, SettingsFrame, SettingsSection, format_scopes};
use crate::kit::{Card, Cell, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::server_functions::reruns::PAGE_URL as RERUNS_URL;
use crate::session::{Viewer, system};
use crate::{AppError, page};

#[component]
pub fn ServiceAccountsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_account_manager().await?;
            let accounts = service_accounts::list(&system()?, &viewer.caller).await?;
            let issuers = reruns::list_tokens(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, accounts, issuers))
        },
        |(viewer, accounts, issuers)| render(viewer, accounts, issuers),
    )
}

fn render(viewer: Viewer, accounts: Vec<ServiceAccountView>, issuers: Vec<CodeHostTokenView>) -> impl IntoView {
    let new = || {
        view! {
            <LinkButton href="/settings/service-accounts/new" variant=Variant::Primary icon=Glyph::Plus>
                {t!(service_accounts.new)}
            </LinkButton>
        }
    };
    let ids = view! { <LinkButton href="/settings/service-accounts/ids">{t!(service_accounts.ids_title)}</LinkButton> };
    let reruns = (!issuers.is_empty()).then(|| view! { <LinkButton href=RERUNS_URL>{t!(reruns.title)}</LinkButton> });
    let refusal = refusal_notice(&issuers);
    let actions = (!accounts.is_empty()).then(|| (reruns, ids, new()));
    let list = if accounts.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Terminal
                title=t!(service_accounts.empty_title)
                text=t!(service_accounts.empty_text)
            >
                {new()}
            </EmptyState>
        }
        .into_any()
    } else {
        let columns = [
            t!(service_accounts.name),
            t!(service_accounts.team),
            t!(service_accounts.scopes),
            t!(service_accounts.state),
        ]
        .map(Column::text)
        .to_vec();
        let rows: Vec<_> = accounts.into_iter().map(row).collect();
        view! { <Table caption=t!(service_accounts.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::ServiceAccounts
            description=SettingsSection::ServiceAccounts.description()
            actions=actions.map(IntoAny::into_any)
        >
            {refusal}
            <Card flush=true>{list}</Card>
        </SettingsFrame>
    }
}

fn row(account: ServiceAccountView) -> impl IntoView {
    view! {
        <Row>
            <Cell>
                <a class="cell-title" href=format!("/settings/service-accounts/{}", account.id)>{account.name}</a>
            </Cell>
            <Cell label=t!(service_accounts.team)>
                <LinkChips items=account.team.into_iter().collect() base_path="/settings/teams" />
            </Cell>
            <Cell label=t!(service_accounts.scopes)><span class="text-sm text-muted">{format_scopes(&account.scopes)}</span></Cell>
            <Cell label=t!(service_accounts.state)><DeactivatedBadge active=account.active /></Cell>
        </Row>
    }
}
