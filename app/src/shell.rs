//! The HTML document around every page.

use axum::http::{HeaderValue, header};
use leptos::config::LeptosOptions;
use leptos::hydration::AutoReload;
use leptos::nonce::use_nonce;
use leptos::prelude::*;
use leptos_axum::ResponseOptions;
use leptos_meta::{HashedStylesheet, MetaTags, Title, provide_meta_context};

use crate::components::ForgetSecretScript;
use crate::components::shell::Theme;
use crate::form;
use crate::kit::escape_html_text;
use crate::routes::Site;

/// The URLs of the files that every island needs. Lazy islands load their own code later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WasmFiles {
    /// The script that wasm-bindgen generated.
    pub script: String,
    /// The script that loads the code of lazy islands.
    pub split_script: String,
    pub module: String,
}

/// Renders the HTML document for the requested URL. Without `wasm`, islands stay as the server rendered them.
pub fn shell(options: LeptosOptions, wasm: Option<WasmFiles>) -> impl IntoView {
    provide_meta_context();
    // Only islands are hydrated, so the page's data must not be serialized into it.
    if let Some(context) = Owner::current_shared_context() {
        context.set_is_hydrating(false);
    }
    set_content_security_policy();
    let theme = use_context::<Theme>().and_then(Theme::attribute);
    view! {
        <!DOCTYPE html>
        <html lang="en" data-theme=theme>
            <head>
                <meta charset="utf-8"/>
                <meta name="viewport" content="width=device-width, initial-scale=1"/>
                <meta name="color-scheme" content="light dark"/>
                <link rel="icon" type="image/svg+xml" href="/favicon.svg"/>
                <HashedStylesheet options=options.clone()/>
                <AutoReload options/>
                {wasm.map(wasm_links)}
                <MetaTags/>
            </head>
            <body data-too-old=t!(frame.browser_too_old)>
                <Title formatter=format_title/>
                <Site/>
                {form::secret().map(|_| view! { <ForgetSecretScript/> })}
            </body>
        </html>
    }
}

/// Renders inert preload links. `public/islands.js` activates them if the page has an island.
fn wasm_links(files: WasmFiles) -> impl IntoView {
    view! {
        <template id="wasm-files">
            <link id="wasm-script" rel="modulepreload" href=files.script />
            <link id="wasm-loaders" rel="modulepreload" href=files.split_script />
            <link id="wasm-module" rel="preload" href=files.module r#as="fetch" r#type="application/wasm" crossorigin="" />
        </template>
    }
}

/// Formats a page's `<title>`. Escapes the text, because it can contain user-chosen names and Leptos writes it
/// unescaped.
fn format_title(page: String) -> String {
    if page.is_empty() { "Countersign".to_owned() } else { t!(frame.page_title, page = escape_html_text(&page)) }
}

/// Sets the `Content-Security-Policy` header with this response's nonce.
fn set_content_security_policy() {
    let (Some(nonce), Some(response)) = (use_nonce(), use_context::<ResponseOptions>()) else { return };
    // In development, cargo-leptos reloads the page through a WebSocket on another port.
    let reload = if std::env::var_os("LEPTOS_WATCH").is_some() { " ws:" } else { "" };
    let policy = format!(
        "default-src 'none'; script-src 'self' 'nonce-{nonce}' 'wasm-unsafe-eval'; style-src 'self' 'nonce-{nonce}'; \
         img-src 'self' data:; font-src 'self'; connect-src 'self'{reload}; manifest-src 'self'; form-action 'self'; \
         base-uri 'none'; frame-ancestors 'none'"
    );
    if let Ok(policy) = HeaderValue::from_str(&policy) {
        response.insert_header(header::CONTENT_SECURITY_POLICY, policy);
    }
}
