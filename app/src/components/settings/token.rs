//! Components to list, rotate and revoke API tokens.

use governance::CodeHost;
use governance::ids::MemberId;
use governance::wire::directory::{EnvironmentView, TokenScope, TokenView};
use leptos::prelude::*;
use words::view;

use super::KeepPreviousSecretField;
use crate::form::{self, IdempotencyKeyInput};
use crate::kit::{
    Badge, Button, Cell, Choice, Code, Dialog, DialogFooter, Field, Form, Glyph, Row, Select, Size, Variant, non_empty,
};
use crate::moment::Moment;
use crate::server_functions::tokens::{RevokeToken, RotateToken};

/// Field names and labels of the rotation form, for the error summary.
pub const ROTATE_LABELS: [(&str, &str); 2] =
    [("keepPreviousHours", t!(tokens.keep_previous_in_errors)), ("expiresInDays", t!(tokens.expires))];

/// Returns the options for a token's lifetime. The values are in days.
pub fn lifetime_choices() -> Vec<Choice> {
    let lifetimes = [
        ("7", t!(tokens.in_one_week)),
        ("30", t!(tokens.in_one_month)),
        ("90", t!(tokens.in_three_months)),
        ("365", t!(tokens.in_one_year)),
    ];
    lifetimes.into_iter().map(|(days, label)| Choice::new(days, label)).collect()
}

/// Joins the scopes' keys: "requests.open, requests.read".
pub fn format_scopes(scopes: &[TokenScope]) -> String {
    scopes.iter().map(|scope| scope.key()).collect::<Vec<_>>().join(", ")
}

/// A table row for a token, with dialogs to rotate and revoke it. Only the owner can rotate a member's token. On a
/// service account's page, anyone who sees a token can rotate it.
#[component]
pub fn TokenRow(
    token: TokenView,
    current_user: MemberId,
    moment: Moment,
    /// The path of the service account's page, if the row is shown there.
    #[prop(into, optional)]
    return_to: String,
) -> impl IntoView {
    let scopes = format_scopes(&token.scopes);
    let used = token.last_used_at.map_or_else(
        || view! { <span class="text-muted">{t!(tokens.never_used)}</span> }.into_any(),
        |at| moment.relative_time(at),
    );
    let is_inactive = token.revoked_at.is_some() || token.expires_at.is_some_and(|at| at <= moment.now);
    let ends = match (token.revoked_at, token.expires_at) {
        (Some(at), _) => {
            view! { <Badge plain=true icon=Glyph::Ban>{t!(tokens.revoked)}</Badge> " " {moment.relative_time(at)} }
                .into_any()
        }
        (None, Some(at)) if is_inactive => {
            view! { <Badge plain=true icon=Glyph::Hourglass>{t!(tokens.expired)}</Badge> " " {moment.relative_time(at)} }
                .into_any()
        }
        (None, Some(at)) => moment.relative_time(at),
        (None, None) => t!(tokens.never_expires).into_any(),
    };
    let previous = token.previous_until.filter(|until| !is_inactive && *until > moment.now).map(|until| {
        let used = match token.previous_used_at {
            Some(at) => view! { {rich!(tokens.previous_used, when = moment.relative_time(at))} }.into_any(),
            None => t!(tokens.previous_unused).into_any(),
        };
        view! {
            <p class="text-sm text-muted">{rich!(tokens.previous_valid, until = moment.full_and_relative(until), usage = used)}</p>
        }
    });
    let can_rotate = token.pipeline.is_none() && (token.owner.id == current_user.0 || !return_to.is_empty());
    let rotate = (!is_inactive && can_rotate)
        .then(|| view! { <RotateTokenDialog token=token.clone() has_previous_secret=previous.is_some() return_to=return_to.clone() /> });
    let recipe = (!is_inactive && token.pipeline.is_some() && !return_to.is_empty()).then(|| {
        view! { <p class="text-sm"><a class="link" href=format!("{return_to}/pipelines/{}", token.id)>{t!(recipe.show)}</a></p> }
    });
    let revoke = (!is_inactive)
        .then(|| view! { <RevokeTokenDialog id=token.id.to_string() name=token.name.clone() return_to /> });
    let at_github = token.pipeline.as_ref().filter(|pipeline| pipeline.host == CodeHost::GitHub);
    let outside_events = at_github.filter(|pipeline| pipeline.allow_outside_events != Some(false));
    let outside_events =
        outside_events.map(|_| view! { <p class="text-sm text-muted">{t!(tokens.outside_events)}</p> });
    let known_by = match &token.pipeline {
        Some(pipeline) if pipeline.issuer != pipeline.host.issuer() => {
            t!(tokens.pipeline_jobs, host = pipeline.issuer).into_any()
        }
        Some(pipeline) => t!(tokens.pipeline_jobs, host = pipeline.host.title()).into_any(),
        None => view! { <Code>{token.prefix} "…"</Code> }.into_any(),
    };
    view! {
        <Row>
            <Cell>
                <p class="cell-title">{token.name}</p>
                <p class="text-sm text-muted">{rich!(tokens.owned_by, token = known_by, owner = token.owner.name)}</p>
                {outside_events}
                {recipe}
                {previous}
            </Cell>
            <Cell label=t!(tokens.scopes)><span class="text-sm text-muted">{scopes}</span></Cell>
            <Cell label=t!(tokens.last_used)>{used}</Cell>
            <Cell label=t!(tokens.expires)>{ends}</Cell>
            <Cell actions=true>{rotate} {revoke}</Cell>
        </Row>
    }
}

