//! Renders a QR code as SVG.

use leptos::prelude::*;
use qrcodegen::{QrCode as Code, QrCodeEcc};

/// The quiet zone that scanners need around the code, in modules (squares).
const MARGIN: i32 = 4;

/// Encodes `text` as a QR code. Renders nothing if the text is too long.
#[component]
pub fn QrCode(
    text: String,
    /// The label for screen readers.
    label: &'static str,
) -> impl IntoView {
    Code::encode_text(&text, QrCodeEcc::Medium).ok().map(|code| {
        let size = code.size();
        let squares = (0..size).flat_map(|y| (0..size).map(move |x| (x, y)));
        let dark = squares.filter(|(x, y)| code.get_module(*x, *y));
        let path: String = dark.map(|(x, y)| format!("M{} {}h1v1h-1z", x + MARGIN, y + MARGIN)).collect();
        let total_size = size + 2 * MARGIN;
        view! {
            <svg class="qr-code" viewBox=format!("0 0 {total_size} {total_size}") role="img" aria-label=label>
                <path d=path />
            </svg>
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_qr_code(text: &str) -> String {
        Owner::new().with(|| view! { <QrCode text=text.to_owned() label="Secret" /> }.to_html())
    }

    #[test]
    fn qr_code_has_a_label_and_a_margin() {
        let html = render_qr_code(
            "otpauth://totp/Countersign:ana@example.com?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=Countersign",
        );
        assert!(html.contains(r#"aria-label="Secret""#), "{html}");
        assert!(html.contains("M4 4h1v1h-1z") && !html.contains("M3 4h"), "{html}");
    }

    #[test]
    fn oversized_text_renders_no_qr_code() {
        assert!(!render_qr_code(&"x".repeat(5000)).contains("<svg"));
    }
}
