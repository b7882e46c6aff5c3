//! The member's link to their Slack user, and the notifications that they want there.

use governance::event::NotificationKind;
use governance::ids::MemberId;
use leptos::either::Either;
use leptos::prelude::*;
use service::revisions::Record;
use service::slack::{LinkProgress, OwnSlack, Reach};
use words::view;

use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{
    Button, Card, CheckboxGroup, Choice, ErrorSummary, Field, Form, Glyph, Notice, Size, TextInput, Tone,
};
use crate::moment::Moment;
use crate::server_functions::slack::{SendSlackLink, SetSlackKinds, UnlinkSlack};
use crate::status::to_sentence;

#[component]
pub fn SlackCard(own: OwnSlack, me: MemberId, email: String, moment: Moment) -> impl IntoView {
    let OwnSlack { workspace, reach, link, kinds } = own;
    let linking = match reach {
        Reach::Linked { user, since, problem } => Either::Left(view! {
            {problem.map(|reason| view! { <Notice tone=Tone::Warn>{t!(slack.own_unreachable, reason)}</Notice> })}
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p>{rich!(slack.linked_to, user = <strong>{user}</strong>, when = moment.ago(since))}</p>
                <Form action={form::action::<UnlinkSlack>()} bare=true>
                    <input type="hidden" name="id" value=me.to_string() />
                    <Button size=Size::Small icon=Glyph::Unlink>{t!(slack.unlink)}</Button>
                </Form>
            </div>
        }),
        reach => Either::Right(view! { <LinkForm gets_messages={reach == Reach::Found} link email /> }),
    };
    let choices = NotificationKind::ALL.map(|kind| Choice::new(kind.into_str(), kind.title())).to_vec();
    let form = FormHandle::new(form::state_for::<SetSlackKinds>());
    let selected = form.values("inSlack", &Vec::from_iter(kinds.iter().map(|kind| kind.into_str().to_owned())));
    view! {
        <Card id="slack" title=t!(slack.account_title) description=t!(slack.account_description, workspace)>
            <div class="grid gap-6">
                {linking}
                <Form action={form::action::<SetSlackKinds>()}>
                    <ErrorSummary errors=form.problems(&[]) />
                    <RevisionInput record=Record::SlackKinds form />
                    <CheckboxGroup name="inSlack[]" legend=t!(slack.kinds) hint=t!(slack.kinds_hint) choices selected />
                    <div class="actions"><Button>{t!(slack.save_kinds)}</Button></div>
                </Form>
            </div>
        </Card>
    }
}

#[component]
fn LinkForm(gets_messages: bool, link: Option<(String, LinkProgress)>, email: String) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SendSlackLink>());
    let (address, progress) = link.unzip();
    let address = form.value("address", &address.unwrap_or(email));
    let refresh_ms = (progress == Some(LinkProgress::Waiting)).then_some("2000");
    let progress = progress.map(|progress| {
        let (tone, text) = match progress {
            LinkProgress::Waiting => (Tone::Info, t!(slack.link_waiting).to_owned()),
            LinkProgress::Sent(user) => (Tone::Ok, t!(slack.link_sent, user)),
            LinkProgress::Failed(reason) => (Tone::Warn, t!(slack.link_not_sent, reason = to_sentence(&reason))),
        };
        view! { <div id="slack-link" data-live="" data-live-again=refresh_ms><Notice tone>{text}</Notice></div> }
    });
    view! {
        <Form action={form::action::<SendSlackLink>()}>
            <ErrorSummary errors=form.problems(&[("address", t!(slack.address))]) />
            <p>{if gets_messages { t!(slack.link_to_decide) } else { t!(slack.link_for_messages) }}</p>
            {progress}
            <Field name="address" label=t!(slack.address) hint=t!(slack.address_hint) required=true error=form.error("address")>
                <TextInput value=address autocomplete="off" />
            </Field>
            <div class="actions"><Button icon=Glyph::Send>{t!(slack.send_link)}</Button></div>
        </Form>
    }
}
