# Runs the conformance suite in GitLab CI. Copy this file to .gitlab-ci.yml in your plug-in's repository.
# Set the CI variable MATRIARCH_DISTRIBUTION to the URL of the Matriarch distribution (tar.gz) that you build against.
# To make that archive from Matriarch's sources: dev/build && tar -C distribution/target -czf matriarch.tar.gz matriarch
default:
  image: maven:3-eclipse-temurin-25

variables:
  MAVEN_OPTS: -Dmaven.repo.local=$CI_PROJECT_DIR/.m2
  HISTORIES: '40'

kit:
  stage: test
  timeout: 40 minutes
  cache:
    key: maven
    paths: [.m2/]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      variables:
        HISTORIES: '500'
    - when: on_success
  before_script:
    # Install the DCS server that the test starts. Adapt this line: it installs PostgreSQL for the SQL example.
    - command -v pg_ctlcluster || (apt-get update && apt-get install -y --no-install-recommends postgresql)
    - mkdir -p target/matriarch
    - curl --fail --silent --show-error --location "$MATRIARCH_DISTRIBUTION" | tar -xz --strip-components=1 -C target/matriarch
  script:
    - mvn -B verify -Dmatriarch.repository="file://$PWD/target/matriarch/repo" -Dconformance.histories="$HISTORIES"
    - cp -r target/plugin "target/matriarch/plugins/$(basename "$PWD")"
    - target/matriarch/bin/matriarch run --validate-config member.yml
  artifacts:
    when: always
    paths:
      - target/conformance/
    reports:
      junit: target/surefire-reports/TEST-*.xml
