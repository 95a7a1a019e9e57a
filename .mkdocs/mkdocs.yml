# Build the site with .ci/site. hooks.py renders the pages, and takes the navigation from docs/README.md.
site_name: DSFM
docs_dir: ../docs
site_dir: ../target/site
use_directory_urls: false
strict: true
hooks: [hooks.py]
theme:
  name: material
  custom_dir: theme
  font: false # the default fonts come from another host
  features: [navigation.tabs]
extra_css: [assets/manual.css]
extra:
  mermaid: !ENV MERMAID_JS
