//! Components for duplicate members, which are additional member records of the same person.

use governance::wire::directory::MemberView;
use leptos::prelude::*;
use words::view;

use super::ConfirmImpact;
use crate::form::{self, FormHandle};
use crate::kit::{Button, Card, ErrorSummary, Form, Notice, Tone, Variant};
use crate::server_functions::members::{KeepMember, SeparateMember};

/// A warning that lists the active duplicates.
#[component]
pub fn DuplicatesNotice(duplicates: Vec<MemberView>) -> impl IntoView {
    let title = t!(members.duplicates_title, count = duplicates.len());
    let item = |member: MemberView| {
        let (href, other) = (format!("/settings/members/{}", member.id), member.duplicate_of?.name);
        Some(view! {
            <li>{rich!(members.duplicates_item, member = <a class="link" href=href>{member.email}</a>, other)}</li>
        })
    };
    let items: Vec<_> = duplicates.into_iter().filter_map(item).collect();
    (!items.is_empty()).then(|| {
        view! {
            <Notice tone=Tone::Warn title>
                <p>{t!(members.duplicates_text)}</p>
                <ul>{items}</ul>
            </Notice>
        }
    })
}

/// A duplicate's card, where an admin can keep it instead of `primary`, or mark the two as different people.
#[component]
pub fn DuplicateCard(
    id: String,
    /// The same person's other member record, which is the one in effect.
    primary: MemberView,
    can_manage: bool,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<KeepMember>());
    let href = format!("/settings/members/{}", primary.id);
    let explanation = t!(members.keep_text, email = primary.email);
    let id_to_keep = id.clone();
    let keep = can_manage.then(|| {
        view! {
            <Form action={form::action::<KeepMember>()}>
                <ErrorSummary title=t!(members.not_kept) errors=form.problems(&[]) />
                <input type="hidden" name="id" value=id_to_keep />
                <p class="text-muted">{explanation}</p>
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::DangerQuiet>{t!(members.keep)}</Button></div>
            </Form>
            <Form action={form::action::<SeparateMember>()}>
                <ErrorSummary title=t!(members.not_separated) errors={form::state_for::<SeparateMember>().problems(&[])} />
                <input type="hidden" name="id" value=id />
                <p class="text-muted">{t!(members.separate_text)}</p>
                <div class="actions"><Button>{t!(members.separate)}</Button></div>
            </Form>
        }
    });
    view! {
        <Card title=t!(members.duplicate_title)>
            <div class="form">
                <p>{rich!(members.duplicate_text, other = <a class="link" href=href>{primary.email}</a>)}</p>
                {keep}
            </div>
        </Card>
    }
}
