//! Unicode case conversion and normalization.
//!
//! In the browser, these functions call JavaScript's, which keeps the Unicode tables out of the wasm.

pub fn lower(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_lowercase() } else { unicode::lower(text) }
}

pub fn upper(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_uppercase() } else { unicode::upper(text) }
}

/// Capitalizes the first letter.
pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().map(|first| upper(first.encode_utf8(&mut [0; 4]))).unwrap_or_default();
    first + letters.as_str()
}

/// Normalizes to NFC, which combines a letter and its accents into one character if possible.
pub fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { unicode::composed(text) }
}

/// Normalizes to NFD, in which each accent is a separate character.
pub fn decomposed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { unicode::decomposed(text) }
}

/// Removes accents.
pub fn unaccented(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { unicode::without_marks(&unicode::decomposed(text)) }
}

#[cfg(not(target_arch = "wasm32"))]
mod unicode {
    use unicode_normalization::UnicodeNormalization;
    use unicode_normalization::char::is_combining_mark;

    pub(super) fn lower(text: &str) -> String {
        text.to_lowercase()
    }

    pub(super) fn upper(text: &str) -> String {
        text.to_uppercase()
    }

    pub(super) fn composed(text: &str) -> String {
        text.nfc().collect()
    }

    pub(super) fn decomposed(text: &str) -> String {
        text.nfd().collect()
    }

    pub(super) fn without_marks(text: &str) -> String {
        text.replace(is_combining_mark, "")
    }
}

#[cfg(target_arch = "wasm32")]
mod unicode {
    use js_sys::{JsString, RegExp};

    pub(super) fn lower(text: &str) -> String {
        JsString::from(text).to_lower_case().into()
    }

    pub(super) fn upper(text: &str) -> String {
        JsString::from(text).to_upper_case().into()
    }

    pub(super) fn composed(text: &str) -> String {
        JsString::from(text).normalize("NFC").into()
    }

    pub(super) fn decomposed(text: &str) -> String {
        JsString::from(text).normalize("NFD").into()
    }

    pub(super) fn without_marks(text: &str) -> String {
        JsString::from(text).replace_by_pattern(&RegExp::new(r"\p{M}", "gu"), "").into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_conversion_handles_non_ascii_letters() {
        for (text, small, large) in [("Api", "api", "API"), ("Größe", "größe", "GRÖSSE"), ("ΟΔΟΣ", "οδος", "ΟΔΟΣ")]
        {
            assert_eq!((lower(text).as_str(), upper(text).as_str()), (small, large));
        }
    }

    #[test]
    fn only_the_first_letter_is_capitalized() {
        for (text, expected) in [("an API", "An API"), ("équipe", "Équipe"), ("ßa", "SSa"), ("1 a", "1 a"), ("", "")]
        {
            assert_eq!(capital(text), expected);
        }
    }

    #[test]
    fn a_letter_and_its_accent_become_one_character() {
        assert_eq!(composed("e\u{301}quipe"), "équipe");
        assert_eq!(composed("équipe"), "équipe");
    }

    #[test]
    fn accents_are_decomposed_and_removed() {
        assert_eq!(decomposed("équipe"), "e\u{301}quipe");
        assert_eq!(unaccented("Équipe sécurite\u{301} ß"), "Equipe securite ß");
    }
}
