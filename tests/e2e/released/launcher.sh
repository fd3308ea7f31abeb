#!/bin/sh
# launcher.sh HOST COMMAND: runs the command of `shoal push` in hosts/HOST, with the programs that hosts/HOST.programs names.
PATH=$(cat "hosts/$1.programs"):$PATH
cd "hosts/$1" || exit
HOME=$PWD exec sh -c "$2"
