# Publishes a tag such as v1.2.0 or v1.2.0-rc1: archives and Debian packages as a release, and the
# image as ghcr.io/OWNER/REPOSITORY:1.2.0. docs/operate/deploy.md has the steps.
name: release

on:
  push:
    tags:
      - v[0-9]+.[0-9]+.[0-9]+
      - v[0-9]+.[0-9]+.[0-9]+-*

permissions:
  contents: read

defaults:
  run:
    shell: bash # sets pipefail

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false # a release contains nothing that another run has compiled
      - run: echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - name: Take the notes from CHANGELOG.md
        run: |
          awk -v version="$VERSION" '/^## / { found = ($2 == version); next } found' CHANGELOG.md |
            sed "s#](docs/#]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/#g" \
            > "$RUNNER_TEMP/notes.md"
          test -s "$RUNNER_TEMP/notes.md" || { echo "CHANGELOG.md has no section $VERSION"; exit 1; }
      - run: make vuln
      - run: make release DIST="$RUNNER_TEMP/dist"
      - run: make image
      - name: Check and save the image
        run: |
          docker run --rm odradek odradek version | grep -F "odradek $VERSION "
          docker save --output "$RUNNER_TEMP/image.tar" odradek
      - uses: actions/upload-artifact@v5
        with:
          name: release
          if-no-files-found: error
          path: |
            ${{ runner.temp }}/dist
            ${{ runner.temp }}/image.tar
            ${{ runner.temp }}/notes.md

  # Only this job may write. It runs no code of the repository or of its dependencies.
  publish:
    needs: [ci, build]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v6
        with:
          name: release
      - name: Push the image
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker load --input image.tar
          docker tag odradek "$image"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker push "$image"
      - name: Create the release
        env:
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: >-
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --notes-file notes.md
          --title "$GITHUB_REF_NAME" --prerelease="$PRERELEASE"
