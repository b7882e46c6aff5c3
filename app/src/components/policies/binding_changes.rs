//! Buttons and confirmation dialogs to change or remove a binding.

use governance::policy::Mode;
use governance::wire::policies::BindingView;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::form::{self, FormState};
use crate::kit::{Button, Dialog, DialogFooter, Field, Form, Size, TextArea, Variant, VisuallyHidden};
use crate::server_functions::bindings::set_mode::SetMode;
use crate::server_functions::bindings::unbind::Unbind;

/// Buttons to switch a binding's mode or to unbind it, each with a confirmation dialog.
#[component]
pub fn BindingActions(
    binding: BindingView,
    /// The page to return to after submitting.
    next: String,
) -> impl IntoView {
    let BindingView { id, name, policy, mode, .. } = binding;
    let (other, button, title, consequence) = match mode {
        Mode::Enforce => (
            Mode::Observe,
            t!(bindings.to_test_mode),
            t!(bindings.to_test_mode_title, policy = policy.name, place = name),
            t!(bindings.to_test_mode_text),
        ),
        Mode::Observe => (
            Mode::Enforce,
            t!(bindings.enforce),
            t!(bindings.enforce_title, policy = policy.name, place = name),
            t!(bindings.enforce_text),
        ),
    };
    let (mode_dialog, unbind_dialog) = (format!("mode-{id}"), format!("unbind-{id}"));
    let typed = |form: FormState| (form.value("reason", ""), form.error("reason"));
    let (mode_reason, mode_error) = typed(form::state_for_row::<SetMode>("binding", &id.to_string()));
    let (unbind_reason, unbind_error) = typed(form::state_for_row::<Unbind>("binding", &id.to_string()));
    let mode_next = next.clone();
    let (mode_at, unbind_at) = (
        t!(bindings.which, policy = policy.name, place = name),
        t!(bindings.which, policy = policy.name, place = name),
    );
    let mode_variant = if other == Mode::Observe { Variant::Danger } else { Variant::Primary };
    view! {
        <div class="actions">
            <Button size=Size::Small opens=mode_dialog.clone()>{button} <VisuallyHidden>{mode_at}</VisuallyHidden></Button>
            <Button size=Size::Small variant=Variant::DangerQuiet opens=unbind_dialog.clone()>{t!(bindings.unbind)} <VisuallyHidden>{unbind_at}</VisuallyHidden></Button>
        </div>
        <BindingConfirmDialog id=mode_dialog title consequence action={form::action::<SetMode>()} button variant=mode_variant>
            <input type="hidden" name="binding" value=id.to_string() />
            <input type="hidden" name="mode" value=other.into_str() />
            <input type="hidden" name="next" value=mode_next />
            <ChangeReasonField id=format!("reason-mode-{id}") submitted_value=mode_reason error=mode_error />
        </BindingConfirmDialog>
        <BindingConfirmDialog
            id=unbind_dialog
            title=t!(bindings.unbind_title, policy = policy.name, place = name)
            consequence=t!(bindings.unbind_text)
            action={form::action::<Unbind>()}
            button=t!(bindings.unbind)
            variant=Variant::Danger
        >
            <input type="hidden" name="binding" value=id.to_string() />
            <input type="hidden" name="next" value=next />
            <ChangeReasonField id=format!("reason-unbind-{id}") submitted_value=unbind_reason error=unbind_error />
        </BindingConfirmDialog>
    }
}

/// A confirmation dialog that contains one form.
#[component]
fn BindingConfirmDialog(
    id: String,
    #[prop(into)] title: String,
    consequence: &'static str,
    action: &'static str,
    button: &'static str,
    variant: Variant,
    /// The form's fields.
    children: Children,
) -> impl IntoView {
    let closes = id.clone();
    view! {
        <Dialog id title>
            <p>{consequence}</p>
            <Form action>
                {children()}
                <DialogFooter closes=closes.clone() variant>{button}</DialogFooter>
            </Form>
        </Dialog>
    }
}

/// The reason field. Changing the policies that protect an environment can itself require approval.
#[component]
pub fn ChangeReasonField(
    #[prop(into)] id: String,
    /// The previously submitted value.
    submitted_value: String,
    #[prop(optional_no_strip)] error: Option<String>,
    #[prop(default = t!(bindings.reason_label))] label: &'static str,
) -> impl IntoView {
    view! {
        <Field
            name="reason"
            id
            label
            error
            hint=t!(bindings.reason_hint)
        >
            <TextArea rows=2 value=submitted_value />
        </Field>
    }
}

/// The reason field of a form whose changes seldom need approval. It appears once a policy has asked for a reason.
#[component]
pub fn RequiredReasonField(form: FormHandle, id: &'static str) -> impl IntoView {
    let submitted_value = form.value("reason", "");
    let error = form.error("reason");
    (error.is_some() || !submitted_value.is_empty()).then(|| view! { <ChangeReasonField id submitted_value error /> })
}
