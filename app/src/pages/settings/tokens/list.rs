//! `/settings/tokens`: the list of API tokens.

use governance::Permission;
use governance::wire::directory::TokenView;
use leptos::prelude::*;
use service::tokens;
use words::view;

use crate::components::settings::{ROTATE_LABELS, Section, SettingsFrame, TokenRow};
use crate::kit::{Card, Column, EmptyState, ErrorSummary, Glyph, LinkButton, Table, Variant};
use crate::moment::Moment;
use crate::pages::settings::made_token::{MadeToken, MadeTokenCard};
use crate::pages::settings::reader_with;
use crate::server_functions::tokens::{RevokeToken, RotateToken};
use crate::session::{Viewer, system};
use crate::{Refused, form, page};

struct Shown {
    viewer: Viewer,
    tokens: Vec<TokenView>,
    made: Option<MadeToken>,
    moment: Moment,
}

/// Lists each token with its scopes and last use. Also shows the secret of a token that was just created or rotated.
#[component]
pub fn TokensPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<Shown, Refused> {
    let (system, viewer) = (system()?, reader_with(Permission::TokensManage).await?);
    let tokens = tokens::list(&system, &viewer.caller).await?;
    let made = MadeToken::load(&viewer, None).await?;
    Ok(Shown { viewer, tokens, made, moment: Moment::load().await? })
}

fn body(shown: Shown) -> impl IntoView {
    let Shown { viewer, tokens, made, moment } = shown;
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
        let rows: Vec<_> = tokens.into_iter().map(|token| view! { <TokenRow token reader moment /> }).collect();
        view! { <Table caption=t!(tokens.title) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame
            viewer
            section=Section::Tokens
            description=Section::Tokens.says()
            actions=actions.map(IntoAny::into_any)
        >
            {made.map(|made| view! { <MadeTokenCard made /> })}
            <ErrorSummary title=t!(tokens.not_revoked) errors={form::of::<RevokeToken>().problems(&[])} />
            <ErrorSummary title=t!(tokens.not_rotated) errors={form::of::<RotateToken>().problems(&ROTATE_LABELS)} />
            <Card flush=true>{list}</Card>
        </SettingsFrame>
    }
}
