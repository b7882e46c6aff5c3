//! Detects the syntax of a payload from its media type or file extension.

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Language {
    Json,
    Yaml,
    /// A unified diff.
    Patch,
    #[default]
    Text,
}

impl Language {
    pub fn from_media_type(media_type: &str) -> Self {
        let kind = media_type.split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
        match kind.rsplit(['/', '+', '-']).next().unwrap_or_default() {
            "json" => Self::Json,
            "yaml" | "yml" => Self::Yaml,
            "diff" | "patch" => Self::Patch,
            _ => Self::Text,
        }
    }

    pub fn from_path(path: &str) -> Self {
        match path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase().as_str() {
            "json" => Self::Json,
            "yaml" | "yml" => Self::Yaml,
            _ => Self::Text,
        }
    }

    /// Whether the language has nested blocks that a viewer can fold.
    pub fn is_foldable(self) -> bool {
        matches!(self, Self::Json | Self::Yaml)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn language_is_detected_from_media_type_or_path() {
        for (media_type, language) in [
            ("application/json", Language::Json),
            ("application/vnd.api+json; charset=utf-8", Language::Json),
            ("application/yaml", Language::Yaml),
            ("text/x-yaml", Language::Yaml),
            ("text/x-diff", Language::Patch),
            ("text/x-patch", Language::Patch),
            ("text/plain", Language::Text),
            ("text/x-shellscript", Language::Text),
        ] {
            assert_eq!(Language::from_media_type(media_type), language, "{media_type}");
        }
        assert_eq!(Language::from_path("deploy/api.yml"), Language::Yaml);
    }
}
