//! The table of a policy's bindings.

use governance::ids::OrganizationId;
use governance::policy::Mode;
use governance::wire::policies::BindingView;
use leptos::prelude::*;
use words::view;

use super::binding_changes::BindingActions;
use super::binding_chip::binding_label;
use super::locked_out::LockoutConfirmationForm;
use super::scope::{bound_resource_path, scope_icon};
use crate::form;
use crate::kit::{Badge, Cell, Column, ErrorSummary, Glyph, Icon, Row, Table, Tone};
use crate::server_functions::bindings::set_mode::SetMode;
use crate::server_functions::bindings::unbind::Unbind;

/// Lists the resources that a policy is bound to, with each binding's mode.
#[component]
pub fn BindingTable(
    /// The caption for screen readers.
    #[prop(into)]
    caption: String,
    bindings: Vec<BindingView>,
    /// The environment names that the policy is limited to.
    #[prop(optional)]
    environments: Vec<String>,
    organization: OrganizationId,
    /// The page to return to after a change. `None` makes the table read-only.
    #[prop(optional_no_strip)]
    next: Option<String>,
) -> impl IntoView {
    let mut columns = vec![Column::text(t!(bindings.resource_column)), Column::text(t!(bindings.mode_column))];
    if next.is_some() {
        columns.push(Column::actions(t!(bindings.changes_column)));
    }
    let rows: Vec<_> = bindings
        .into_iter()
        .map(|binding| {
            let href = bound_resource_path(&binding, organization);
            let name = binding_label(&binding, &environments);
            let level = binding.level;
            let mode = binding.mode;
            let changes = next.clone().map(|next| {
                view! { <Cell actions=true><BindingActions binding next /></Cell> }
            });
            view! {
                <Row>
                    <Cell>
                        <div class="flex items-center gap-2">
                            <Icon glyph=scope_icon(level) class="text-muted" />
                            <a class="cell-title" href=href>{name}</a>
                        </div>
                    </Cell>
                    <Cell label=t!(bindings.mode_column)><ModeBadge mode /></Cell>
                    {changes}
                </Row>
            }
        })
        .collect();
    view! { <Table caption columns>{rows}</Table> }
}

/// Shows whether a binding is enforced or in observe mode ("Test mode" on the page).
#[component]
pub fn ModeBadge(mode: Mode) -> impl IntoView {
    match mode {
        Mode::Enforce => {
            view! { <Badge plain=true tone=Tone::Ok icon=Glyph::Lock>{t!(bindings.enforced)}</Badge> }.into_any()
        }
        Mode::Observe => {
            view! { <Badge plain=true tone=Tone::Info icon=Glyph::Eye>{t!(bindings.test_mode)}</Badge> }.into_any()
        }
    }
}

/// Shows the errors of a refused binding change, and the lockout confirmation if one is needed.
#[component]
pub fn BindingChangeErrors() -> impl IntoView {
    let (mode, unbind) = (form::state_for::<SetMode>(), form::state_for::<Unbind>());
    let problems: Vec<_> = [&mode, &unbind].into_iter().flat_map(|form| form.problems(&[])).collect();
    view! {
        <ErrorSummary title=t!(bindings.change_failed) errors=problems />
        <LockoutConfirmationForm form=mode action={form::action::<SetMode>()} submit=t!(bindings.enforce) />
    }
}
