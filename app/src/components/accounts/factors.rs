//! Components to manage the current user's second factors: passkeys and authenticator apps.

use governance::Factor;
use leptos::either::Either;
use leptos::prelude::*;
use service::accounts::factors::{OwnFactor, OwnFactors};
use words::view;

use super::{PasskeyStep, ProviderLinks, SecondFactorFields, code_label};
use crate::form::{self, FormHandle, FormState};
use crate::kit::{
    Button, Card, Cell, Column, Dialog, DialogFooter, ErrorSummary, Field, Form, FormRow, Glyph, Icon, LinkButton, Row,
    Table, TextInput, Variant,
};
use crate::moment::Moment;
use crate::server_functions::factors::{AddPasskey, Confirm, RemoveFactor, RenameFactor, RenewRecoveryCodes};
use crate::session::AvailableFactors;

const FACTORS_CARD_PATH: &str = "/account#second-factor";

const RENEW_DIALOG_ID: &str = "new-recovery-codes";

/// Lists the user's second factors, with forms to change them. Changes require a recent identity confirmation.
#[component]
pub fn FactorsCard(
    user_factors: OwnFactors,
    /// Whether the user recently confirmed their identity.
    can_change: bool,
    /// Whether browsers support passkeys at the server's public URL.
    has_passkeys: bool,
    has_password: bool,
    moment: Moment,
) -> impl IntoView {
    let available = AvailableFactors::from(&user_factors);
    let rejected_form = FormHandle::new(refused_form());
    let remaining_codes = user_factors.recovery_codes;
    let rows: Vec<_> =
        user_factors.factors.iter().cloned().map(|factor| factor_row(factor, can_change, moment)).collect();
    let columns = vec![
        Column::text(t!(second_factor.name)),
        Column::text(t!(second_factor.added)),
        Column::text(t!(second_factor.last_used)),
        Column::actions(t!(second_factor.actions_column)),
    ];
    let list = (!rows.is_empty()).then(|| {
        view! {
            <Table caption=t!(second_factor.title) columns>{rows}</Table>
            <RecoveryCodes remaining=remaining_codes can_change />
        }
    });
    let change = if can_change {
        Either::Left(view! { <AddFactor has_passkeys /> })
    } else {
        Either::Right(view! { <ConfirmIdentity available has_password next=FACTORS_CARD_PATH.to_owned() /> })
    };
    view! {
        <Card
            id="second-factor"
            title=t!(second_factor.title)
            description=t!(second_factor.description)
        >
            <div class="form">
                <ErrorSummary errors=rejected_form.problems(&[]) />
                {list}
                {change}
            </div>
        </Card>
    }
}

/// Returns the second-factor form whose last submission was refused, or an empty form.
fn refused_form() -> FormState {
    // The form that adds a passkey shows its own field errors, so return it only if it has a general error.
    let has_general_error = |form: &FormState| form.refused.as_ref().is_some_and(|refused| refused.errors.is_empty());
    let new = Some(form::state_for::<AddPasskey>()).filter(has_general_error);
    let forms =
        [form::state_for::<RemoveFactor>(), form::state_for::<RenameFactor>(), form::state_for::<RenewRecoveryCodes>()];
    forms.into_iter().chain(new).find(|form| form.refused.is_some()).unwrap_or_default()
}

fn factor_row(user_factor: OwnFactor, can_change: bool, moment: Moment) -> impl IntoView {
    let glyph = if user_factor.factor == Factor::Passkey { Glyph::KeyRound } else { Glyph::Clock };
    let (rename, remove) = (format!("rename-{}", user_factor.id), format!("remove-{}", user_factor.id));
    let kind = if user_factor.factor == Factor::Passkey { t!(second_factor.passkey) } else { t!(second_factor.app) };
    let used = user_factor.used_at.map_or_else(|| t!(second_factor.never_used).into_any(), |at| moment.ago(at));
    let name = user_factor.name.clone();
    let changes = can_change.then(|| {
        let id = user_factor.id.to_string();
        let (id_to_remove, question) = (id.clone(), t!(second_factor.remove_title, name));
        view! {
            <Button opens=rename.clone() variant=Variant::Ghost label=t!(second_factor.rename_title, name)>{t!(second_factor.rename_button)}</Button>
            <Button opens=remove.clone() variant=Variant::DangerQuiet label=t!(second_factor.remove_label, name)>{t!(second_factor.remove_button)}</Button>
            <Dialog id=rename.clone() title=t!(second_factor.rename_title, name)>
                <Form action={form::action::<RenameFactor>()}>
                    <input type="hidden" name="id" value=id />
                    <Field name="name" id=format!("{rename}-name") label=t!(second_factor.name) required=true>
                        <TextInput value=name autocomplete="off" />
                    </Field>
                    <DialogFooter closes=rename variant=Variant::Primary>{t!(second_factor.rename_submit)}</DialogFooter>
                </Form>
            </Dialog>
            <Dialog id=remove.clone() title=question>
                <p class="text-muted">{t!(second_factor.remove_text)}</p>
                <Form action={form::action::<RemoveFactor>()}>
                    <input type="hidden" name="id" value=id_to_remove />
                    <DialogFooter closes=remove variant=Variant::Danger>{t!(second_factor.remove_submit)}</DialogFooter>
                </Form>
            </Dialog>
        }
    });
    view! {
        <Row>
            <Cell>
                <p class="cell-title flex gap-2"><Icon glyph /> {user_factor.name}</p>
                <p class="text-sm text-muted">{kind}</p>
                {(!user_factor.can_confirm).then(|| view! { <p class="text-sm text-muted">{t!(second_factor.cannot_confirm)}</p> })}
            </Cell>
            <Cell label=t!(second_factor.added)>{moment.ago(user_factor.created_at)}</Cell>
            <Cell label=t!(second_factor.last_used)>{used}</Cell>
            <Cell actions=true>{changes}</Cell>
        </Row>
    }
}

