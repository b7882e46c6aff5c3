//! The confirmation dialog to restore an earlier version of a policy.

use leptos::prelude::*;
use words::view;

use super::binding_changes::ChangeReasonField;
use super::history::RestorablePolicy;
use crate::form;
use crate::kit::{Dialog, DialogFooter, Form, Variant};
use crate::server_functions::policies::restore::RestorePolicy;

/// The dialog's id is `restore-<version>`. Pass that id to a button's `opens` prop.
#[component]
pub fn RestoreDialog(restorable: RestorablePolicy, version: u32) -> impl IntoView {
    let RestorablePolicy { id, is_bound: bound } = restorable;
    let dialog = format!("restore-{version}");
    let typed = form::state_for_row::<RestorePolicy>("version", &version.to_string());
    // Changing an unbound policy doesn't require approval, so it needs no reason.
    let reason = bound.then(|| {
        view! {
            <ChangeReasonField
                id=format!("reason-restore-{version}")
                submitted_value=typed.value("reason", "")
                error=typed.error("reason")
            />
        }
    });
    let closes = dialog.clone();
    view! {
        <Dialog id=dialog title=t!(policies.restore_title, version)>
            <p>
                {rich!(policies.restore_text, version)}
            </p>
            <Form action={form::action::<RestorePolicy>()}>
                <input type="hidden" name="id" value=id.to_string() />
                <input type="hidden" name="version" value=version.to_string() />
                {reason}
                <DialogFooter closes=closes.clone() variant=Variant::Primary>{t!(policies.restore_submit, version)}</DialogFooter>
            </Form>
        </Dialog>
    }
}
