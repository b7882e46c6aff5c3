//! `/settings/service-accounts`: the list of service accounts with their scopes.

use governance::wire::service_accounts::ServiceAccountView;
use leptos::prelude::*;
use service::service_accounts;
use words::view;

use super::reader;
use crate::components::settings::{Chips, MemberState, Section, SettingsFrame, scopes_in_words};
use crate::kit::{Card, Cell, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system};
use crate::{Refused, page};

#[component]
pub fn ServiceAccountsPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = reader().await?;
            let accounts = service_accounts::list(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, accounts))
        },
        |(viewer, accounts)| body(viewer, accounts),
    )
}

fn body(viewer: Viewer, accounts: Vec<ServiceAccountView>) -> impl IntoView {
    let new = || {
        view! {
            <LinkButton href="/settings/service-accounts/new" variant=Variant::Primary icon=Glyph::Plus>
                {t!(service_accounts.new)}
            </LinkButton>
        }
    };
    let ids = view! { <LinkButton href="/settings/service-accounts/ids">{t!(service_accounts.ids_title)}</LinkButton> };
    let actions = (!accounts.is_empty()).then(|| (ids, new()));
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
            section=Section::ServiceAccounts
            description=Section::ServiceAccounts.says()
            actions=actions.map(IntoAny::into_any)
        >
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
                <Chips things=account.team.into_iter().collect() under="/settings/teams" />
            </Cell>
            <Cell label=t!(service_accounts.scopes)><span class="text-sm text-muted">{scopes_in_words(&account.scopes)}</span></Cell>
            <Cell label=t!(service_accounts.state)><MemberState active=account.active /></Cell>
        </Row>
    }
}
