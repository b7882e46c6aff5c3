//! Names a release's version, from the images that it contains.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Git abbreviates a commit to this length.
const SHORT_HASH_DIGITS: usize = 7;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseImages(pub BTreeSet<Image>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Image {
    /// The last part of the repository. Empty if Helm's values set only a tag.
    pub name: String,
    /// The tag, or else the digest. `latest` counts as no tag.
    pub version: Option<String>,
}

impl Image {
    pub fn parse(text: &str) -> Self {
        let ImageReference { repository, tag, digest } = ImageReference::parse(text);
        let name = repository.rsplit('/').next().unwrap_or(repository);
        Self { name: name.to_owned(), version: tag.filter(|tag| *tag != "latest").or(digest).map(str::to_owned) }
    }
}

impl ReleaseImages {
    /// Returns the tag of the only image, or of the image that the artifact or the project names. Otherwise, returns
    /// the artifact in short. Images that all have the same tag count as one.
    pub fn version(&self, artifact: Option<&str>, project: Option<&str>) -> Option<String> {
        let artifact_name = artifact.map(|artifact| Image::parse(artifact).name);
        let is_named_by_artifact = |image: &Image| {
            Some(&image.name) == artifact_name.as_ref() || (artifact.is_some() && image.version.as_deref() == artifact)
        };
        let version = self
            .shared_version(|_| true)
            .or_else(|| self.shared_version(is_named_by_artifact))
            .or_else(|| self.shared_version(|image| Some(image.name.as_str()) == project));
        version.or_else(|| artifact.map(version_of_artifact)).map(|version| shorten_hash(version).to_owned())
    }

    /// Returns the version of the chosen images, if they have the same.
    fn shared_version(&self, is_chosen: impl Fn(&Image) -> bool) -> Option<&str> {
        let mut versions = self.0.iter().filter(|image| is_chosen(image)).map(|image| image.version.as_deref());
        let first = versions.next()?;
        if versions.all(|version| version == first) { first } else { None }
    }
}

fn version_of_artifact(artifact: &str) -> &str {
    let ImageReference { tag, digest, .. } = ImageReference::parse(artifact);
    tag.filter(|tag| !tag.is_empty()).or(digest).unwrap_or(artifact)
}

fn shorten_hash(version: &str) -> &str {
    let is_hash = matches!(version.len(), 12 | 40 | 64) && version.bytes().all(|byte| byte.is_ascii_hexdigit());
    // 202701041200 is a time.
    if is_hash && version.parse::<u64>().is_err() { &version[..SHORT_HASH_DIGITS] } else { version }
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
