//! `/settings/service-accounts/reruns`: the token with which Countersign re-runs jobs, for each issuer of ID tokens.

use governance::CodeHost;
use governance::wire::service_accounts::CodeHostTokenView;
use leptos::prelude::*;
use service::reruns;
use words::view;

use super::require_account_manager;
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{Button, Card, Code, EmptyState, ErrorSummary, Field, Form, Glyph, Notice, TextInput, Tone, Variant};
use crate::moment::Moment;
use crate::server_functions::reruns::{PAGE_URL, RemoveCodeHostToken, SaveCodeHostToken};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

#[component]
pub fn RerunsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_account_manager().await?;
            let issuers = reruns::list_tokens(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, issuers))
        },
        |(viewer, issuers)| render(viewer, issuers),
    )
}

fn render(viewer: Viewer, issuers: Vec<CodeHostTokenView>) -> impl IntoView {
    let moment = viewer.moment;
    let empty = issuers.is_empty().then(|| {
        view! { <Card flush=true><EmptyState icon=Glyph::RotateCcw title=t!(reruns.empty_title) text=t!(reruns.empty_text) /></Card> }
    });
    let cards = Vec::from_iter(issuers.into_iter().enumerate().map(|(index, issuer)| card(index, issuer, moment)));
    let mut errors = form::state_for::<SaveCodeHostToken>().problems(&[("secret", t!(reruns.token))]);
    errors.extend(form::state_for::<RemoveCodeHostToken>().problems(&[]));
    view! {
        <SettingsFrame viewer section=SettingsSection::ServiceAccounts title=t!(reruns.title) description=t!(reruns.description)>
            <ErrorSummary title=t!(reruns.not_changed) errors />
            {empty}
            {cards}
        </SettingsFrame>
    }
}

fn card(index: usize, token: CodeHostTokenView, moment: Moment) -> AnyView {
    let CodeHostTokenView { host, issuer, api_url, account, saved_at, refusal, .. } = token;
    let error = form::state_for_row::<SaveCodeHostToken>("issuer", &issuer).error("secret");
    // The summary links to the field by its name.
    let id = if error.is_some() { "secret".to_owned() } else { format!("secret-{index}") };
    let title = if issuer == host.issuer() {
        host.title().to_owned()
    } else {
        t!(reruns.own_host, host = host.title(), issuer)
    };
    let has_token = account.is_some();
    let state = match (refusal, account.zip(saved_at)) {
        (Some(answer), _) => {
            view! { <Notice tone=Tone::Danger>{t!(reruns.refused, host = host.title(), answer)}</Notice> }.into_any()
        }
        (None, Some((account, at))) => {
            view! { <p>{rich!(reruns.on, account = <Code>{account}</Code>, when = moment.ago(at))}</p> }.into_any()
        }
        (None, None) => view! { <p>{t!(reruns.off)}</p> }.into_any(),
    };
    let hint = match host {
        CodeHost::GitHub => t!(reruns.github_hint, url = api_url),
        CodeHost::GitLab => t!(reruns.gitlab_hint, url = api_url),
    };
    let stored_issuer = issuer.clone();
    let remove = has_token.then(|| {
        view! {
            <Form action={form::action::<RemoveCodeHostToken>()} bare=true>
                <input type="hidden" name="issuer" value=stored_issuer />
                <Button variant=Variant::DangerQuiet>{t!(reruns.remove)}</Button>
            </Form>
        }
    });
    view! {
        <Card title>
            <div class="grid grid-cols-1 gap-4">
                <div class="flex flex-wrap items-center justify-between gap-2">{state} {remove}</div>
                <Form action={form::action::<SaveCodeHostToken>()}>
                    <input type="hidden" name="issuer" value=issuer />
                    <Field name="secret" id label=t!(reruns.token) hint required=true error>
                        <TextInput kind="password" autocomplete="off" />
                    </Field>
                    <div class="actions">
                        <Button variant=Variant::Primary>{if has_token { t!(reruns.replace) } else { t!(reruns.save) }}</Button>
                    </div>
                </Form>
            </div>
        </Card>
    }
    .into_any()
}

/// Warns of a token that its host has refused.
pub(super) fn refusal_notice(issuers: &[CodeHostTokenView]) -> Option<AnyView> {
    let host = issuers.iter().find(|issuer| issuer.refusal.is_some())?.host.title();
    let link = view! { <a class="link" href=PAGE_URL>{t!(reruns.replace_link)}</a> };
    Some(view! { <Notice tone=Tone::Danger><p>{rich!(reruns.refused_notice, host, link)}</p></Notice> }.into_any())
}
