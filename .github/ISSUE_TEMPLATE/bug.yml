name: Bug report
description: AMServer or amtool does not do what you expect.
body:
  - type: markdown
    attributes:
      value: >
        **Remove addresses, phone numbers, secrets and acknowledgement links** from everything that you paste.
        Report a vulnerability in private, as [SECURITY.md](../blob/HEAD/SECURITY.md) describes.
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
    validations:
      required: true
  - type: textarea
    id: happened
    attributes:
      label: What happened?
      description: Include the steps that lead to it, if you know them.
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Version
      description: The output of `amserver --version`.
      render: text
    validations:
      required: true
  - type: textarea
    id: flags
    attributes:
      label: Flags
      render: text
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The lines of that time.
      render: text
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The output of `amtool config show`, which hides secrets, but not addresses or phone numbers.
      render: yaml
  - type: textarea
    id: notification
    attributes:
      label: For a missing or wrong notification
      description: The output of `amtool alert explain` and `amtool history`.
      render: text
  - type: textarea
    id: crash
    attributes:
      label: For a crash
      description: The crash report from standard error.
      render: text
