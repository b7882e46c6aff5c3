//! `/login/command`: logs in the command that opened this page, with one click.

use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::shell::BareFrame;
use crate::form::SubmitOnceScript;
use crate::kit::{Button, Card, Code, CodeBlock, CopyButton, ErrorSummary, Form, Notice, Size, Tone, Variant};
use crate::server_functions::accounts::{COMMAND_ORIGIN, CommandLink, LogInCommand};
use crate::session::caller;
use crate::{AppError, form, page};

#[component]
pub fn CommandLoginPage() -> impl IntoView {
    page::load(load(), render)
}

struct CommandLoginData {
    member: String,
    link: Option<CommandLink>,
    /// The code that was just issued, or the URL that takes it to the command.
    secret: Option<String>,
}

async fn load() -> Result<CommandLoginData, AppError> {
    let [port, state, challenge] = ["port", "state", "challenge"].map(|name| page::query(name).unwrap_or_default());
    let member = caller().await?.name;
    Ok(CommandLoginData { member, link: CommandLink::parse(&port, &state, &challenge), secret: form::secret() })
}

fn render(CommandLoginData { member, link, secret }: CommandLoginData) -> impl IntoView {
    let command = || view! { <Code>"countersign login"</Code> };
    let content = match (link, secret) {
        (Some(link), _) => view! {
            <p class="text-muted">{rich!(command_login.text, member = <strong>{member}</strong>, command = command())}</p>
            <Form action={form::action::<LogInCommand>()}>
                <ErrorSummary errors={form::state_for::<LogInCommand>().problems(&[])} />
                <input type="hidden" name="port" value=link.port.map(|port| port.to_string()).unwrap_or_default() />
                <input type="hidden" name="state" value=link.state />
                <input type="hidden" name="challenge" value=link.challenge />
                <Button variant=Variant::Primary size=Size::Large wide=true>{t!(command_login.submit)}</Button>
            </Form>
        }
        .into_any(),
        (None, Some(url)) if url.starts_with(COMMAND_ORIGIN) => {
            page::continue_to(&url);
            view! { <p><a class="link" href=url rel="noreferrer">{t!(command_login.go_on)}</a></p> }.into_any()
        }
        (None, Some(code)) => view! {
            <p class="text-muted">{t!(command_login.paste)}</p>
            <CodeBlock label=t!(command_login.code) wrap=true text=code.clone() />
            <div class="actions"><CopyButton text=code label=t!(command_login.copy).to_owned() /></div>
            <Notice tone=Tone::Warn>{t!(command_login.warning)}</Notice>
        }
        .into_any(),
        (None, None) => view! { <p class="text-muted">{rich!(command_login.no_link, command = command())}</p> }.into_any(),
    };
    view! {
        <Title text=t!(command_login.title) />
        <BareFrame>
            <Card><div class="grid grid-cols-1 gap-4"><h1>{t!(command_login.title)}</h1> {content}</div></Card>
            <SubmitOnceScript />
        </BareFrame>
    }
}
