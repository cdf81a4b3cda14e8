@node "%~dp0p2pnode" %*
