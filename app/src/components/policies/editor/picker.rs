//! Choosing some out of many: members, teams, org roles, environments.

use leptos::prelude::*;
use words::view;

use super::typed::Typed;
use crate::kit::Script;
use crate::kit::field::{FieldError, described_by};

/// What is chosen from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Members,
    Teams,
    OrgRoles,
    /// Any other name may be given, too.
    Environments,
}

impl Kind {
    /// "member".
    pub(super) const fn noun(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_member),
            Self::Teams => t!(editor.kind_team),
            Self::OrgRoles => t!(editor.kind_role),
            Self::Environments => t!(editor.kind_environment),
        }
    }

    /// "members".
    pub(super) const fn plural(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_members),
            Self::Teams => t!(editor.kind_teams),
            Self::OrgRoles => t!(editor.kind_roles),
            Self::Environments => t!(editor.kind_environments),
        }
    }

    /// The id of the list that suggests them.
    const fn datalist(self) -> &'static str {
        match self {
            Self::Members => "known-members",
            Self::Teams => "known-teams",
            Self::OrgRoles => "known-org-roles",
            Self::Environments => "known-environments",
        }
    }
}

/// One that is chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Chosen {
    /// What the form sends.
    pub(super) value: String,
    pub(super) label: String,
    /// A few words on what is the matter with it.
    pub(super) hint: String,
}

/// What is chosen, as check boxes that can be cleared, and a field for more. Names typed there, separated by commas, are
/// sent as they are (`name` and `.more`). With its script, the field searches the [`Suggested`] while someone types, and
/// what they pick becomes a check box.
#[component]
pub(super) fn Picker(
    form: Typed,
    /// The form field. What is chosen is sent as `name[]`.
    name: &'static str,
    /// What stands above.
    legend: &'static str,
    /// What is chosen from.
    kind: Kind,
    /// What is chosen.
    chosen: Vec<Chosen>,
    /// One sentence of help.
    #[prop(into)]
    hint: String,
) -> impl IntoView {
    let error: MaybeProp<String> = form.error(name).into();
    let boxes: Vec<_> = chosen
        .into_iter()
        .map(|one| {
            view! {
                <label class="choice choice-chip">
                    <input type="checkbox" name=format!("{name}[]") value=one.value checked=true />
                    <span>{one.label}</span>
                    {(!one.hint.is_empty()).then(|| view! { <span class="choice-hint">{one.hint}</span> })}
                </label>
            }
        })
        .collect();
    // People are also pasted as a mail program lists them.
    let separators = if kind == Kind::Members { ",;" } else { "," };
    let unknown = (kind == Kind::Environments).then_some(t!(editor.unknown_environment_typed));
    view! {
        <name-picker
            plural=kind.plural()
            separators=separators
            unknown=unknown
            data-says-found=t!(controls.found, count = "{count}")
            data-says-none=t!(editor.pick_not_found, kinds = kind.plural())
            data-says-added=t!(editor.pick_added, name = "{name}")
            data-says-removed=t!(editor.pick_removed, name = "{name}")
        >
            <fieldset class="choices picker">
                <legend class="field-label">{legend}</legend>
                <div class="chips">{boxes}</div>
                <div class="picker-search">
                    <input
                        type="text"
                        class="input"
                        id=name
                        name=format!("{name}.more")
                        value=form.value(&format!("{name}.more"), "")
                        autocomplete="off"
                        list=kind.datalist()
                        aria-label=t!(editor.pick_add, kinds = kind.plural())
                        aria-invalid=error.get().map(|_| "true")
                        aria-describedby=described_by(name, true, error)
                    />
                </div>
                <p class="field-hint" id=format!("{name}-hint")>{hint}</p>
                <FieldError id=name.to_owned() error />
                <span class="sr-only" role="status"></span>
            </fieldset>
        </name-picker>
        <Script name="name-picker.js" text=include_str!("../../../../../public/name-picker.js") />
    }
}

/// One that a picker suggests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Suggestion {
    /// What can be typed for it: a name, or the email address of a member.
    pub text: String,
    /// What it is called, where that is something else.
    pub label: String,
    /// What the form sends once it is picked.
    pub value: String,
}

/// What the fields of the pickers suggest.
#[component]
pub(super) fn Suggested(kind: Kind, known: Vec<Suggestion>) -> impl IntoView {
    let options: Vec<_> = known
        .into_iter()
        .map(|one| view! { <option value=one.text data-value=one.value>{one.label}</option> })
        .collect();
    view! { <datalist id=kind.datalist()>{options}</datalist> }
}
