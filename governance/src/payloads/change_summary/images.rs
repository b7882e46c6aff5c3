//! Names a release's version, from the images that it contains.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Git abbreviates a commit to this length.
const SHORT_HASH_DIGITS: usize = 7;
/// More names of images wouldn't fit into a cell of the board.
const MAX_NAMES: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseImages(pub BTreeSet<Image>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Image {
    /// The last part of the repository, or else its key in Helm's values. Empty if it has neither.
    pub name: String,
    /// The tag, or else the digest. `latest` counts as no tag.
    pub version: Option<String>,
    #[serde(default)]
    pub place: ImagePlace,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ImagePlace {
    /// It was stored without its place.
    #[default]
    Unknown,
    /// The top-level `image` of Helm's values is the chart's own.
    TopLevel,
    Nested,
}

impl Image {
    pub fn parse(text: &str) -> Self {
        let ImageReference { repository, tag, digest } = ImageReference::parse(text);
        let name = repository.rsplit('/').next().unwrap_or(repository);
        let version = tag.filter(|tag| *tag != "latest").or(digest).map(str::to_owned);
        Self { name: name.to_owned(), version, place: ImagePlace::Nested }
    }
}

impl ReleaseImages {
    /// Names the release (docs/reference/rules.md, "The board"). The tag of any image but the project's own comes with
    /// that image's name, so the text can't be false.
    pub fn version(&self, artifact: Option<&str>, project_names: &[&str]) -> Option<String> {
        let is_named_so = |image: &Image| project_names.iter().any(|name| name.eq_ignore_ascii_case(&image.name));
        let own = artifact
            .and_then(version_of_artifact)
            .or_else(|| self.shared_version(is_named_so))
            .or_else(|| self.shared_version(|image| image.place == ImagePlace::TopLevel));
        own.map(|version| shorten_hash(version).to_owned())
            .or_else(|| self.version_with_names(project_names))
            .or_else(|| artifact.and_then(hash_of_artifact).map(|hash| shorten_hash(hash).to_owned()))
    }

    pub fn has_places(&self) -> bool {
        self.0.iter().all(|image| image.place != ImagePlace::Unknown)
    }

    fn version_with_names(&self, project_names: &[&str]) -> Option<String> {
        let starts_so = |image: &&Image| project_names.iter().any(|name| image.name.starts_with(&name.to_lowercase()));
        if let [Image { name, version: Some(version), .. }] = Vec::from_iter(self.0.iter().filter(starts_so))[..] {
            return Some(format!("{name} {}", shorten_hash(version)));
        }

        let version = shorten_hash(self.shared_version(|_| true)?);
        let names = BTreeSet::from_iter(self.0.iter().map(|image| image.name.as_str()));
        let is_shown = !names.contains("") && names.len() <= MAX_NAMES;
        is_shown.then(|| format!("{} {version}", Vec::from_iter(names).join(", ")))
    }

    /// Returns the version of the chosen images, if they have the same.
    fn shared_version(&self, is_chosen: impl Fn(&Image) -> bool) -> Option<&str> {
        let mut versions = self.0.iter().filter(|image| is_chosen(image)).map(|image| image.version.as_deref());
        let first = versions.next()?;
        if versions.all(|version| version == first) { first } else { None }
    }
}

/// Returns an image's tag, or the whole of an artifact such as `1.4.2`.
fn version_of_artifact(artifact: &str) -> Option<&str> {
    let ImageReference { repository, tag, digest } = ImageReference::parse(artifact);
    let is_image = digest.is_some() || repository.contains('/');
    tag.or((!is_image).then_some(artifact)).filter(|version| !["", "latest"].contains(version) && !is_hash(version))
}

fn hash_of_artifact(artifact: &str) -> Option<&str> {
    let ImageReference { tag, digest, .. } = ImageReference::parse(artifact);
    [tag, digest, Some(artifact)].into_iter().flatten().find(|text| is_hash(text))
}

/// Whether the text looks like a commit's hash or a digest.
pub fn is_hash(text: &str) -> bool {
    // 202701041200 is a time.
    text.len() >= SHORT_HASH_DIGITS && text.bytes().all(|byte| byte.is_ascii_hexdigit()) && text.parse::<u64>().is_err()
}

fn shorten_hash(version: &str) -> &str {
    if is_hash(version) { &version[..SHORT_HASH_DIGITS] } else { version }
}

pub struct ImageReference<'t> {
    pub repository: &'t str,
    pub tag: Option<&'t str>,
    pub digest: Option<&'t str>,
}

impl<'t> ImageReference<'t> {
    pub fn parse(text: &'t str) -> Self {
        let (name, digest) = text.split_once("@sha256:").map_or((text, None), |(name, digest)| (name, Some(digest)));
        match name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')) {
            Some((repository, tag)) => Self { repository, tag: Some(tag), digest },
            None => Self { repository: name, tag: None, digest },
        }
    }
}
