# Two killed containers start in the opposite order.
services:
  first: {image: box, command: [serve first; stay]}
  second: {image: box, depends_on: [first], command: [serve second; stay]}
  peer:
    image: box
    depends_on: [second]
    command:
      - |
        await answers first first; await answers second second
        first=$$(probe resolve first) second=$$(probe resolve second)
        say before yes
        gone() { ! known first; }; await gone; say down yes; await answers first first
        fact address-of-first ask $$first
        fact address-of-second ask $$second
x-steps:
  - {do: kill, service: first, after: peer/before, at: 2}
  - {do: kill, service: second, at: 3}
  - {do: start, service: second, after: peer/down, at: 4}
  - {do: start, service: first, at: 6}
