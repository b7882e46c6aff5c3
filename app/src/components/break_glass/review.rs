//! The form to review an ended break-glass session.

use governance::ids::BreakGlassSessionId;
use leptos::prelude::*;
use service::break_glass::FollowUpOwner;
use words::view;

use crate::components::markdown;
use crate::components::people::PeopleList;
use crate::form::{self, FormHandle};
use crate::kit::{
    Button, Choice, ChoiceLayout, Disclosure, ErrorSummary, Field, Form, FormRow, Glyph, Notice, RadioGroup, TextArea,
    TextInput, Tone, Variant,
};
use crate::server_functions::break_glass::ReviewSession;

pub const UNSENT_REVIEW_ID: &str = "unsent-review";
const MAX_FOLLOW_UP_ROWS: usize = 6;
const INITIALLY_VISIBLE_ROWS: usize = 1;

/// Asks for a description of the incident, a verdict and follow-up tasks.
#[component]
pub fn ReviewForm(
    session: BreakGlassSessionId,
    /// The members who can own a follow-up.
    owners: Vec<FollowUpOwner>,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<ReviewSession>());
    let people: Vec<_> = owners.into_iter().map(|owner| (owner.name, owner.email)).collect();
    let mut labels = vec![
        ("account".to_owned(), t!(break_glass_session.account_label).to_owned()),
        ("justified".to_owned(), t!(break_glass_session.justified_field).to_owned()),
    ];
    for row in 0..MAX_FOLLOW_UP_ROWS {
        for (name, label) in [
            ("what", t!(break_glass_session.what_field)),
            ("owner", t!(break_glass_session.owner_field)),
            ("due", t!(break_glass_session.due_field)),
        ] {
            labels.push((
                format!("{name}-{row}"),
                t!(break_glass_session.follow_up_field, number = row + 1, field = label),
            ));
        }
    }
    let labels: Vec<(&str, &str)> = labels.iter().map(|(field, label)| (field.as_str(), label.as_str())).collect();
    let problems = form.problems(&labels);
    let choices = vec![
        Choice::new("yes", t!(break_glass_session.justified)).hint(t!(break_glass_session.justified_hint)),
        Choice::new("no", t!(break_glass_session.not_justified)).hint(t!(break_glass_session.not_justified_hint)),
    ];
    let typed = |name: &str| form.values(name, &[]);
    let (what, owner, due) = (typed("what"), typed("owner"), typed("due"));
    let at = |column: &[String], row: usize| column.get(row).cloned().unwrap_or_default();
    let row = |row: usize| {
        let (what, owner, due) = (at(&what, row), at(&owner, row), at(&due, row));
        view! {
            <FormRow>
                <Field name=format!("what[{row}]") id=format!("what-{row}") label=t!(break_glass_session.follow_up_label, number = row + 1) error=form.error(&format!("what-{row}"))>
                    <TextInput value=what autocomplete="off" attr:maxlength="200" />
                </Field>
                <Field name=format!("owner[{row}]") id=format!("owner-{row}") label=t!(break_glass_session.owner_label) hint=t!(break_glass_session.owner_hint) error=form.error(&format!("owner-{row}"))>
                    <TextInput value=owner autocomplete="off" attr:list="follow-up-owners" />
                </Field>
                <Field name=format!("due[{row}]") id=format!("due-{row}") label=t!(break_glass_session.due_label) error=form.error(&format!("due-{row}"))>
                    <TextInput kind="date" value=due />
                </Field>
            </FormRow>
        }
    };
    let first = (0..INITIALLY_VISIBLE_ROWS).map(&row).collect_view();
    let more = (INITIALLY_VISIBLE_ROWS..MAX_FOLLOW_UP_ROWS).map(&row).collect_view();
    // Expand the extra rows if the user filled in any of them before the form was refused.
    let open = [&what, &owner, &due]
        .into_iter()
        .any(|column| column.iter().skip(INITIALLY_VISIBLE_ROWS).any(|typed| !typed.is_empty()));
    view! {
        <Form action={form::action::<ReviewSession>()} id="review">
            <ErrorSummary errors=problems />
            <input type="hidden" name="session" value=session.to_string() />
            <Field
                name="account"
                label=t!(break_glass_session.account_label)
                hint=t!(break_glass_session.account_hint, markdown_hint = markdown::SYNTAX_HINT)
                required=true
                error=form.error("account")
            >
                <TextArea rows=5 value=form.value("account", "") />
            </Field>
            <RadioGroup
                name="justified"
                legend=t!(break_glass_session.justified_label)
                choices
                selected=form.value("justified", "")
                layout=ChoiceLayout::Cards
                required=true
                error=form.error("justified")
            />
            <PeopleList id="follow-up-owners" people />
            {first}
            <Disclosure summary=t!(break_glass_session.more_follow_ups) open><div class="form">{more}</div></Disclosure>
            <div class="actions"><Button variant=Variant::Primary icon=Glyph::Check guarded=true>{t!(break_glass_session.submit_review)}</Button></div>
        </Form>
    }
}

/// Keeps what a member typed, if someone else has submitted the review first. The styles hide it while it's empty, and
/// `live.js` fills it when it replaces the form.
#[component]
pub fn UnsentReview() -> impl IntoView {
    let form = FormHandle::new(form::state_for::<ReviewSession>());
    let mut texts = vec![form.value("account", "")];
    texts.extend(form.values("what", &[]));
    texts.retain(|text| !text.is_empty());
    view! {
        <div class="unsent-review">
            <Notice tone=Tone::Warn live=true title=t!(break_glass_session.unsent_title) />
            <Field name="unsent" id=UNSENT_REVIEW_ID label=t!(break_glass_session.unsent_label)>
                <TextArea rows=5 value=texts.join("\n\n") placeholder=" " />
            </Field>
        </div>
    }
}
