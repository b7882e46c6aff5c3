//! `/account/slack/{secret}`: links a Slack user to the member, with the one-time link that the user got.

use crate::session::AvailableFactors;
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use service::{Error, slack};
use words::view;

use super::dead_link::DeadLink;
use super::second_factors::SecondFactors;
use crate::components::accounts::ConfirmIdentity;
use crate::components::shell::BareFrame;
use crate::form::SubmitOnceScript;
use crate::kit::{Button, Card, ErrorSummary, Form, Size, Variant};
use crate::server_functions::slack::ConfirmSlackLink;
use crate::session::{caller, system};
use crate::{AppError, form, page};

#[component]
pub fn SlackLinkPage() -> impl IntoView {
    page::load(
        async {
            let (secret, caller) = (page::param::<String>("secret")?, caller().await?);
            match slack::show_link(&system()?, &caller, &secret).await {
                Ok(user) => Ok::<_, AppError>(Some((secret, user, caller.name, SecondFactors::load().await?))),
                Err(Error::NotFound(_)) => Ok(None),
                Err(error) => Err(error.into()),
            }
        },
        |found| match found {
            Some((secret, user, member, factors)) => Either::Left(view! { <LinkForm secret user member factors /> }),
            None => Either::Right(view! {
                <DeadLink text=t!(slack.link_dead) is_logged_in=true>
                    {rich!(slack.link_dead_next, link = <a class="link" href="/account#slack">{t!(slack.link_dead_link)}</a>)}
                </DeadLink>
            }),
        },
    )
}

#[component]
fn LinkForm(secret: String, user: String, member: String, factors: SecondFactors) -> impl IntoView {
    let step = if factors.can_change {
        Either::Left(view! {
            <Form action={form::action::<ConfirmSlackLink>()}>
                <ErrorSummary title=t!(slack.link_failed) errors={form::state_for::<ConfirmSlackLink>().problems(&[])} />
                <input type="hidden" name="secret" value=secret />
                <Button variant=Variant::Primary size=Size::Large wide=true>{t!(slack.link_submit)}</Button>
            </Form>
        })
    } else {
        let (available, next) = (AvailableFactors::from(&factors.own), format!("/account/slack/{secret}"));
        Either::Right(view! { <ConfirmIdentity available has_password=factors.has_password next /> })
    };
    view! {
        <Title text=t!(slack.link_title) />
        <BareFrame>
            <Card>
                <div class="mb-5 grid gap-1">
                    <h1>{t!(slack.link_title)}</h1>
                    <p class="text-muted">{rich!(slack.link_text, user = <strong>{user}</strong>, member = <strong>{member}</strong>)}</p>
                </div>
                {step}
            </Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
