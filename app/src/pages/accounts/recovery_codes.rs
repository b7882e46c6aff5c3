//! `/account/recovery-codes`: shows new recovery codes once.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::shell::{BareFrame, Flash};
use crate::kit::{Card, CopyButton, LinkButton, Notice, Size, Tone, Variant};
use crate::session::login;
use crate::{AppError, form, page};

/// Shows the codes that the last form submission generated, or redirects to the account page if there are none.
#[component]
pub fn RecoveryCodesPage() -> impl IntoView {
    page::load(
        async {
            login().await?;
            let codes = form::secret();
            if codes.is_none() {
                page::redirect("/account#second-factor");
            }
            Ok::<_, AppError>(codes)
        },
        |codes| match codes {
            Some(codes) => Either::Left(view! { <RecoveryCodesCard codes /> }),
            None => Either::Right(()),
        },
    )
}

#[component]
fn RecoveryCodesCard(codes: String) -> impl IntoView {
    view! {
        <Title text=t!(second_factor.codes_title) />
        <BareFrame flash=form::notice().map(Flash::ok)>
            <Card>
                <h1 class="mb-4">{t!(second_factor.codes_title)}</h1>
                <div class="form">
                    <p>{t!(second_factor.codes_purpose)}</p>
                    <Notice tone=Tone::Warn>
                        <p>{t!(second_factor.codes_save_now)}</p>
                    </Notice>
                    <pre class="secret">{codes.clone()}</pre>
                    <div class="actions"><CopyButton text=codes label=t!(second_factor.copy_codes).to_owned() /></div>
                    <LinkButton href="/" variant=Variant::Primary size=Size::Large wide=true>{t!(second_factor.codes_saved)}</LinkButton>
                </div>
            </Card>
        </BareFrame>
    }
}
