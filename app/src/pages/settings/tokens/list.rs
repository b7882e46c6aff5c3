//! `/settings/tokens`: the list of API tokens.

use governance::Permission;
use governance::ids::TokenId;
use governance::wire::Page;
use governance::wire::directory::TokenView;
use leptos::prelude::*;
use service::page::PageRequest;
use service::tokens;
use words::view;

use crate::components::settings::{ROTATE_LABELS, SettingsFrame, SettingsSection, TokenRow};
use crate::kit::{Card, Column, EmptyState, ErrorSummary, Glyph, LinkButton, Pagination, Table, Variant};
use crate::moment::Moment;
use crate::pages::link::link;
use crate::pages::settings::require_permission;
use crate::pages::settings::token_secret::{NewTokenSecret, TokenSecretCard};
use crate::server_functions::tokens::{RevokeToken, RotateToken};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

const PATH: &str = "/settings/tokens";

struct TokensPageData {
    viewer: Viewer,
    tokens: Page<TokenView>,
    is_first_page: bool,
    new_secret: Option<NewTokenSecret>,
    moment: Moment,
}

/// Lists each token with its scopes and last use. Also shows the secret of a token that was just created or rotated.
#[component]
pub fn TokensPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<TokensPageData, AppError> {
    let (system, viewer) = (system()?, require_permission(Permission::TokensManage).await?);
    let after = page::query("after").filter(|id| id.parse::<TokenId>().is_ok());
    let mut wanted = PageRequest { after, limit: None };
    let mut tokens = tokens::list(&system, &viewer.caller, &wanted).await?;
    // A link to a page that doesn't exist leads to the first.
    if tokens.items.is_empty() && wanted.after.take().is_some() {
        tokens = tokens::list(&system, &viewer.caller, &wanted).await?;
    }
    let made = NewTokenSecret::load(&viewer, None).await?;
    let is_first_page = wanted.after.is_none();
    Ok(TokensPageData { viewer, tokens, is_first_page, new_secret: made, moment: Moment::load().await? })
}

fn render(data: TokensPageData) -> impl IntoView {
    let TokensPageData { viewer, tokens: Page { items: tokens, next }, is_first_page, new_secret: made, moment } = data;
    let (newest, older) =
        ((!is_first_page).then(|| PATH.to_owned()), next.map(|next| link(PATH, &[("after", Some(&next))])));
    let pages = (newest.is_some() || older.is_some())
        .then(|| view! { <div class="card-footer"><Pagination newest older /></div> });
    let new = || {
        view! { <LinkButton href="/settings/tokens/new" variant=Variant::Primary icon=Glyph::Plus>{t!(tokens.new)}</LinkButton> }
    };
    let actions = (!tokens.is_empty()).then(new);
    let list = if tokens.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::KeyRound
                title=t!(tokens.empty_title)
                text=t!(tokens.empty_text)
            >
                {new()}
            </EmptyState>
        }
        .into_any()
    } else {
        let mut columns =
            [t!(tokens.name), t!(tokens.scopes), t!(tokens.last_used), t!(tokens.expires)].map(Column::text).to_vec();
        columns.push(Column::actions(t!(tokens.actions)));
        let reader = viewer.caller.member;
        let rows: Vec<_> =
            tokens.into_iter().map(|token| view! { <TokenRow token current_user=reader moment /> }).collect();
        view! { <Table caption=t!(tokens.title) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Tokens
            description=SettingsSection::Tokens.description()
            actions=actions.map(IntoAny::into_any)
        >
            {made.map(|made| view! { <TokenSecretCard token=made /> })}
            <ErrorSummary title=t!(tokens.not_revoked) errors={form::state_for::<RevokeToken>().problems(&[])} />
            <ErrorSummary title=t!(tokens.not_rotated) errors={form::state_for::<RotateToken>().problems(&ROTATE_LABELS)} />
            <Card flush=true>{list} {pages}</Card>
        </SettingsFrame>
    }
}