#[component]
fn RecoveryCodes(remaining: u64, can_change: bool) -> impl IntoView {
    let summary = match remaining {
        0 => t!(second_factor.no_codes_left).to_owned(),
        remaining => t!(second_factor.codes_left, count = remaining),
    };
    let renew = can_change.then(|| {
        view! {
            <Button opens=RENEW_DIALOG_ID>{t!(second_factor.renew_button)}</Button>
            <Dialog id=RENEW_DIALOG_ID title=t!(second_factor.renew_title)>
                <p class="text-muted">{t!(second_factor.renew_text)}</p>
                <Form action={form::action::<RenewRecoveryCodes>()}>
                    <DialogFooter closes=RENEW_DIALOG_ID variant=Variant::Primary>{t!(second_factor.renew_submit)}</DialogFooter>
                </Form>
            </Dialog>
        }
    });
    view! {
        <div class="flex flex-wrap items-center justify-between gap-3">
            <p>{summary}</p>
            {renew}
        </div>
    }
}

/// Controls to add a passkey or an authenticator app.
#[component]
pub fn AddFactor(
    /// Whether browsers support passkeys at the server's public URL.
    has_passkeys: bool,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<AddPasskey>());
    let passkey = if has_passkeys {
        Either::Left(view! {
            <Form action={form::action::<AddPasskey>()}>
                <ErrorSummary errors=form.problems(&[("name", t!(second_factor.passkey_name))]) />
                <FormRow>
                    <Field
                        name="name"
                        label=t!(second_factor.passkey_name)
                        hint=t!(second_factor.name_hint)
                        error=form.error("name")
                    >
                        <TextInput value=form.value("name", "") autocomplete="off" />
                    </Field>
                </FormRow>
                <PasskeyStep create=true error=form.error("passkey") />
                <div class="actions">
                    <Button icon=Glyph::KeyRound disabled=true attr:data-passkey="">{t!(second_factor.add_passkey)}</Button>
                </div>
            </Form>
        })
    } else {
        Either::Right(view! {
            <p class="text-sm text-muted">{t!(second_factor.passkeys_unavailable)}</p>
        })
    };
    view! {
        {passkey}
        <div class="actions">
            <LinkButton href="/account/authenticator" icon=Glyph::Clock>{t!(second_factor.add_app)}</LinkButton>
        </div>
    }
}

/// Asks a user who logged in a while ago to confirm their identity before changing second factors.
#[component]
pub fn ConfirmIdentity(
    /// The kinds of second factor that the user has.
    available: AvailableFactors,
    /// Whether the user has a password. A user with neither a password nor a second factor must log in again.
    has_password: bool,
    /// The path to redirect to after confirmation.
    next: String,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<Confirm>());
    if available == AvailableFactors::default() && !has_password {
        return view! {
            <div>
                <ErrorSummary title=t!(second_factor.not_confirmed) errors=form.problems(&[]) />
                <p class:mt-4=form.is_refused()>{t!(second_factor.log_in_again)}</p>
                <ProviderLinks next />
            </div>
        }
        .into_any();
    }
    let fields = if available == AvailableFactors::default() {
        Either::Left(view! {
            <Field name="password" label=t!(second_factor.current_password) required=true error=form.error("password")>
                <TextInput kind="password" autocomplete="current-password" />
            </Field>
        })
    } else {
        Either::Right(view! { <SecondFactorFields available form /> })
    };
    view! {
        <Form action={form::action::<Confirm>()}>
            <p>{t!(second_factor.confirm_first)}</p>
            <ErrorSummary errors=form.problems(&[("password", t!(second_factor.current_password)), ("code", code_label(available))]) />
            <input type="hidden" name="next" value=next />
            {fields}
            <div class="actions"><Button>{t!(second_factor.confirm_submit)}</Button></div>
        </Form>
    }
    .into_any()
}
