//! `/settings/service-accounts/ids`: the GitHub or GitLab id that each name had in the first ID token that used it. A
//! name can pass to a stranger, so jobs with another id under that name are refused until the id is reset.

use governance::delivery::pipelines::NameKind;
use governance::support::letters::lower;
use governance::wire::service_accounts::CodeHostIdView;
use leptos::either::Either;
use leptos::prelude::*;
use service::service_accounts::code_host_ids;
use words::view;

use super::require_account_manager;
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{
    Button, Card, Cell, Code, Column, Dialog, DialogFooter, EmptyState, ErrorSummary, Filters, Form, Glyph, Row, Size,
    Table, Variant,
};
use crate::moment::Moment;
use crate::server_functions::service_accounts::ResetCodeHostId;
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

/// The number of names listed. Users can search for the rest.
const MAX_ROWS: usize = 50;

/// Lists the stored ids, each with a button to reset it.
#[component]
pub fn CodeHostIdsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let searched = page::query("q").unwrap_or_default();
            let viewer = require_account_manager().await?;
            let mut ids = code_host_ids::list(&system()?, &viewer.caller).await?;
            let needle = lower(searched.trim());
            ids.retain(|stored| stored.name.contains(&needle));
            Ok::<_, AppError>((viewer, ids, searched))
        },
        |(viewer, ids, searched)| render(viewer, ids, searched),
    )
}

fn render(viewer: Viewer, ids: Vec<CodeHostIdView>, searched: String) -> impl IntoView {
    let (moment, more) = (viewer.moment, ids.len().saturating_sub(MAX_ROWS));
    let search = (more > 0 || !searched.is_empty()).then(|| {
        view! { <Filters label=t!(service_accounts.ids_search) search=t!(service_accounts.ids_search) searched>""</Filters> }
    });
    let list = if ids.is_empty() {
        Either::Left(view! {
            <EmptyState icon=Glyph::Search title=t!(service_accounts.ids_empty_title) text=t!(service_accounts.ids_empty_text) />
        })
    } else {
        let columns = [t!(service_accounts.name), t!(service_accounts.id), t!(service_accounts.id_first_seen)];
        let mut columns = columns.map(Column::text).to_vec();
        columns.push(Column::actions(t!(service_accounts.id_actions)));
        let rows: Vec<_> = ids.into_iter().take(MAX_ROWS).map(|stored| row(stored, moment)).collect();
        Either::Right(view! { <Table caption=t!(service_accounts.ids_title) columns>{rows}</Table> })
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::ServiceAccounts
            title=t!(service_accounts.ids_title)
            description=t!(service_accounts.ids_description)
        >
            <ErrorSummary title=t!(service_accounts.id_not_reset) errors={form::state_for::<ResetCodeHostId>().problems(&[])} />
            {search}
            <Card flush=true>{list}</Card>
            {(more > 0).then(|| view! { <p class="text-muted">{t!(service_accounts.ids_more, count = more)}</p> })}
        </SettingsFrame>
    }
}

fn row(stored: CodeHostIdView, moment: Moment) -> impl IntoView {
    let CodeHostIdView { id, host, issuer, kind, name, host_id, first_seen_at } = stored;
    let host = if issuer == host.issuer() { host.title() } else { &issuer };
    let kind_label = match kind {
        NameKind::Owner => t!(service_accounts.id_owner, host),
        NameKind::Actor => t!(service_accounts.id_actor, host),
    };
    let (label, title) = (t!(service_accounts.id_reset_label, name), t!(service_accounts.id_reset_title, name));
    let dialog = format!("reset-{id}");
    view! {
        <Row>
            <Cell>
                <p class="cell-title">{name}</p>
                <p class="text-sm text-muted">{kind_label}</p>
            </Cell>
            <Cell label=t!(service_accounts.id)><Code>{host_id}</Code></Cell>
            <Cell label=t!(service_accounts.id_first_seen)>{moment.ago(first_seen_at)}</Cell>
            <Cell actions=true>
                <Button opens=dialog.clone() size=Size::Small variant=Variant::DangerQuiet label>{t!(service_accounts.id_reset)}</Button>
                <Dialog id=dialog.clone() title>
                    <p class="text-start whitespace-normal text-muted">{t!(service_accounts.id_reset_text)}</p>
                    <Form action={form::action::<ResetCodeHostId>()}>
                        <input type="hidden" name="id" value=id.to_string() />
                        <DialogFooter closes=dialog variant=Variant::Danger>{t!(service_accounts.id_reset_confirm)}</DialogFooter>
                    </Form>
                </Dialog>
            </Cell>
        </Row>
    }
}
