# The image does not have the user.
services:
  server: {image: box, user: stranger, command: [stay]}
x-error: {docker: unable to find user, squall: status 5}