#[component]
pub(super) fn RotateTokenDialog(token: TokenView, has_previous_secret: bool, return_to: String) -> impl IntoView {
    let TokenView { id, name, .. } = token;
    let dialog = format!("rotate-{id}");
    view! {
        <Button opens=dialog.clone() size=Size::Small label=t!(tokens.rotate_label, name)>{t!(tokens.rotate)}</Button>
        <Dialog id=dialog.clone() title=t!(tokens.rotate_title, name)>
            <p class="text-start whitespace-normal text-muted">
                {t!(tokens.rotate_text)}
                {has_previous_secret.then_some(t!(tokens.rotate_again))}
            </p>
            <Form action={form::action::<RotateToken>()}>
                <input type="hidden" name="id" value=id.to_string() />
                {non_empty(return_to).map(|return_to| view! { <input type="hidden" name="back" value=return_to /> })}
                <IdempotencyKeyInput />
                <KeepPreviousSecretField id=format!("keep-{id}") label=t!(tokens.keep_previous) />
                <Field name="expiresInDays" id=format!("expires-{id}") label=t!(tokens.new_expiry)>
                    <Select choices=lifetime_choices() blank=t!(tokens.keep_expiry) />
                </Field>
                <DialogFooter closes=dialog variant=Variant::Primary>{t!(tokens.rotate_confirm)}</DialogFooter>
            </Form>
        </Dialog>
    }
}

#[component]
fn RevokeTokenDialog(id: String, name: String, return_to: String) -> impl IntoView {
    let dialog = format!("revoke-{id}");
    view! {
        <Button opens=dialog.clone() size=Size::Small variant=Variant::DangerQuiet label=t!(tokens.revoke_label, name)>{t!(tokens.revoke)}</Button>
        <Dialog id=dialog.clone() title=t!(tokens.revoke_title, name)>
            <p class="text-start whitespace-normal text-muted">
                {t!(tokens.revoke_text)}
            </p>
            <Form action={form::action::<RevokeToken>()}>
                <input type="hidden" name="id" value=id />
                {non_empty(return_to).map(|return_to| view! { <input type="hidden" name="back" value=return_to /> })}
                <DialogFooter closes=dialog variant=Variant::Danger>{t!(tokens.revoke_confirm)}</DialogFooter>
            </Form>
        </Dialog>
    }
}

/// Returns example shell commands that use the token to request an approval and wait for it. The example targets an
/// existing environment if one is given. A service account's token must name the person who started the job, by email
/// address.
pub fn example_run_command(
    address: &str,
    secret: &str,
    example_environment: Option<&EnvironmentView>,
    started_by: Option<&str>,
) -> String {
    let target = target_flags(example_environment);
    let started_by = started_by.map(|email| format!("--triggered-by {} ", shell_quote(email))).unwrap_or_default();
    format!(
        "export COUNTERSIGN_URL={address}\nexport COUNTERSIGN_TOKEN={secret}\ncountersign run --action release.deploy \
         {target} \\\n  {started_by}--reason 'Try the token' -- echo done"
    )
}

/// Returns the flags that name an environment, or an example. They have its ID if the command would read its name as a
/// flag, or if a pipeline could expand it before the shell's quotes count, as with `${{ github.sha }}`.
pub(crate) fn target_flags(environment: Option<&EnvironmentView>) -> String {
    let Some(EnvironmentView { id, project, name, .. }) = environment else {
        return "--project api --environment production".to_owned();
    };
    let environment = if name.starts_with('-') || name.contains('$') { id.to_string() } else { shell_quote(name) };
    format!("--project {} --environment {environment}", shell_quote(&project.name))
}

/// Quotes a word for the shell, if necessary.
pub(crate) fn shell_quote(word: &str) -> String {
    let plain = word.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_./@".contains(letter));
    if plain { word.to_owned() } else { format!("'{}'", word.replace('\'', r"'\''")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn example_command_can_be_pasted_into_a_shell() {
        assert_eq!(
            example_run_command("https://cs.example", "csn_1", None, None),
            "export COUNTERSIGN_URL=https://cs.example
export COUNTERSIGN_TOKEN=csn_1
countersign run --action release.deploy --project api --environment production \\
  --reason 'Try the token' -- echo done"
        );
        let account = example_run_command("https://cs.example", "csn_1", None, Some("ana@example.com"));
        assert!(
            account.ends_with("\n  --triggered-by ana@example.com --reason 'Try the token' -- echo done"),
            "{account}"
        );
        assert_eq!(shell_quote("Bo's $HOME"), r"'Bo'\''s $HOME'");
    }
}
