//! The tokens of service accounts whose secrets a leaver has seen.

use governance::wire::directory::TokenView;
use leptos::prelude::*;
use words::view;

use super::token::RotateTokenDialog;
use crate::kit::{Notice, Tone};

/// Renders nothing without tokens. A rotation leads to the service account's page, which shows the new secret.
#[component]
pub fn SeenTokens(tokens: Vec<TokenView>, can_rotate: bool) -> impl IntoView {
    let count = tokens.len();
    let row = |token: TokenView| {
        let return_to = format!("/settings/service-accounts/{}", token.owner.id);
        let name = t!(members.seen_token, token = token.name, account = token.owner.name);
        let has_previous_secret = token.previous_until.is_some();
        let note =
            has_previous_secret.then(|| view! { <span class="text-muted">{t!(members.seen_token_rotated)}</span> });
        let rotate = can_rotate.then(|| view! { <RotateTokenDialog token has_previous_secret return_to /> });
        view! { <li class="flex flex-wrap items-center gap-x-3"><span class="wrap-anywhere">{name}</span> {note} {rotate}</li> }
    };
    let rows = tokens.into_iter().map(row).collect_view();
    (count > 0).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(members.seen_tokens_title, count)>
                <p>{t!(members.seen_tokens_text)}</p>
                <ul class="grid gap-2 mt-2">{rows}</ul>
            </Notice>
        }
    })
}
