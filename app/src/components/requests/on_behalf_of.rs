//! Shows and selects the member on whose behalf a delegate reviews.

use governance::ids::MemberId;
use governance::wire::Ref;
use governance::wire::requests::CanApprove;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::form::FormState;
use crate::kit::{Badge, Choice, Field, Glyph, Select};

const ON_BEHALF_OF_FIELD: &str = "onBehalfOf";

/// Returns a badge such as "For Ana" if the user can review only on behalf of others.
pub fn delegate_badge(eligibility: &CanApprove, me: MemberId) -> Option<AnyView> {
    let names: Vec<String> = eligibility.names.iter().map(|name| reveal_hidden(&name.name).0).collect();
    let only = !names.is_empty() && eligibility.names.iter().all(|name| name.id != me.0);
    only.then(|| {
        view! { <Badge icon=Glyph::ArrowRightLeft>{t!(decision.for_people_badge, names = names.join(", "))}</Badge> }
            .into_any()
    })
}

/// Returns the review form's "on behalf of" field, or `None` if `names`, the members that the user can review for, is
/// empty. The field is a select, or a hidden input if there is only one member or `fixed` is set.
pub fn on_behalf_of_field(names: &[Ref], me: MemberId, form: &FormState, fixed: bool) -> Option<AnyView> {
    let first = names.first()?;
    let typed = form.value(ON_BEHALF_OF_FIELD, "");
    let chosen = names.iter().find(|name| name.id.to_string() == typed).unwrap_or(first);
    let selected = chosen.id.to_string();
    if fixed || names.len() == 1 {
        let note = (chosen.id != me.0).then(|| {
            let text = t!(decision.deciding_for, name = reveal_hidden(&chosen.name).0);
            view! { <p class="decision-name text-muted">{text}</p> }
        });
        return Some(view! { <input type="hidden" name=ON_BEHALF_OF_FIELD value=selected /> {note} }.into_any());
    }
    let label = |name: &Ref| {
        if name.id == me.0 { t!(decision.for_myself).to_owned() } else { t!(decision.for_person, name = name.name) }
    };
    let choices: Vec<Choice> = names.iter().map(|name| Choice::new(name.id.to_string(), label(name))).collect();
    let field = view! {
        <Field name=ON_BEHALF_OF_FIELD label=t!(decision.decide_for_label) class="decision-name" error=form.error(ON_BEHALF_OF_FIELD)>
            <Select choices selected />
        </Field>
    };
    Some(field.into_any())
}
